package dev.gamut.resilience.guard;

import java.time.Duration;

/// One attempt of a guarded call, passed to the code that makes the call.
public final class Attempt {
  private static final long SHORTEST = 1_000_000;

  /// Clients round timeouts to milliseconds, so they may give up a little before the deadline.
  private static final long ROUNDING = 2_000_000;

  private final GuardTimers timers;
  private final int previous;
  private final long begunNanos;
  private final long deadlineNanos;

  Attempt(GuardTimers timers, int previous, long deadlineNanos) {
    this.timers = timers;
    this.previous = previous;
    this.begunNanos = timers.nanoTime();
    this.deadlineNanos = deadlineNanos;
  }

  /// Returns the time remaining until the call's deadline. Use it as the request timeout, and pass
  /// it to the service so that it can abandon work that is no longer needed. The result is at least
  /// 1 ms, because many clients reject a timeout of zero or treat it as unlimited.
  public Duration timeLeft() {
    return Duration.ofNanos(Math.max(SHORTEST, deadlineNanos - timers.nanoTime()));
  }

  /// Returns the number of earlier attempts of the same call; 0 for the first attempt.
  public int previousAttempts() {
    return previous;
  }

  long begunNanos() {
    return begunNanos;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /// Whether the time of the whole call is up.
  boolean isLate() {
    return timers.nanoTime() - deadlineNanos >= -ROUNDING;
  }
}
