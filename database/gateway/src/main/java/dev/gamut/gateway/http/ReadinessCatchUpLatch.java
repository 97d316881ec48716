package dev.gamut.gateway.http;

import dev.gamut.base.PartitionId;
import dev.gamut.node.metrics.NodeMetrics;
import dev.gamut.wire.NodeStatus;
import java.util.Set;
import java.util.stream.Collectors;

/// Decides when a node that has reached a quorum has also caught up, so that another node can stop.
/// The decision is final, so that load cannot take a node out of a load balancer.
///
/// Replicas of leaderless tables are not awaited, because they acknowledge writes while they lag.
/// Thread-safe.
final class ReadinessCatchUpLatch {
  /// How long a replica gets to hear from its leader. A partition may have none until this node is
  /// ready, for example if an orchestrator starts the next node only then.
  static final long LEADER_WAIT_NANOS = 5_000_000_000L;

  private boolean isOpen;
  private boolean isWaitingForLeader;
  private long waitStartNanos;

  synchronized boolean isOpen() {
    return isOpen;
  }

  void observe(NodeMetrics node, long nowNanos) {
    boolean isCatchingUp =
        node.shards().stream()
            .anyMatch(shard -> shard.figures().containsKey(NodeStatus.REPLICAS_STARTING));
    observe(isCatchingUp, lacksLeader(node), nowNanos);
  }

  synchronized void observe(boolean isCatchingUp, boolean lacksLeader, long nowNanos) {
    if (isCatchingUp) {
      isWaitingForLeader = false;
      return;
    }
    if (!isWaitingForLeader) {
      isWaitingForLeader = true;
      waitStartNanos = nowNanos;
    }
    isOpen |= !lacksLeader || nowNanos - waitStartNanos >= LEADER_WAIT_NANOS;
  }

  /// A replica that the catalog has assigned to the node may not have started yet.
  private static boolean lacksLeader(NodeMetrics node) {
    Set<PartitionId> settled =
        node.allReplicas().stream()
            .filter(replica -> !replica.hasLeader() || replica.leader() != null)
            .map(NodeStatus.ReplicaStatus::partition)
            .collect(Collectors.toSet());
    return node.catalog().partitionsWithReplicas().values().stream()
        .anyMatch(each -> each.replicas().contains(node.node()) && !settled.contains(each.id()));
  }
}
