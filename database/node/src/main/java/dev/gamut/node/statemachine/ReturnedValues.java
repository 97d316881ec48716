package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.storage.Store;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/// Tracks the items that applied writes have returned, so that a retry returns the same item. This
/// is replicated state. Each item is stored in its own record for as long as the
/// [DeduplicationTable] retains the outcome of its write. Only the sizes are in memory.
///
///     key    protocol prefix · FF · reply/ · client i64 · write number i64
///     value  format u8 1 · encoded item, or nothing if the write returned no item
final class ReturnedValues {
  private static final int FORMAT = 1;

  private final Bytes prefix;
  private final TreeMap<Name, Integer> sizes = new TreeMap<>();

  /// The records that the next [#save] deletes.
  private final TreeSet<Name> forgotten = new TreeSet<>();

  /// Identifies a write by its client and its number.
  record Name(long client, long number) implements Comparable<Name> {
    private static final Comparator<Name> ORDER =
        Comparator.comparingLong(Name::client).thenComparingLong(Name::number);

    @Override
    public int compareTo(Name other) {
      return ORDER.compare(this, other);
    }
  }

  /// @param protocolPrefix see [StoreKeys#protocol]
  ReturnedValues(Bytes protocolPrefix) {
    prefix = new ByteWriter().raw(protocolPrefix).u8(0xff).raw(Bytes.utf8("reply/")).take();
  }

  Bytes key(Name name) {
    return new ByteWriter().raw(prefix).i64(name.client()).i64(name.number()).take();
  }

  /// Returns the encoded item in a record, which is empty if the write returned no item.
  static Bytes itemOf(Bytes record) {
    return record.slice(1, record.length());
  }

  /// Stores the item that a write returned.
  ///
  /// @param item the encoded item; empty for none
  void put(Name name, Bytes item, Store.Batch batch) {
    sizes.put(name, item.length());
    forgotten.remove(name);
    batch.put(key(name), new ByteWriter(1 + item.length()).u8(FORMAT).raw(item).take());
  }

  boolean contains(Name name) {
    return sizes.containsKey(name);
  }

  /// Drops the items of a client's writes whose number is below `lowest`.
  void forgetBelow(long client, long lowest) {
    if (!sizes.isEmpty()) {
      NavigableMap<Name, Integer> below = between(client, Long.MIN_VALUE, lowest);
      forgotten.addAll(below.keySet());
      below.clear();
    }
  }

  /// Returns the write number at which a page of a client's outcomes must end, so that their items
  /// exceed `sizeMax` by at most one item. Returns [Long#MAX_VALUE] if all items fit.
  ///
  /// @param wanted selects the write numbers in the page
  long endOfPage(long client, long first, LongPredicate wanted, int sizeMax) {
    long size = 0;
    for (var each : between(client, first, Long.MAX_VALUE).entrySet()) {
      if (wanted.test(each.getKey().number())) {
        if (size > 0 && size >= sizeMax) {
          return each.getKey().number();
        }
        size += each.getValue();
      }
    }
    return Long.MAX_VALUE;
  }

  /// Adds to `page` the wanted writes from `first` up to but excluding `end` that have returned an
  /// item, and returns the total size of those items.
  int select(long client, long first, long end, LongPredicate wanted, List<Name> page) {
    int size = 0;
    for (var each : between(client, first, end).entrySet()) {
      if (wanted.test(each.getKey().number())) {
        page.add(each.getKey());
        size += each.getValue();
      }
    }
    return size;
  }

  private NavigableMap<Name, Integer> between(long client, long first, long end) {
    return sizes.subMap(new Name(client, first), true, new Name(client, end), false);
  }

  /// Adds the deletion of the forgotten records to a batch.
  void save(Store.Batch batch) {
    while (!forgotten.isEmpty()) {
      batch.delete(key(forgotten.removeFirst()));
    }
  }

  Store.Range range() {
    return new Store.Range(prefix, StoreKeys.behind(prefix), Integer.MAX_VALUE, 1 << 20);
  }

  /// Discards the state in memory, before [#load].
  void clear() {
    sizes.clear();
    forgotten.clear();
  }

  /// Loads a page of records from the store.
  void load(List<Store.Entry> records) throws MalformedException {
    for (Store.Entry record : records) {
      int format = new ByteReader(record.value()).u8();
      if (format != FORMAT) {
        throw new MalformedException("unknown format of a returned item: " + format);
      }
      ByteReader name = new ByteReader(record.key().slice(prefix.length(), record.key().length()));
      sizes.put(new Name(name.i64(), name.i64()), record.value().length() - 1);
    }
  }
}
