package dev.gamut.replication.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.model.WriteName;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Records this replica's promises not to execute a counter write without a lookup, because such a
/// write must never be applied twice, even temporarily. The replica promises when it tells the
/// retry coordinator that it never received the write. This stops a delayed first attempt.
///
/// The record is in memory and bounded; [#mayLack] reports which attempts are too old for it.
///
/// A replica rejects a first attempt that was sent before it started or before its oldest retained
/// promise, and another replica handles it. Requests carry their time in transit. HTTP and gRPC
/// requests have no send time, so they are assumed to be as old as their connection or, for
/// HTTP/1.1, the previous response, up to two minutes.
///
/// Other replicas redirect a retry to the partition's first one, so that concurrent retries cannot
/// deadlock. The outcome is unknown immediately if a participant's history is too short, and at the
/// deadline if one does not respond. When a participant leaves the partition, the others discard
/// their earlier history, because its writes cannot be looked up.
final class RetryPromises {
  static final Limit COUNT_MAX = new Limit("leaderless.retry-promises", 8_192, 1, 4);

  private final Map<Write, Promise> promises = new LinkedHashMap<>();
  private long completeSinceNanos;

  /// @param encodedKey the hash of the encoded key
  private record Write(WriteName name, int encodedKey) {
    static Write of(WriteName name, Bytes encodedKey) {
      return new Write(name, encodedKey.hashCode());
    }
  }

  /// @param sentNanos a lower bound for the time at which the first attempt was sent
  /// @param isGranted whether this replica may execute the write once, because all others have
  ///   promised
  private record Promise(long sentNanos, long givenNanos, boolean isGranted) {}

  /// Declares that the promises made before the given time are not remembered.
  void begin(long sinceNanos) {
    completeSinceNanos = sinceNanos;
  }

  /// Records that this replica has promised not to execute a write without a lookup.
  void give(WriteName name, Bytes encodedKey, long sentNanos, long nowNanos) {
    note(Write.of(name, encodedKey), new Promise(sentNanos, nowNanos, false));
  }

  /// Records that all other nodes have promised not to execute a write, so this replica may do so.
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

  /// Returns null if a write may be executed now, which uses up a grant. If a promise forbids it,
  /// returns when the write's first attempt was sent.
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
