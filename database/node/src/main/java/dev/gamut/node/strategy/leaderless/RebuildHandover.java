package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.ConflictWriteAhead;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.storage.Store;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Hands the writes of an intact replica to the other replicas before an unforced rebuild discards
/// its data. The replica may have the only copy of a write that requested a write quorum of 1.
///
///     pause     reject new writes for as long as the catalog leader repeats its request
///     wait      until the reachable replicas of the site have everything that this one had by then
///     flush     the store: the rebuilt replica inherits the conflict log, but not the journal
///     release   record that durably, and propose the rebuild until the catalog accepts it
///
/// The catalog can apply the proposed rebuild at any later time. A released replica that is
/// isolated or restarted therefore resumes only those writes that also reach another node.
///
/// The catalog leader's request is the single byte 4.
final class RebuildHandover {
  private static final long PAUSE_NANOS = 2_000_000_000L;
  private static final RarePath WRITE_AHEAD = new RarePath("leaderless.conflict-write-ahead");

  private final ReplicaHost host;
  private final ReplicaMoveTask.Shared replica;
  private final Incarnation incarnation;
  private long pausedUntilNanos = Long.MIN_VALUE;

  /// The writes that other replicas must have before this one is rebuilt; null until the writes
  /// that were in flight when the handover started have finished.
  private @Nullable Frontier owed;

  private boolean isFlushRequested;
  private boolean isFlushed;
  private boolean alwaysWritesAhead;

  RebuildHandover(ReplicaHost host, ReplicaMoveTask.Shared replica, Incarnation incarnation) {
    this.host = host;
    this.replica = replica;
    this.incarnation = incarnation;
    replica
        .machine()
        .ledger()
        .writeAhead()
        .enable(this::writesAhead, replica.log().applier()::isClosed);
  }

  boolean isPaused() {
    return pausedUntilNanos != Long.MIN_VALUE && host.monotonicNanos() < pausedUntilNanos;
  }

  private boolean writesAhead() {
    alwaysWritesAhead = alwaysWritesAhead || WRITE_AHEAD.isTaken();
    return alwaysWritesAhead || isPaused() || incarnation.isReleased();
  }

  /// Handles the catalog leader's repeated request to prepare for a rebuild: extends the pause of
  /// writes, and takes the next step of the handover.
  void requested(PartitionDescriptor partition) {
    if (!isPaused()) {
      owed = null;
      isFlushRequested = isFlushed = false;
    }
    long untilNanos = host.monotonicNanos() + PAUSE_NANOS;
    pausedUntilNanos = untilNanos;
    if (owed == null) {
      replica.log().onceApplied(() -> recordOwed(untilNanos));
    } else if (!incarnation.isReleased() && isHandedOver(partition, owed) && flush(partition)) {
      incarnation.release();
      proposeIfReleased(partition);
    }
  }

  private void recordOwed(long untilNanos) {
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
    return !others.isEmpty()
        && others.stream().allMatch(node -> replica.core().antiEntropy().hasSeen(node, writes));
  }

  /// Returns whether the store has been flushed since the writes were handed over, and starts the
  /// flush if not. The rebuilt replica keeps the conflict log in the store, but not the journal.
  private boolean flush(PartitionDescriptor partition) {
    if (!isFlushRequested
        && host.store()
                .write(new Store.Batch().put(ConflictWriteAhead.flushedKey(partition), Bytes.EMPTY))
            != Store.STALLED) {
      isFlushRequested = true;
      host.store().flush(() -> isFlushed = true);
    }
    return isFlushed || replica.machine().ledger().isEmpty();
  }

  void proposeIfReleased(PartitionDescriptor partition) {
    if (incarnation.isReleased()) {
      var rebuild =
          new CatalogChange.RebuildReplica(
              partition.id(), host.self(), partition.originOf(host.self()), false);
      host.onceDurable(() -> host.suggest(rebuild));
    }
  }

  /// Rejects a call, and returns true, if it could leave a write only on this replica, which is
  /// about to be rebuilt.
  boolean rejectIfHandingOver(NodeCall call, LeaderlessCapabilities terms) {
    boolean isWrite = call.request().operation() instanceof Operation.Write;
    boolean isRejected =
        isPaused()
            ? isWrite || terms.needsPaxos(call)
            : isWrite && incarnation.isReleased() && call.request().envelope().quorum() == 1;
    if (isRejected) {
      call.refuseForNow(Result.Reason.RECOVERING, "this replica is about to be rebuilt");
    }
    return isRejected;
  }
}
