package dev.gamut.replication.leaderless;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.NodeId;
import dev.gamut.replication.leaderless.state.UnresponsiveReplicas;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tracks the other replicas' recent read latencies, to choose which ones to query, and limits the
/// rate of speculative requests to additional replicas.
final class ReplicaLatencyTracker {
  /// The budget of speculative requests: one per ten reads, in bursts of at most `BUDGET_MAX`.
  private static final double BUDGET_A_READ = 0.1;

  private static final double BUDGET_MAX = 10;

  /// A read queries another replica after this multiple of the fastest replica's usual latency.
  private static final int PATIENCE = 4;

  /// Limits the effect of a past outage on the estimates. A retry only adds requests, so a more
  /// distant replica still counts when it responds.
  private static final double RETRY_NANOS_MAX = 2e9;

  private static final RarePath EARLY_RETRY = new RarePath("leaderless.speculative-read");

  private final Map<NodeId, Double> nanos = new TreeMap<>();
  private final long patienceNanosMin;
  private double budget = BUDGET_MAX;

  ReplicaLatencyTracker(List<NodeId> others, long patienceNanosMin) {
    this.patienceNanosMin = patienceNanosMin;
    reconfigure(others);
  }

  /// Replaces the set of tracked replicas, and retains the estimates of those that remain.
  void reconfigure(List<NodeId> others) {
    nanos.keySet().retainAll(others);
    others.forEach(other -> nanos.putIfAbsent(other, 0.0));
  }

  /// Returns the `count` fastest replicas, with unresponsive ones last until they send a message.
  /// The estimates of the skipped replicas decay, so that one that was slow once is tried again.
  List<NodeId> fastest(int count, UnresponsiveReplicas presence) {
    budget = Math.min(BUDGET_MAX, budget + BUDGET_A_READ);
    List<NodeId> order = new ArrayList<>(nanos.keySet());
    order.sort(Comparator.comparing(presence::isAway).thenComparingDouble(node -> nanosOf(node)));
    for (NodeId skipped : order.subList(Math.min(count, order.size()), order.size())) {
      nanos.put(skipped, nanosOf(skipped) * (63.0 / 64));
    }
    return order.subList(0, Math.min(count, order.size()));
  }

  private double nanosOf(NodeId node) {
    return nanos.getOrDefault(node, 0.0);
  }

  void answered(NodeId node, long tookNanos) {
    nanos.computeIfPresent(node, (_, old) -> old == 0 ? tookNanos : old + (tookNanos - old) / 8);
  }

  /// Raises the latency estimate of a replica that has not responded for the given time.
  void unresponsive(NodeId node, long forNanos) {
    nanos.computeIfPresent(node, (_, old) -> Math.max(old, 2.0 * forNanos));
  }

  long speculativeRetryNanos() {
    if (EARLY_RETRY.isTaken()) {
      return 1;
    }
    double quickest = Double.MAX_VALUE;
    for (double each : nanos.values()) {
      quickest = Math.min(quickest, each);
    }
    return Math.max(patienceNanosMin, (long) Math.min(quickest * PATIENCE, RETRY_NANOS_MAX));
  }

  /// Returns a replica for a speculative request; null if all were queried or the budget is spent.
  @Nullable NodeId further(List<NodeId> asked) {
    if (budget < 1) {
      return null;
    }
    for (NodeId node : nanos.keySet()) {
      if (!asked.contains(node)) {
        budget -= 1;
        return node;
      }
    }
    return null;
  }
}
