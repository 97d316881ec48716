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

/// A bounded set of small numbered records of a partition, which retains those with the highest
/// numbers. This is replicated state: only applied entries change it, and every snapshot contains
/// it.
final class BoundedRecordSet {
  /// The number of hexadecimal digits that a record number has in a key.
  private static final int DIGITS = 16;

  private final PartitionDescriptor descriptor;
  private final String prefix;
  private final int countMax;
  private final TreeMap<Long, Bytes> records = new TreeMap<>();

  /// For each distinct value, the number of records that have it. Never iterated, so its order does
  /// not matter.
  private final Map<Bytes, Integer> values = new HashMap<>();

  /// Creates an empty set that retains at most `countMax` records.
  ///
  /// @param name the prefix of the records' store keys. With the form `name/x`, the set uses only
  ///   the keys under `name` whose first digit is `x`. A new set can thus share the name of an
  ///   existing one. That is needed because the first releases reject a Raft snapshot that contains
  ///   an unknown name
  BoundedRecordSet(PartitionDescriptor descriptor, String name, int countMax) {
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
  /// @param isTooMany tests the number of records, to evict at a lower limit than the set's own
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

  /// Removes a record and returns its value, or null if it does not exist.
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

  /// Returns all records, by number.
  Map<Long, Bytes> all() {
    return Collections.unmodifiableMap(records);
  }

  boolean contains(Bytes value) {
    return values.containsKey(value);
  }

  /// Returns the value of the record with the highest record number that is at most `number`, or
  /// null if there is no such record.
  @Nullable Bytes upTo(long number) {
    Map.Entry<Long, Bytes> found = records.floorEntry(number);
    return found == null ? null : found.getValue();
  }

  /// Returns the lowest record number. The set must not be empty.
  long first() {
    return records.firstKey();
  }

  /// Returns the highest record number, or 0 if the set is empty.
  long last() {
    return records.isEmpty() ? 0 : records.lastKey();
  }

  /// Returns whether the set is full, and its lowest record number is at least `number`. Adding a
  /// record would then evict one from that number on.
  boolean isFullFrom(long number) {
    return records.size() >= countMax && records.firstKey() >= number;
  }

  Store.Range range() {
    Bytes from = StoreKeys.state(descriptor, prefix);
    return new Store.Range(from, StoreKeys.behind(from), Integer.MAX_VALUE, 1 << 20);
  }

  /// Loads several sets of records in turn.
  static void load(Store store, List<BoundedRecordSet> all, Runnable done) {
    if (all.isEmpty()) {
      done.run();
    } else {
      all.getFirst().load(store, () -> load(store, all.subList(1, all.size()), done));
    }
  }

  /// Discards the records in memory, and reads them from the store.
  void load(Store store, Runnable done) {
    records.clear();
    values.clear();
    StateMachineLoader.page(store, range(), this::load, done);
  }

  private void load(List<Store.Entry> found) {
    int start = StoreKeys.state(descriptor, prefix).length();
    for (Store.Entry record : found) {
      String number = record.key().slice(start, record.key().length()).toUtf8();
      records.put(Long.parseUnsignedLong(number, 16), record.value());
      values.merge(record.value(), 1, Integer::sum);
    }
  }
}
