package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.ConvertingCluster.SECOND;
import static dev.gamut.simulation.cluster.ConvertingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.HybridTime;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import org.junit.jupiter.api.Test;

/// Handoff nodes do not know the writes that the replicas acknowledged.
final class SloppyRetryTest {
  @Test
  void aRetryOnAHandoffNodeWaitsForDistantReplicas() {
    ConvertingCluster cluster = new ConvertingCluster(5);
    SimulatedWorld world = cluster.world;
    cluster.create(
        TableSpec.leaderless("t")
            .withReplicas(3)
            .withPartitions(1)
            .with(Quorums.majorities(3).orSloppy()));
    world.runFor(5 * SECOND);
    OperationId id = new OperationId(9, 1, 1, HybridTime.ofMillis(1L << 44));
    Call put = ConvertingCluster.put("t", "k", "v", new Condition.Always());
    long sentNanos = world.nowNanos();
    assertTrue(NodeClient.isApplied(cluster.call(new Call.Named(put, id, AttemptAge.first(0)))));
    assertTrue(
        NodeClient.isApplied(
            cluster.call(
                new Call.Delete("t", Key.of("k"), new Condition.Always(), TIMEOUT_NANOS))));
    world.runFor(12 * SECOND);

    PartitionDescriptor partition = cluster.table("t").partitions().getFirst();
    // The coordinator of the first attempt would notice a duplicate, and remove it.
    cluster.stop(partition.replicas().getFirst());
    SimulatedMachine handoff = cluster.machine(partition.hintHolders().getFirst());
    partition
        .replicas()
        .forEach(
            node ->
                world
                    .network()
                    .between(handoff, cluster.machine(node), LinkProfile.remote(SECOND / 20)));
    NodeClient client = new NodeClient(world, handoff, cluster.cluster.addresses());
    client.leaveWithItsNode(cluster.cluster.machines());
    client.await(
        new Call.Named(put, id, AttemptAge.repeated(world.nowNanos() - sentNanos)),
        NodeClient::isApplied);
    world.runFor(5 * SECOND);
    assertEquals(null, cluster.read("t", "k"));
  }
}
