package dev.gamut.sql;

import dev.gamut.schema.Content;
import dev.gamut.schema.NumberRange;
import java.util.HashMap;
import java.util.Map;

/// What [ImplicitCasts] needs to know about fields at any depth, by folded name.
///
/// @param numbers the numbers in the fields of mixed types
record Fields(Map<String, Content> contents, Map<String, NumberRange> numbers) {
  Fields() {
    this(new HashMap<>(), new HashMap<>());
  }

  void add(String name, Content content, NumberRange range) {
    contents.merge(name, content, Content::join);
    numbers.merge(name, range, NumberRange::join);
  }

  void addAll(Fields other) {
    other.contents.forEach(
        (name, content) -> add(name, content, other.numbers.getOrDefault(name, NumberRange.EMPTY)));
  }

  /// Returns the range of the numbers in the fields that a statement names.
  NumberRange numbersOf(QueriedNames names) {
    return numbers.entrySet().stream()
        .filter(each -> names.contains(each.getKey()))
        .map(Map.Entry::getValue)
        .reduce(NumberRange.EMPTY, NumberRange::join);
  }
}
