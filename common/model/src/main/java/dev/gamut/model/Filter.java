package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.model.FieldComparison.Operator;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Comparisons of fields that a JSON document must all satisfy. Immutable.
///
///     Filter.eq("status", "open").and(Filter.gte("total", 10))
///
/// A value is a string, number or boolean, and is compared only with fields of its own type.
/// A date, instant or UUID is compared as the string that [KeyEncoding] defines for it.
/// Numbers are compared exactly, and strings by code point. A field that is null counts as missing.
/// A field that is given as a string is a dotted [FieldPath]: if it is an array, a comparison is
/// satisfied by any element. A value that is not a JSON document matches no filter.
///
/// Methods throw [IllegalArgumentException] for an invalid path or value, and for a filter that
/// exceeds [Limits#FILTER_COMPARISON_COUNT_MAX] or [Limits#FILTER_SIZE_MAX].
public final class Filter {
  private final List<FieldComparison> comparisons;
  private final List<FieldComparisons> byField;
  private final Bytes encoded;

  private Filter(List<FieldComparison> comparisons) {
    Invariant.require(
        !comparisons.isEmpty() && comparisons.size() <= Limits.FILTER_COMPARISON_COUNT_MAX,
        "a filter must have 1 to %d comparisons, not %d",
        Limits.FILTER_COMPARISON_COUNT_MAX,
        comparisons.size());
    this.comparisons = List.copyOf(comparisons);
    this.byField = FieldComparisons.byField(comparisons);
    ByteWriter out = new ByteWriter().varint(comparisons.size());
    comparisons.forEach(each -> each.write(out));
    this.encoded = out.take();
    Invariant.require(
        encoded.length() <= Limits.FILTER_SIZE_MAX,
        "the filter has %d bytes; the limit is %d",
        encoded.length(),
        Limits.FILTER_SIZE_MAX);
  }

  /// Requires that a field equals a value. Null matches a field that is null or missing.
  public static Filter eq(String field, @Nullable Object value) {
    return eq(FieldPath.dotted(field), value);
  }

  /// Requires that a field equals a value. Null matches a field that is null or missing.
  public static Filter eq(FieldPath field, @Nullable Object value) {
    return of(field, Operator.EQ, operands(new Object[] {value}));
  }

  /// Requires that a field exists and does not equal a value.
  public static Filter ne(String field, @Nullable Object value) {
    return ne(FieldPath.dotted(field), value);
  }

  /// Requires that a field exists and does not equal a value.
  public static Filter ne(FieldPath field, @Nullable Object value) {
    return of(field, Operator.NE, operands(new Object[] {value}));
  }

  /// Requires that a field is less than a string or number.
  public static Filter lt(String field, Object value) {
    return lt(FieldPath.dotted(field), value);
  }

  /// Requires that a field is less than a string or number.
  public static Filter lt(FieldPath field, Object value) {
    return of(field, Operator.LT, operands(Invariant.requireGiven(value, "value")));
  }

  /// Requires that a field is less than or equal to a string or number.
  public static Filter lte(String field, Object value) {
    return lte(FieldPath.dotted(field), value);
  }

  /// Requires that a field is less than or equal to a string or number.
  public static Filter lte(FieldPath field, Object value) {
    return of(field, Operator.LTE, operands(Invariant.requireGiven(value, "value")));
  }

  /// Requires that a field is greater than a string or number.
  public static Filter gt(String field, Object value) {
    return gt(FieldPath.dotted(field), value);
  }

  /// Requires that a field is greater than a string or number.
  public static Filter gt(FieldPath field, Object value) {
    return of(field, Operator.GT, operands(Invariant.requireGiven(value, "value")));
  }

  /// Requires that a field is greater than or equal to a string or number.
  public static Filter gte(String field, Object value) {
    return gte(FieldPath.dotted(field), value);
  }

