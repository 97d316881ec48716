package dev.gamut.tutorial.live;

import java.util.Map;
import java.util.TreeMap;

/// When each value of an item that only grows was acknowledged. By that, a value that somebody has
/// read tells for how long it had been outdated: since the next higher one was acknowledged. For
/// use by any number of threads at once.
final class StalenessProbeLog {
  /// An hour of ten stamps a second: a site that is cut off for longer counts as an hour behind.
  private static final int STAMPS_MAX = 36_000;

  private final TreeMap<Long, Long> acknowledged = new TreeMap<>();

  synchronized void acknowledged(long value, long nowMillis) {
    acknowledged.putIfAbsent(value, nowMillis);
    if (acknowledged.size() > STAMPS_MAX) {
      acknowledged.pollFirstEntry();
    }
  }

  /// For how long a value had been outdated when the read of it began; 0 for one that was the
  /// latest.
  synchronized long staleMillis(long value, long begunMillis) {
    Map.Entry<Long, Long> next = acknowledged.higherEntry(value);
    return next == null ? 0 : Math.max(0, begunMillis - next.getValue());
  }
}
