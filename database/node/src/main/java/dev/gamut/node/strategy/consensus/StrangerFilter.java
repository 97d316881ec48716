package dev.gamut.node.strategy.consensus;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.raft.Raft;
import dev.gamut.replication.raft.message.MemberLists;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftMessage;

/// Keeps a replica from nodes that neither its log nor the catalog names, as far as this node knows
/// both. Mostly this node is behind, and the catalog will name them. But the cluster may have been
/// returned to a backup, and they joined after that was made: their logs are longer and of a later
/// term, and were they heard, the partition would have what was to be undone.
///
/// So a partition's replica does not hear strangers at all: it waits for the catalog. The catalog's
/// own replicas hear a strange leader, whom a majority has elected, but elect no stranger before
/// they had time to elect one of their own. See [dev.gamut.node.MemberCheck] for what becomes of
/// the strangers.
final class StrangerFilter {
  private static final int TIMEOUTS = 10;

  private final ReplicaHost host;
  private final boolean isCatalog;
  private final long patienceNanos;

  /// When the group had a leader last, as far as strangers asked then.
  private long ledNanos;

  StrangerFilter(ReplicaHost host, PartitionId partition, RaftConfig raft) {
    this.host = host;
    this.isCatalog = partition.equals(PartitionId.CATALOG);
    this.patienceNanos = TIMEOUTS * raft.electionTimeoutMaxNanos();
    this.ledNanos = host.monotonicNanos();
  }

  /// The group may have a leader at present.
  void runMaintenance(Raft raft) {
    if (raft.leader() != null) {
      ledNanos = host.monotonicNanos();
    }
  }

  boolean isIgnored(NodeId from, RaftMessage message, PartitionDescriptor descriptor, Raft raft) {
    MemberLists members = raft.members();
    if (members.latest().members().isMember(from)
        || members.committed().members().isMember(from)
        || descriptor.participants().contains(from)) {
      return false;
    }
    // A replica that has nothing has nothing of a backup either.
    return raft.lastIndex() > 0 && (!isCatalog || isTooEarly(message, raft));
  }

  private boolean isTooEarly(RaftMessage message, Raft raft) {
    runMaintenance(raft);
    boolean asksForVote =
        message instanceof RaftMessage.PreVote || message instanceof RaftMessage.RequestVote;
    return asksForVote && host.monotonicNanos() - ledNanos < patienceNanos;
  }
}
