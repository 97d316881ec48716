package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A transaction commits although its client does not know that one of its tables was migrated.
final class MigratedParticipantTest {
  private static final WriteTerms TERMS = WriteTerms.within(TIMEOUT_NANOS);
  private static final List<String> TABLES = List.of("a", "b", "c");

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final SimulatedApplicationClient writer =
      new SimulatedApplicationClient(
          cluster.world, "writer", ClientConfig.of(cluster.cluster.addresses()), _ -> {});

  /// The change feed of table `b` keeps it in the catalog after it has been replaced.
  private static TableSpec spec(String name, int partitions) {
    TableSpec table = TableSpec.consensus(name).withReplicas(3).withPartitions(partitions);
    return name.equals("b") ? table.withChanges(Duration.ofDays(1)) : table;
  }

  private static Call increment(List<String> tables) {
    Condition always = new Condition.Always();
    return new Call.Transact(
        tables.stream()
            .map(each -> new Call.Update(each, Key.of("n"), Change.add(1), always, TERMS))
            .map(Call.Part::of)
            .toList(),
        TERMS);
  }

  private Call named(Call write, AttemptAge age) {
    var granted = (Reply.Granted) cluster.call(new Call.GrantClient(3_600_000, TIMEOUT_NANOS));
    return new Call.Named(write, new OperationId(granted.client(), 1, 1, granted.expires()), age);
  }

  private static boolean isCommitted(Reply reply) {
    return reply instanceof Reply.Written(Outcome.Applied _, _);
  }

  @BeforeEach
  void createTables() {
    TABLES.forEach(each -> cluster.create(spec(each, 1)));
    cluster.world.runFor(5 * SECOND);
  }

  @ParameterizedTest
  @ValueSource(strings = {"first", "ageless", "unnamed", "retry"})
  void afterTheCutover(String kind) {
    int count = 0;
    for (String migrated : TABLES) {
      Call call =
          switch (kind) {
            case "unnamed" -> increment(TABLES);
            case "first" -> named(increment(TABLES), AttemptAge.first(0));
            default -> named(increment(TABLES), AttemptAge.UNKNOWN);
          };
      var _ = writer.await(kind.equals("retry") ? call : new Call.GetCatalog(TIMEOUT_NANOS));
      cluster.convert(spec(migrated, 2));

      Reply reply = writer.await(call);

      assertTrue(isCommitted(reply), reply::toString);
      count++;
      for (String table : TABLES) {
        assertEquals(Integer.toString(count), cluster.read(table, "n"));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void duringTheCutover(int tableCount) {
    cluster.setRoundTrip(SECOND / 50);
    cluster.setWorkerRoundTrip(SECOND / 10);
    int count = 0;
    for (String migrated : TABLES.subList(1, tableCount)) {
      Table before = cluster.begin(spec(migrated, 2));
      while (cluster.table(migrated).id().equals(before.id())) {
        Reply reply =
            writer.await(named(increment(TABLES.subList(0, tableCount)), AttemptAge.first(0)));
        assertTrue(isCommitted(reply), reply::toString);
        count++;
      }
      assertEquals(Integer.toString(count), cluster.read(migrated, "n"));
    }
  }
}
