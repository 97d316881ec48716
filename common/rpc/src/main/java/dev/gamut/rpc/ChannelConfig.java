package dev.gamut.rpc;

import dev.gamut.base.Invariant;
import dev.gamut.resilience.CircuitBreaker;

/// The limits and timeouts of a request channel.
///
/// @param inFlightSizeMax the bytes of requests in flight; further requests are queued
/// @param silentNanos how long a node with outstanding requests may send nothing before it counts
///   as unreachable. Its connection is closed after three times as long
/// @param backoffFirstNanos the delay after the second consecutive connection failure
/// @param backoffMaxNanos the maximum delay between connection attempts
/// @param breaker the thresholds at which the node counts as failing or slow
public record ChannelConfig(
    long inFlightSizeMax,
    long silentNanos,
    long backoffFirstNanos,
    long backoffMaxNanos,
    CircuitBreaker.Config breaker) {
  /// The divisor that derives [#quietNanos] from `silentNanos`.
  private static final int QUIET_PARTS = 4;

  public ChannelConfig {
    Invariant.require(inFlightSizeMax > 0, "%d bytes in flight", inFlightSizeMax);
    Invariant.require(silentNanos >= QUIET_PARTS, "silent after %d ns", silentNanos);
  }

  /// Returns how long a node may be unresponsive before requests that other nodes can serve avoid
  /// it.
  public long quietNanos() {
    return silentNanos / QUIET_PARTS;
  }
}
