package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Reply;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A dropped table is retained until its partitions have finished the transactions that they
/// decided, even if the catalog's leader has not heard the release of every node since it started.
final class DropAfterRestartTest {
  private final MigratingCluster cluster = new MigratingCluster(3);

  @Test
  void aDropWaitsForAPartitionOnANodeThatHasBeenDownSinceTheRestart() {
    cluster.create(TableSpec.consensus("t").withReplicas(1).withPartitions(3));
    cluster.world.runFor(5 * SECOND);
    List<NodeId> nodes = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
    nodes.forEach(cluster::stop);
    nodes.subList(0, 2).forEach(node -> cluster.machine(node).restart());
    cluster.world.runFor(10 * SECOND);

    assertInstanceOf(
        Reply.Confirmed.class,
        cluster.call(new AdminCall(new CatalogChange.DropTable("t"), true, TIMEOUT_NANOS)));
    cluster.world.runFor(5 * SECOND);
    assertEquals(1, cluster.cluster.latest().dropped().size());

    cluster.machine(nodes.getLast()).restart();
    cluster.world.runFor(20 * SECOND);
    assertEquals(List.of(), List.copyOf(cluster.cluster.latest().dropped()));
  }
}
