package dev.gamut.backup.archive;

import dev.gamut.base.Buggify.Limit;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The outcome of the last attempts at one kind of scheduled work, and the pause before the next.
/// One thread records outcomes while another reads them.
final class ScheduledWorkRetry {
  private static final Limit RETRY_MILLIS_MIN = new Limit("backup.retry-millis", 5_000, 200, 1000);
  private static final long RETRY_MILLIS_MAX = 3_600_000;

  private final LongSupplier nanos;
  private volatile String error;
  private volatile int failures;
  private volatile long retryNanos;
  private volatile boolean isPostponed;

  /// @param error to report until the first attempt has ended
  ScheduledWorkRetry(LongSupplier nanos, String error) {
    this.nanos = nanos;
    this.error = error;
    this.retryNanos = nanos.getAsLong();
  }

  /// Returns why the last attempt failed; empty if it succeeded.
  String error() {
    return error;
  }

  /// Returns the number of consecutive failures.
  int failures() {
    return failures;
  }

  boolean mayStart() {
    return nanos.getAsLong() - retryNanos >= 0;
  }

  /// Records an attempt. The pause doubles with each consecutive failure.
  ///
  /// @param failure empty after a success
  void ended(String failure) {
    isPostponed = false;
    long backoff = Math.min(RETRY_MILLIS_MIN.get() << Math.min(failures, 10), RETRY_MILLIS_MAX);
    record(failure, failure.isEmpty() ? 0 : backoff);
  }

  /// Records an expensive failure that would recur. The pause lasts for the interval, or at least
  /// an hour, and [#endPause] does not shorten it.
  void postpone(String failure, long intervalMillis) {
    isPostponed = true;
    record(failure, Math.max(intervalMillis, RETRY_MILLIS_MAX));
  }

  void endPause() {
    if (!isPostponed) {
      retryNanos = nanos.getAsLong();
    }
  }

  private void record(String failure, long pauseMillis) {
    retryNanos = nanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
    failures = failure.isEmpty() ? 0 : failures + 1;
    error = failure;
  }
}
