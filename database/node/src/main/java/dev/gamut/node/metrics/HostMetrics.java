package dev.gamut.node.metrics;

import java.util.Map;

/// Supplies named metrics for the node's status about work that runs outside its event loops.
public interface HostMetrics {
  /// Returns the figures by name. Runs on an event loop, so it must not block.
  ///
  /// @param clockAheadMillis see [NodeMetrics#clockAheadMillis]
  Map<String, Long> get(long clockAheadMillis);
}
