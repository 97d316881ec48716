package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Markers;
import dev.gamut.model.TableId;
import dev.gamut.storage.Store;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Stores the version of each key's latest write that has left no trace in the items: a delete, or
/// a value that has expired. It uses no memory, and adding a record needs no read.
///
/// @param prefix of the records' keys in the store
record RemovedWrites(Store store, Bytes prefix) {
  private ByteWriter key(Bytes encodedKey) {
    return new ByteWriter().raw(prefix).bytes(encodedKey);
  }

  /// Records the last write of a key that is now absent.
  void add(Bytes encodedKey, Version write, Store.Batch batch) {
    put(key(encodedKey), write, batch);
  }

  /// Records the latest write of a leaderless item, if a change removes it.
  void changed(Bytes encodedKey, Item before, Item after, Store.Batch batch) {
    Version removed = latest(before);
    Version remaining = latest(after);
    if (removed.compareTo(remaining) > 0) {
      ByteWriter key = key(encodedKey);
      if (!remaining.equals(Version.NONE)) {
        // The removal of the older siblings must not overwrite this record.
        key.i64(Long.reverseBytes(~removed.time().value()));
      }
      put(key, removed, batch);
    }
  }

  private static void put(ByteWriter key, Version write, Store.Batch batch) {
    ByteWriter value = new ByteWriter(Version.SIZE);
    write.write(value);
    batch.put(key.take(), value.take());
  }

  /// Reads the version of a key's latest removed write, or `floor` if that is later.
  void find(Bytes encodedKey, Version floor, Consumer<Version> done) {
    Bytes from = key(encodedKey).take();
    store.scan(
        new Store.Range(from, StoreKeys.behind(from), 2, Integer.MAX_VALUE),
        page -> done.accept(max(page.entries().stream().map(RemovedWrites::decode), floor)));
  }

  /// Reads the version of the latest write in a stored item. Call it before [#find], so that a
  /// concurrent removal is not missed.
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
