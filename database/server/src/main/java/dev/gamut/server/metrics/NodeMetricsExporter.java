package dev.gamut.server.metrics;

import dev.gamut.admin.BackupHealth;
import dev.gamut.base.DurationHistogram;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.BackupState;
import dev.gamut.model.Cutover;
import dev.gamut.model.LastBackup;
import dev.gamut.model.Priority;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.node.admission.LoadSampler.LoadMetrics;
import dev.gamut.node.admission.RejectionCounters;
import dev.gamut.node.metrics.NodeMetrics;
import dev.gamut.node.metrics.ShardMetrics;
import dev.gamut.node.request.LoadSummary;
import dev.gamut.node.request.NodeOperatingMode;
import dev.gamut.node.request.RequestCounters;
import dev.gamut.node.request.TableLatencies;
import dev.gamut.node.strategy.replica.ReplicaEvent;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.NodeStatus.PeerStatus;
import dev.gamut.wire.NodeStatus.ReplicaStatus;
import dev.gamut.wire.OperationKind;
import dev.gamut.wire.Result;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Exports the metrics of a node's protocols and its request chain.
final class NodeMetricsExporter {
  private static final double MILLIS_A_SECOND = 1e3;

  private NodeMetricsExporter() {}

  static void add(NodeMetrics node, MetricFamilies to) {
    to.fraction("gamut_node_uptime_seconds", node.uptimeMillis() / MILLIS_A_SECOND);
    to.fraction("gamut_clock_ahead_seconds", node.clockAheadMillis() / MILLIS_A_SECOND);
    to.gauge("gamut_catalog_version", node.catalog().version());
    to.gauge("gamut_tables", node.catalog().tables().size());
    LastBackup backup = LastBackup.of(node.catalog());
    to.gauge("gamut_last_backup_timestamp_seconds", backup == null ? 0 : backup.millis() / 1000);
    backups(node.catalog().backups(), to);
    to.gauge(
        "gamut_backup_repository_unusable",
        BackupHealth.isRepositoryUnusable(node.hostFigures()) ? 1 : 0);
    to.state("gamut_node_mode", mode(node.shards()), NodeOperatingMode.values());
    requests(node, to);
    refusals(node, to);
    load(node.shards(), to);
    replicas(node, to);
    events(node.shards(), to);
    to.gauge("gamut_transfers_running", sum(node, NodeStatus.TRANSFERS_RUNNING));
    to.gauge("gamut_transfers_waiting", sum(node, NodeStatus.TRANSFERS_WAITING));
    to.counter("gamut_transfer_received_bytes", sum(node, NodeStatus.TRANSFER_RECEIVED_BYTES));
  }

  private static long sum(NodeMetrics node, String figure) {
    return node.shards().stream().mapToLong(each -> each.figures().getOrDefault(figure, 0L)).sum();
  }

  /// A node is as bad as its worst loop.
  private static NodeOperatingMode mode(List<ShardMetrics> shards) {
    return shards.stream()
        .map(ShardMetrics::mode)
        .filter(mode -> mode != NodeOperatingMode.NORMAL)
        .findFirst()
        .orElse(NodeOperatingMode.NORMAL);
  }

  private static void requests(NodeMetrics node, MetricFamilies to) {
    RequestCounters all = new RequestCounters();
    long bytes = 0;
    long bytesMax = 0;
    for (ShardMetrics shard : node.shards()) {
      all.add(shard.requests());
      bytes += shard.requestBytes();
      bytesMax += shard.requestBytesMax();
    }
    for (OperationKind kind : OperationKind.values()) {
      requests(all, kind, to);
    }
    Map<TableId, String> names = names(node);
    names.put(TableLatencies.OTHERS, "(others)");
    all.times().byTable().putIfAbsent(TableLatencies.OTHERS, new DurationHistogram());
    all.times()
        .byTable()
        .forEach(
            (table, times) -> {
              String name = names.get(table);
              if (name != null) {
                to.durations("gamut_table_request_duration_seconds", times, "table", name);
              }
            });
    for (RequestCounters.ForwardResult came : RequestCounters.ForwardResult.values()) {
      to.counter("gamut_requests_passed_on", all.count(came), "outcome", came);
    }
    to.gauge("gamut_requests_bytes", bytes);
    to.gauge("gamut_requests_limit_bytes", bytesMax);
  }

  private static void requests(RequestCounters all, OperationKind kind, MetricFamilies to) {
    for (RequestCounters.Answer answer : RequestCounters.Answer.values()) {
      to.counter("gamut_requests", all.count(kind, answer), "operation", kind, "outcome", answer);
    }
    for (Result.Reason reason : Result.Reason.values()) {
      to.counter("gamut_requests", all.count(kind, reason), "operation", kind, "outcome", reason);
    }
    to.durations("gamut_request_duration_seconds", all.durations(kind), "operation", kind);
  }

