package dev.gamut.node.strategy.consensus;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.protocol.raft.Raft;
import dev.gamut.protocol.raft.message.Membership;
import dev.gamut.protocol.raft.message.RaftEvent;
import dev.gamut.protocol.raft.message.RaftMessage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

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
    if (raft.responsiveLeader(now) != null || (raft.isRecovering() && !raft.isInstalling())) {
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
      send.accept(
          node,
          new RaftMessage.CommitRequest(raft.term(), raft.commitIndex(), raft.isInstalling()));
    }
  }

  /// Responds with committed entries, or else lets Raft send a snapshot.
  void serve(NodeId from, RaftMessage.CommitRequest request, Consumer<RaftEvent> step) {
    long first = request.commit() + 1;
    if (raft.isRecovering() || first > raft.appliedIndex()) {
      return;
    }
    if (request.needsSnapshot() || first < raft.firstIndex()) {
      step.accept(new RaftEvent.Received(from, request));
      return;
    }
    host.readLog(
        first,
        raft.appliedIndex() + 1,
        PAGE_BYTES_MAX,
        records -> {
          if (records.isEmpty()) {
            step.accept(new RaftEvent.Received(from, request));
          } else {
            send.accept(
                from,
                new RaftMessage.CommitResponse(raft.term(), TermReader.decode(first, records)));
          }
        });
  }
}
