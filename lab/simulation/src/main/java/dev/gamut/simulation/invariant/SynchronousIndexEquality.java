package dev.gamut.simulation.invariant;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.internal.SynchronousRows;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Compares the rows of each synchronous index with the stored documents, once no transaction is in
/// progress. Every entry of a document has a row, and every row has an entry. The exceptions are
/// the rows of expired documents, which a build or a migration can skip.
public record SynchronousIndexEquality(ReplicaStoreInspector replicas) {
  /// Returns a difference in one of the built indexes of a table, or null. All replicas must be
  /// running and identical.
  ///
  /// @param millis the true time
  public @Nullable String difference(Catalog catalog, Table table, long millis) {
    for (Table rows : SynchronousIndex.tablesOf(catalog, table)) {
      SynchronousIndex index = Objects.requireNonNull(SynchronousIndex.of(rows.spec()));
      String found =
          index.state() == SynchronousIndex.State.BUILDING
              ? null
              : difference(table, index, rows, millis);
      if (found != null) {
        return "synchronous index: " + rows.name() + " " + found;
      }
    }
    return null;
  }

  private @Nullable String difference(
      Table table, SynchronousIndex index, Table rows, long millis) {
    Set<Key> unexplained = new LinkedHashSet<>(items(rows).keySet());
    unexplained.removeIf(row -> row.partitionKey().get(0) == 0);
    Map<Bytes, Key> owners = new HashMap<>();
    for (Map.Entry<Key, Item> each : items(table).entrySet()) {
      Key key = each.getKey();
      boolean isLive = each.getValue().deadlineMillis() > millis;
      for (Item.Sibling sibling : each.getValue().live()) {
        for (Bytes entry :
            SynchronousRows.entriesOf(
                index.index().fields(), index.isUnique(), key, sibling.value())) {
          if (!unexplained.remove(SynchronousRows.row(entry, key)) && isLive) {
            return Text.format("lacks a row of '%s', which is %s", key, sibling.value());
          }
          Key other = isLive ? owners.put(entry, key) : null;
          if (other != null && index.isUnique() && index.state() == SynchronousIndex.State.READY) {
            return Text.format("is ready, but '%s' and '%s' have the same value", key, other);
          }
        }
      }
    }
    // A migration does not copy expired documents, whose rows remain until a write needs them.
    return unexplained.isEmpty() || TableState.of(table).predecessor() != null
        ? null
        : "has rows without a document: " + unexplained;
  }

  private Map<Key, Item> items(Table table) {
    Map<Key, Item> items = new LinkedHashMap<>();
    for (PartitionDescriptor partition : table.partitions()) {
      for (Store.Entry entry :
          replicas.entries(
              partition.replicas().getFirst(),
              partition.id(),
              StoreKeys.itemsFrom(partition),
              StoreKeys.itemsTo(partition))) {
        try {
          items.put(
              Key.fromEncodedKey(table.spec().partitionBy(), StoreKeys.encodedKeyOf(entry.key())),
              ItemWriter.decode(entry.value()));
        } catch (MalformedException e) {
          throw new IllegalStateException("a key of " + partition.id() + " is malformed", e);
        }
      }
    }
    return items;
  }
}
