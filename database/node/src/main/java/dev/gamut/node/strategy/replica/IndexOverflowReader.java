package dev.gamut.node.strategy.replica;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.model.IndexRange;
import dev.gamut.model.Item;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.internal.IndexOverflow;
import dev.gamut.node.statemachine.IndexAndExpiryEntries;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.Selection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Adds to a page of index query results the matching documents that the index scan cannot find,
/// because they have more entries than the index stores for one document. See [IndexOverflow].
final class IndexOverflowReader {
  private static final Limit BATCH_COUNT = new Limit("replica.overflow-batch", 64, 1, 3);
  private static final int BATCH_BYTES = 256 << 10;

  private final Store store;
  private final PartitionDescriptor partition;
  private final IndexAndExpiryEntries index;
  private final Operation.Query query;
  private final BiFunction<Bytes, Item, Item> visible;
  private final Bytes marker;
  private final TreeMap<Bytes, Result.Match> matches;
  private @Nullable Bytes next;
  private Result.@Nullable EncodedItem expired;
  private long examined;
  private long size;

  /// @param visible returns the unexpired values that a read shows of a stored item
  IndexOverflowReader(
      Store store,
      PartitionDescriptor partition,
      IndexAndExpiryEntries index,
      Operation.Query query,
      BiFunction<Bytes, Item, Item> visible) {
    this.store = store;
    this.partition = partition;
    this.index = index;
    this.query = query;
    this.visible = visible;
    this.matches = new TreeMap<>(query.selection()::compare);
    this.marker = IndexOverflow.marker(index.spec());
  }

  void addTo(IndexReader.Found page, Store.Caller caller, Consumer<IndexReader.Found> answer) {
    next = page.matches().next();
    expired = page.expired();
    page.matches().items().forEach(this::add);
    Runnable foundNone = index.searchMarkers();
    read(
        marker,
        caller,
        () -> {
          if (examined == 0) {
            foundNone.run();
            answer.accept(page);
            return;
          }
          long total = examined + page.matches().examined();
          var all = new Result.Matches(List.copyOf(matches.values()), next, total);
          answer.accept(new IndexReader.Found(all, expired));
        });
  }

  private void read(Bytes from, Store.Caller caller, Runnable done) {
    Store.Range rest = LocalIndexes.entries(partition, query.index(), from, null);
    store.scan(
        new Store.Range(rest.from(), rest.to(), BATCH_COUNT.getInt(), BATCH_BYTES),
        caller,
        markers -> {
          List<Bytes> keys = markers.entries().stream().map(this::itemKey).toList();
          examined += keys.size();
          Consumer<Store.Page> found =
              items -> {
                items.entries().forEach(this::evaluate);
                Bytes unread = items.next();
                Bytes later = markers.next();
                if (unread != null) {
                  examined -= keys.size() - keys.indexOf(unread);
                  read(Bytes.concat(marker, StoreKeys.encodedKeyOf(unread)), caller, done);
                } else if (later != null) {
                  read(StoreKeys.positionOf(later), caller, done);
                } else {
                  done.run();
                }
              };
          new KeyListReader(store, keys, BATCH_BYTES, found).read();
        });
  }

  private Bytes itemKey(Store.Entry entry) {
    Bytes position = StoreKeys.positionOf(entry.key());
    return StoreKeys.item(partition.table(), position.slice(marker.length(), position.length()));
  }

  private void evaluate(Store.Entry stored) {
    Bytes encodedKey = StoreKeys.encodedKeyOf(stored.key());
    Item storedItem = ItemWriter.decode(stored.value());
    Item item = visible.apply(encodedKey, storedItem);
    IndexRange range = new IndexRange(index.spec().name(), 0, query.from(), query.to());
    Bytes entry = IndexOverflow.firstOmitted(index.spec(), item, range);
    Item selected = entry == null ? null : query.selection().apply(item);
    if (entry != null && selected != null) {
      add(new Result.Match(entry, encodedKey, selected));
    } else if (item.siblings().isEmpty()) {
      expired = IndexReader.later(expired, new Result.EncodedItem(encodedKey, storedItem));
    }
  }

  /// Adds a match if its index position is within this page. If the page then exceeds its count or
  /// size limit, its last matches are left to the next page.
  private void add(Result.Match match) {
    Bytes position = match.position();
    Selection selection = query.selection();
    if ((!query.start().isEmpty() && selection.hasPassed(query.start(), position))
        || (next != null && !selection.hasPassed(next, position))) {
      return;
    }
    matches.put(position, match);
    size += position.length() + match.item().sizeBytes();
    while (matches.size() > Math.min(query.countMax(), Limits.PAGE_COUNT_MAX)
        || (matches.size() > 1 && size > Math.min(query.sizeMax(), Limits.PAGE_SIZE_MAX))) {
      Map.Entry<Bytes, Result.Match> last = matches.pollLastEntry();
      size -= last.getKey().length() + last.getValue().item().sizeBytes();
      next = selection.positionAt(last.getKey());
    }
  }
}
