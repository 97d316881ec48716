package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A backup of a sloppy table contains the writes that a handoff node has not delivered yet, or
/// reports that it is incomplete.
final class BackupOfHintsTest {
  private static final String MISSING = "the backup is missing a hint";

  /// A partition whose only replica is down, and whose handoff node has acknowledged one write.
  private static final class HintedWrite {
    final MigratingCluster cluster = new MigratingCluster(3);
    final NodeId replica;
    final NodeId handoff;

    HintedWrite() {
      cluster.disableRelays();
      Quorums sloppy = new Quorums(1, 1, true, ConflictPolicy.SIBLINGS);
      cluster.create(TableSpec.leaderless("t").withReplicas(1).withPartitions(1).with(sloppy));
      cluster.world.runFor(2 * SECOND);
      replica = partition().replicas().getFirst();
      handoff = partition().peers().fallbacks().getFirst();
      cluster.stop(replica);
      cluster.world.runFor(10 * SECOND);
      Reply reply = cluster.call(MigratingCluster.put("t", "k", "v", new Condition.Always()));
      assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
    }

    PartitionDescriptor partition() {
      return cluster.table("t").partitions().getFirst();
    }

    /// Restarts the replica where the handoff node cannot reach it, and reads as a backup does.
    Reply.MergedPage backUp() {
      cluster
          .world
          .network()
          .partition(List.of(cluster.machine(replica)), List.of(cluster.machine(handoff)));
      cluster.machine(replica).restart();
      cluster.world.runFor(10 * SECOND);
      Call scan =
          new BackupCall.ScanReplicas(
              cluster.table("t").id(), Bytes.EMPTY, List.of(), List.of(), 10, 4_000, TIMEOUT_NANOS);
      return assertInstanceOf(Reply.MergedPage.class, cluster.call(scan));
    }
  }

  @Test
  void theHandoffNodeIsRead() {
    List<Reply.Row> rows = new HintedWrite().backUp().page().rows();
    assertEquals(List.of(Key.of("k")), rows.stream().map(Reply.Row::key).toList(), MISSING);
  }

  @Test
  void aBackupIsIncompleteWhileAFormerHandoffNodeHasHints() {
    HintedWrite write = new HintedWrite();
    write.cluster.call(
        new Call.MoveReplica(
            write.partition().id(), write.replica, write.handoff, false, TIMEOUT_NANOS));
    assertEquals(Move.Stage.RETIRING, requireNonNull(write.partition().peers().move()).stage());
    Reply.MergedPage page = write.backUp();
    assertEquals(List.of(write.handoff), page.unread());
    assertFalse(page.isComplete());
  }
}
