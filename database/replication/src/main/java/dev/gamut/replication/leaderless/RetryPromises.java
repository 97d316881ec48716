package dev.gamut.replication.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.model.WriteName;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes that must not be carried out twice, not even for a while, and that this replica carries
/// out only after it has asked the others: it has told the one that carries out repeated writes
/// that they never came here. A first attempt that was long on its way meets this.
///
/// In memory, and bounded: [#mayLack] says which attempts are too old for it.
final class RetryPromises {
  static final Limit COUNT_MAX = new Limit("leaderless.retry-promises", 8_192, 1, 4);

  private final Map<Write, Promise> promises = new LinkedHashMap<>();
  private long completeSinceNanos;

  /// @param encodedKey its hash
  private record Write(WriteName name, int encodedKey) {
    static Write of(WriteName name, Bytes encodedKey) {
      return new Write(name, encodedKey.hashCode());
    }
  }

  /// @param sentNanos no later than the write's first attempt was sent
  /// @param isGranted whether this replica may carry it out once: all others have promised
  private record Promise(long sentNanos, long givenNanos, boolean isGranted) {}

  /// Nothing is known of promises that were given before.
  void begin(long sinceNanos) {
    completeSinceNanos = sinceNanos;
  }

  /// This replica will not carry it out by itself.
  void give(WriteName name, Bytes encodedKey, long sentNanos, long nowNanos) {
    note(Write.of(name, encodedKey), new Promise(sentNanos, nowNanos, false));
  }

  /// All others will not.
  void grant(WriteName name, Bytes encodedKey, long sentNanos, long nowNanos) {
    note(Write.of(name, encodedKey), new Promise(sentNanos, nowNanos, true));
  }

  private void note(Write write, Promise promise) {
    promises.remove(write);
    promises.put(write, promise);
    if (COUNT_MAX.isExceededBy(promises.size())) {
      Map.Entry<Write, Promise> first = promises.entrySet().iterator().next();
      completeSinceNanos = Math.max(completeSinceNanos, first.getValue().givenNanos() + 1);
      promises.remove(first.getKey());
    }
  }

  /// When a write was first sent that is not to be carried out now; null for one that may be. What
  /// was granted is so once.
  @Nullable Long take(WriteName name, Bytes encodedKey) {
    Write write = Write.of(name, encodedKey);
    Promise promise = promises.get(write);
    if (promise == null) {
      return null;
    }
    if (promise.isGranted()) {
      promises.put(write, new Promise(promise.sentNanos(), promise.givenNanos(), false));
      return null;
    }
    return promise.sentNanos();
  }

  /// Whether a promise may have been given, and forgotten, since an attempt was sent.
  boolean mayLack(long sentNanos) {
    return sentNanos < completeSinceNanos;
  }
}
