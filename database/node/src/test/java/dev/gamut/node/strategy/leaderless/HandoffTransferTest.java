package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.protocol.leaderless.message.Continuation;
import dev.gamut.protocol.leaderless.message.LeaderlessEffect;
import dev.gamut.protocol.leaderless.message.LogRecord;
import dev.gamut.protocol.leaderless.message.TransferredItem;
import dev.gamut.protocol.leaderless.message.Write;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A replica that receives a dot without its value takes the write for superseded. A handoff node
/// must therefore not report a write that it has discarded: a joining replica does not have it yet.
final class HandoffTransferTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");
  private static final NodeId HANDOFF = new NodeId(3);
  private static final TableSpec TABLE =
      LoneHome.table(2, 1).with(new Quorums(1, 1, true, ConflictPolicy.SIBLINGS));
  private static final PartitionDescriptor PARTITION =
      new PartitionDescriptor(
          LoneHome.ID,
          new TableId(1),
          PartitionDescriptor.FIRST_EPOCH,
          1,
          Bytes.EMPTY,
          null,
          List.of(new NodeId(1), new NodeId(2)),
          new PartitionDescriptor.Peers(List.of(HANDOFF), List.of(1L, 2L, 3L)));

  private final LoneHome node = new LoneHome(HANDOFF, PARTITION, TABLE);
  private final List<TransferredItem> page = new ArrayList<>();
  private long index;

  private static Frontier dots(int first, int last) {
    return Frontier.ofRange(2, first, last);
  }

  private static LogRecord write(Bytes key, int sequence, Frontier superseded) {
    Version version = new Version(new HybridTime(sequence), new Dot(2, sequence));
    return new LogRecord.ReplicatedWrite(
        new Write(key, new Item.Sibling(version, Value.bytes(key)), superseded));
  }

  private LogEntry apply(LogRecord record) {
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
    return apply(new LogRecord.Collect(List.of(key), common));
  }

  private void fetch(Frontier wanted) {
    new ItemTransferReader(node.host, PARTITION, node.machine)
        .read(
            new LeaderlessEffect.ReadMissed(
                wanted, 1 << 20, new Continuation.Missed(new NodeId(4), 1)),
            page::addAll);
  }

  @Test
  void aDiscardedWriteIsNotReportedAfterARestart() {
    LogEntry written = apply(write(A, 1, Frontier.EMPTY));
    LogEntry discarded = discard(A, dots(1, 1));
    apply(write(B, 2, Frontier.EMPTY));
    node.machine.remember(written);
    node.machine.remember(discarded);
    fetch(dots(1, 2));
    assertEquals(dots(2, 2), TransferredItem.dotsOf(page));
  }

  @Test
  void aLateDuplicateOfADiscardedWriteIsNotReportedAfterARestart() {
    apply(write(A, 1, Frontier.EMPTY));
    discard(A, dots(1, 1));
    node.machine.remember(apply(write(A, 1, Frontier.EMPTY)));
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
    node.machine.remember(written);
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
}
