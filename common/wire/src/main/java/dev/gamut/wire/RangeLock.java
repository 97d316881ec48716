package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Value;
import dev.gamut.model.internal.IndexOverflow;
import org.jspecify.annotations.Nullable;

/// A transaction's shared lock on the items that match a predicate. While it is held, no item can
/// start to match. Which writes conflict with it is part of the log format.
///
///     from · (0 | 1 · to) · (0 | 1 · from · (0 | 1 · to)) · (0 | 1 · Filter) · (0 | 1 · index)
///     index   IndexSpec · from · (0 | 1 · to) · (0 | 1 · last) · descending u8
///
/// @param from the first encoded key
/// @param to the exclusive end; null for the end of the table
/// @param hashed in a hash table, the keys that match if the bounds do not imply them; or null
/// @param filter null for all values
/// @param index null unless only the results of a query match
public record RangeLock(
    Bytes from,
    @Nullable Bytes to,
    RangeRead.@Nullable Keys hashed,
    @Nullable Filter filter,
    @Nullable IndexBounds index) {
  private static final int TOKEN_SIZE = 8;

  /// The results of a query. A document's position in them is its first entry in the range,
  /// followed by its encoded key.
  ///
  /// @param index its ID is 0 unless the partition has it as a local index
  /// @param last the position of the last result; null if the query read the whole range
  public record IndexBounds(
      IndexSpec index, Bytes from, @Nullable Bytes to, @Nullable Bytes last, boolean isDescending) {
    /// Returns the entry at which the query returns a document, or null if it has none in the
    /// range.
    public @Nullable Bytes entryOf(Value value) {
      IndexRange range = new IndexRange(index.name(), 0, from, to);
      if (index.id() != 0) {
        // A local index omits some entries of a document that has too many.
        for (Bytes entry : index.entriesOf(value)) {
          if (range.contains(entry)) {
            return entry;
          }
        }
      }
      return IndexOverflow.lowest(index, value, range);
    }

    /// Returns whether a position follows the last result.
    public boolean isBeyond(Bytes position) {
      return last != null
          && (isDescending ? position.compareTo(last) < 0 : position.compareTo(last) > 0);
    }

    public IndexBounds through(@Nullable Bytes position) {
      return new IndexBounds(index, from, to, position, isDescending);
    }
  }

  /// Returns the lock on all items in a range of encoded keys.
  public static RangeLock of(Bytes from, @Nullable Bytes to) {
    return new RangeLock(from, to, null, null, null);
  }

  /// Returns whether an item matches.
  public boolean matches(Bytes encodedKey, Value value) {
    return contains(encodedKey) && accepts(encodedKey, value);
  }

  /// Returns whether this lock blocks a write. A lock with a predicate permits the writes after
  /// which the item does not match, unless it covers a single key.
  ///
  /// @param next the new value, or a tombstone for a delete; null if it is unknown
  public boolean blocks(Bytes encodedKey, @Nullable Value next) {
    return contains(encodedKey)
        && (next == null || accepts(encodedKey, next) || from.successor().equals(to));
  }

  private boolean contains(Bytes encodedKey) {
    if (!isBetween(encodedKey, from, to)) {
      return false;
    }
    return hashed == null
        || isBetween(encodedKey.slice(TOKEN_SIZE, encodedKey.length()), hashed.from(), hashed.to());
  }

  private static boolean isBetween(Bytes key, Bytes first, @Nullable Bytes end) {
    return key.compareTo(first) >= 0 && (end == null || key.compareTo(end) < 0);
  }

  private boolean accepts(Bytes encodedKey, Value value) {
    if (filter != null && !filter.matches(value)) {
      return false;
    }
    if (index == null) {
      return true;
    }
    Bytes entry = index.entryOf(value);
    return entry != null && !index.isBeyond(Bytes.concat(entry, encodedKey));
  }

  public void write(ByteWriter out) {
    out.bytes(from).optional(to, out::bytes);
    out.optional(hashed, keys -> out.bytes(keys.from()).optional(keys.to(), out::bytes));
    out.optional(filter, each -> each.write(out));
    out.optional(
        index,
        each -> {
          each.index().write(out);
          out.bytes(each.from()).optional(each.to(), out::bytes).optional(each.last(), out::bytes);
          out.bool(each.isDescending());
        });
  }

  public static RangeLock read(ByteReader in) throws MalformedException {
    return new RangeLock(
        in.bytes(),
        RangeRead.optional(in),
        in.bool() ? new RangeRead.Keys(null, in.bytes(), RangeRead.optional(in)) : null,
        in.bool() ? Filter.read(in) : null,
        in.bool() ? readBounds(in) : null);
  }

  private static IndexBounds readBounds(ByteReader in) throws MalformedException {
    return new IndexBounds(
        IndexSpec.read(in), in.bytes(), RangeRead.optional(in), RangeRead.optional(in), in.bool());
  }
}
