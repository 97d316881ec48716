package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A client uses its write numbers in any order, after the replicas have forgotten its writes.
final class UnorderedNumbersTest {
  private static final TableSpec TABLE =
      TableOptions.create(
          "t", Map.of("strategy", "leaderless", "replicas", "3", "partitions", "1"));

  private final ThreeSites cluster = new ThreeSites();

  @ParameterizedTest
  @ValueSource(strings = {"restart", "rebuild", "rename", "migration"})
  void unusedNumbersAreAcceptedAndUsedOnesAreNotRepeated(String event) {
    cluster.create(TABLE);
    var grant = (Reply.Granted) cluster.call(new Call.GrantClient(600_000, TIMEOUT_NANOS));
    // Leaves 100 long gaps, and 100 gaps of one number.
    for (long i = 1; i <= 100; i++) {
      assertInstanceOf(Outcome.Applied.class, put(grant, i * 5_000 - 1, AttemptAge.UNKNOWN));
      assertInstanceOf(Outcome.Applied.class, put(grant, i * 5_000 + 1, AttemptAge.UNKNOWN));
    }
    ThreeSites.write(
        cluster.client,
        new Call.Delete("t", Key.of("k5001"), new Condition.Always(), TIMEOUT_NANOS));
    cluster.world.runFor(2 * SECOND);
    cluster.nodes().forEach(cluster::restart);
    cluster.world.runFor(12 * SECOND);
    cause(event);
    cluster.world.runFor(5 * SECOND);

    for (long i = 1; i <= 10; i++) {
      AttemptAge age = i % 2 == 0 ? AttemptAge.first(0) : AttemptAge.UNKNOWN;
      assertInstanceOf(Outcome.Applied.class, put(grant, i * 5_000, age));
    }
    assertEquals(
        new Outcome.Unknown(Outcome.Cause.FORGOTTEN), put(grant, 5_001, AttemptAge.UNKNOWN));
    assertNull(cluster.read("t", "k5001"));
  }

  private void cause(String event) {
    switch (event) {
      case "rebuild" -> cluster.rebuild("t", cluster.nodes().getFirst());
      case "rename" -> {
        var rename = new AdminCall(new CatalogChange.RenameTable("t", "u"), false, 60 * SECOND);
        assertInstanceOf(Reply.Confirmed.class, cluster.call(rename));
        cluster.create(TABLE);
      }
      case "migration" -> cluster.convert(TABLE.withPartitions(2));
      default -> {}
    }
  }

  private Outcome put(Reply.Granted grant, long number, AttemptAge age) {
    OperationId id = new OperationId(grant.client(), number, 1, grant.expires());
    Call put = MigratingCluster.put("t", "k" + number, "v", new Condition.Always());
    Reply reply = cluster.call(new Call.Named(put, id, age));
    return assertInstanceOf(Reply.Written.class, reply, reply::toString).outcome();
  }
}