  /// Requires that a field is greater than or equal to a string or number.
  public static Filter gte(FieldPath field, Object value) {
    return of(field, Operator.GTE, operands(Invariant.requireGiven(value, "value")));
  }

  /// Requires that a field equals one of the values.
  public static Filter in(String field, Collection<?> values) {
    return in(FieldPath.dotted(field), values);
  }

  /// Requires that a field equals one of the values.
  public static Filter in(FieldPath field, Collection<?> values) {
    return of(field, Operator.IN, operands(Invariant.requireGiven(values, "values").toArray()));
  }

  /// Requires that a field exists and equals none of the values.
  public static Filter notIn(String field, Collection<?> values) {
    return notIn(FieldPath.dotted(field), values);
  }

  /// Requires that a field exists and equals none of the values.
  public static Filter notIn(FieldPath field, Collection<?> values) {
    return of(field, Operator.NOT_IN, operands(Invariant.requireGiven(values, "values").toArray()));
  }

  /// Requires that a field exists and is not null.
  public static Filter exists(String field) {
    return exists(FieldPath.dotted(field));
  }

  /// Requires that a field exists and is not null.
  public static Filter exists(FieldPath field) {
    return of(field, Operator.EXISTS, operands(true));
  }

  /// Requires that a field is null or does not exist.
  public static Filter missing(String field) {
    return missing(FieldPath.dotted(field));
  }

  /// Requires that a field is null or does not exist.
  public static Filter missing(FieldPath field) {
    return of(field, Operator.EXISTS, operands(false));
  }

  /// Parses the JSON form of a filter, as the HTTP API accepts it. This is an object with a value
  /// or operators for each dotted path, or an array that also permits paths of segments:
  ///
  ///     {"status": "open", "total": {"gte": 10, "lt": 20}}
  ///     [{"field": ["lines", 0, "count"], "gt": 1}]
  public static Filter parse(String json) {
    return new Filter(FilterParser.filter(Invariant.requireGiven(json, "json")));
  }

  private static Filter of(FieldPath field, Operator operator, List<Bytes> operands) {
    return new Filter(List.of(new FieldComparison(field, operator, operands)));
  }

  private static List<Bytes> operands(@Nullable Object... values) {
    List<Bytes> operands = new ArrayList<>();
    for (Object value : values) {
      operands.add(value == null ? Bytes.utf8("null") : DocumentChange.ofValue(value));
    }
    return operands;
  }

  /// Returns a filter that requires both this filter and another.
  public Filter and(Filter other) {
    List<FieldComparison> all = new ArrayList<>(comparisons);
    all.addAll(Invariant.requireGiven(other, "other").comparisons);
    return new Filter(all);
  }

  /// Returns whether a value is a JSON document that satisfies every comparison.
  public boolean matches(Value value) {
    if (Invariant.requireGiven(value, "value").kind() != Value.Kind.DOCUMENT) {
      return false;
    }
    for (FieldComparison comparison : comparisons) {
      if (comparison.excludes(value.bytes())) {
        return false;
      }
    }
    if (!JsonSyntax.isReadable(value.bytes())) {
      return false;
    }
    for (FieldComparisons ofField : byField) {
      if (!ofField.matches(value.bytes())) {
        return false;
      }
    }
    return true;
  }

  /// Serializes this filter as `count varint · (path · operator u8 · count varint · JSON bytes…)…`.
  public void write(ByteWriter out) {
    out.raw(encoded);
  }

  public static Filter read(ByteReader in) throws MalformedException {
    List<FieldComparison> comparisons = in.list(4, FieldComparison::read);
    return in.valid("filter", unused -> new Filter(comparisons));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Filter filter && encoded.equals(filter.encoded);
  }

  @Override
  public int hashCode() {
    return encoded.hashCode();
  }

  /// Returns the JSON form, which [#parse] accepts.
  @Override
  public String toString() {
    return comparisons.stream()
        .map(FieldComparison::toJson)
        .collect(Collectors.joining(",", "[", "]"));
  }
}
