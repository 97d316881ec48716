package dev.gamut.node.shard;

import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.node.request.RequestCounters;
import dev.gamut.node.strategy.replica.ReplicaEvent;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The counters of one shard, confined to its loop. They do not decrease when a replica leaves,
/// because monitoring systems interpret a decrease as a restart.
final class ShardCounters {
  private final RequestCounters requests = new RequestCounters();
  private final Map<ReplicaEvent, Long> events = zeroCounts();
  private final Map<TableId, Map<ReplicaEvent, Long>> eventsByTable = new TreeMap<>();
  private long transferredBytes;

  private static Map<ReplicaEvent, Long> zeroCounts() {
    Map<ReplicaEvent, Long> none = new EnumMap<>(ReplicaEvent.class);
    for (ReplicaEvent event : ReplicaEvent.values()) {
      none.put(event, 0L);
    }
    return none;
  }

  RequestCounters requests() {
    return requests;
  }

  void count(ReplicaEvent event) {
    events.merge(event, 1L, Long::sum);
  }

  void count(ReplicaEvent event, TableId table) {
    count(event);
    eventsByTable.computeIfAbsent(table, _ -> zeroCounts()).merge(event, 1L, Long::sum);
  }

  void countTransferred(long bytes) {
    transferredBytes += bytes;
  }

  /// Returns the bytes that replicas have received in bulk transfers.
  long transferredBytes() {
    return transferredBytes;
  }

  /// Forgets tables that were dropped.
  void retainTables(Map<TableId, TableSpec> specs) {
    Set<TableId> tables = specs.keySet();
    requests.uses().follow(specs);
    eventsByTable.keySet().retainAll(tables);
    requests.times().setTables(specs);
    requests.recent().retainTables(tables);
    requests.uses().retainTables(tables);
  }

  Map<ReplicaEvent, Long> events() {
    return new EnumMap<>(events);
  }

  Map<TableId, Map<ReplicaEvent, Long>> tableEvents() {
    Map<TableId, Map<ReplicaEvent, Long>> copy = new TreeMap<>();
    eventsByTable.forEach((table, counts) -> copy.put(table, new EnumMap<>(counts)));
    return copy;
  }
}
