package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Counts the journal syncs that writes cost on all nodes together.
final class SyncsPerWriteTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int NODES = 3;
  private static final int WRITES = 300;

  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final SimulatedServerCluster cluster =
      new SimulatedServerCluster(
          world,
          NODES,
          new SimulatedServerCluster.Setup() {
            @Override
            public String siteOf(NodeId node) {
              return "s" + node.value();
            }
          });

  /// Without batching, each write costs one sync in each of the three sites.
  @Test
  void remoteSitesSyncTheWritesOfAllPartitionsTogether() {
    cluster.start();
    world.runFor(3 * SECOND);
    var client =
        new SimulatedApplicationClient(world, "c", ClientConfig.of(cluster.addresses()), _ -> {});
    TableSpec table = TableSpec.multiLeader("t").withReplicas(1).withPartitions(8).forNodes(NODES);
    assertInstanceOf(Reply.Changed.class, client.await(new Call.CreateTable(table, 60 * SECOND)));
    world.runFor(3 * SECOND);
    long before = syncs();
    for (int i = 0; i < WRITES; i++) {
      Key key = Key.of("k" + i);
      Call put =
          new Call.Put(
              "t", key, Value.text("v"), new Condition.Always(), WriteTerms.within(SECOND));
      assertTrue(SimulatedColocatedClient.isApplied(client.await(put)));
    }
    long syncs = syncs() - before;
    assertTrue(syncs < WRITES * 3 / 2, "syncs: " + syncs);
  }

  private long syncs() {
    List<Long> counts = new ArrayList<>();
    for (int i = 1; i <= NODES; i++) {
      requireNonNull(cluster.node(new NodeId(i)))
          .metrics(metrics -> counts.add(metrics.journal().syncs()));
    }
    assertTrue(world.runUntil(() -> counts.size() == NODES, world.nowNanos() + SECOND));
    return counts.stream().mapToLong(Long::longValue).sum();
  }
}
