package dev.gamut.checker.transaction;

import dev.gamut.checker.anomaly.OperationDescriptions;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A query of a committed transaction, with the keys and values that it returned.
record PredicateRead(QueryPredicate predicate, List<Map.Entry<Object, Object>> results) {
  static PredicateRead parse(Operation transaction, Object predicate, @Nullable Object results)
      throws HistoryFormatException {
    try {
      return new PredicateRead(parsePredicate(predicate), parseResults(results));
    } catch (IllegalArgumentException e) {
      throw new HistoryFormatException(
          transaction.invocation().line(), "invalid query: " + e.getMessage());
    }
  }

  private static QueryPredicate parsePredicate(Object predicate) {
    return switch (predicate) {
      case QueryPredicate custom -> custom;
      case Map<?, ?> members -> new RangePredicate(members);
      default -> throw new IllegalArgumentException("the predicate must be a map");
    };
  }

  private static List<Map.Entry<Object, Object>> parseResults(@Nullable Object results) {
    String form = "the result must be a list like [[key value] …]";
    if (!(results instanceof List<?> items)) {
      throw new IllegalArgumentException(form);
    }
    List<Map.Entry<Object, Object>> entries = new ArrayList<>();
    for (Object item : items) {
      if (!(item instanceof List<?> pair
          && pair.size() == 2
          && pair.getFirst() != null
          && pair.getLast() != null)) {
        throw new IllegalArgumentException(form);
      }
      entries.add(Map.entry(pair.getFirst(), pair.getLast()));
    }
    return entries;
  }

  /// Returns why no state of the database could have produced the result, if that is so.
  Optional<String> fault() {
    if (results.size() > predicate.limit()) {
      return Optional.of(results.size() + " items, which exceeds the limit");
    }
    Set<Object> keys = new HashSet<>();
    for (int i = 0; i < results.size(); i++) {
      Map.Entry<Object, Object> item = results.get(i);
      String fault = "";
      if (!predicate.matches(item.getKey(), item.getValue())) {
        fault = ", which does not match";
      } else if (!keys.add(item.getKey())) {
        fault = " and another result with that key";
      } else if (i > 0 && predicate.compare(results.get(i - 1), item) > 0) {
        fault = " out of order";
      }
      if (!fault.isEmpty()) {
        return Optional.of(OperationDescriptions.held(item.getKey(), item.getValue()) + fault);
      }
    }
    return Optional.empty();
  }

  /// Returns whether the query would have returned this item if it had seen it. A query that
  /// reached its limit covers only the items before its last result.
  boolean covers(Object key, Object value) {
    return predicate.matches(key, value)
        && (results.size() < predicate.limit()
            || predicate.compare(Map.entry(key, value), results.getLast()) < 0);
  }
}
