package dev.gamut.sql;

import dev.gamut.schema.ColumnContentKind;
import dev.gamut.schema.DecimalPrecision;
import java.util.HashMap;
import java.util.Map;

/// What [ImplicitCasts] needs to know about fields at any depth, by folded name.
///
/// @param numbers the numbers in the fields of mixed types
record SqlFieldInfo(
    Map<String, ColumnContentKind> contents, Map<String, DecimalPrecision> numbers) {
  SqlFieldInfo() {
    this(new HashMap<>(), new HashMap<>());
  }

  void add(String name, ColumnContentKind content, DecimalPrecision range) {
    contents.merge(name, content, ColumnContentKind::join);
    numbers.merge(name, range, DecimalPrecision::join);
  }

  void addAll(SqlFieldInfo other) {
    other.contents.forEach(
        (name, content) ->
            add(name, content, other.numbers.getOrDefault(name, DecimalPrecision.EMPTY)));
  }

  /// Returns the range of the numbers in the fields that a statement names.
  DecimalPrecision numbersOf(SqlReferencedFields names) {
    return numbers.entrySet().stream()
        .filter(each -> names.contains(each.getKey()))
        .map(Map.Entry::getValue)
        .reduce(DecimalPrecision.EMPTY, DecimalPrecision::join);
  }
}
