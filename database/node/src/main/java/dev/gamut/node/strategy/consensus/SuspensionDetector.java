package dev.gamut.node.strategy.consensus;

import dev.gamut.io.Clock;
import dev.gamut.node.strategy.replica.ReplicaHost;

/// Detects that the machine was suspended. The monotonic clock stops meanwhile, so intervals that
/// include the suspension appear too short.
final class SuspensionDetector {
  /// Smaller differences between the clocks are attributed to the time between their readings.
  private static final long TOLERANCE_NANOS = 1_000_000;

  private final ReplicaHost host;
  private long offsetNanos;
  private long detectedNanos = Long.MIN_VALUE;

  SuspensionDetector(ReplicaHost host) {
    this.host = host;
    offsetNanos = readOffset();
  }

  /// Returns a monotonic time at or after the latest suspension; [Long#MIN_VALUE] if there was
  /// none.
  long latestNanos() {
    long current = readOffset();
    if (current - offsetNanos > TOLERANCE_NANOS) {
      detectedNanos = host.monotonicNanos();
    }
    offsetNanos = current;
    return detectedNanos;
  }

  private long readOffset() {
    long bootNanos = host.bootNanos();
    host.refreshTime();
    return bootNanos == Clock.UNAVAILABLE ? 0 : bootNanos - host.monotonicNanos();
  }
}
