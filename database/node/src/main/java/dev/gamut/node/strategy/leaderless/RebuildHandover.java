package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prepares an intact replica for a rebuild without force. It may have the only copy of a write
/// that requested W = 1.
///
///     pause     reject new writes for as long as the catalog leader repeats its request
///     wait      until the reachable replicas of the site have everything that this one had by then
///     send      the conflict log to one of them
///     release   record that durably, and propose the rebuild until the catalog accepts it
///
/// A proposal can be applied at any later time. A released replica that is isolated or restarted
/// therefore resumes only those writes that also reach another node.
final class RebuildHandover {
  private static final long PAUSE_NANOS = 2_000_000_000L;

  private final ReplicaHost host;
  private final ReplicaMoveTask.Shared replica;
  private final Incarnation incarnation;
  private final ConflictHandover conflicts;
  private long pausedUntilNanos = Long.MIN_VALUE;

  /// The writes to hand over; null until the earlier writes have finished.
  private @Nullable Frontier owed;

  /// The conflict entries before this number must be handed over; 0 until the writes have been.
  private long owedConflicts;

  RebuildHandover(
      ReplicaHost host,
      ReplicaMoveTask.Shared replica,
      Incarnation incarnation,
      ConflictHandover conflicts) {
    this.host = host;
    this.replica = replica;
    this.incarnation = incarnation;
    this.conflicts = conflicts;
  }

  boolean isPaused() {
    return pausedUntilNanos != Long.MIN_VALUE && host.monotonicNanos() < pausedUntilNanos;
  }

  boolean isDiscarding() {
    return isPaused() || incarnation.isReleased();
  }

  /// Handles a request of the catalog leader.
  void requested(PartitionDescriptor partition) {
    if (!isPaused()) {
      owed = null;
      owedConflicts = 0;
    }
    long untilNanos = host.monotonicNanos() + PAUSE_NANOS;
    pausedUntilNanos = untilNanos;
    if (owed == null) {
      replica.log().onceApplied(() -> noteOwed(untilNanos));
    } else if (!incarnation.isReleased() && isHandedOver(partition, owed)) {
      incarnation.release();
      proposeIfReleased(partition);
    }
  }

  private void noteOwed(long untilNanos) {
    if (host.monotonicNanos() < untilNanos
        && replica.core().pendingWrites() == 0
        && replica.paxos().isSettled()) {
      owed = replica.machine().applied();
    }
  }

  private boolean isHandedOver(PartitionDescriptor partition, Frontier writes) {
    List<NodeId> others =
        partition.siteOf(host.self(), replica.machine().table()).stream()
            .filter(
                node ->
                    !node.equals(host.self())
                        && !partition.isRebuilding(node)
                        && !host.isUnreachable(node))
            .toList();
    if (others.isEmpty()
        || !others.stream().allMatch(node -> replica.core().antiEntropy().hasSeen(node, writes))) {
      return false;
    }
    owedConflicts = owedConflicts == 0 ? replica.machine().ledger().nextNumber() : owedConflicts;
    return conflicts.isHandedOver(owedConflicts, others);
  }

  void proposeIfReleased(PartitionDescriptor partition) {
    if (incarnation.isReleased()) {
      var rebuild =
          new CatalogChange.RebuildReplica(
              partition.id(), host.self(), partition.originOf(host.self()), false);
      host.onceDurable(() -> host.suggest(rebuild));
    }
  }

  /// Rejects a call that another replica must coordinate, or returns false.
  boolean turnAway(NodeCall call, LeaderlessCapabilities terms) {
    boolean isWrite = call.request().operation() instanceof Operation.Write;
    boolean isRejected =
        isPaused()
            ? isWrite || terms.isDecided(call)
            : isWrite && incarnation.isReleased() && call.request().envelope().quorum() == 1;
    if (isRejected) {
      call.refuseForNow(Result.Reason.RECOVERING, "this replica is about to be rebuilt");
    }
    return isRejected;
  }
}
