package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// The replica of a node that is gone for good is made anew elsewhere, and people think better of
/// it while it arrives. The replica that is gone cannot come back into the group.
final class WithdrawnMoveTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final NodeId FIRST = new NodeId(1);

  private static RunParameters shape(int nodes) {
    return new RunParameters(
        nodes,
        1,
        1,
        1,
        1,
        1,
        1,
        3,
        StrategyKind.CONSENSUS,
        PartitionBy.HASH,
        Quorums.NONE,
        false,
        false);
  }

  private static PartitionDescriptor partition(SimulatedCluster cluster, NodeId on) {
    Catalog catalog = Objects.requireNonNull(cluster.node(on)).catalog();
    return catalog.partitions().values().iterator().next();
  }

  private static SimulatedColocatedClient client(
      SimulatedWorld world, SimulatedCluster cluster, TableSpec with) {
    SimulatedColocatedClient client =
        new SimulatedColocatedClient(world, cluster.machines().getFirst(), cluster.addresses());
    client.await(new Call.CreateTable(with, SECOND), reply -> reply instanceof Reply.Changed);
    world.runFor(2 * SECOND);
    return client;
  }

  private static NodeId free(SimulatedCluster cluster, PartitionDescriptor partition) {
    return cluster.machines().stream()
        .map(SimulatedMachine::id)
        .filter(id -> id != null && !partition.replicas().contains(id))
        .findFirst()
        .orElseThrow();
  }

  private static void givesUpAfter(long nanos) {
    SimulatedWorld world = new SimulatedWorld(5, FaultMix.quiet());
    SimulatedCluster cluster = new SimulatedCluster(world, shape(4), (_, _, _) -> {});
    cluster.start();
    TableSpec table = TableSpec.consensus("t").withPartitions(1).withReplicas(3);
    SimulatedColocatedClient client = client(world, cluster, table);
    PartitionDescriptor partition = partition(cluster, FIRST);
    NodeId lost = partition.replicas().getLast();
    NodeId watching = partition.replicas().getFirst();
    NodeId to = free(cluster, partition);
    cluster.remove(lost);
    world.runFor(2 * SECOND);
    client.await(
        new Call.MoveReplica(partition.id(), lost, to, true, SECOND),
        reply -> reply instanceof Reply.Changed);
    world.runFor(nanos);
    long stage = partition(cluster, watching).stage();
    client.await(
        new Call.Change(new CatalogChange.AdvanceMove(partition.id(), stage, true), SECOND),
        reply -> reply instanceof Reply.Changed);
    world.runFor(20 * SECOND);
    assertNull(
        partition(cluster, watching).peers().move(), "given up after " + nanos / MILLI + " ms");
  }

  @Test
  void endsWheneverItIsGivenUp() {
    for (long after = 240 * MILLI; after < 340 * MILLI; after += 10 * MILLI) {
      givesUpAfter(after);
    }
  }

  /// Where writes are acknowledged before they are committed, a voter that is silent is waited for,
  /// because it may have some that nobody else has. Not if people have given its node up for lost.
  @Test
  void endsWhenTheNewReplicaIsLostToo() {
    SimulatedWorld world = new SimulatedWorld(5, FaultMix.quiet());
    SimulatedCluster cluster = new SimulatedCluster(world, shape(5), (_, _, _) -> {});
    cluster.start();
    TableSpec table = TableSpec.singleLeader("t").withPartitions(1).withReplicas(3);
    SimulatedColocatedClient client = client(world, cluster, table.with(Acknowledgement.ASYNC));
    PartitionDescriptor partition = partition(cluster, FIRST);
    NodeId from = partition.replicas().getLast();
    NodeId watching = partition.replicas().getFirst();
    NodeId to = free(cluster, partition);
    cluster.machines().get(from.value() - 1).crash();
    world.runFor(SECOND);
    cluster.machines().get(watching.value() - 1).crash();
    cluster.machines().get(watching.value() - 1).restart();
    world.runFor(2 * SECOND);
    client.await(
        new Call.MoveReplica(partition.id(), from, to, false, SECOND),
        reply -> reply instanceof Reply.Changed);
    world.runFor(3 * SECOND);
    assertNotNull(partition(cluster, watching).peers().move(), "nobody knows what it has");
    cluster.remove(to);
    world.runFor(3 * SECOND);
    client.await(
        new Call.Change(new CatalogChange.SetMemberState(to, Member.State.LOST), SECOND),
        reply -> reply instanceof Reply.Changed);
    world.runFor(2 * SECOND);
    cluster.machines().get(from.value() - 1).restart();
    world.runFor(20 * SECOND);
    assertFalse(partition(cluster, watching).participants().contains(to));
  }
}
