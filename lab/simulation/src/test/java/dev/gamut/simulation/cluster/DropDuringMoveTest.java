package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The catalog does not advance the moves of a dropped table, so a replica that leaves its Raft
/// group after the drop keeps running and knows no leader. Here it is on the catalog leader's node,
/// which must still reach the partition's leader to complete the drop.
final class DropDuringMoveTest {
  private static final long SECOND = 1_000_000_000L;
  private static final RunParameters SHAPE =
      new RunParameters(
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

  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final SimulatedCluster cluster = new SimulatedCluster(world, SHAPE, (_, _, _) -> {});

  @AfterEach
  void clearBugs() {
    Defect.clear();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void dropCompletesAfterTheCatalogLeadersReplicaLeavesItsGroup(int replicas) {
    dropWhileMoving(replicas);
    assertDropCompletes();
  }

  /// One of the three is the last leader that the removed replica knew.
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void dropCompletesWhileAMemberOfTheNewGroupIsDown(int member) {
    dropWhileMoving(3).get(member).crash();
    assertDropCompletes();
  }

  private void assertDropCompletes() {
    Defect.clear();
    world.runFor(20 * SECOND);
    assertEquals(List.of(), cluster.latest().dropped().stream().map(Table::name).toList());
  }

  /// Returns the machines other than the one from which the replica was moved.
  private List<SimulatedMachine> dropWhileMoving(int replicas) {
    cluster.start();
    world.runFor(2 * SECOND);
    SimulatedMachine source = requireNonNull(cluster.leader());
    NodeId from = requireNonNull(source.id());
    SimulatedColocatedClient client =
        new SimulatedColocatedClient(world, source, cluster.addresses());
    TableSpec table = TableSpec.consensus("t").withPartitions(8).withReplicas(replicas);
    change(client, new Call.CreateTable(table, SECOND));
    world.runFor(2 * SECOND);
    PartitionDescriptor partition =
        cluster.latest().partitions().values().stream()
            .filter(each -> each.replicas().contains(from))
            .findFirst()
            .orElseThrow();
    SimulatedMachine target =
        cluster.machines().stream()
            .filter(machine -> !partition.replicas().contains(machine.id()))
            .findFirst()
            .orElseThrow();

    // The pause delays the move until after the drop. The injected bug delays the requests that
    // close the partitions until the group has changed.
    Defect.plant(Set.of(Defect.NEVER_FORGET_DROPPED_TABLE));
    target.pause(SECOND);
    NodeId to = requireNonNull(target.id());
    change(client, new Call.MoveReplica(partition.id(), from, to, false, SECOND));
    client.await(
        new AdminCall(new CatalogChange.DropTable("t"), true, SECOND),
        reply -> reply instanceof Reply.Confirmed);
    world.runFor(5 * SECOND);
    PartitionDescriptor dropped = cluster.latest().partitionsWithReplicas().get(partition.id());
    assertNotNull(requireNonNull(dropped).peers().move(), "the move completed before the drop");
    return cluster.machines().stream().filter(machine -> machine != source).toList();
  }

  private static void change(SimulatedColocatedClient client, Call call) {
    client.await(call, reply -> reply instanceof Reply.Changed);
  }
}
