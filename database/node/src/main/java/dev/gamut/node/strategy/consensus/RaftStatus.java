package dev.gamut.node.strategy.consensus;

import dev.gamut.model.PartitionDescriptor;
import dev.gamut.replication.raft.FollowerStatus;
import dev.gamut.replication.raft.Raft;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftRole;
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Builds the status report and metrics of a Raft replica.
final class RaftStatus {
  private static final long MILLI = 1_000_000;

  private final PartitionDescriptor descriptor;
  private final Raft raft;
  private final FollowerLag lag = new FollowerLag();

  RaftStatus(PartitionDescriptor descriptor, Raft raft) {
    this.descriptor = descriptor;
    this.raft = raft;
  }

  NodeStatus.ReplicaStatus get(long appliedIndex, long nowNanos) {
    return new NodeStatus.ReplicaStatus(
            descriptor.id(),
            descriptor.table(),
            raft.isRecovering() ? "recovering" : raft.role().name().toLowerCase(Locale.ROOT),
            raft.term(),
            raft.leader(),
            appliedIndex,
            raft.commitIndex(),
            raft.lastIndex(),
            FollowerStatus.lag(raft.followers(), raft.lastIndex()))
        .with(laggingFollowers(nowNanos));
  }

  /// Returns the lagging followers, except those whose position this leader does not know yet.
  private List<NodeStatus.PeerStatus> laggingFollowers(long nowNanos) {
    List<NodeStatus.PeerStatus> behind = new ArrayList<>();
    for (FollowerStatus follower : raft.followers()) {
      long missingEntries = raft.lastIndex() - follower.matchIndex();
      if (missingEntries > 0 && follower.matchIndex() > 0) {
        behind.add(
            new NodeStatus.PeerStatus(
                follower.node(),
                missingEntries,
                0,
                follower.nanosBehind() / MILLI,
                Math.max(0, nowNanos - follower.lastContactNanos()) / MILLI,
                NodeStatus.Compared.NEVER));
      }
    }
    return behind;
  }

  /// Updates this follower's replication lag after it has processed a message from the current
  /// leader. Other messages are ignored.
  void received(RaftMessage message, long nowNanos) {
    if (message.isFromLeader() && message.term() == raft.term()) {
      lag.received(message, raft.commitIndex(), nowNanos);
    }
  }

  /// Adds to the node's metrics whether this follower is catching up or, on the leader, how many
  /// bytes each follower is behind.
  ///
  /// @param hasJoined false while the replica is still moving to this node
  void addFigures(Map<String, Long> metrics, boolean hasJoined, long nowNanos) {
    if (hasJoined && raft.role() != RaftRole.LEADER) {
      if (lag.isStarting(nowNanos)) {
        metrics.merge(NodeStatus.REPLICAS_STARTING, 1L, Long::sum);
      }
      if (lag.isBehind(nowNanos)) {
        metrics.merge(NodeStatus.REPLICAS_BEHIND, 1L, Long::sum);
      }
    }
    for (FollowerStatus follower : raft.followers()) {
      if (follower.bytesBehind() > 0 && follower.matchIndex() > 0) {
        String name = NodeStatus.backlogFigure(descriptor.id(), follower.node());
        metrics.put(name, follower.bytesBehind());
      }
    }
  }
}