  /// Of the tables that have replicas here, and of others that were asked.
  private static void refusals(NodeMetrics node, MetricFamilies to) {
    LoadSummary load = new LoadSummary();
    Map<TableId, Long> refused = new TreeMap<>();
    for (ShardMetrics shard : node.shards()) {
      load.add(shard.recent());
      shard.replicas().forEach(replica -> refused.put(replica.table(), 0L));
    }
    refused.putAll(load.refused());
    refused.remove(TableId.CATALOG);
    Map<TableId, String> names = names(node);
    refused.forEach(
        (table, count) -> {
          String name = names.get(table);
          if (name != null) {
            to.counter("gamut_table_requests_refused", count, "table", name);
          }
        });
  }

  /// How the replicas of a table on this node are, together.
  private static final class TableFigures {
    private final Map<String, Integer> byRole = new TreeMap<>();
    private int leaderless;
    private long lag;
    private long applyLag;
    private long uncommitted;
    private long behindMillis;
    private long kept;
    private long acceptorStates;
    private int tooFew;

    void add(ReplicaStatus replica, Map<String, Long> figures) {
      tooFew += figures.containsKey(NodeStatus.tooFewFigure(replica.partition())) ? 1 : 0;
      byRole.merge(replica.role(), 1, Integer::sum);
      leaderless += replica.leader() == null && isLed(replica) ? 1 : 0;
      kept += replica.keptBytes();
      acceptorStates += replica.acceptorStates();
      for (PeerStatus peer : replica.peers()) {
        behindMillis = Math.max(behindMillis, peer.behindMillis());
      }
      lag = Math.max(lag, replica.lag());
      applyLag = Math.max(applyLag, replica.committed() - replica.applied());
      uncommitted = Math.max(uncommitted, replica.last() - replica.committed());
    }
  }

  private static boolean isLed(ReplicaStatus replica) {
    return !replica.isLeaderless();
  }

  private static Map<TableId, String> names(NodeMetrics node) {
    Map<TableId, String> names = new HashMap<>();
    names.put(TableId.CATALOG, "(catalog)");
    for (Table table : node.catalog().tables().values()) {
      names.put(table.id(), table.spec().name());
    }
    return names;
  }

  private static void replicas(NodeMetrics node, MetricFamilies to) {
    Map<TableId, String> names = names(node);
    Map<String, TableFigures> tables = new TreeMap<>();
    for (ShardMetrics shard : node.shards()) {
      for (ReplicaStatus replica : shard.replicas()) {
        // One that is about to go has no name any more.
        String name = names.get(replica.table());
        if (name != null) {
          tables.computeIfAbsent(name, _ -> new TableFigures()).add(replica, shard.figures());
        }
      }
    }
    tables.forEach((name, metrics) -> replicas(name, metrics, to));
    to.gauge("gamut_replicas_arriving", arriving(node));
    for (Table table : node.catalog().userTables()) {
      Cutover cutover = Cutover.of(table.spec());
      long failed = cutover == null ? 0 : cutover.failedAttempts();
      to.gauge("gamut_cutover_failed_attempts", failed, "table", table.name());
      Object[] of = {"table", table.name(), "strategy", table.spec().strategy().label()};
      to.gauge("gamut_table_replication_factor", table.spec().replicaCount(), of);
    }
    Map<String, Map<ReplicaEvent, Long>> counts = new TreeMap<>();
    tables.keySet().forEach(name -> counts.put(name, new EnumMap<>(ReplicaEvent.class)));
    for (ShardMetrics shard : node.shards()) {
      shard.tableEvents().forEach((table, more) -> add(names.get(table), more, counts));
    }
    counts.forEach((name, events) -> comparisons(name, events, to));
  }

  /// Replicas that this node takes over.
  private static long arriving(NodeMetrics node) {
    return node.catalog().partitions().values().stream()
        .map(partition -> partition.peers().move())
        .filter(move -> move != null && move.isArriving() && move.to().equals(node.node()))
        .count();
  }

  /// Also of tables that have no replica here any more: a counter stays.
  private static void add(
      @Nullable String table,
      Map<ReplicaEvent, Long> more,
      Map<String, Map<ReplicaEvent, Long>> counts) {
    if (table != null) {
      Map<ReplicaEvent, Long> sums =
          counts.computeIfAbsent(table, _ -> new EnumMap<>(ReplicaEvent.class));
      more.forEach((event, count) -> sums.merge(event, count, Long::sum));
    }
  }

