package dev.gamut.node.statemachine;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.storage.Store;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Small records of a partition under rising numbers, of which the latest are kept: replicated
/// state, changed by applied entries only and part of every snapshot.
final class LatestRecords {
  /// Hexadecimal digits of a number in a key.
  private static final int DIGITS = 16;

  private final PartitionDescriptor descriptor;
  private final String prefix;
  private final int countMax;
  private final TreeMap<Long, Bytes> records = new TreeMap<>();

  /// The number of records with each value. Never iterated.
  private final Map<Bytes, Integer> values = new HashMap<>();

  /// @param name whose records these are; `name/x`, with a first digit, for a part of them. Nodes
  ///   of the first releases refuse a snapshot with a name that they do not know
  LatestRecords(PartitionDescriptor descriptor, String name, int countMax) {
    this.descriptor = descriptor;
    this.prefix = name.contains("/") ? name : name + "/";
    this.countMax = countMax;
  }

  private Bytes key(long number) {
    String digits = Text.format("%016x", number);
    int first = prefix.length() - prefix.indexOf('/') - 1;
    return StoreKeys.state(descriptor, prefix + digits.substring(first, DIGITS));
  }

  void put(long number, Bytes value, Store.Batch batch) {
    put(number, value, batch, _ -> false, _ -> {});
  }

  /// Adds a record, and passes the value of each record that it evicts to `evicted`.
  ///
  /// @param isTooMany an additional limit on the number of records
  void put(
      long number,
      Bytes value,
      Store.Batch batch,
      IntPredicate isTooMany,
      Consumer<Bytes> evicted) {
    Bytes replaced = records.put(number, value);
    if (replaced != null) {
      release(replaced);
    }
    values.merge(value, 1, Integer::sum);
    batch.put(key(number), value);
    while (records.size() > countMax || isTooMany.test(records.size())) {
      Map.Entry<Long, Bytes> oldest = records.pollFirstEntry();
      release(oldest.getValue());
      batch.delete(key(oldest.getKey()));
      evicted.accept(oldest.getValue());
    }
  }

  /// Forgets a record and returns it; null if there is none.
  @Nullable Bytes remove(long number, Store.Batch batch) {
    Bytes value = records.remove(number);
    if (value != null) {
      release(value);
      batch.delete(key(number));
    }
    return value;
  }

  private void release(Bytes value) {
    values.computeIfPresent(value, (_, count) -> count == 1 ? null : count - 1);
  }

  /// All of them, by their numbers.
  Map<Long, Bytes> all() {
    return Collections.unmodifiableMap(records);
  }

  boolean contains(Bytes value) {
    return values.containsKey(value);
  }

  /// The value with the greatest number up to this one.
  @Nullable Bytes upTo(long number) {
    Map.Entry<Long, Bytes> found = records.floorEntry(number);
    return found == null ? null : found.getValue();
  }

  /// Returns the smallest number. There must be a record.
  long first() {
    return records.firstKey();
  }

  /// The greatest number; 0 for none.
  long last() {
    return records.isEmpty() ? 0 : records.lastKey();
  }

  /// Whether there is room only in the place of records from this number on.
  boolean isFullFrom(long number) {
    return records.size() >= countMax && records.firstKey() >= number;
  }

  Store.Range range() {
    Bytes from = StoreKeys.state(descriptor, prefix);
    return new Store.Range(from, StoreKeys.behind(from), Integer.MAX_VALUE, 1 << 20);
  }

  /// The same of several, one after the other.
  static void load(Store store, List<LatestRecords> all, Runnable done) {
    if (all.isEmpty()) {
      done.run();
    } else {
      all.getFirst().load(store, () -> load(store, all.subList(1, all.size()), done));
    }
  }

  /// Forgets what is in memory, and reads it back from the store.
  void load(Store store, Runnable done) {
    records.clear();
    values.clear();
    StateLoader.page(store, range(), this::load, done);
  }

  private void load(List<Store.Entry> found) {
    int begin = StoreKeys.state(descriptor, prefix).length();
    for (Store.Entry record : found) {
      String number = record.key().slice(begin, record.key().length()).toUtf8();
      records.put(Long.parseUnsignedLong(number, 16), record.value());
      values.merge(record.value(), 1, Integer::sum);
    }
  }
}
