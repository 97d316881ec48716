package dev.gamut.node.metrics;

import dev.gamut.base.Release;
import dev.gamut.node.request.LoadSummary;
import dev.gamut.node.request.RecentLoad;
import dev.gamut.node.request.TableLatencies;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import dev.gamut.wire.OperationKind;
import dev.gamut.wire.RequestOrigin;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Converts a node's [NodeMetrics] to the [NodeStatus] that clients receive.
public final class StatusBuilder {
  private StatusBuilder() {}

  public static NodeStatus of(NodeMetrics metrics, int replicasMax) {
    List<NodeStatus.ReplicaStatus> replicas = new ArrayList<>();
    long refused = 0;
    long requestBytes = 0;
    long answered = 0;
    long dataBytes = 0;
    Map<String, Long> named = new TreeMap<>(metrics.hostFigures());
    LoadSummary recent = new LoadSummary();
    double loopBusy = 0;
    double diskBusy = 0;
    boolean isRefusing = false;
    for (ShardMetrics shard : metrics.shards()) {
      loopBusy = Math.max(loopBusy, shard.load().load().loop());
      diskBusy = Math.max(diskBusy, shard.load().load().disk());
      isRefusing |= shard.load().isRefusing();
      shard
          .figures()
          .forEach(
              (name, value) ->
                  named.merge(name, value, (one, other) -> combined(name, one, other)));
      recent.add(shard.recent());
      shard.load().degraded().forEach(table -> named.put(NodeStatus.degradedFigure(table), 1L));
      replicas.addAll(shard.replicas());
      refused += shard.refused();
      requestBytes += shard.requestBytes();
      dataBytes += shard.dataBytes();
      for (OperationKind kind : OperationKind.values()) {
        answered += RecentLoad.isTableLoad(kind) ? shard.requests().durations(kind).total() : 0;
      }
    }
    putSlowest(metrics.shards(), named);
    recent.putInto(named);
    replicas.sort(Comparator.comparing(NodeStatus.ReplicaStatus::partition));
    named.put(NodeStatus.RELEASE, Release.CURRENT.number());
    named.put(NodeStatus.LAST_OPERATION, (long) Operation.LAST_NUMBER);
    named.put(NodeStatus.REPLICA_LIMIT, (long) replicasMax);
    named.put(NodeStatus.DATA_BYTES, dataBytes);
    if (metrics.freeDiskBytes() >= 0) {
      named.put(NodeStatus.FREE_DISK_BYTES, metrics.freeDiskBytes());
    }
    named.put(NodeStatus.REQUESTS_ANSWERED, answered);
    named.put("requests_refused", refused);
    named.put(NodeStatus.REFUSING, isRefusing ? 1L : 0L);
    named.put(NodeStatus.LOOP_BUSY, Math.round(100 * loopBusy));
    named.put(NodeStatus.DISK_BUSY, Math.round(100 * diskBusy));
    named.put("requests_bytes", requestBytes);
    putJournal(metrics, named);
    named.put("clock_ahead_millis", Math.max(0, metrics.clockAheadMillis()));
    named.put("clock_behind_millis", Math.max(0, -metrics.clockAheadMillis()));
    metrics
        .breakers()
        .forEach((peer, breaker) -> named.put("breaker_open_" + peer, breaker.isOpen() ? 1L : 0L));
    return new NodeStatus(
        metrics.node(),
        metrics.shards().getFirst().mode().label(),
        metrics.uptimeMillis(),
        metrics.catalog().version(),
        replicas,
        named);
  }

  private static void putJournal(NodeMetrics metrics, Map<String, Long> named) {
    named.put("journal_used_bytes", metrics.journal().usedBytes());
    named.put("journal_segments_recycled", metrics.journal().recycled());
    named.put("journal_syncs", metrics.journal().syncs());
    named.put("journal_records", metrics.journal().records());
  }

  /// Combines a metric of two loops. Sizes and counts are added; of two ages, the lower is used.
  private static long combined(String name, long one, long other) {
    boolean isTotal =
        name.endsWith("_bytes")
            || name.startsWith("replicas_")
            || name.startsWith("transfers_")
            || name.startsWith(RequestOrigin.FIGURE_START);
    return isTotal ? one + other : Math.min(one, other);
  }

  /// Adds the slowest request of each kind to the status metrics in `named`. Requests with the same
  /// metric name are one kind.
  private static void putSlowest(List<ShardMetrics> shards, Map<String, Long> named) {
    Map<String, TableLatencies.Slow> slowest = new TreeMap<>();
    for (ShardMetrics shard : shards) {
      for (TableLatencies.Slow each : shard.requests().times().slowest()) {
        slowest.merge(
            each.request().figure(), each, (one, two) -> one.nanos() >= two.nanos() ? one : two);
      }
    }
    slowest.forEach(
        (figure, slow) -> {
          named.put(figure, slow.nanos() / 1_000);
          slow.details().putInto(slow.request(), named);
          slow.table().putInto(slow.request().partition(), named);
        });
  }
}
