package dev.gamut.client;

/// Delays the retries after a conflict. It uses exponential backoff with full jitter, so that
/// conflicting clients do not retry together.
final class ConflictRetryBackoff {
  private static final long FIRST_NANOS = 2_000_000;
  private static final long NANOS_MAX = 250_000_000;

  private final BlockingApiScheduler scheduler;
  private final long tryNanosMax;
  private int count;

  /// Creates the backoff for one call.
  ///
  /// @param tryNanosMax the most time to reserve for the next attempt, however long the last took
  ConflictRetryBackoff(BlockingApiScheduler scheduler, long tryNanosMax) {
    this.scheduler = scheduler;
    this.tryNanosMax = tryNanosMax;
  }

  int count() {
    return count;
  }

  /// Sleeps before the next attempt.
  ///
  /// @param beganNanos when the last attempt started. No retry is made with less time than that
  ///   attempt took, because its outcome would be unknown
  /// @return whether there is time for another attempt
  boolean sleepBeforeRetry(long beganNanos, long endNanos) {
    long ceiling = Math.min(NANOS_MAX, FIRST_NANOS << Math.min(count, 10));
    count++;
    long now = scheduler.nanoTime();
    long spare = endNanos - now - Math.min(tryNanosMax, now - beganNanos);
    if (spare <= 0) {
      return false;
    }
    try {
      long pause = scheduler.randomBelow(ceiling);
      scheduler.sleep(Math.min(pause, spare));
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new GamutException.InterruptedCallException("not applied: interrupted between retries");
    }
  }
}
