package dev.gamut.node.strategy.replica;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.model.IndexValues;
import dev.gamut.model.Item;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.IndexAndExpiryEntries;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.ReadAhead;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Queries a partition's local index. It scans a range of index entries and reads the item of each.
/// An item is returned only if it still matches the entry, and matches the query's filter.
///
/// In both directions, an item is returned at its lowest entry in the range. A descending query
/// therefore returns the exact reverse of an ascending one.
final class IndexReader {
  /// The maximum number of index entries examined for one page of results. A document with a long
  /// list has many entries but is returned only once, and must not block the event loop.
  private static final int ENTRIES_MAX = 10_000;

  /// The maximum number of index entries examined for one page of a query with a filter.
  private static final Limit FILTERED_ENTRIES_MAX =
      new Limit("replica.filtered-entries", 2_000, 1, 8);

  private static final Limit SCAN_COUNT = new Limit("replica.index-read-entries", 1_000, 1, 4);

  private static final long RETRY_MILLIS = 50;

  private static final RarePath SHORT_PAGE = new RarePath("replica.short-query-page");
  private static final RarePath FULL_PAGE = new RarePath("replica.full-query-page");

  private final Store store;
  private final PartitionDescriptor partition;
  private final LocalIndexes indexes;
  private final ItemExpiry expiry;
  private final BiFunction<Bytes, Item, Item> shown;

  /// @param shown converts an encoded key and its stored item to the form that clients see
  IndexReader(
      Store store,
      PartitionDescriptor partition,
      LocalIndexes indexes,
      ItemExpiry expiry,
      BiFunction<Bytes, Item, Item> shown) {
    this.shown = shown;
    this.store = store;
    this.partition = partition;
    this.indexes = indexes;
    this.expiry = expiry;
  }

  /// Returns the error for an index that cannot be queried, or null if it can.
  Result.@Nullable Refused refusal(long id) {
    IndexAndExpiryEntries index = indexes.find(id);
    if (index != null && index.isBuilt()) {
      return null;
    }
    if (indexes.isDropped(id)) {
      return Result.Refused.of(Result.Reason.NOT_FOUND, "the index was dropped");
    }
    String reason =
        index == null
            ? "the index is not known to this node yet"
            : Text.format(
                "index '%s' is being built: %d items of %s so far",
                index.spec().name(), index.itemCount(), partition.id());
    return new Result.Refused(Result.Reason.RECOVERING, reason, RETRY_MILLIS, null);
  }

  void read(Operation.Query query, Store.Caller caller, Consumer<Found> callback) {
    IndexAndExpiryEntries index = indexes.find(query.index());
    if (index == null) {
      throw new IllegalStateException("no index " + query.index());
    }
    Consumer<Found> complete =
        found -> {
          if (index.mayHaveMarkers() && !query.from().isEmpty()) {
            BiFunction<Bytes, Item, Item> visible =
                (key, stored) -> shown.apply(key, stored.at(expiry.now()));
            new IndexOverflowReader(store, partition, index, query, visible)
                .addTo(found, caller, callback);
          } else {
            callback.accept(found);
          }
        };
    new PageRead(query, index, caller, complete).run();
  }

  /// A page of the results of an index query.
  ///
  /// @param expired the omitted item that expired last; null if no expired item was omitted
  record Found(Result.Matches matches, Result.@Nullable EncodedItem expired) {}

  private final class PageRead {
    private final Operation.Query query;
    private final Selection selection;
    private final IndexAndExpiryEntries index;
    private final Store.Caller caller;
    private final Consumer<Found> callback;
    private final List<Result.Match> matches = new ArrayList<>();
    private final int countMax;
    private List<Store.Entry> entries = List.of();
    private int entriesRead;
    private ReadAhead readAhead = new ReadAhead(store, 0, this::itemKey);

    /// The position in the index at which the query reads its next entries; null once it has
    /// reached the end of the queried range. It is empty at the start of a descending query.
    private @Nullable Bytes next;

    private Result.@Nullable EncodedItem expired;
    private int entriesLeft;
    private long examined;
    private long bytesLeft;

    /// The bytes of the items that the filter has rejected, which are limited separately.
    private long rejectedBytes;

    private boolean isReadPending;
    private boolean running;

    PageRead(
        Operation.Query query,
        IndexAndExpiryEntries index,
        Store.Caller caller,
        Consumer<Found> callback) {
      this.caller = caller.onDropped(() -> readAhead.close());
      this.query = query;
      this.index = index;
      this.callback = callback;
      this.selection = query.selection();
      this.next =
          query.start().isEmpty() && !selection.isDescending() ? query.from() : query.start();
      int entriesMax = selection.filter() == null ? ENTRIES_MAX : FILTERED_ENTRIES_MAX.getInt();
      this.entriesLeft = SHORT_PAGE.isTaken() ? 1 : entriesMax;
      this.countMax = Math.min(query.countMax(), Limits.PAGE_COUNT_MAX);
      this.bytesLeft = FULL_PAGE.isTaken() ? 1 : Math.min(query.sizeMax(), Limits.PAGE_SIZE_MAX);
    }

