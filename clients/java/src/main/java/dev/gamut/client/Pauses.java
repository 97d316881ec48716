package dev.gamut.client;

/// The pause between two attempts at something that others were in the way of: exponential backoff
/// with full jitter, so that those who were in each other's way do not come back together.
final class Pauses {
  private static final long FIRST_NANOS = 2_000_000;
  private static final long NANOS_MAX = 250_000_000;

  private final Scheduler scheduler;
  private final long tryNanosMax;
  private int count;

  /// @param tryNanosMax what the next try may need at the most, however long the last one took
  Pauses(Scheduler scheduler, long tryNanosMax) {
    this.scheduler = scheduler;
    this.tryNanosMax = tryNanosMax;
  }

  int count() {
    return count;
  }

  /// Waits for a while.
  ///
  /// @param beganNanos when the last try began: where less time is left than that took, there is no
  ///   further one, because it would end in doubt
  /// @return whether there is time for another try
  boolean isTimeLeft(long beganNanos, long endNanos) {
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
