package dev.gamut.node;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.LogLine;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.node.catalog.CatalogStateMachine;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.shard.Shards;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.replica.ReplicaDataRemoval;
import dev.gamut.storage.Store;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Deletes from a shard's store the partitions that belong to other shards or to dropped tables.
/// Such foreign data has two causes. After the number of loops was increased, the stores are clones
/// of each other. And a crash can lose the deletion of a dropped table, whose replicas never start
/// again.
///
/// No replica reads this data, so its removal only reclaims space. Foreign partitions are found by
/// the keys that contain their IDs, which are deleted in one batch with their items. If a crash
/// loses the batch, the next start therefore repeats it. Runs on the shard's loop.
final class ForeignDataRemoval {
  private static final Limit PAGE_ENTRIES = new Limit("shard.foreign-page-entries", 1024, 1, 4);
  private static final int PAGE_BYTES = 256 << 10;

  /// The key prefix of every partition's metadata (its applied log position and durable flags). The
  /// partition id follows it.
  private static final Bytes METADATA = StoreKeys.position(PartitionId.CATALOG).slice(0, 6);

  private final Shards shards;
  private final Shard shard;
  private final Catalog catalog;
  private final Map<PartitionId, PartitionDescriptor> known;
  private final Set<PartitionId> foreign = new TreeSet<>();

  /// The partitions that are assigned to this node, or whose replicas have applied a log entry.
  private final Set<PartitionId> owned;

  private final Store.Batch batch = new Store.Batch();
  private @Nullable Bytes nextSeek;
  private boolean isSeeking;

  private ForeignDataRemoval(
      Shards shards, Shard shard, Catalog catalog, Set<PartitionId> assigned) {
    this.owned = new TreeSet<>(assigned);
    this.shards = shards;
    this.shard = shard;
    this.catalog = catalog;
    this.known = catalog.partitionsWithReplicas();
    known.put(PartitionId.CATALOG, CatalogStateMachine.descriptor(catalog.members()));
  }

  /// Starts to delete, from every shard's store, the partitions that belong to other shards or to
  /// dropped tables.
  ///
  /// @param catalog at least as new as any that this node knew before it started
  /// @param assigned the partitions that `catalog` assigns to this node
  static void start(Shards shards, Catalog catalog, Set<PartitionId> assigned) {
    Set<PartitionId> copy = new TreeSet<>(assigned);
    shards.forEach(shard -> new ForeignDataRemoval(shards, shard, catalog, copy).scan(METADATA));
  }

  private void scan(Bytes from) {
    Bytes to = StoreKeys.behind(METADATA);
    shard.store().scan(new Store.Range(from, to, PAGE_ENTRIES.getInt(), PAGE_BYTES), this::scanned);
  }

  private void scanned(Store.Page page) {
    for (Store.Entry entry : page.entries()) {
      PartitionId partition = StoreKeys.partitionOf(entry.key());
      if (addIfForeign(entry.key())) {
        batch.delete(entry.key().copy());
      } else if (partition != null && entry.key().equals(StoreKeys.position(partition))) {
        owned.add(partition);
      }
    }
    Bytes next = page.next();
    if (next != null) {
      scan(next);
    } else {
      seek(firstKey(TableId.CATALOG.value() + 1));
    }
  }

  /// Finds the partitions in this store that belong to other shards, by reading one record per
  /// partition and key space, starting at `from`. It reads every key space, because a replica that
  /// has applied no entry has no metadata, but can have other records, such as the progress of an
  /// index build.
  private void seek(Bytes from) {
    nextSeek = from;
    if (isSeeking) {
      // The store responded synchronously, and recursion could overflow the stack.
      return;
    }
    isSeeking = true;
    while (nextSeek != null) {
      Store.Range range = new Store.Range(nextSeek, firstKey(Integer.MAX_VALUE), 1, PAGE_BYTES);
      nextSeek = null;
      shard.store().scan(range, this::found);
    }
    isSeeking = false;
  }

  private void found(Store.Page page) {
    Bytes next = page.next();
    for (Store.Entry entry : page.entries()) {
      if (!addIfForeign(entry.key())) {
        removeIfAbandoned(entry.key());
      }
      next = StoreKeys.sectionEnd(entry.key());
    }
    if (next != null) {
      seek(next);
    } else if (!foreign.isEmpty()) {
      remove();
    }
  }

  private boolean addIfForeign(Bytes key) {
    PartitionId partition = StoreKeys.partitionOf(key);
    if (partition == null) {
      return false;
    }
    boolean isDropped =
        !known.containsKey(partition) && partition.value() < catalog.counters().partition();
    boolean isForeign = isDropped || shards.of(partition) != shard;
    if (isForeign) {
      foreign.add(partition);
    }
    return isForeign;
  }

  /// Deletes the index records of a replica that was removed before it applied an entry. The
  /// journal may have no trace of it, so nothing else repeats a deletion that a crash has lost.
  private void removeIfAbandoned(Bytes key) {
    PartitionId id = StoreKeys.partitionOf(key);
    PartitionDescriptor partition = id == null || owned.contains(id) ? null : known.get(id);
    if (partition != null && key.startsWith(StoreKeys.derived(partition))) {
      Bytes derived = StoreKeys.derived(partition);
      ReplicaDataRemoval.write(
          shard.store(),
          new Store.Batch().deleteRange(derived, StoreKeys.behind(derived)),
          () -> !shard.hosts().containsKey(partition.id()),
          () -> {});
    }
  }

  private void remove() {
    for (PartitionId id : foreign) {
      PartitionDescriptor partition = known.get(id);
      if (partition != null) {
        ReplicaDataRemoval.addTo(batch, partition);
        if (Defect.REMOVE_TABLE_OF_FOREIGN_PARTITION.isPlanted()
            && !id.equals(PartitionId.CATALOG)) {
          TableId table = partition.table();
          batch.deleteRange(StoreKeys.item(table, Bytes.EMPTY), StoreKeys.itemsTo(table));
        }
      }
    }
    if (!known.keySet().containsAll(foreign)) {
      removeForgottenTables();
    }
    String event = LogLine.of("store-trimmed", "loop", shard.index(), "partitions", foreign.size());
    ReplicaDataRemoval.write(shard.store(), batch, () -> true, () -> shard.event(event));
  }

  /// Adds the deletion of the data of all dropped tables to the batch. The catalog no longer lists
  /// them. But table IDs are never reused, so every ID that the catalog has assigned and does not
  /// list belongs to a dropped table.
  private void removeForgottenTables() {
    Set<Integer> ends = new TreeSet<>();
    catalog.tablesWithReplicas().stream().map(Table::id).forEach(id -> ends.add(id.value()));
    ends.add(catalog.counters().table());
    int from = TableId.CATALOG.value() + 1;
    for (int end : ends) {
      if (from < end) {
        batch.deleteRange(firstKey(from), firstKey(end));
      }
      from = end + 1;
    }
  }

  /// Returns the lowest store key of a table. Items sort before all its other records.
  private static Bytes firstKey(int table) {
    return StoreKeys.item(new TableId(table), Bytes.EMPTY);
  }
}
