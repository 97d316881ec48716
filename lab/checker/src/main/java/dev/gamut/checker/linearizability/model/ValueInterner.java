package dev.gamut.checker.linearizability.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Numbers different things from 0, in the order in which they first come up.
final class ValueInterner<T extends @Nullable Object> {
  private final Map<T, Integer> numbers = new HashMap<>();
  final List<T> all = new ArrayList<>();

  int of(T thing) {
    Integer known = numbers.putIfAbsent(thing, all.size());
    return known == null ? add(thing) : known;
  }

  /// A number of its own for something that nothing else is equal to.
  int add(T thing) {
    all.add(thing);
    return all.size() - 1;
  }

  T get(int number) {
    return all.get(number);
  }

  int count() {
    return all.size();
  }
}
