package dev.gamut.node.metrics;

import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.storage.journal.JournalMetrics;
import dev.gamut.wire.NodeStatus;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A node's current state and its counters since the start, for the status and the metrics.
///
/// @param clockAheadMillis how far the node's clock is ahead of the majority; negative if it is
///   behind, and 0 within the tolerance
/// @param freeDiskBytes the free space on the data disk; negative if unknown
/// @param breakers the circuit breaker for each other node
/// @param hostFigures see [HostMetrics]
public record NodeMetrics(
    NodeId node,
    long uptimeMillis,
    long clockAheadMillis,
    Catalog catalog,
    JournalMetrics journal,
    long freeDiskBytes,
    List<ShardMetrics> shards,
    Map<NodeId, Breaker> breakers,
    Map<String, Long> hostFigures) {
  public NodeMetrics {
    breakers = Collections.unmodifiableMap(new TreeMap<>(breakers));
    shards = List.copyOf(shards);
  }

  /// The state of the circuit breaker for another node.
  ///
  /// @param openings how often it has opened
  /// @param isOpen whether requests that other nodes can serve currently avoid that node
  public record Breaker(long openings, boolean isOpen) {}

  /// Returns the replicas of all shards.
  public List<NodeStatus.ReplicaStatus> allReplicas() {
    return shards.stream().flatMap(shard -> shard.replicas().stream()).toList();
  }
}
