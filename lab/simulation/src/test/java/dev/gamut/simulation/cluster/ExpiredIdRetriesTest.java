package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// An ordered table discards the outcomes of expired client IDs. Its successor must not apply those
/// writes again.
final class ExpiredIdRetriesTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final WriteTerms TERMS = WriteTerms.within(MigratingCluster.TIMEOUT_NANOS);
  private static final TableSpec ORDERED = TableSpec.consensus("a").withReplicas(3);
  private static final TableSpec LEADERLESS = TableSpec.leaderless("a").withReplicas(3);
  private static final Call PUT = MigratingCluster.put("a", "k", "1", ALWAYS);
  private static final List<Call> WRITES =
      List.of(
          PUT,
          MigratingCluster.put("a", "c", "1", new Condition.Absent()),
          new Call.Delete("a", Key.of("k"), ALWAYS, TERMS),
          new Call.PutMany(
              "a", List.of(new Call.Entry(Key.of("b"), Value.text("1"), ALWAYS)), TERMS));

  private final ThreeSites cluster = new ThreeSites();
  private final Reply.Granted client = grant();
  private final long startNanos = cluster.world.nowNanos();
  private Reply.Granted laterClient = client;

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 1", "false, 2"})
  void aMigratedTableDoesNotRepeatAWrite(boolean hasAge, int migrations) {
    writeAndExpire(ORDERED, WRITES);
    for (int i = 1; i <= migrations; i++) {
      cluster.convert(LEADERLESS.withPartitions(i));
    }

    assertRetriesAreUnknown(WRITES, hasAge);
    assertInstanceOf(Outcome.Unknown.class, send(PUT, client, 1, AttemptAge.first(0)));
  }

  /// A leaderless table extends the expiry of its writers' IDs, which hides when they were granted.
  @ParameterizedTest
  @CsvSource({"consensus, true", "consensus, false", "single-leader, true", "local, true"})
  void anOrderedTableDoesNotRepeatAWriteAfterSeveralMigrations(String strategy, boolean hasAge) {
    Call.Put other = MigratingCluster.put("a", "t", "1", ALWAYS);
    List<Call> writes = List.of(PUT, new Call.Transact(List.of(Call.Part.of(other)), TERMS));
    writeAndExpire(ORDERED, writes);
    cluster.convert(LEADERLESS.withPartitions(1));
    send(PUT, laterClient, 2, AttemptAge.first(0));
    cluster.convert(ORDERED.withPartitions(1));
    // This discards the second ID, which is the only other one that has expired the first.
    cluster.world.runFor(61 * SECOND);
    send(PUT, laterClient, 3, AttemptAge.first(0));
    TableSpec target =
        switch (strategy) {
          case "consensus" -> ORDERED;
          case "single-leader" -> TableSpec.singleLeader("a").withReplicas(3);
          default -> TableSpec.local("a");
        };
    cluster.convert(target.withPartitions(2));

    assertRetriesAreUnknown(writes, hasAge);
    assertInstanceOf(Outcome.Applied.class, send(PUT, grant(), 1, AttemptAge.first(0)));
  }

  @Test
  void aCounterTableDoesNotRepeatAnIncrement() {
    List<Call> add = List.of(new Call.Update("a", Key.of("n"), Change.add(5), ALWAYS, TERMS));
    writeAndExpire(ORDERED, add);
    cluster.convert(LEADERLESS.counters().withPartitions(1));

    assertRetriesAreUnknown(add, true);
    assertEquals("15", cluster.read("a", "n"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"drop", "rename", "migrate and drop"})
  void theNextTableWithTheNameDoesNotRepeatAWrite(String change) {
    writeAndExpire(ORDERED, WRITES);
    if (change.startsWith("migrate")) {
      cluster.convert(LEADERLESS.withPartitions(1));
    }
    for (NodeId node : cluster.nodes()) {
      cluster.restart(node);
      cluster.world.runFor(5 * SECOND);
    }
    cluster.change(
        change.equals("rename")
            ? new CatalogChange.RenameTable("a", "b")
            : new CatalogChange.DropTable("a"));
    cluster.create(ORDERED.withPartitions(1));

    assertRetriesAreUnknown(WRITES, false);
    assertRetriesAreUnknown(WRITES, true);
  }

  @Test
  void aTableThatWasNeverOrderedAcceptsNewWrites() {
    writeAndExpire(LEADERLESS, List.of(PUT));
    cluster.convert(LEADERLESS.withPartitions(2));
    cluster.convert(LEADERLESS.withPartitions(1));

    assertInstanceOf(Outcome.Applied.class, send(PUT, client, 2, AttemptAge.UNKNOWN));
  }

  /// The outcomes of a leaderless table expire by the log's time, even if no later ID writes.
  @Tag("slow")
  @Test
  void anOrderedTableDoesNotRepeatAnInheritedWriteAfterDays() {
    cluster.create(LEADERLESS.withPartitions(1));
    cluster.world.runFor(5 * SECOND);
    Reply.Granted id = grant();
    send(PUT, id, 1, AttemptAge.first(0));
    cluster.convert(ORDERED.withPartitions(1));
    long nanos = 3 * 86_400 * SECOND;
    cluster.nodes().forEach(node -> cluster.machine(node).pause(nanos));
    cluster.client.machine().pause(nanos);
    cluster.world.runFor(nanos + 20 * SECOND);

    assertInstanceOf(Outcome.Unknown.class, send(PUT, id, 1, AttemptAge.UNKNOWN));
  }

  private void writeAndExpire(TableSpec table, List<Call> writes) {
    cluster.create(table.withPartitions(1));
    for (int i = 0; i < writes.size(); i++) {
      send(writes.get(i), client, i + 1, AttemptAge.first(0));
    }
    // A later ID expires the first, whose outcomes are discarded in the next minute.
    for (int seconds : List.of(15, 61)) {
      cluster.world.runFor(seconds * SECOND);
      laterClient = grant();
      send(writes.getFirst(), laterClient, 1, AttemptAge.first(0));
    }
  }

  private void assertRetriesAreUnknown(List<Call> writes, boolean hasAge) {
    for (int i = 0; i < writes.size(); i++) {
      AttemptAge age =
          hasAge ? AttemptAge.repeated(cluster.world.nowNanos() - startNanos) : AttemptAge.UNKNOWN;
      assertInstanceOf(Outcome.Unknown.class, send(writes.get(i), client, i + 1, age));
    }
  }

  private Outcome send(Call write, Reply.Granted id, int number, AttemptAge age) {
    OperationId operation = new OperationId(id.client(), number, 1, id.expires());
    Reply reply = cluster.call(new Call.Named(write, operation, age));
    Reply first = reply instanceof Reply.Many(List<Reply> each) ? each.getFirst() : reply;
    return assertInstanceOf(Reply.Written.class, first, first::toString).outcome();
  }

  private Reply.Granted grant() {
    return (Reply.Granted) cluster.call(new Call.GrantClient(10_000, 10 * SECOND));
  }
}
