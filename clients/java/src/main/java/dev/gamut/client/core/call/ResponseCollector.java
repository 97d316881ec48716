package dev.gamut.client.core.call;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Collects the responses to concurrent requests, and delivers them together in request order.
final class ResponseCollector<T> {
  private final @Nullable Object[] parts;
  private final Consumer<List<T>> done;
  private int missing;

  /// Calls `done` immediately if `count` is 0.
  ResponseCollector(int count, Consumer<List<T>> done) {
    this.parts = new Object[count];
    this.done = done;
    missing = count;
    finishIfComplete();
  }

  /// Returns the receiver of one response, which must be called exactly once.
  Consumer<T> part(int index) {
    return part -> {
      parts[index] = part;
      missing--;
      finishIfComplete();
    };
  }

  @SuppressWarnings("unchecked") // Only what #part takes is in the array.
  private void finishIfComplete() {
    if (missing == 0) {
      List<T> all = new ArrayList<>(parts.length);
      for (Object part : parts) {
        all.add((T) Objects.requireNonNull(part));
      }
      done.accept(all);
    }
  }
}
