package dev.gamut.model;

import dev.gamut.base.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/// The comparisons of a [Filter] that have the same field. Immutable.
///
/// A filter runs on an event loop, and a field can be an array with half a million values. Each
/// value is therefore examined once, however many comparisons and operands the field has.
final class FieldComparisons {
  private static final BinaryOperator<Bytes> LOWER = BinaryOperator.minBy(Bytes::compareTo);
  private static final BinaryOperator<Bytes> HIGHER = BinaryOperator.maxBy(Bytes::compareTo);

  private final FieldPath field;
  private final List<FieldComparison> comparisons;
  private final Set<Bytes> operands = new TreeSet<>();

  private FieldComparisons(List<FieldComparison> comparisons) {
    this.field = comparisons.getFirst().field();
    this.comparisons = comparisons;
    comparisons.forEach(each -> operands.addAll(each.keys()));
  }

  static List<FieldComparisons> byField(List<FieldComparison> comparisons) {
    Map<FieldPath, List<FieldComparison>> groups = new LinkedHashMap<>();
    for (FieldComparison each : comparisons) {
      groups.computeIfAbsent(each.field(), unused -> new ArrayList<>()).add(each);
    }
    return groups.values().stream().map(FieldComparisons::new).toList();
  }

  /// Returns whether a valid JSON document satisfies all comparisons.
  boolean matches(Bytes document) {
    List<Bytes> found = FieldLocator.find(document, field);
    List<Bytes> values = scalars(found);
    Collection<Bytes> keys =
        values.size() == 1
            ? List.of(FieldComparison.sortKey(values.getFirst()))
            : decisiveKeys(values);
    for (FieldComparison comparison : comparisons) {
      if (!comparison.matches(!found.isEmpty(), keys)) {
        return false;
      }
    }
    return true;
  }

  /// Returns the strings, numbers and booleans among the values. A dotted path also addresses the
  /// elements of an array.
  private List<Bytes> scalars(List<Bytes> found) {
    List<Bytes> scalars = new ArrayList<>();
    for (Bytes value : found) {
      boolean isExpanded = field.isDotted() && value.get(0) == '[';
      for (Bytes each : isExpanded ? FieldLocator.elements(value) : List.of(value)) {
        if (each.get(0) != '{' && each.get(0) != '[' && each.get(0) != 'n') {
          scalars.add(each);
        }
      }
    }
    return scalars;
  }

  /// Returns the sort keys of the values that decide every comparison: those that equal an operand,
  /// and the lowest and highest of each type.
  private Set<Bytes> decisiveKeys(List<Bytes> values) {
    Set<Bytes> keys = new TreeSet<>();
    Map<Integer, Bytes> lowest = new TreeMap<>();
    Map<Integer, Bytes> highest = new TreeMap<>();
    for (Bytes value : values) {
      Bytes key = FieldComparison.sortKey(value);
      lowest.merge(FieldComparison.typeOf(key), key, LOWER);
      highest.merge(FieldComparison.typeOf(key), key, HIGHER);
      if (operands.contains(key)) {
        keys.add(key);
      }
    }
    keys.addAll(lowest.values());
    keys.addAll(highest.values());
    return keys;
  }
}