    /// Reads the items to which the scanned index entries point, until a read has to wait for the
    /// disk. The callback of that read calls this method again.
    void run() {
      if (running) {
        return;
      }
      running = true;
      while (!isReadPending && !isFull()) {
        if (entriesRead < entries.size()) {
          examine(entriesRead++);
        } else if (next != null && entriesLeft > 0) {
          readEntries(next);
        } else {
          break;
        }
      }
      running = false;
      if (!isReadPending) {
        readAhead.close();
        Bytes position =
            entriesRead < entries.size() ? selection.positionAt(positionOf(entriesRead)) : next;
        callback.accept(new Found(new Result.Matches(matches, position, examined), expired));
      }
    }

    private boolean isFull() {
      return bytesLeft <= 0 || matches.size() >= countMax || rejectedBytes >= Limits.PAGE_SIZE_MAX;
    }

    /// Returns the range of the index entries that remain at a position.
    private Store.Range remainder(Bytes position, int count) {
      if (!selection.isDescending()) {
        return indexes.entries(query.index(), position, query.to(), count);
      }
      Bytes to = query.to();
      boolean isInside = !position.isEmpty() && (to == null || position.compareTo(to) < 0);
      Store.Range all =
          indexes.entries(query.index(), query.from(), isInside ? position : to, count);
      return new Store.Range(all.from(), all.to(), count, all.bytesMax(), true);
    }

    private void readEntries(Bytes position) {
      int count = Math.min(SCAN_COUNT.cap(countMax), entriesLeft);
      readAhead.close();
      isReadPending = true;
      entriesLeft -= count;
      store.scan(
          remainder(position, count),
          caller,
          page -> {
            isReadPending = false;
            entries = page.entries();
            entriesRead = 0;
            readAhead = new ReadAhead(store, entries.size(), this::itemKey);
            Bytes nextKey = page.next();
            next = nextKey == null ? null : selection.positionAt(StoreKeys.positionOf(nextKey));
            run();
          });
    }

    private Bytes positionOf(int number) {
      return StoreKeys.positionOf(entries.get(number).key());
    }

    /// Returns the store key of the item to which index entry `number` points, or null if an
    /// earlier entry in the queried range points to the same item, which is returned only once.
    private @Nullable Bytes itemKey(int number) {
      Bytes earlier = entries.get(number).value();
      if (!earlier.isEmpty() && earlier.compareTo(query.from()) >= 0) {
        return null;
      }
      Bytes position = positionOf(number);
      int end = IndexValues.end(position, index.spec().fields().size());
      return StoreKeys.item(partition.table(), position.slice(end, position.length()));
    }

    private void examine(int number) {
      Bytes key = itemKey(number);
      if (key == null) {
        return;
      }
      Bytes position = positionOf(number);
      Bytes encodedKey = StoreKeys.encodedKeyOf(key);
      Bytes entry = position.slice(0, position.length() - encodedKey.length());
      isReadPending = true;
      store.get(
          key,
          caller,
          item -> {
            isReadPending = false;
            examined++;
            int size = position.length() + (item == null ? 0 : item.length());
            int before = matches.size();
            if (item != null) {
              addIfMatching(entry, encodedKey, ItemWriter.decode(item));
            }
            if (selection.filter() != null && matches.size() == before) {
              rejectedBytes += size;
            } else {
              bytesLeft -= size;
            }
            run();
          });
      if (isReadPending) {
        readAhead.waitingFor(number);
      }
    }

    private void addIfMatching(Bytes entry, Bytes encodedKey, Item stored) {
      Item item = shown.apply(encodedKey, stored.at(expiry.now()));
      if (item.siblings().isEmpty()) {
        expired = later(expired, new Result.EncodedItem(encodedKey, stored));
        return;
      }
      Item selected = selection.apply(item);
      if (selected != null && isFirst(entry, index.spec().entriesOf(item))) {
        matches.add(new Result.Match(entry, encodedKey, selected));
      }
    }

    /// Returns whether `entry` is the first of an item's index entries (`all`) in the queried
    /// range. Only that entry produces a match, so that the item is returned once.
    private boolean isFirst(Bytes entry, Set<Bytes> all) {
      for (Bytes each : all) {
        if (each.compareTo(query.from()) >= 0) {
          return each.equals(entry);
        }
      }
      return false;
    }
  }

  /// Returns whichever of two omitted items expired later. `other` is ignored if it was deleted
  /// rather than expired.
  static Result.@Nullable EncodedItem later(
      Result.@Nullable EncodedItem one, Result.EncodedItem other) {
    long deadline = other.item().deadlineMillis();
    if (deadline == Long.MAX_VALUE) {
      // The item was deleted, so its absence does not depend on the clock.
      return one;
    }
    return one == null || one.item().deadlineMillis() < deadline ? other : one;
  }
}
