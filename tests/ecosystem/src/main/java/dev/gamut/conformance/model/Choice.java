package dev.gamut.conformance.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Equivalent ways to make a call. The least used one runs, so that a short sequence reaches all of
/// them. The call's seed breaks ties.
final class Choice<T> {
  /// Keyed by the class of a lambda, which identifies its place in the source.
  private static final Map<Class<?>, Integer> USES = new ConcurrentHashMap<>();

  private final Random random;
  private final List<Supplier<? extends T>> ways = new ArrayList<>();

  Choice(Random random) {
    this.random = random;
  }

  /// Makes later choices independent of earlier sequences.
  static void reset() {
    USES.clear();
  }

  Choice<T> or(Supplier<? extends T> way) {
    return or(true, way);
  }

  Choice<T> or(boolean applies, Supplier<? extends T> way) {
    if (applies) {
      ways.add(way);
    }
    return this;
  }

  T run() {
    Collections.shuffle(ways, random);
    Supplier<? extends T> way =
        Collections.min(ways, Comparator.comparing(each -> USES.getOrDefault(each.getClass(), 0)));
    USES.merge(way.getClass(), 1, Integer::sum);
    return way.get();
  }
}
