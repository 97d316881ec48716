package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.workload.RunParameters;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Handoff nodes accept more writes than their dot logs and journals retain.
final class LongHandoffTest {
  private static final int WRITES = 150;

  @Test
  void everyHintIsAcceptedDeliveredAndDiscarded() {
    Quorums sloppy = new Quorums(2, 2, true, ConflictPolicy.SIBLINGS);
    // Tight limits leave each node 1 KiB for dot logs.
    MigratingCluster nodes =
        new MigratingCluster(
            new RunParameters(
                5,
                1,
                1,
                1,
                1,
                1,
                1,
                3,
                StrategyKind.LEADERLESS,
                PartitionBy.HASH,
                sloppy,
                true,
                false));
    nodes.create(
        new TableSpec("t", StrategyKind.LEADERLESS, PartitionBy.HASH, 1, 3, List.of(), sloppy));
    nodes.world.runFor(2 * ThreeSites.SECOND);
    PartitionDescriptor partition = nodes.table("t").partitions().getFirst();
    partition.replicas().forEach(nodes::stop);
    nodes.world.runFor(10 * ThreeSites.SECOND);
    for (int i = 0; i < WRITES; i++) {
      ThreeSites.write(nodes.client, ThreeSites.put("t", "k" + i, "v", new Condition.Always()));
      nodes.world.runFor(ThreeSites.SECOND / 50);
    }
    NodeId restarted = partition.peers().fallbacks().getFirst();
    nodes.stop(restarted);
    nodes.machine(restarted).restart();
    partition.replicas().forEach(node -> nodes.machine(node).restart());
    nodes.world.runFor(5 * ThreeSites.SECOND);

    assertTrue(
        nodes.holdsWithin(() -> nodes.cluster.divergence() == null, 25),
        () -> String.valueOf(nodes.cluster.divergence()));
    assertEquals(WRITES, nodes.cluster.held("t").size());
  }
}
