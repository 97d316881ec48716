package dev.gamut.simulation.cluster;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.node.Node;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What a node must not do while it cannot confirm that its state is current.
final class IsolatedNodeTest {
  private static final long SECOND = MigratingCluster.SECOND;
  private static final TableSpec TABLE = TableSpec.consensus("t").withPartitions(1).withReplicas(3);

  private static NetworkPartition isolate(MigratingCluster cluster, NodeId node) {
    SimulatedMachine machine = cluster.machine(node);
    List<SimulatedMachine> others =
        cluster.cluster.machines().stream().filter(each -> each != machine).toList();
    return cluster.world.network().partition(List.of(machine), others);
  }

  @Test
  void aLeaderServesNoScanWithoutAQuorum() {
    assertDetected(
        Defect.SCAN_WITHOUT_READ_INDEX,
        "a scan without a quorum.*Reply.Page",
        IsolatedNodeTest::assertScanFails);
  }

  private static void assertScanFails() {
    MigratingCluster cluster = new MigratingCluster(3);
    cluster.create(TABLE);
    Call get =
        new Call.Get("t", Key.of("k"), new ReadTerms(Level.linearizable(), true, 5 * SECOND));
    NodeId leader = requireNonNull(((Reply.Read) cluster.call(get)).receipt()).servedBy();
    // The scan times out before the other nodes elect a leader.
    Call scan =
        new Call.Scan(
            "t", new ScanRange.All(), PageRequest.first(10), ReadTerms.within(SECOND / 10));
    assertInstanceOf(Reply.Page.class, cluster.call(scan));
    NetworkPartition _ = isolate(cluster, leader);
    assertInstanceOf(Reply.Failed.class, cluster.call(scan), "a scan without a quorum");
  }

  /// A later catalog may have returned the replica to the node, and its group may count on it.
  @Test
  void aReplicaIsDroppedOnlyByACatalogThatIsKnownToBeTheNewest() {
    MigratingCluster cluster = new MigratingCluster(4);
    cluster.create(TABLE);
    PartitionDescriptor partition = cluster.table("t").partitions().getFirst();
    NodeId from = partition.replicas().getLast();
    NodeId to =
        cluster.catalog().members().stream()
            .map(Member::id)
            .filter(id -> !partition.replicas().contains(id))
            .findFirst()
            .orElseThrow();
    Node node = requireNonNull(cluster.cluster.node(from));
    assertInstanceOf(
        Reply.Changed.class,
        cluster.call(new Call.MoveReplica(partition.id(), from, to, false, 10 * SECOND)));
    assertTrue(
        cluster.world.runUntil(
            () ->
                !requireNonNull(node.catalog().partitions().get(partition.id()))
                    .participants()
                    .contains(from),
            cluster.world.nowNanos() + 60 * SECOND));
    NetworkPartition cut = isolate(cluster, from);
    assertTrue(
        hasReplicaLater(cluster, node, partition.id()), "the replica is kept during the partition");
    cluster.world.network().mend(cut);
    assertFalse(
        hasReplicaLater(cluster, node, partition.id()), "the replica is dropped afterwards");
  }

  private static boolean hasReplicaLater(MigratingCluster cluster, Node node, PartitionId id) {
    cluster.world.runFor(10 * SECOND);
    List<NodeStatus.ReplicaStatus> replicas = new ArrayList<>();
    node.metrics(metrics -> replicas.addAll(metrics.allReplicas()));
    cluster.world.runFor(SECOND);
    return replicas.stream().anyMatch(replica -> replica.partition().equals(id));
  }
}
