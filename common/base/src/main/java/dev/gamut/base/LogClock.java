package dev.gamut.base;

/// The time of an ordered log, which normally follows the wall clock. A log that is ahead of the
/// wall clock advances at half speed, so that items still expire while the wall clock catches up.
/// Not thread-safe.
public final class LogClock {
  private static final long NANOS_PER_LOG_MILLI = 2_000_000;

  private long originMillis;
  private long originNanos;

  /// Continues from the timestamp of a log entry.
  public void reset(HybridTime time, long monotonicNanos) {
    originMillis = time.millis();
    originNanos = monotonicNanos;
  }

  /// Returns the earliest time that a new entry can have, whatever the wall clock shows.
  public long earliestMillis(long monotonicNanos) {
    return originMillis + (monotonicNanos - originNanos) / NANOS_PER_LOG_MILLI;
  }

  /// Returns the timestamp of the entry that follows `last`.
  public HybridTime next(HybridTime last, long wallMillis, long monotonicNanos) {
    long earliest = earliestMillis(monotonicNanos);
    HybridTime next = last.next(Math.max(earliest, wallMillis));
    // Resetting at every entry would discard fractions of a millisecond, and stop a busy log.
    if (next.millis() > earliest) {
      reset(next, monotonicNanos);
    }
    return next;
  }
}
