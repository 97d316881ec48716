package dev.gamut.base;

import java.util.LinkedHashMap;
import java.util.Map;

/// Lets a log have the same line once a minute: a program that keeps trying must not fill it. For
/// one thread at a time. Remembers a thousand lines; the one that was asked for longest ago is
/// forgotten first.
public final class LogRateLimiter {
  private static final long SAME_NANOS = 60_000_000_000L;
  private static final int LINES_MAX = 1_000;

  /// When each was last told.
  private final Map<String, Long> told =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
          return size() > LINES_MAX;
        }
      };

  /// Whether it was not told within the last minute; then it counts as told now.
  public boolean isNews(String line, long nowNanos) {
    Long last = told.get(line);
    if (last != null && nowNanos - last < SAME_NANOS) {
      return false;
    }
    told.put(line, nowNanos);
    return true;
  }
}
