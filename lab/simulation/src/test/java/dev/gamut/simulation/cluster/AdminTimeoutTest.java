package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Reply;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A command of several steps waits only once for a catalog that has no majority.
final class AdminTimeoutTest {
  private static final long STEP_NANOS = 5 * SECOND;
  private static final TableSpec TABLE = TableSpec.consensus("t").withReplicas(3).withPartitions(1);

  private final MigratingCluster cluster = new MigratingCluster(3);

  static Stream<CatalogChange> changes() {
    TableAlteration ttl = TableAlteration.between(TABLE, TABLE.withTtl(Duration.ofHours(1)));
    return Stream.of(
        new CatalogChange.AlterTable("t", ttl), new CatalogChange.RenameTable("t", "u"));
  }

  @ParameterizedTest
  @MethodSource("changes")
  void itFailsAfterTheTimeoutOfOneStep(CatalogChange change) {
    cluster.create(TABLE);
    cluster.stop(new NodeId(2));
    cluster.stop(new NodeId(3));
    long startNanos = cluster.world.nowNanos();
    assertFalse(call(change) instanceof Reply.Confirmed);
    assertTrue(cluster.world.nowNanos() - startNanos < STEP_NANOS + 2 * SECOND);
  }

  @ParameterizedTest
  @MethodSource("changes")
  void itSucceedsBetweenDistantSites(CatalogChange change) {
    cluster.create(TABLE);
    cluster.setRoundTrip(SECOND * 8 / 10);
    cluster.world.runFor(15 * SECOND);
    assertInstanceOf(Reply.Confirmed.class, call(change));
  }

  private Reply call(CatalogChange change) {
    return cluster.call(new AdminCall(change, false, 3 * STEP_NANOS, STEP_NANOS));
  }
}
