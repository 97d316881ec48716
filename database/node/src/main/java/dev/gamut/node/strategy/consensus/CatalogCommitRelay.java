package dev.gamut.node.strategy.consensus;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.raft.Raft;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.replication.raft.message.RaftMessage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Spreads the committed entries of the catalog among nodes that have no leader.
///
/// Leaderless replicas cooperate only if their catalogs specify the same epoch. If a network
/// partition separated them from the catalog leader while they had different catalogs, they could
/// otherwise form no quorum until it ends.
final class CatalogCommitRelay {
  private static final Limit INTERVAL_NANOS =
      new Limit("consensus.relay-interval", ofSeconds(1), ofMillis(100), ofMillis(500));
  private static final Limit PAGE_BYTES_MAX =
      new Limit("consensus.relay-page-bytes", 1 << 20, 500, 2_000);

  private final ReplicaHost host;
  private final Raft raft;
  private final BiConsumer<NodeId, RaftMessage> send;
  private long nextRequestNanos;

  CatalogCommitRelay(ReplicaHost host, Raft raft, BiConsumer<NodeId, RaftMessage> send) {
    this.host = host;
    this.raft = raft;
    this.send = send;
    this.nextRequestNanos = host.monotonicNanos() + INTERVAL_NANOS.get();
  }

  void runMaintenance(PartitionId partition) {
    if (!partition.equals(PartitionId.CATALOG)) {
      return;
    }
    long now = host.monotonicNanos();
    if (raft.responsiveLeader(now) != null || (raft.isRecovering() && !raft.isInstalling())) {
      nextRequestNanos = now + INTERVAL_NANOS.get();
    } else if (now >= nextRequestNanos && host.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      nextRequestNanos = now + INTERVAL_NANOS.get();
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

  /// Responds to a node that has no leader with the committed catalog entries that it is missing.
  /// If the log cannot supply them, passes the request to Raft, which can send a snapshot.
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
        PAGE_BYTES_MAX.getInt(),
        records -> {
          if (records.isEmpty()) {
            step.accept(new RaftEvent.Received(from, request));
          } else {
            send.accept(
                from,
                new RaftMessage.CommitResponse(raft.term(), RaftTermReader.decode(first, records)));
          }
        });
  }
}
