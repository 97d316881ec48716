package dev.gamut.checker.transaction;

import static dev.gamut.base.Invariant.require;
import static dev.gamut.checker.anomaly.OperationDescriptions.name;

import dev.gamut.checker.history.HistoryValueText;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A predicate in the notation of history files. Every member is optional:
///
///     {:from 10, :to 20, :where {:room 7, :day [3 9]}, :order-by :day, :descending true, :limit 2}
///
/// `from` is the first key, and `to` the first key after the range. A field in `where` must equal
/// the value, or lie in `[from to]`, where `to` is also excluded. A nil bound is open.
final class RangePredicate implements QueryPredicate {
  private static final List<String> MEMBERS =
      List.of("from", "to", "where", "order-by", "descending", "limit");

  private final Map<?, ?> source;
  private final @Nullable Object from;
  private final @Nullable Object to;
  private final Map<String, Object> where = new LinkedHashMap<>();
  private final @Nullable String orderBy;
  private final boolean descending;
  private final int limit;

  /// @throws IllegalArgumentException if a member is unknown or has the wrong type
  RangePredicate(Map<?, ?> source) {
    for (Object member : source.keySet()) {
      require(
          MEMBERS.contains(name(member)),
          "unknown member %s; supported: %s",
          name(member),
          String.join(", ", MEMBERS));
    }
    this.source = source;
    this.from = field(source, "from");
    this.to = field(source, "to");
    Object order = field(source, "order-by");
    this.orderBy = order == null ? null : name(order);
    Object direction = field(source, "descending");
    require(direction == null || direction instanceof Boolean, "descending must be a boolean");
    this.descending = Boolean.TRUE.equals(direction);
    this.limit = parseLimit(field(source, "limit"));
    Object filter = field(source, "where");
    require(filter == null || filter instanceof Map<?, ?>, "where must be a map");
    if (filter instanceof Map<?, ?> tests) {
      tests.forEach(this::addTest);
    }
  }

  private static int parseLimit(@Nullable Object limit) {
    return switch (limit) {
      case null -> Integer.MAX_VALUE;
      case Integer number when number > 0 -> number;
      case Long number when number > 0 -> (int) Math.min(number, Integer.MAX_VALUE);
      default -> throw new IllegalArgumentException("limit must be a positive integer");
    };
  }

  private void addTest(@Nullable Object field, @Nullable Object test) {
    if (test == null || (test instanceof List<?> bounds && bounds.size() != 2)) {
      throw new IllegalArgumentException("field " + name(field) + " needs a value or [from to]");
    }
    where.put(name(field), test);
  }

  @Override
  public boolean matches(Object key, Object value) {
    if (!isBetween(key, from, to) || (orderBy != null && field(value, orderBy) == null)) {
      return false;
    }
    for (Map.Entry<String, Object> test : where.entrySet()) {
      Object field = field(value, test.getKey());
      boolean passes =
          field != null
              && (test.getValue() instanceof List<?> bounds
                  ? isBetween(field, bounds.getFirst(), bounds.getLast())
                  : compareValues(field, test.getValue()) == 0);
      if (!passes) {
        return false;
      }
    }
    return true;
  }

  @Override
  public int compare(Map.Entry<Object, Object> first, Map.Entry<Object, Object> second) {
    int order =
        orderBy == null
            ? 0
            : compareValues(field(first.getValue(), orderBy), field(second.getValue(), orderBy));
    order = order != 0 ? order : compareValues(first.getKey(), second.getKey());
    return descending ? -Integer.signum(order) : order;
  }

  @Override
  public int limit() {
    return limit;
  }

  @Override
  public String toString() {
    return HistoryValueText.show(source);
  }

  private static @Nullable Object field(Object value, String name) {
    if (value instanceof Map<?, ?> fields) {
      for (Map.Entry<?, ?> field : fields.entrySet()) {
        if (name(field.getKey()).equals(name)) {
          return field.getValue();
        }
      }
    }
    return null;
  }

  private static boolean isBetween(Object value, @Nullable Object from, @Nullable Object to) {
    return (from == null || compareValues(value, from) >= 0)
        && (to == null || compareValues(value, to) < 0);
  }

  /// Orders numbers before strings, and strings before lists, which are compared by element.
  private static int compareValues(@Nullable Object first, @Nullable Object second) {
    if (first instanceof Long left && second instanceof Long right) {
      return Long.compare(left, right);
    }
    if (first instanceof Number left && second instanceof Number right) {
      return new BigDecimal(left.toString()).compareTo(new BigDecimal(right.toString()));
    }
    if (first instanceof List<?> left && second instanceof List<?> right) {
      for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
        int order = compareValues(left.get(i), right.get(i));
        if (order != 0) {
          return order;
        }
      }
      return Integer.compare(left.size(), right.size());
    }
    int byType = Integer.compare(rank(first), rank(second));
    return byType != 0 ? byType : name(first).compareTo(name(second));
  }

  private static int rank(@Nullable Object value) {
    return value instanceof Number ? 0 : value instanceof List<?> ? 2 : 1;
  }
}
