package dev.gamut.io;

import dev.gamut.base.WallTime;

/// The interface to time. Monotonic time is for timers, time left and leases; wall time for stamps
/// only.
public interface Clock {
  /// The result of [#bootNanos] on a system that has no such clock.
  long UNAVAILABLE = Long.MIN_VALUE;

  /// Nanoseconds since some moment of this process; never goes back, may jump forward after a
  /// pause.
  long monotonicNanos();

  /// Returns the nanoseconds on a monotonic clock that keeps counting while the machine is
  /// suspended, or [#UNAVAILABLE].
  default long bootNanos() {
    return UNAVAILABLE;
  }

  /// The time of day with its error bound; may jump both ways.
  WallTime wall();
}
