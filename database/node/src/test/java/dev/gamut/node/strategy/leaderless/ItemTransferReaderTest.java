package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.node.strategy.SlowDisk;
import dev.gamut.replication.leaderless.message.FullSyncFilter;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The source of a full sync reads a page with one scan.
final class ItemTransferReaderTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final TableSpec TABLE = LoneHome.table(3, 2);
  private static final PartitionDescriptor PARTITION = LoneHome.partition(TABLE);

  private final LoneHome home = new LoneHome(TABLE);
  private final List<TransferredItem> page = new ArrayList<>();

  /// Returns the item after a write that supersedes all earlier ones.
  private static Item item(int sequence) {
    Version version = new Version(new HybridTime(sequence), new Dot(2, sequence));
    return Item.of(version, Value.bytes(KEY)).fill(Frontier.ofRange(2, 1, sequence));
  }

  private void write(int sequence) {
    apply(sequence, TransferredItem.of(KEY, item(sequence)));
  }

  private void apply(int sequence, TransferredItem item) {
    LeaderlessLogRecord record = new LeaderlessLogRecord.Merge(List.of(item));
    Store.Batch batch = new Store.Batch();
    home.machine.apply(new LogEntry(sequence, 1, record.time(), record.encode()), batch, _ -> {});
    home.machine.save(batch);
    home.store.write(batch);
    home.machine.written();
  }

  /// Starts a scan that sees the current items and responds in a later turn.
  private void startScan() {
    home.store.readsLate(true);
    new ItemTransferReader(home.host, PARTITION, home.machine)
        .readAll(
            new LeaderlessEffect.ReadAll(
                Bytes.EMPTY,
                1_000,
                0,
                FullSyncFilter.ALL,
                new LeaderlessContinuation.Walk(new NodeId(3), 1)),
            (items, _) -> page.addAll(items));
    home.store.readsLate(false);
  }

  @Test
  void missedItemsAreReadConcurrently() {
    int count = 200;
    for (int i = 1; i <= count; i++) {
      Version version = new Version(new HybridTime(i), new Dot(2, i));
      Item item = Item.of(version, Value.bytes(KEY));
      apply(i, TransferredItem.of(Bytes.utf8("k" + i), item));
    }
    SlowDisk disk = new SlowDisk();
    disk.cool();
    LoneReplicaHost host = new LoneReplicaHost(new NodeId(1), disk.loop, disk.store());
    new ItemTransferReader(host, PARTITION, home.machine)
        .read(
            new LeaderlessEffect.ReadMissed(
                Frontier.ofRange(2, 1, count),
                1 << 20,
                0,
                new LeaderlessContinuation.Missed(new NodeId(3), 1)),
            page::addAll);
    long rounds = disk.roundsUntil(() -> !page.isEmpty());
    assertEquals(count, page.size());
    assertEquals(count, disk.reads());
    assertTrue(rounds <= 10, rounds + " rounds");
  }

  @Test
  void aWindowHasMoreItemsThanAPage() {
    List<Bytes> keys = IntStream.range(1_000, 2_500).mapToObj(i -> Bytes.utf8("k" + i)).toList();
    for (int i = 1; i <= keys.size(); i++) {
      apply(i, TransferredItem.of(keys.get(i - 1), item(i)));
    }
    int windowBytes = 220_000;
    var purpose = new LeaderlessContinuation.Walk(new NodeId(3), 1);
    new ItemTransferReader(home.host, PARTITION, home.machine)
        .readAll(
            new LeaderlessEffect.ReadAll(
                Bytes.EMPTY, 100_000, windowBytes, FullSyncFilter.ALL, purpose),
            (items, next) -> {
              page.addAll(items);
              assertEquals(keys.get(items.size()), next);
            });
    home.endTurn();
    assertEquals(keys.subList(0, 1_024), page.stream().map(TransferredItem::encodedKey).toList());
    assertTrue(page.stream().mapToInt(TransferredItem::sizeBytes).sum() <= windowBytes);
  }

  @Test
  void anUnchangedItemIsNotReadASecondTime() {
    write(1);
    startScan();
    home.store.write(new Store.Batch().delete(StoreKeys.item(PARTITION.table(), KEY)));
    home.endTurn();
    assertEquals(List.of(TransferredItem.of(KEY, item(1))), page);
  }

  @Test
  void anItemThatChangesDuringTheScanIsReadAgain() {
    write(1);
    startScan();
    write(2);
    home.endTurn();
    assertEquals(List.of(TransferredItem.of(KEY, item(2))), page);
  }
}
