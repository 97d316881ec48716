package dev.gamut.model;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Which entries of an index a query is about: those whose first fields have certain values, and
/// whose next field lies between two.
///
/// @param index its name
/// @param fieldCount how many of its fields are named, so that too many can be refused
/// @param from the first entry
/// @param to the entry behind the last; null for the end of the index
public record IndexRange(String index, int fieldCount, Bytes from, @Nullable Bytes to) {
  public IndexRange {
    Invariant.requireGiven(index, "index");
    Invariant.requireGiven(from, "from");
  }

  /// All entries.
  public static IndexRange all(String index) {
    return new IndexRange(index, 0, Bytes.EMPTY, null);
  }

  /// The entries whose fields, from the first on, have these values.
  public static IndexRange equalTo(String index, List<?> values) {
    Bytes prefix = prefix(values);
    return new IndexRange(
        index, values.size(), prefix, prefix.isEmpty() ? null : prefix.prefixEnd());
  }

  /// The entries whose first fields have these values and whose next one is not before `from`, and
  /// before `to`. Where one of them is not given, all of the other's type are meant.
  public static IndexRange between(
      String index, List<?> values, @Nullable Object from, @Nullable Object to) {
    Bytes first = from == null ? null : IndexValues.of(from);
    Bytes last = to == null ? null : IndexValues.of(to);
    Bytes given = first == null ? last : first;
    String range = "from " + from + " to " + to;
    if (given == null) {
      return equalTo(index, values);
    }
    Invariant.require(
        first == null
            || last == null
            || IndexValues.firstOfType(first).equals(IndexValues.firstOfType(last)),
        "%s: the bounds of a range must both be strings or both be numbers",
        range);
    Invariant.require(
        first == null || last == null || first.compareTo(last) <= 0,
        "%s: the lower bound must not be greater than the upper bound",
        range);
    Bytes prefix = prefix(values);
    return new IndexRange(
        index,
        values.size() + 1,
        Bytes.concat(prefix, first == null ? IndexValues.firstOfType(given) : first),
        Bytes.concat(prefix, last == null ? IndexValues.behindType(given) : last));
  }

  private static Bytes prefix(List<?> values) {
    Bytes prefix = Bytes.EMPTY;
    for (Object value : values) {
      prefix = Bytes.concat(prefix, IndexValues.of(value));
    }
    return prefix;
  }

  /// The value of the first field, if all entries that are meant have the same; else null.
  public @Nullable Bytes firstValue() {
    if (fieldCount > 1) {
      return from.slice(0, IndexValues.end(from, 1));
    }
    boolean isOne = fieldCount == 1 && to != null && to.equals(from.prefixEnd());
    return isOne && !IndexValues.isFirstOfType(from) ? from : null;
  }

  /// Whether an entry is meant.
  public boolean contains(Bytes entry) {
    return entry.compareTo(from) >= 0 && (to == null || entry.compareTo(to) < 0);
  }
}
