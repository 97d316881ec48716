package dev.gamut.node.strategy.consensus;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.raft.Raft;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftMemberLists;
import dev.gamut.replication.raft.message.RaftMessage;

/// Drops Raft messages from *strangers*: nodes that are in neither the group's membership nor this
/// node's catalog entry for the partition. Usually this node is lagging, and the catalog will list
/// them soon. But the cluster may have been restored from a backup that predates them. Their logs
/// are then longer and have a later term, and accepting their messages would undo the restore.
///
/// A table's replica therefore ignores strangers until the catalog lists them. The catalog's own
/// replicas accept an unknown leader, because a majority has elected it, but vote for a stranger
/// only after they have had time to elect a known member. [dev.gamut.node.MemberCheck] describes
/// what happens to the strangers.
final class RaftNonMemberFilter {
  private static final int TIMEOUTS = 10;

  private final ReplicaHost host;
  private final boolean isCatalog;
  private final long gracePeriodNanos;

  /// When this replica last saw its Raft group have a leader. For a grace period after that, a
  /// catalog replica ignores vote requests from unknown nodes.
  private long leaderSeenNanos;

  RaftNonMemberFilter(ReplicaHost host, PartitionId partition, RaftConfig raft) {
    this.host = host;
    this.isCatalog = partition.equals(PartitionId.CATALOG);
    this.gracePeriodNanos = TIMEOUTS * raft.electionTimeoutMaxNanos();
    this.leaderSeenNanos = host.monotonicNanos();
  }

  /// Updates the time at which the group was last seen to have a leader. A catalog replica ignores
  /// vote requests from unknown nodes for a grace period after that time.
  void runMaintenance(Raft raft) {
    if (raft.leader() != null) {
      leaderSeenNanos = host.monotonicNanos();
    }
  }

  boolean isIgnored(NodeId from, RaftMessage message, PartitionDescriptor descriptor, Raft raft) {
    RaftMemberLists members = raft.members();
    if (members.latest().members().isMember(from)
        || members.committed().members().isMember(from)
        || descriptor.participants().contains(from)) {
      return false;
    }
    // An empty replica has no restored data to protect.
    return raft.lastIndex() > 0 && (!isCatalog || isTooEarly(message, raft));
  }

  private boolean isTooEarly(RaftMessage message, Raft raft) {
    runMaintenance(raft);
    boolean isVoteRequest =
        message instanceof RaftMessage.PreVote || message instanceof RaftMessage.RequestVote;
    return isVoteRequest && host.monotonicNanos() - leaderSeenNanos < gracePeriodNanos;
  }
}
