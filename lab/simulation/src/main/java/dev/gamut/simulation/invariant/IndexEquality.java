package dev.gamut.simulation.invariant;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.node.statemachine.IndexAndExpiryEntries;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Every replica has in each index that it has built exactly the entries of its own items, at any
/// time; and in the end it has built all, and let go of items whose time is up.
public record IndexEquality(ReplicaStoreInspector replicas) {
  /// What some replica does not do yet that it must in the end; null for nothing.
  ///
  /// @param millis the true time
  @Nullable
  public String unfinished(Table table, long millis) {
    return each(table, true, (partition, store) -> unfinished(table, partition, store, millis));
  }

  /// What is wrong now; null for nothing.
  @Nullable
  public String difference(Table table) {
    return each(table, false, (partition, store) -> difference(table, partition, store));
  }

  /// Looks at one replica.
  private interface Look {
    @Nullable String at(PartitionDescriptor partition, MemoryStore store);
  }

  private @Nullable String each(Table table, boolean areAllNeeded, Look look) {
    return ReplicaStoreInspector.first(
        table,
        (partition, node) -> {
          MemoryStore store = replicas.running(node, partition.id());
          String down = areAllNeeded ? "is down" : null;
          String wrong = store == null ? down : look.at(partition, store);
          return wrong == null
              ? null
              : Text.format("indexes: %s, with a replica of %s, %s", node, partition.id(), wrong);
        });
  }

  private static SortedMap<Bytes, Item> items(PartitionDescriptor partition, MemoryStore store) {
    SortedMap<Bytes, Item> items = new TreeMap<>();
    Bytes end = StoreKeys.itemsTo(partition);
    for (Store.Entry entry :
        ReplicaStoreInspector.entries(store, StoreKeys.itemsFrom(partition), end)) {
      items.put(StoreKeys.encodedKeyOf(entry.key()), ItemWriter.decode(entry.value()));
    }
    return items;
  }

  private static @Nullable String unfinished(
      Table table, PartitionDescriptor partition, MemoryStore store, long millis) {
    for (Item item : items(partition, store).values()) {
      if (item.deadlineMillis() <= millis) {
        return Text.format("keeps %s, whose time is up", item);
      }
    }
    for (IndexSpec index : table.indexes()) {
      if (!LocalIndexes.isBuilt(partition, index, key -> ReplicaStoreInspector.get(store, key))) {
        return "has not built " + index;
      }
    }
    return difference(table, partition, store);
  }

  private static @Nullable String difference(
      Table table, PartitionDescriptor partition, MemoryStore store) {
    if (FeedEquality.hasDroppedItems(store, partition)) {
      // It serves no queries, and its index entries are deleted with the replica.
      return null;
    }
    SortedMap<Bytes, Item> items = items(partition, store);
    for (IndexSpec index : table.indexes()) {
      if (!LocalIndexes.isBuilt(partition, index, key -> ReplicaStoreInspector.get(store, key))) {
        continue;
      }
      Store.Range range = LocalIndexes.entries(partition, index.id(), Bytes.EMPTY, null);
      SortedMap<Bytes, Bytes> held = new TreeMap<>();
      ReplicaStoreInspector.entries(store, range.from(), range.to())
          .forEach(entry -> held.put(StoreKeys.positionOf(entry.key()), entry.value()));
      SortedMap<Bytes, Bytes> wanted = new TreeMap<>();
      IndexAndExpiryEntries entries = IndexAndExpiryEntries.of(index);
      items.forEach(
          (encodedKey, item) ->
              entries
                  .entriesOf(item)
                  .earlier()
                  .forEach(
                      (entry, earlier) -> wanted.put(Bytes.concat(entry, encodedKey), earlier)));
      if (!held.equals(wanted)) {
        return Text.format("has %s in %s, and items for %s", held, index, wanted);
      }
    }
    return null;
  }
}
