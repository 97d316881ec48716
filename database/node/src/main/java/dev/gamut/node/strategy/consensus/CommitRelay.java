package dev.gamut.node.strategy.consensus;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.protocol.raft.Raft;
import dev.gamut.protocol.raft.message.Membership;
import dev.gamut.protocol.raft.message.RaftMessage;
import java.util.function.BiConsumer;

/// Spreads the committed entries of the catalog among nodes that have no leader.
///
/// Leaderless replicas cooperate only within one epoch. If a network partition left them with
/// different catalogs, they could not form a quorum until it ends.
final class CommitRelay {
  private static final long INTERVAL_NANOS = 1_000_000_000L;
  private static final int PAGE_BYTES_MAX = 1 << 20;

  private final ReplicaHost host;
  private final Raft raft;
  private final BiConsumer<NodeId, RaftMessage> send;
  private long nextRequestNanos;

  CommitRelay(ReplicaHost host, Raft raft, BiConsumer<NodeId, RaftMessage> send) {
    this.host = host;
    this.raft = raft;
    this.send = send;
    this.nextRequestNanos = host.monotonicNanos() + INTERVAL_NANOS;
  }

  void runMaintenance(PartitionId partition) {
    if (!partition.equals(PartitionId.CATALOG)) {
      return;
    }
    long now = host.monotonicNanos();
    if (raft.responsiveLeader(now) != null || raft.isRecovering()) {
      nextRequestNanos = now + INTERVAL_NANOS;
    } else if (now >= nextRequestNanos && host.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      nextRequestNanos = now + INTERVAL_NANOS;
      Membership members = raft.members().latest().members();
      members.voters().forEach(this::request);
      members.learners().forEach(this::request);
    }
  }

  private void request(NodeId node) {
    if (!node.equals(host.self()) && !host.isUnreachable(node)) {
      send.accept(node, new RaftMessage.CommitRequest(raft.term(), raft.commitIndex()));
    }
  }

  /// Responds to a request for committed entries. Returns false for any other message.
  boolean serves(NodeId from, RaftMessage message) {
    if (!(message instanceof RaftMessage.CommitRequest(_, long commit))) {
      return false;
    }
    if (!raft.isRecovering() && commit < raft.appliedIndex() && commit + 1 >= raft.firstIndex()) {
      host.readLog(
          commit + 1,
          raft.appliedIndex() + 1,
          PAGE_BYTES_MAX,
          records -> {
            if (!records.isEmpty()) {
              send.accept(
                  from,
                  new RaftMessage.CommitResponse(
                      raft.term(), TermReader.decode(commit + 1, records)));
            }
          });
    }
    return true;
  }
}
