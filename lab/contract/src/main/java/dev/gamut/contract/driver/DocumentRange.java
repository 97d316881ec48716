package dev.gamut.contract.driver;

import dev.gamut.base.Text;
import org.jspecify.annotations.Nullable;

/// The documents of one group that a get, scan or query selects.
///
/// @param key the key or partition key, or empty if the kind has none
/// @param to exclusive
/// @param limit 0 for no limit
public record DocumentRange(
    Kind kind,
    int group,
    String key,
    int from,
    int to,
    boolean isMarkedOnly,
    boolean isDescending,
    int limit) {
  /// How the documents are found.
  public enum Kind {
    /// Gets the `key`.
    KEY,
    /// Scans the sort keys `from` to `to` of the partition key `key`.
    WITHIN,
    /// Scans the group's partition keys `from` to `to`. The table must be range-partitioned.
    BETWEEN,
    /// Scans the prefix of the group, in any order.
    PREFIX,
    /// Scans the table with a filter for the group, in any order.
    TABLE,
    /// Queries the slots `from` to `to`.
    LOCAL,
    /// Queries the slots `from` to `to`.
    SYNCHRONOUS,
    /// Queries the value `from`.
    UNIQUE
  }

  /// Returns an ascending range without a filter or limit.
  public static DocumentRange of(Kind kind, int group, String key, int from, int to) {
    return new DocumentRange(kind, group, key, from, to, false, false, 0);
  }

  /// Returns the range of one key.
  public static DocumentRange ofKey(String key) {
    return of(Kind.KEY, ContractDocument.groupOf(key), key, 0, 0);
  }

  /// Returns the range of all keys of a group.
  public static DocumentRange ofGroup(int group) {
    return of(Kind.PREFIX, group, "", 0, 0);
  }

  /// Returns the index that is queried, or null for a get or scan.
  public @Nullable ContractIndex index() {
    return switch (kind) {
      case KEY, WITHIN, BETWEEN, PREFIX, TABLE -> null;
      case LOCAL -> ContractIndex.LOCAL;
      case SYNCHRONOUS -> ContractIndex.SYNCHRONOUS;
      case UNIQUE -> ContractIndex.UNIQUE;
    };
  }

  /// Returns whether a document of the group is in the range and passes its filter.
  public boolean matches(String documentKey, ContractDocument document) {
    boolean isInRange =
        switch (kind) {
          case KEY -> documentKey.equals(key);
          case WITHIN -> isBetween(documentKey, key + "/" + from, key + "/" + to);
          case BETWEEN -> isBetween(documentKey, partitionKey(from), partitionKey(to));
          case PREFIX, TABLE -> true;
          case LOCAL, SYNCHRONOUS -> from <= document.slot() && document.slot() < to;
          case UNIQUE -> document.values().contains(from);
        };
    return isInRange && (document.isMarked() || !isMarkedOnly);
  }

  /// Returns one of the partition keys of the group.
  public String partitionKey(int index) {
    return ContractDocument.partitionKey(group, index);
  }

  private static boolean isBetween(String key, String first, String end) {
    return first.compareTo(key) <= 0 && key.compareTo(end) < 0;
  }

  /// Returns what the results are sorted by. Documents of equal rank can be in any order.
  public String rank(String documentKey, ContractDocument document) {
    return switch (kind) {
      case WITHIN, BETWEEN -> documentKey;
      case LOCAL, SYNCHRONOUS -> "" + document.slot();
      case KEY, PREFIX, TABLE, UNIQUE -> "";
    };
  }

  @Override
  public String toString() {
    return Text.label(kind)
        + (key.isEmpty() ? "" : " " + key)
        + (to == 0 ? "" : " " + from + "-" + to)
        + (isMarkedOnly ? " marked" : "")
        + (isDescending ? " descending" : "")
        + (limit == 0 ? "" : " limit " + limit);
  }
}
