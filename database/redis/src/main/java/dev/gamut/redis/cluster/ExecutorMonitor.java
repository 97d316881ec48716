package dev.gamut.redis.cluster;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.model.Table;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.executor.WatchHandover;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Disconnects the subscribers that may have missed messages of an executor to which no
/// [RedisExecutorRoute] of this node was attached. Executors announce their start and end to all
/// nodes. Messages can be missing if:
///
/// - a link breaks between the two announcements;
/// - an executor ends with a commit in doubt; or
/// - the log has room for an unannounced executor, and a link has recently been down.
final class ExecutorMonitor {
  /// Exceeds the time for which an executor can be unaware of its successor.
  private static final long OVERLAP_NANOS = 60_000_000_000L;

  private final RedisHost host;
  private final Peers peers;
  private final PubSubBroker broker;
  private final Map<String, History> tables = new TreeMap<>();

  private static final class History {
    final Set<NodeId> running = new TreeSet<>();

    /// When the successor of a running executor started. Later subscribers cannot miss its
    /// messages.
    final Map<NodeId, Long> supersededNanos = new HashMap<>();

    @Nullable WatchHandover handover;
  }

  /// When an announcement could last have been lost.
  private @Nullable Long outageNanos;

  ExecutorMonitor(RedisHost host, Peers peers, PubSubBroker broker) {
    this.host = host;
    this.peers = peers;
    this.broker = broker;
  }

  private History historyOf(String table) {
    return tables.computeIfAbsent(table, _ -> new History());
  }

  void started(NodeId node, RedisPeerMessage.Started message) {
    long now = host.nanos();
    History history = historyOf(message.table());
    history.running.forEach(each -> history.supersededNanos.putIfAbsent(each, now));
    history.running.add(node);
    history.supersededNanos.remove(node);
    if (!followsKnownExecutor(message)) {
      interruptAfterOutage(() -> !followsKnownExecutor(message));
    }
  }

  /// Records that this node has attached to an executor. Until all nodes announce their executors,
  /// any of them can have had an unknown predecessor.
  void attached(String table) {
    if (!host.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      var _ = historyOf(table);
      interruptAfterOutage(() -> true);
    }
  }

  private void interruptAfterOutage(BooleanSupplier mayHaveMissedExecutor) {
    long now = host.nanos();
    // A predecessor's announcements can still be in transit on another link.
    peers.syncAll(
        () -> {
          tick();
          Long outage = outageNanos;
          if (outage != null
              && now - outage < OVERLAP_NANOS
              && mayHaveMissedExecutor.getAsBoolean()) {
            broker.interruptSubscribedBy(Math.min(now, outage));
          }
        });
  }

  private boolean followsKnownExecutor(RedisPeerMessage.Started message) {
    WatchHandover last = historyOf(message.table()).handover;
    return last == null ? message.takeover().isFirst() : message.takeover().directlyFollows(last);
  }

  void stopped(NodeId node, RedisPeerMessage.Handover message) {
    History history = historyOf(message.table());
    history.handover = message.watches();
    end(history, node, message.isInDoubt());
  }

  void broken(NodeId node) {
    outageNanos = host.nanos();
    tables.values().forEach(history -> end(history, node, true));
  }

  private void end(History history, NodeId node, boolean isInDoubt) {
    Long superseded = history.supersededNanos.remove(node);
    if (history.running.remove(node) && isInDoubt) {
      broker.interruptSubscribedBy(superseded == null ? host.nanos() : superseded);
    }
  }

  /// Records whether a replica has been unreachable for long enough to have run an executor.
  void tick() {
    for (String name : tables.keySet()) {
      Table table = host.catalog().table(name);
      if (table != null
          && table.isCut()
          && table.partitions().getFirst().replicas().stream()
              .anyMatch(node -> peers.isDownFor(node, RedisExecutorRoute.CUT_OFF_NANOS))) {
        outageNanos = host.nanos();
      }
    }
  }
}
