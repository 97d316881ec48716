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
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Deletes from a shard's store the partitions that belong to other shards or to dropped tables.
/// After the number of loops was increased, the stores are clones of each other. A crash can lose
/// the deletion of a dropped table, whose replicas never start again.
///
/// No replica reads this data, so its removal only reclaims space. Foreign partitions are found by
/// their metadata records, which are deleted in the same batch as their data. If a crash loses the
/// batch, the next start therefore repeats it. Runs on the shard's loop.
final class ForeignDataRemoval {
  private static final Limit PAGE_ENTRIES = new Limit("shard.foreign-page-entries", 1024, 1, 4);
  private static final int PAGE_BYTES = 256 << 10;

  /// The prefix of all applied positions and markers, which the partition id follows.
  private static final Bytes METADATA = StoreKeys.position(PartitionId.CATALOG).slice(0, 6);

  private final Shards shards;
  private final Shard shard;
  private final Catalog catalog;
  private final Map<PartitionId, PartitionDescriptor> known;
  private final Set<PartitionId> foreign = new TreeSet<>();
  private final Store.Batch batch = new Store.Batch();

  private ForeignDataRemoval(Shards shards, Shard shard, Catalog catalog) {
    this.shards = shards;
    this.shard = shard;
    this.catalog = catalog;
    this.known = catalog.partitionsWithReplicas();
    known.put(PartitionId.CATALOG, CatalogStateMachine.descriptor(catalog.members()));
  }

  /// @param catalog at least as new as any that this node knew before it started
  static void start(Shards shards, Catalog catalog) {
    shards.forEach(shard -> new ForeignDataRemoval(shards, shard, catalog).scan(METADATA));
  }

  private void scan(Bytes from) {
    Bytes to = StoreKeys.behind(METADATA);
    shard.store().scan(new Store.Range(from, to, PAGE_ENTRIES.getInt(), PAGE_BYTES), this::scanned);
  }

  private void scanned(Store.Page page) {
    for (Store.Entry entry : page.entries()) {
      PartitionId partition =
          new PartitionId(ByteBuffer.wrap(entry.key().toByteArray()).getLong(METADATA.length()));
      boolean isDropped =
          !known.containsKey(partition) && partition.value() < catalog.counters().partition();
      if (isDropped || shards.of(partition) != shard) {
        foreign.add(partition);
        batch.delete(entry.key().copy());
      }
    }
    Bytes next = page.next();
    if (next != null) {
      scan(next);
    } else if (!foreign.isEmpty()) {
      remove();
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

  /// The catalog no longer has the key ranges of a dropped table. Table ids are never reused, so
  /// every granted id that it does not list can be deleted.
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

  /// Items sort before all other records of their table.
  private static Bytes firstKey(int table) {
    return StoreKeys.item(new TableId(table), Bytes.EMPTY);
  }
}
