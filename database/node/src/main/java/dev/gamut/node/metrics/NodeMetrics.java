package dev.gamut.node.metrics;

import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.storage.journal.JournalMetrics;
import dev.gamut.wire.NodeStatus;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// How a node is, and what it has counted since the start: for status and metrics.
///
/// @param clockAheadMillis how far its clock is ahead of those of most nodes, less than 0 when it
///   is behind; 0 when the difference is too small to matter
/// @param freeDiskBytes of the disk that its data is on; negative when that is not known
/// @param breakers towards each other node
/// @param hostFigures see [HostFigures]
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

  /// A circuit breaker towards another node.
  ///
  /// @param openings how often it has opened
  /// @param isOpen whether requests that others can serve go past that node now
  public record Breaker(long openings, boolean isOpen) {}

  /// Of all loops.
  public List<NodeStatus.ReplicaStatus> allReplicas() {
    return shards.stream().flatMap(shard -> shard.replicas().stream()).toList();
  }
}
