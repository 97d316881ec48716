package dev.gamut.node.metrics;

import dev.gamut.model.TableId;
import dev.gamut.node.admission.LoadSampler.LoadMetrics;
import dev.gamut.node.request.LoadSummary;
import dev.gamut.node.request.NodeOperatingMode;
import dev.gamut.node.request.RequestCounters;
import dev.gamut.node.strategy.replica.ReplicaEvent;
import dev.gamut.storage.journal.JournalDiskSpace;
import dev.gamut.wire.NodeStatus;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// A shard's current state and its counters since the start.
///
/// @param requests a copy of the counters
/// @param recent the requests of the last few seconds
/// @param requestBytes the memory used by requests in flight
/// @param requestBytesMax the memory budget beyond which requests are rejected
/// @param sessions the number of client connections
/// @param dataBytes the approximate size of the shard's store
/// @param pressed the number of partitions that prevent a needed journal segment from being
///   recycled
/// @param figures further metrics of the replicas, by name
/// @param tableEvents the event counts of each table in the catalog, including its removed replicas
public record ShardMetrics(
    NodeOperatingMode mode,
    JournalDiskSpace room,
    RequestCounters requests,
    LoadSummary recent,
    long refused,
    long requestBytes,
    long requestBytesMax,
    int sessions,
    long dataBytes,
    int pressed,
    Map<ReplicaEvent, Long> events,
    Map<TableId, Map<ReplicaEvent, Long>> tableEvents,
    List<NodeStatus.ReplicaStatus> replicas,
    Map<String, Long> figures,
    LoadMetrics load) {
  public ShardMetrics {
    figures = Map.copyOf(figures);
    tableEvents = Map.copyOf(tableEvents);
    events = Collections.unmodifiableMap(new EnumMap<>(events));
    replicas = List.copyOf(replicas);
  }
}
