package dev.gamut.rpc;

import dev.gamut.base.Invariant;
import dev.gamut.resilience.CircuitBreaker;

/// How a channel treats a node.
///
/// @param inFlightSizeMax bytes of requests sent and not answered yet; the others wait
/// @param silentNanos a node from which nothing is heard for so long, though something was asked of
///   it, is out of reach; its connection is given up after three times as long
/// @param backoffFirstNanos the first pause after a connection that could not be made twice
/// @param backoffMaxNanos the longest of those pauses
/// @param breaker when it counts as failing or slow
public record ChannelConfig(
    long inFlightSizeMax,
    long silentNanos,
    long backoffFirstNanos,
    long backoffMaxNanos,
    CircuitBreaker.Config breaker) {
  /// A part of that silence after which work that others can do goes to them.
  private static final int QUIET_PARTS = 4;

  public ChannelConfig {
    Invariant.require(inFlightSizeMax > 0, "%d bytes in flight", inFlightSizeMax);
    Invariant.require(silentNanos >= QUIET_PARTS, "silent after %d ns", silentNanos);
  }

  /// From which silence on a node is passed over by work that others can do as well.
  public long quietNanos() {
    return silentNanos / QUIET_PARTS;
  }
}
