package dev.gamut.simulation.invariant;

import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.node.Node;
import dev.gamut.redis.cluster.RedisService;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Checks that nodes release their queues, slots, locks and budgets after the faults and the load
/// have ended. A run is too short for such a leak to affect clients.
///
/// Background work continues, so each field must be empty in some poll, not in the same one.
public final class TransientState {
  private static final List<String> NODE_FIELDS =
      List.of(
          "node.OperatingModeTracker.full",
          "node.OperatingModeTracker.isDiskInDoubt",
          "node.OperatingModeTracker.recovering",
          "node.ReplicaLimit.underWay",
          "node.ReplicaRegistry.isAsking",
          "node.ReplicaRegistry.pending",
          "node.ReplicaRegistry.starting",
          "node.SequenceReports.reports",
          "node.admission.Admission.held",
          "node.admission.Backpressure.isStalled",
          "node.admission.WritePacer.queues",
          "node.connection.DeferredReads.requestBytes",
          "node.connection.DeferredReads.waiting",
          "node.recovery.DiskReports.unsaved",
          "node.recovery.OlderCopyMonitor.isRecovering",
          "node.request.RequestChain.briefCount",
          "node.request.RequestChain.heldBytes",
          "node.shard.SnapshotSlots$Queue.holders",
          "node.shard.SnapshotSlots$Queue.waiting",
          "node.statemachine.TransactionLocks.gone",
          "node.statemachine.TransactionLocks.keys",
          "node.statemachine.TransactionLocks.ranges",
          "node.statemachine.TransactionLocks.replacingMuch",
          "node.statemachine.TransactionLocks.unlocked",
          "node.strategy.consensus.LogArchive.bytes",
          "node.strategy.consensus.LogArchive.isCopying",
          "node.strategy.consensus.LogArchive.isDeleting",
          "node.strategy.consensus.Snapshots.awaitingMachine",
          "node.strategy.consensus.Snapshots.machineUsers",
          "node.strategy.consensus.Snapshots.sending",
          "node.strategy.replica.Applier.between",
          "node.strategy.replica.Applier.storeStalled",
          "node.strategy.replica.ApplyQueue.keysAhead",
          "node.strategy.singleleader.SingleLeaderReplica.heldBack",
          "node.strategy.singleleader.SingleLeaderReplica.locking",
          "node.strategy.singleleader.SingleLeaderReplica.undurable",
          "node.strategy.transaction.DecisionHold.heldBack",
          "node.strategy.transaction.DecisionHold.holds",
          "node.strategy.transaction.DecisionHold.proposed",
          "node.strategy.transaction.LockQueue.ending",
          "node.strategy.transaction.LockQueue.locking",
          "node.strategy.transaction.LockQueue.turns",
          "node.strategy.transaction.LockQueue.writes",
          "node.strategy.transaction.SynchronousIndexes.waiting",
          "node.strategy.transaction.TransactionCoordinator.deciding",
          "node.strategy.transaction.TransactionCoordinator.finished",
          "node.strategy.transaction.TransactionCoordinator.finishing",
          "node.strategy.transaction.TransactionCoordinator.isForgetting",
          "node.strategy.transaction.VotingCommits.byName",
          "node.strategy.transaction.VotingCommits.commits",
          "node.strategy.transaction.VotingCommits.running",
          "node.strategy.transaction.WritePause.pauses",
          "node.strategy.transaction.WritePause.waiting",
          "replication.raft.RaftState.behind",
          "replication.raft.RaftState.installing",
          "replication.raft.SnapshotReceiver.underWay",
          "replication.raft.SnapshotSender.transfers");

  private static final List<String> REDIS_FIELDS =
      List.of(
          "redis.cluster.Attachment.bytesByConnection",
          "redis.cluster.Attachment.deferred",
          "redis.cluster.Attachment.failed",
          "redis.cluster.Attachment.poppedBytes",
          "redis.cluster.Attachment.totalBytes",
          "redis.cluster.Attachment.unacknowledged",
          "redis.cluster.DelayedReads.isBusy",
          "redis.cluster.DetachedReads.running",
          "redis.cluster.Executor.controls",
          "redis.cluster.Executor.isRunning",
          "redis.cluster.Executor.queue",
          "redis.cluster.Forwarder.failed",
          "redis.cluster.Forwarder.failures",
          "redis.cluster.Forwarder.sentBytes",
          "redis.cluster.Forwarder.unsent",
          "redis.cluster.Link.queued",
          "redis.cluster.Link.queuedBytes",
          "redis.cluster.Link.unacknowledged",
          "redis.cluster.Link.unacknowledgedBytes",
          "redis.cluster.MemoryReserve.isTaken",
          "redis.cluster.MemoryReserve.waiting",
          "redis.cluster.MissingTable.isBusy",
          "redis.executor.Session.records",
          "redis.executor.Session.replies",
          "redis.executor.Sweeper.garbage");

  /// The fields of each node or service that no poll has found empty.
  private final IdentityHashMap<Object, List<String>> remaining = new IdentityHashMap<>();

  /// Returns what a member still retains, or null. Members that are leaving are not checked.
  public @Nullable String poll(Catalog catalog, Function<NodeId, @Nullable Node> nodes) {
    String found = null;
    for (Member member : catalog.members()) {
      Node node = nodes.apply(member.id());
      if (node != null && member.takesReplicas()) {
        String retained = poll(member.id(), node, NODE_FIELDS, "node.", "replication.raft.");
        found = found == null ? retained : found;
      }
    }
    return found;
  }

  /// Returns what a Redis service still retains, or null.
  public @Nullable String poll(NodeId node, RedisService service) {
    return poll(node, service, REDIS_FIELDS, "redis.cluster.", "redis.executor.");
  }

  private @Nullable String poll(NodeId node, Object root, List<String> all, String... packages) {
    List<String> fields = remaining.computeIfAbsent(root, _ -> new ArrayList<>(all));
    if (!fields.isEmpty()) {
      NodeMemoryInspector memory = new NodeMemoryInspector(root, packages);
      fields.removeIf(field -> memory.retained(List.of(field)) == null);
    }
    return fields.isEmpty() ? null : "quiescence: " + node + " never clears " + fields;
  }
}
