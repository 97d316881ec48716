package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A replica that receives a dot without its value takes the write for superseded. A handoff node
/// must therefore not report a write that it has discarded: a joining replica does not have it yet.
final class HandoffTransferTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");
  static final NodeId HANDOFF = new NodeId(3);
  static final TableSpec TABLE =
      LoneHome.table(2, 1).with(new Quorums(1, 1, true, ConflictPolicy.SIBLINGS));
  static final PartitionDescriptor PARTITION =
      partition(1, new PartitionDescriptor.Peers(List.of(HANDOFF), List.of(1L, 2L, 3L)));

  private LoneHome node = new LoneHome(HANDOFF, PARTITION, TABLE);
  private final List<TransferredItem> page = new ArrayList<>();
  private long index;

  private static PartitionDescriptor partition(long epoch, PartitionDescriptor.Peers peers) {
    List<NodeId> replicas = List.of(new NodeId(1), new NodeId(2));
    return new PartitionDescriptor(
        LoneHome.ID, new TableId(1), epoch, 1, Bytes.EMPTY, null, replicas, peers);
  }

  /// Returns the partition while the third node, with its origin, is the guest of a move.
  private static PartitionDescriptor moving(long epoch, Move.Stage stage) {
    Move move = new Move(new NodeId(1), HANDOFF, 3, false, stage);
    return partition(
        epoch,
        new PartitionDescriptor.Peers(List.of(), List.of(1L, 2L), List.of(), move, List.of()));
  }

  private static Frontier dots(int first, int last) {
    return Frontier.ofRange(2, first, last);
  }

  private static LeaderlessLogRecord write(Bytes key, int sequence, Frontier superseded) {
    Version version = new Version(new HybridTime(sequence), new Dot(2, sequence));
    return new LeaderlessLogRecord.ReplicatedWrite(
        new Write(key, new Item.Sibling(version, Value.bytes(key)), superseded));
  }

  private LogEntry apply(LeaderlessLogRecord record) {
    LogEntry entry = new LogEntry(++index, 1, record.time(), record.encode());
    Store.Batch batch = new Store.Batch();
    node.machine.apply(entry, batch, _ -> {});
    node.machine.save(batch);
    node.store.write(batch);
    node.machine.written();
    return entry;
  }

  /// Discards a key's writes, as when all replicas of the current epoch have them.
  private LogEntry discard(Bytes key, Frontier common) {
    assertEquals(List.of(key), node.machine.dotLog().collect(common, 1));
    return apply(new LeaderlessLogRecord.Collect(List.of(key), common));
  }

  private void fetch(Frontier wanted) {
    new ItemTransferReader(node.host, PARTITION, node.machine)
        .read(
            new LeaderlessEffect.ReadMissed(
                wanted, 1 << 20, 0, new LeaderlessContinuation.Missed(new NodeId(4), 1)),
            page::addAll);
  }

  @Test
  void aDiscardedWriteIsNotReportedAfterARestart() {
    LogEntry written = apply(write(A, 1, Frontier.EMPTY));
    LogEntry discarded = discard(A, dots(1, 1));
    apply(write(B, 2, Frontier.EMPTY));
    node.machine.restoreDotLog(written);
    node.machine.restoreDotLog(discarded);
    fetch(dots(1, 2));
    assertEquals(dots(2, 2), TransferredItem.dotsOf(page));
  }

  @Test
  void aLateDuplicateOfADiscardedWriteIsNotReportedAfterARestart() {
    apply(write(A, 1, Frontier.EMPTY));
    discard(A, dots(1, 1));
    node.machine.restoreDotLog(apply(write(A, 1, Frontier.EMPTY)));
    fetch(dots(1, 1));
    assertEquals(List.of(), page);
  }

  @Test
  void aWriteThatIsDiscardedDuringTheFetchIsNotReported() {
    apply(write(A, 1, Frontier.EMPTY));
    node.store.readsLate(true);
    fetch(dots(1, 1));
    node.store.readsLate(false);
    discard(A, dots(1, 1));
    node.endTurn();
    assertEquals(List.of(), page);
  }

  /// An empty response makes the replica turn to another peer; a useless one would be repeated.
  @Test
  void aSiblingThatWasNotRequestedIsNotSentInPlaceOfADiscardedWrite() {
    LogEntry written = apply(write(A, 1, Frontier.EMPTY));
    apply(write(A, 2, Frontier.EMPTY));
    discard(A, dots(1, 1));
    node.machine.restoreDotLog(written);
    fetch(dots(1, 1));
    assertEquals(List.of(), page);
    fetch(dots(1, 2));
    assertEquals(dots(2, 2), TransferredItem.dotsOf(page));
  }

  @Test
  void aSupersededWriteIsReportedWithItsSuccessor() {
    apply(write(A, 1, Frontier.EMPTY));
    apply(write(A, 2, dots(1, 1)));
    fetch(dots(1, 1));
    assertEquals(dots(1, 2), TransferredItem.dotsOf(page));
  }

  @Test
  void aRefusedWriteIsReported() {
    for (int i = 1; i <= Item.SIBLING_COUNT_MAX; i++) {
      apply(write(A, i, Frontier.EMPTY));
    }
    Dot dot = new Dot(3, 1);
    Version version = new Version(new HybridTime(100), dot);
    apply(
        new LeaderlessLogRecord.CoordinatedWrite(
            A, new Item.Sibling(version, Value.bytes(A)), null));
    assertTrue(node.machine.refused().contains(dot));
    fetch(Frontier.EMPTY.with(dot));
    assertTrue(TransferredItem.dotsOf(page).covers(dot));
  }

  @Test
  void aHandoffNodeThatRestartsWhileItWithdrawsDoesNotSupersedeDiscardedWrites() {
    for (int restarts = 0; restarts < 2; restarts++) {
      node = new LoneHome(moving(2, Move.Stage.WITHDRAWING), TABLE, node);
    }
    apply(write(A, 1, Frontier.EMPTY));
    discard(A, dots(1, 1));
    apply(write(A, 2, Frontier.EMPTY));
    fetch(dots(2, 2));
    assertEquals(dots(2, 2), page.getFirst().item().seen());
  }

  @Test
  void aReplicaWhoseMoveIsCanceledRestartsAsAReplica() {
    LoneHome joining = new LoneHome(HANDOFF, moving(2, Move.Stage.JOINING), TABLE);
    node = new LoneHome(moving(3, Move.Stage.WITHDRAWING), TABLE, joining);
    assertTrue(node.machine.rules().replica());
  }
}
