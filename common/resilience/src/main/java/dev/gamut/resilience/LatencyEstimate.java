package dev.gamut.resilience;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Invariant;

/// How long a call takes at a quantile, such as the 95th percentile, learned from one call after
/// the other: a call that took longer raises the estimate a little, a shorter one lowers it by as
/// much less as it is more frequent. It needs no memory of the calls, and follows when they change.
///
/// Not for two threads.
public final class LatencyEstimate {
  private static final double STEP = 0.05;
  private static final Limit CALLS_MIN = new Limit("rpc.latency-samples", 20, 1, 3);

  private final double raise;
  private final double lower;
  private double nanos;
  private int calls;

  /// @param quantile between 0 and 1
  public LatencyEstimate(double quantile) {
    Invariant.require(0 < quantile && quantile < 1, "a quantile of %s", quantile);
    raise = 1 + STEP * quantile;
    lower = 1 - STEP * (1 - quantile);
  }

  public void add(long tookNanos) {
    if (!isKnown()) {
      calls++;
      nanos = Math.max(nanos, (double) tookNanos);
    } else {
      nanos = Math.max(1, nanos * (tookNanos > nanos ? raise : lower));
    }
  }

  /// Whether enough calls were made to say anything.
  public boolean isKnown() {
    return CALLS_MIN.isReachedBy(calls);
  }

  public long nanos() {
    return (long) nanos;
  }
}
