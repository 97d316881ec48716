package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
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
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/// A replica under Raft is moved away from its node soon after its table was made, power goes
/// everywhere, and only that node comes back. The catalog in its store may be from before the move,
/// and name a partition of which the node knows nothing. It must not take that for a new one: a
/// voter that has not heard of the move either would be elected by it, without what the others have
/// committed since.
final class DroppedVoterTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final int SEEDS = 60;

  private static RunParameters shape() {
    return new RunParameters(
        4,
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

  @Test
  void electsNobodyAfterARestartByACatalogThatStillCountsIt() {
    int misled = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      for (NodeStatus.ReplicaStatus replica : returned(seed)) {
        if (replica.last() == 0) {
          assertEquals("recovering", replica.role(), "seed " + seed);
          misled++;
        } // Otherwise its end was not durable, and it has all that it had.
      }
    }
    assertTrue(misled > 0, "the catalog was always as new as the move");
  }

  /// The replicas of the table that the node begins when it comes back.
  private static List<NodeStatus.ReplicaStatus> returned(long seed) {
    SimulatedWorld world = new SimulatedWorld(seed, FaultMix.quiet());
    SimulatedCluster cluster = new SimulatedCluster(world, shape(), (_, _, _) -> {});
    // Only release 0.5.0 can leave a directory whose catalog is older than the one it acted on.
    for (SimulatedMachine each : cluster.machines()) {
      cluster.startup.install(Objects.requireNonNull(each.id()), ClusterVersion.V0_5);
    }
    cluster.start();
    SimulatedMachine first = cluster.machines().getFirst();
    SimulatedColocatedClient client =
        new SimulatedColocatedClient(world, first, cluster.addresses());
    client.await(
        new Call.CreateTable(TableSpec.consensus("t").withPartitions(1).withReplicas(3), SECOND),
        reply -> reply instanceof Reply.Changed);
    runUntil(world, () -> !catalog(cluster, first).partitions().isEmpty());
    PartitionDescriptor partition = catalog(cluster, first).partitions().values().iterator().next();
    NodeId from = partition.replicas().get(1);
    NodeId to =
        catalog(cluster, first).members().stream()
            .map(Member::id)
            .filter(id -> !partition.replicas().contains(id))
            .findFirst()
            .orElseThrow();
    client.await(
        new Call.MoveReplica(partition.id(), from, to, false, SECOND),
        reply -> reply instanceof Reply.Changed);
    SimulatedMachine left = cluster.machines().get(from.value() - 1);
    runUntil(world, () -> !gives(catalog(cluster, left), from));
    world.runFor(world.entropy("pause").below(40) * 10L * MILLI);
    cluster.machines().forEach(SimulatedMachine::crash);
    left.restart();
    world.runFor(SECOND);
    List<NodeStatus.ReplicaStatus> replicas = new ArrayList<>();
    Objects.requireNonNull(cluster.node(from))
        .metrics(metrics -> replicas.addAll(metrics.allReplicas()));
    world.runFor(SECOND);
    replicas.removeIf(replica -> replica.partition().equals(PartitionId.CATALOG));
    return replicas;
  }

  private static boolean gives(Catalog catalog, NodeId node) {
    return catalog.partitions().values().stream()
        .anyMatch(each -> each.participants().contains(node));
  }

  private static void runUntil(SimulatedWorld world, BooleanSupplier condition) {
    assertTrue(world.runUntil(condition, world.nowNanos() + 60 * SECOND));
  }

  private static Catalog catalog(SimulatedCluster cluster, SimulatedMachine machine) {
    return Objects.requireNonNull(cluster.node(Objects.requireNonNull(machine.id()))).catalog();
  }
}
