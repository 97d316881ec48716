package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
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
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.LinkProfile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Retries of a client so distant that the nodes treat all of its attempts as delayed.
final class DistantRetriesTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final WriteTerms TERMS = WriteTerms.within(TIMEOUT_NANOS);

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final SimulatedApplicationClient distant =
      new SimulatedApplicationClient(
          cluster.world, "distant", ClientConfig.of(cluster.cluster.addresses()), _ -> {});

  @ParameterizedTest
  @ValueSource(strings = {"put", "siblings", "delete", "conditional", "counter", "migrated"})
  void aForgottenOutcomeIsReportedBeforeTheDeadline(String kind) {
    LinkProfile link = new LinkProfile(SECOND / 10, 0, 1L << 30, 1L << 26);
    cluster.world.machines().stream()
        .filter(each -> each != distant.machine())
        .forEach(each -> cluster.world.network().between(distant.machine(), each, link));
    cluster.create(table(kind));
    var client = (Reply.Granted) cluster.call(new Call.GrantClient(3_600_000, TIMEOUT_NANOS));
    OperationId id = new OperationId(client.client(), 1, 1, client.expires());
    Call write = write(kind);
    long sentNanos = cluster.world.nowNanos();
    Outcome original = outcome(cluster.call(new Call.Named(write, id, AttemptAge.first(1))));
    assertEquals(original, retry(write, id, sentNanos));

    cluster.world.runFor(70 * SECOND);
    for (int i = 0; i < 300; i++) {
      outcome(cluster.call(kind.equals("counter") ? write : write("delete")));
    }
    if (kind.equals("migrated")) {
      cluster.convert(table(kind).byRange("m").forNodes(3));
    }
    long retriedNanos = cluster.world.nowNanos();
    assertEquals(new Outcome.Unknown(Outcome.Cause.FORGOTTEN), retry(write, id, sentNanos));
    assertTrue(cluster.world.nowNanos() - retriedNanos < 2 * SECOND);
  }

  private Outcome retry(Call write, OperationId id, long sentNanos) {
    AttemptAge age = AttemptAge.repeated(cluster.world.nowNanos() - sentNanos);
    return outcome(distant.await(new Call.Named(write, id, age)));
  }

  private static Outcome outcome(Reply reply) {
    return assertInstanceOf(Reply.Written.class, reply, reply::toString).outcome();
  }

  private static TableSpec table(String kind) {
    TableSpec table = TableSpec.leaderless("t").withReplicas(3).withPartitions(1);
    return switch (kind) {
      case "siblings" -> table;
      case "counter" -> table.counters();
      default -> table.lastWriterWins();
    };
  }

  private static Call write(String kind) {
    return switch (kind) {
      case "delete" -> new Call.Delete("t", Key.of("k"), ALWAYS, TERMS);
      case "counter" -> new Call.Update("t", Key.of("k"), Change.add(1), ALWAYS, TERMS);
      case "conditional" -> MigratingCluster.put("t", "k", "v", new Condition.Absent());
      default -> MigratingCluster.put("t", "k", "v", ALWAYS);
    };
  }
}
