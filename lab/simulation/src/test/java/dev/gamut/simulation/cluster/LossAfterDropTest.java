package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.StorageImage;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A table is dropped while a replica moves, and then nodes are lost. The catalog does not know
/// whether the Raft group has completed the move.
final class LossAfterDropTest {
  private static final long SECOND = MigratingCluster.SECOND;

  private final MigratingCluster cluster = new MigratingCluster(7);
  private PartitionDescriptor partition;
  private NodeId target;

  @BeforeEach
  void createTable() {
    cluster.create(TableSpec.consensus("t").withPartitions(1).withReplicas(3));
    cluster.world.runFor(2 * SECOND);
    partition = cluster.table("t").partitions().getFirst();
    target =
        cluster.catalog().members().stream()
            .map(Member::id)
            .filter(node -> !partition.replicas().contains(node))
            .toList()
            .getLast();
    // Keeps the partition open until the nodes are lost.
    Defect.plant(Set.of(Defect.NEVER_FORGET_DROPPED_TABLE));
  }

  @AfterEach
  void clearBugs() {
    Defect.clear();
  }

  @Test
  void theTableIsKeptWhileTheNewGroupCanRecover() {
    completeMoveAfterDrop();
    lose(replica(0), replica(1));
    cluster.stop(replica(2));
    assertFalse(isForgottenWithin(70));
    cluster.machine(replica(2)).restart();
    assertTrue(isForgottenWithin(20));
  }

  @Test
  void theTableIsForgottenIfTheNewGroupIsLost() {
    completeMoveAfterDrop();
    lose(target, replica(1));
    assertTrue(isForgottenWithin(90));
  }

  @Test
  void theTableIsForgottenIfTheOldGroupWasLostBeforeTheMove() {
    cluster.stop(replica(0));
    cluster.stop(replica(1));
    cluster.world.runFor(5 * SECOND);
    moveAndDrop();
    lose(replica(0), replica(1));
    assertTrue(isForgottenWithin(90));
  }

  @Test
  void theTableIsForgottenIfItsMajorityHasEmptyDisks() {
    cluster.world.runFor(2 * SECOND);
    // The first nodes are the catalog's voters, which must keep their majority.
    List<NodeId> wiped = partition.replicas().stream().sorted().skip(1).toList();
    for (NodeId node : wiped) {
      cluster.machine(node).crash();
      cluster.cluster.replaceDisk(cluster.machine(node), StorageImage.EMPTY);
    }
    wiped.forEach(node -> cluster.machine(node).restart());
    cluster.world.runFor(20 * SECOND);
    Reply _ = cluster.call(new AdminCall(new CatalogChange.DropTable("t"), true, 10 * SECOND));
    assertFalse(cluster.cluster.latest().dropped().isEmpty());
    assertTrue(isForgottenWithin(60));
  }

  private NodeId replica(int index) {
    return partition.replicas().get(index);
  }

  private void completeMoveAfterDrop() {
    cluster.machine(target).pause(SECOND);
    moveAndDrop();
  }

  private void moveAndDrop() {
    Reply _ = cluster.call(new Call.MoveReplica(partition.id(), replica(0), target, false, SECOND));
    assertInstanceOf(
        Reply.Confirmed.class,
        cluster.call(new AdminCall(new CatalogChange.DropTable("t"), true, 10 * SECOND)));
    cluster.world.runFor(5 * SECOND);
    PartitionDescriptor dropped =
        cluster.cluster.latest().partitionsWithReplicas().get(partition.id());
    assertNotNull(requireNonNull(dropped).peers().move(), "the move completed before the drop");
  }

  private void lose(NodeId first, NodeId second) {
    for (NodeId node : List.of(first, second)) {
      if (cluster.machine(node).process() != null) {
        cluster.stop(node);
      }
      cluster.world.runFor(5 * SECOND);
      cluster.change(new CatalogChange.SetMemberState(node, Member.State.LOST));
      cluster.world.runFor(5 * SECOND);
    }
  }

  private boolean isForgottenWithin(int seconds) {
    Defect.clear();
    return cluster.holdsWithin(() -> cluster.cluster.latest().dropped().isEmpty(), seconds);
  }
}
