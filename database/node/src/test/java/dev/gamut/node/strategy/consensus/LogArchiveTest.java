package dev.gamut.node.strategy.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.Partitions;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LogArchiveTest {
  private static final NodeId SELF = new NodeId(1);
  private static final int PAGE_BYTES = 1 << 10;
  private static final PartitionDescriptor PARTITION = Partitions.on(SELF);

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.WHEN_TOLD));
  private final LoneReplicaHost host = new LoneReplicaHost(SELF, loop, store);
  private final LogArchive archive = new LogArchive(host, PARTITION, PAGE_BYTES);

  /// Logs the entries 1 to 5, and archives those from 3 on.
  private void archiveEntries() {
    for (int index = 1; index <= 5; index++) {
      Bytes entry = Bytes.utf8("e" + index);
      host.logEntry(index, out -> out.raw(entry));
    }
    archive.extend(3, 5);
    loop.settle();
  }

  private List<Bytes> read(long from) {
    List<Bytes> records = new ArrayList<>();
    archive.read(from, Long.MAX_VALUE, PAGE_BYTES, records::addAll);
    loop.settle();
    return records;
  }

  private int storedCount() {
    Bytes prefix = StoreKeys.derived(PARTITION);
    List<Store.Entry> entries = new ArrayList<>();
    store.scan(
        new Store.Range(prefix, StoreKeys.behind(prefix), 100, PAGE_BYTES),
        page -> entries.addAll(page.entries()));
    loop.settle();
    return entries.size();
  }

  @Test
  void returnsOnlyArchivedEntries() {
    archiveEntries();
    assertEquals(List.of(Bytes.utf8("e4"), Bytes.utf8("e5")), read(4));
    assertEquals(List.of(), read(2));
    assertEquals(List.of(), read(6));
  }

  @Test
  void aStalledStoreIsAnObstacleOnlyOnceTheJournalIsFull() {
    store.stall(true);
    archiveEntries();
    assertEquals("", archive.obstacle());
    host.room = false;
    assertEquals("the journal is full and the store is stalled", archive.obstacle());
    archive.clear();
    store.stall(false);
    loop.settle();
    assertEquals(0, storedCount(), "the abandoned page was written");
  }

  @Test
  void aStalledDeletionDoesNotRemoveTheNextArchive() {
    archiveEntries();
    store.stall(true);
    archive.clear();
    archive.extend(5, 5);
    store.stall(false);
    loop.settle();
    assertTrue(archive.isEmpty());
    archive.extend(5, 5);
    loop.settle();
    assertEquals(List.of(Bytes.utf8("e5")), read(5));
    assertEquals(1, storedCount());
  }
}
