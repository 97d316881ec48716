package dev.gamut.checker.transaction;

import java.util.Map;

/// The condition, order and limit of a predicate read, such as a range scan or an index query.
///
/// In a [TransactionModel#RW_REGISTER] history, a predicate read is the step `["query", predicate,
/// [[key, value], …]]`. The predicate is an implementation of this interface, or a map that
/// describes a range and a filter (see `lab/checker/README.md`). Reports show its `toString`.
public interface QueryPredicate {
  /// Returns whether an item is in the range and passes the filter, regardless of the limit.
  boolean matches(Object key, Object value);

  /// Compares two matching items, each a key and a value, in the order of the result. Items with
  /// different keys must not be equal.
  int compare(Map.Entry<Object, Object> first, Map.Entry<Object, Object> second);

  /// Returns the maximum number of results.
  default int limit() {
    return Integer.MAX_VALUE;
  }
}
