package dev.gamut.spark;

import dev.gamut.base.Bytes;
import dev.gamut.client.KeyRange;
import dev.gamut.model.PartitionBy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.spark.sql.sources.EqualTo;
import org.apache.spark.sql.sources.Filter;
import org.apache.spark.sql.sources.GreaterThan;
import org.apache.spark.sql.sources.GreaterThanOrEqual;
import org.apache.spark.sql.sources.In;
import org.apache.spark.sql.sources.LessThan;
import org.apache.spark.sql.sources.LessThanOrEqual;
import org.apache.spark.sql.sources.StringStartsWith;
import org.jspecify.annotations.Nullable;

/// Disjoint key ranges that contain all rows that match some filters.
///
/// @param pushed the filters from which the ranges were derived
record SparkKeyFilters(List<KeyRange> ranges, List<Filter> pushed) {
  static final SparkKeyFilters NONE = new SparkKeyFilters(List.of(KeyRange.all()), List.of());

  /// @param filters the terms of a conjunction
  static SparkKeyFilters of(List<Filter> filters, PartitionBy order) {
    for (Filter filter : filters) {
      Object[] keys =
          switch (filter) {
            case EqualTo equal when equal.attribute().equals("_key") ->
                new Object[] {equal.value()};
            case In in when in.attribute().equals("_key") -> in.values();
            default -> null;
          };
      if (keys != null && Stream.of(keys).allMatch(key -> key == null || key instanceof String)) {
        return ofKeys(filter, keys, filters);
      }
    }
    for (Filter filter : filters) {
      if (filter instanceof StringStartsWith prefix && prefix.attribute().equals("_key")) {
        return new SparkKeyFilters(List.of(KeyRange.prefix(prefix.value())), List.of(filter));
      }
    }
    return order == PartitionBy.RANGE ? ofBounds(filters) : NONE;
  }

  private static SparkKeyFilters ofKeys(Filter onKey, Object[] keys, List<Filter> filters) {
    for (Filter filter : filters) {
      if (filter instanceof EqualTo equal
          && equal.attribute().equals("_sort")
          && equal.value() instanceof String sort) {
        return within(keys, sort, List.of(onKey, filter));
      }
      if (filter instanceof StringStartsWith prefix && prefix.attribute().equals("_sort")) {
        return within(keys, prefix.value(), List.of(onKey, filter));
      }
    }
    Bounds sort = Bounds.of("_sort", filters);
    SparkKeyFilters all =
        within(keys, "", Stream.concat(Stream.of(onKey), sort.pushed().stream()).toList());
    return sort.pushed().isEmpty()
        ? all
        : new SparkKeyFilters(all.ranges().stream().map(sort::narrow).toList(), all.pushed());
  }

  private static SparkKeyFilters within(Object[] keys, String sortPrefix, List<Filter> pushed) {
    return new SparkKeyFilters(
        Stream.of(keys)
            .filter(Objects::nonNull)
            .distinct()
            .map(key -> KeyRange.within((String) key, sortPrefix))
            .toList(),
        pushed);
  }

  private static SparkKeyFilters ofBounds(List<Filter> filters) {
    Bounds key = Bounds.of("_key", filters);
    Bytes to = key.to();
    return key.pushed().isEmpty()
        ? NONE
        : new SparkKeyFilters(
            List.of(to == null ? KeyRange.from(key.from()) : KeyRange.between(key.from(), to)),
            key.pushed());
  }

  /// The range to which some filters restrict a column. Spark compares strings by their UTF-8
  /// bytes, as a table does.
  private record Bounds(Bytes from, @Nullable Bytes to, List<Filter> pushed) {
    static Bounds of(String column, List<Filter> filters) {
      Bytes from = Bytes.EMPTY;
      Bytes to = null;
      List<Filter> pushed = new ArrayList<>();
      for (Filter filter : filters) {
        String first =
            switch (filter) {
              case GreaterThan bound -> bound(column, bound.attribute(), bound.value(), "\0");
              case GreaterThanOrEqual bound -> bound(column, bound.attribute(), bound.value(), "");
              default -> null;
            };
        String end =
            switch (filter) {
              case LessThan bound -> bound(column, bound.attribute(), bound.value(), "");
              case LessThanOrEqual bound -> bound(column, bound.attribute(), bound.value(), "\0");
              default -> null;
            };
        if (first != null && Bytes.utf8(first).compareTo(from) > 0) {
          from = Bytes.utf8(first);
          pushed.add(filter);
        } else if (end != null && (to == null || Bytes.utf8(end).compareTo(to) < 0)) {
          to = Bytes.utf8(end);
          pushed.add(filter);
        }
      }
      return new Bounds(from, to, pushed);
    }

    KeyRange narrow(KeyRange within) {
      return to == null ? within.sortFrom(from) : within.sortFrom(from).sortTo(to);
    }

    private static @Nullable String bound(
        String column, String attribute, Object value, String suffix) {
      return attribute.equals(column) && value instanceof String text ? text + suffix : null;
    }
  }
}
