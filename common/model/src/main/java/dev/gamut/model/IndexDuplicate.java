package dev.gamut.model;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import java.util.List;

/// Documents that keep the build of an index from completing: they have the same values in a unique
/// index, or they are too large to be indexed. Immutable.
///
/// @param values a `String`, `BigDecimal` or `Boolean` for each field of the index; empty if the
///   documents are too large
/// @param keys the keys of the documents, at most [#KEY_COUNT_MAX]
/// @param hasMoreKeys whether further documents belong to this group
public record IndexDuplicate(List<Object> values, List<Key> keys, boolean hasMoreKeys) {
  /// The maximum number of keys that are listed for one value.
  public static final int KEY_COUNT_MAX = 100;

  public IndexDuplicate {
    values = Invariant.requireAllGiven(values, "values");
    keys = Invariant.requireAllGiven(keys, "keys");
  }

  /// Returns whether the documents have too many or too long values to be indexed.
  public boolean isOversized() {
    return values.isEmpty();
  }

  /// Returns the error message for an index whose build has found these documents.
  public String explain(String table, String index) {
    Invariant.requireGiven(table, "table");
    Invariant.requireGiven(index, "index");
    String some = String.join(" and ", keys.stream().limit(2).map(key -> "'" + key + "'").toList());
    return Text.format(
        "the index '%s' of table %s is not ready, because %s. Change or delete the documents that"
            + " `gamut index list %s --duplicates` reports, and the build completes",
        index,
        table,
        isOversized()
            ? "some documents are too large for it, such as " + some
            : "the keys " + some + " have the same value " + values,
        table);
  }
}