  private static void comparisons(String table, Map<ReplicaEvent, Long> events, MetricFamilies to) {
    to.counter(
        "gamut_replica_differences",
        events.getOrDefault(ReplicaEvent.DIFFERENCE, 0L),
        "table",
        table);
    to.counter(
        "gamut_replica_comparisons",
        events.getOrDefault(ReplicaEvent.COMPARISON, 0L),
        "table",
        table);
  }

  private static void replicas(String table, TableFigures metrics, MetricFamilies to) {
    metrics.byRole.forEach(
        (role, count) -> to.gauge("gamut_replicas", count, "table", table, "role", role));
    Object[] of = {"table", table};
    to.gauge("gamut_replicas_without_leader", metrics.leaderless, of);
    to.gauge("gamut_replica_behind_seconds", metrics.behindMillis / 1_000, of);
    to.gauge("gamut_partitions_short_of_replicas", metrics.tooFew, of);
    to.gauge("gamut_replica_kept_bytes", metrics.kept, of);
    to.gauge("gamut_acceptor_states", metrics.acceptorStates, of);
    to.gauge("gamut_replica_lag_entries", metrics.lag, of);
    to.gauge("gamut_replica_apply_lag_entries", metrics.applyLag, of);
    to.gauge("gamut_replica_uncommitted_entries", metrics.uncommitted, of);
  }

  private static void events(List<ShardMetrics> shards, MetricFamilies to) {
    for (ReplicaEvent event : ReplicaEvent.values()) {
      long sum = 0;
      for (ShardMetrics shard : shards) {
        sum += shard.events().getOrDefault(event, 0L);
      }
      switch (event) {
        case CANDIDACY -> to.counter("gamut_raft_candidacies", sum);
        case LEADERSHIP -> to.counter("gamut_raft_leaderships", sum);
        case LEADER_CHANGE -> to.counter("gamut_raft_leader_changes", sum);
        case SNAPSHOT_SENT -> to.counter("gamut_snapshots_sent", sum);
        case SNAPSHOT_INSTALLED -> to.counter("gamut_snapshots_installed", sum);
        case DAMAGED -> to.counter("gamut_replicas_damaged", sum);
        case VALUE_LOST -> to.counter("gamut_conflicts", sum);
        case WRITE_LOST -> to.counter("gamut_lost_writes", sum);
        case COMPARISON, DIFFERENCE -> {} // told by table
      }
    }
  }

  private static void backpressure(List<ShardMetrics> shards, MetricFamilies to) {
    double pressure = 0;
    long delayed = 0;
    long stalls = 0;
    for (ShardMetrics shard : shards) {
      LoadMetrics load = shard.load();
      pressure = Math.max(pressure, load.load().store());
      delayed += load.pacing().delayedWrites();
      stalls += load.pacing().stalls();
    }
    to.fraction("gamut_write_pressure_ratio", pressure);
    to.counter("gamut_writes_delayed", delayed);
    to.counter("gamut_write_stalls", stalls);
  }

  /// How busy a node is, and what it refuses for that.
  private static void load(List<ShardMetrics> shards, MetricFamilies to) {
    RejectionCounters refused = new RejectionCounters();
    double working = 0;
    double late = 0;
    double disk = 0;
    int held = 0;
    boolean isRefusing = false;
    for (ShardMetrics shard : shards) {
      LoadMetrics load = shard.load();
      refused.add(load.refused());
      working = Math.max(working, load.load().working());
      late = Math.max(late, load.load().late());
      disk = Math.max(disk, load.load().disk());
      held += load.held();
      isRefusing |= load.isRefusing();
    }
    to.fraction("gamut_busy_ratio", working, "of", "loop_work");
    to.fraction("gamut_busy_ratio", late, "of", "loop_delay");
    to.fraction("gamut_busy_ratio", disk, "of", "disk");
    to.gauge("gamut_requests_refusing", isRefusing ? 1 : 0);
    to.gauge("gamut_requests_held", held);
    backpressure(shards, to);
    for (Priority priority : Priority.values()) {
      for (RejectionCounters.Cause cause : RejectionCounters.Cause.values()) {
        to.counter(
            "gamut_requests_overloaded",
            refused.count(priority, cause),
            "priority",
            priority,
            "cause",
            cause);
      }
    }
  }

  private static void backups(BackupState state, MetricFamilies to) {
    BackupSchedule schedule = state.schedule();
    to.gauge("gamut_backup_interval_seconds", schedule == null ? 0 : schedule.everyMillis() / 1000);
    to.gauge("gamut_backup_failing", state.status().error().isEmpty() ? 0 : 1);
    to.fraction(
        "gamut_archive_lag_seconds",
        Math.max(0, state.lagMillis(System.currentTimeMillis())) / MILLIS_A_SECOND);
  }
}
