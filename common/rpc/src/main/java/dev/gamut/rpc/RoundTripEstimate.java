package dev.gamut.rpc;

/// Estimates the network distance to one node as its shortest recent response time, so that load
/// does not count as distance. Timeouts grow by multiples of it. Not thread-safe.
public final class RoundTripEstimate {
  /// The number of network round trips by which the default timeout of a call is extended.
  public static final int PER_DEFAULT_TIMEOUT = 20;

  /// Round trips shorter than this count as 0, because the fixed part of every timeout covers them.
  private static final long NANOS_MIN = 100_000_000;

  private static final long NANOS_MAX = 2_000_000_000;
  private static final long WINDOW_NANOS = 4_000_000_000L;
  private static final int WINDOW_SAMPLES = 3;

  private long shortestNanos = Long.MAX_VALUE;
  private long windowShortestNanos = Long.MAX_VALUE;
  private long windowStartNanos;
  private int windowSamples;

  /// Records a response time that may include waiting at the node, as in a long poll. It can lower
  /// the estimate, but cannot raise it.
  public void addUpperBound(long nanos) {
    shortestNanos = Math.min(shortestNanos, nanos);
    windowShortestNanos = Math.min(windowShortestNanos, nanos);
  }

  /// Records a response. The estimate rises only if all responses of several seconds were slower.
  public void add(long nanos, long nowNanos) {
    addUpperBound(nanos);
    if (windowSamples++ == 0) {
      windowStartNanos = nowNanos;
    } else if (windowSamples >= WINDOW_SAMPLES && nowNanos - windowStartNanos >= WINDOW_NANOS) {
      shortestNanos = windowShortestNanos;
      windowShortestNanos = Long.MAX_VALUE;
      windowSamples = 0;
    }
  }

  public boolean isKnown() {
    return shortestNanos != Long.MAX_VALUE;
  }

  /// Returns the round trip, or 0 if it is negligible or unknown.
  public long nanos() {
    return isKnown() && shortestNanos >= NANOS_MIN ? Math.min(shortestNanos, NANOS_MAX) : 0;
  }
}
