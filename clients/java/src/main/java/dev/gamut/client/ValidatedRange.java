package dev.gamut.client;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.RangePart;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Value;
import dev.gamut.wire.RangeRead;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A scan or query that a transaction has run, and that its commit validates. Immutable.
///
/// @param read the range, without the positions of its items
/// @param index the definition of the queried index; null for a scan
/// @param isInKeyOrder whether this is a scan whose results are known to be ordered by key
/// @param results the keys that the read returned, in its order
record ValidatedRange(
    String table,
    RangeRead read,
    @Nullable IndexSpec index,
    boolean isInKeyOrder,
    List<Key> results) {
  /// Returns whether an item with this key can match. For a query, that is true of every key.
  boolean admits(Key key) {
    return !(read.span() instanceof RangeRead.Keys keys) || keys.contains(key);
  }

  /// Returns whether a read without a limit would return an item.
  boolean matches(Key key, Value value) {
    Filter filter = read.filter();
    if (!admits(key) || (filter != null && !filter.matches(value))) {
      return false;
    }
    return index == null || !entriesOf(value).isEmpty();
  }

  /// Returns the index entries of a document that lie in the range of a query.
  private List<Bytes> entriesOf(Value value) {
    return index != null && read.span() instanceof RangeRead.Entries(IndexRange entries)
        ? index.entriesOf(value).stream().filter(entries::contains).toList()
        : List.of();
  }

  /// Returns whether the read stopped at its limit.
  private boolean isTruncated() {
    return read.limit() > 0 && results.size() >= read.limit();
  }

  /// Returns whether a key is known to follow the last result of a scan that reached its limit.
  boolean isBeyondLimit(Key key) {
    return isTruncated()
        && isInKeyOrder
        && follows(
            key.encodedKey(PartitionBy.RANGE), results.getLast().encodedKey(PartitionBy.RANGE));
  }

  /// Returns whether a document is known to follow the last result of a query that reached its
  /// limit. Equal entries are not ordered.
  ///
  /// @param values returns the value of a result
  boolean isBeyondLimit(Value value, Function<Key, Value> values) {
    if (!isTruncated() || index == null) {
      return false;
    }
    List<Bytes> last = entriesOf(values.apply(results.getLast()));
    return !last.isEmpty()
        && entriesOf(value).stream()
            .allMatch(entry -> last.stream().allMatch(other -> follows(entry, other)));
  }

  private boolean follows(Bytes one, Bytes other) {
    return read.isDescending() ? one.compareTo(other) < 0 : one.compareTo(other) > 0;
  }

  /// Returns whether an item is known to be a phantom: the read would have returned it, but did
  /// not. Only scans are checked, and limited ones only if they are in key order.
  boolean hasMissed(Key key, Value value) {
    return read.span() instanceof RangeRead.Keys
        && (!isTruncated() || isInKeyOrder)
        && !isBeyondLimit(key)
        && matches(key, value)
        && !results.contains(key);
  }

  /// Returns the part of the commit that validates this range.
  ///
  /// @param positions returns the position of a key's part in the commit
  Call.Part part(Function<Key, Integer> positions) {
    List<Integer> items = results.stream().map(positions).toList();
    RangeRead listed =
        new RangeRead(read.span(), read.filter(), read.isDescending(), read.limit(), items);
    return new RangePart(table, listed, false).part();
  }

  /// Describes the range in an error message.
  String describe() {
    return new RangePart(table, read, false).describe();
  }
}
