package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Limits;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.Markers;
import dev.gamut.storage.Store;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores the version of each key's latest write that has left no trace in the items: a delete, or
/// a value that has expired. It uses no memory, and adding a record needs no read.
///
/// A record maps `prefix · key bytes` to that version. A record that must not overwrite the key's
/// other records, or be overwritten by them, has the write's inverted timestamp (u64) after the
/// key. That applies if the item still has older siblings, or if the record comes from another
/// replica.
///
/// @param prefix the common prefix of the records' keys in the store
record RemovedWrites(Store store, Bytes prefix) {
  private ByteWriter key(Bytes encodedKey) {
    return new ByteWriter().raw(prefix).bytes(encodedKey);
  }

  /// Records the last write of a key that is now absent.
  void add(Bytes encodedKey, Version write, Store.Batch batch) {
    put(key(encodedKey), write, batch);
  }

  /// Called when a leaderless item changes from `before` to `after`. If that removes the item's
  /// newest write, as collecting a tombstone or an expired value does, stores the write's version,
  /// because the item no longer shows when its key was last written.
  void changed(Bytes encodedKey, Item before, Item after, Store.Batch batch) {
    Version removed = latest(before);
    Version remaining = latest(after);
    if (removed.compareTo(remaining) > 0) {
      if (remaining.equals(Version.NONE)) {
        add(encodedKey, removed, batch);
      } else {
        // Older values of the item remain, and their later removal must not overwrite this record.
        addUnordered(encodedKey, removed, batch);
      }
    }
  }

  /// Records the new latest write of a leaderless item in advance, if that write will later
  /// disappear from the item because it is a delete or has a TTL.
  void addIfTransient(Bytes encodedKey, Item before, Item after, Store.Batch batch) {
    Version write = latest(after);
    Item.Sibling sibling = after.sibling(write.dot());
    if (sibling != null
        && write.compareTo(latest(before)) > 0
        && (sibling.value().isTombstone() || sibling.value().expires())) {
      add(encodedKey, write, batch);
    }
  }

  /// Records a delete or expired write of a key in addition to the key's existing records, instead
  /// of replacing them, because they may be of later writes.
  void addUnordered(Bytes encodedKey, Version write, Store.Batch batch) {
    put(key(encodedKey).i64(Long.reverseBytes(~write.time().value())), write, batch);
  }

  /// Reads a page of records by encoded key, and the position of the next page, if any.
  void read(
      Bytes position, int bytesMax, BiConsumer<SortedMap<Bytes, Version>, @Nullable Bytes> done) {
    store.scan(
        new Store.Range(
            Bytes.concat(prefix, position),
            StoreKeys.behind(prefix),
            Limits.PAGE_COUNT_MAX,
            bytesMax),
        page -> {
          SortedMap<Bytes, Version> writes = new TreeMap<>();
          for (Store.Entry record : page.entries()) {
            writes.merge(
                encodedKey(record), decode(record), BinaryOperator.maxBy(Version::compareTo));
          }
          Bytes next = page.next();
          done.accept(writes, next == null ? null : position(next));
        });
  }

  private Bytes position(Bytes storeKey) {
    return storeKey.slice(prefix.length(), storeKey.length());
  }

  private Bytes encodedKey(Store.Entry record) {
    try {
      return new ByteReader(position(record.key())).bytes();
    } catch (MalformedException e) {
      throw new IllegalStateException("the key of a removed write cannot be read", e);
    }
  }

  private static void put(ByteWriter key, Version write, Store.Batch batch) {
    ByteWriter value = new ByteWriter(Version.SIZE);
    write.write(value);
    batch.put(key.take(), value.take());
  }

  /// Reads the version of a key's latest recorded delete or expired write, and passes it to `done`,
  /// or `floor` if that is later.
  void find(Bytes encodedKey, Version floor, Consumer<Version> done) {
    Bytes from = key(encodedKey).take();
    store.scan(
        new Store.Range(from, StoreKeys.behind(from), 2, Integer.MAX_VALUE),
        page -> done.accept(max(page.entries().stream().map(RemovedWrites::decode), floor)));
  }

  /// Reads the version of the latest write in a key's stored item. To find a key's latest write,
  /// call this first and then [#find]. In the other order, a write that is removed between the two
  /// reads would be missed.
  static void findStored(Store store, TableId table, Bytes encodedKey, Consumer<Version> done) {
    store.get(
        StoreKeys.item(table, encodedKey),
        item -> done.accept(item == null ? Version.NONE : latest(ItemWriter.decode(item))));
  }

  private static Version latest(Item item) {
    return max(
        Markers.removeAll(item).siblings().stream().map(Item.Sibling::version), Version.NONE);
  }

  private static Version max(Stream<Version> versions, Version floor) {
    return versions.reduce(floor, BinaryOperator.maxBy(Version::compareTo));
  }

  private static Version decode(Store.Entry record) {
    try {
      return Version.read(new ByteReader(record.value()));
    } catch (MalformedException e) {
      throw new IllegalStateException("the version of a removed write cannot be read", e);
    }
  }

  void clear(Store.Batch batch) {
    batch.deleteRange(prefix, StoreKeys.behind(prefix));
  }
}
