package dev.gamut.simulation.invariant;

import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.strategy.replica.IrreversibleStepObserver.LeaderlessProgress;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Result;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Checks the cutover of a conversion at the moment at which the catalog commits it:
///
/// - every partition or leaderless replica of the source is locked for this attempt, and has no
///   prepared transaction;
/// - every partition or leaderless replica of the target was opened for this attempt;
/// - the logs of the target have passed the time at which those of the source were locked;
/// - the target has the same items as the source ([CutoverContents]).
///
/// It also checks that a locked or replaced source applies no write, and that a target applies no
/// request of a worker after a later one or after the cutover.
final class CutoverPreconditions {
  private final TransactionPreconditions transactions;
  private final LeaderlessPreconditions leaderless;
  private final CutoverContents contents;

  /// The confirmed lock of each source partition that has a replicated log.
  private final Map<PartitionId, Mark> locked = new HashMap<>();

  /// The last attempt for which each target partition with a replicated log was opened.
  private final Map<PartitionId, Long> opened = new HashMap<>();

  /// The timestamp of the latest entry that opened each of those partitions.
  private final Map<PartitionId, HybridTime> openedTimes = new HashMap<>();

  private final Map<PartitionId, MigrationRequest.Copier> lastWorkers = new HashMap<>();
  private final Set<PartitionId> completedTargets = new HashSet<>();

  /// All writes of each leaderless source partition at its cutover.
  private final Map<PartitionId, Frontier> finalWrites = new HashMap<>();

  /// The log entry at which a partition confirmed its lock for an attempt.
  private record Mark(long attempt, long index, HybridTime time) {
    static final Mark NONE = new Mark(0, 0, HybridTime.ZERO);

    Mark orLater(Mark next) {
      return next.attempt > attempt ? next : this;
    }
  }

  CutoverPreconditions(
      TransactionPreconditions transactions,
      LeaderlessPreconditions leaderless,
      ReplicaStoreInspector replicas) {
    this.transactions = transactions;
    this.leaderless = leaderless;
    this.contents = new CutoverContents(replicas);
  }

  void committed(CommittedCommand step, MigrationRequest request) {
    PartitionId partition = step.partition();
    if (step.result() instanceof Result.Refused) {
      return;
    }
    if (request instanceof MigrationRequest.LockAll lock) {
      Mark mark = new Mark(lock.attempt(), step.entry().index(), step.entry().time());
      locked.merge(partition, mark, Mark::orLater);
    } else if (request instanceof MigrationRequest.UnlockAll(long attempt)
        && locked.getOrDefault(partition, Mark.NONE).attempt() <= attempt) {
      locked.remove(partition);
    } else if (request instanceof MigrationRequest.Open(_, long attempt, _)) {
      opened.merge(partition, attempt, Math::max);
      openedTimes.put(partition, step.entry().time());
    } else if (request instanceof MigrationRequest.ForTarget) {
      Invariant.check(
          !completedTargets.contains(partition),
          "cutover precondition: %s applies a request of the worker after the cutover",
          step);
    }
    if (request instanceof MigrationRequest.ForTarget fill) {
      checkOrder(step, fill.copier());
    }
  }

  private void checkOrder(CommittedCommand step, MigrationRequest.Copier worker) {
    MigrationRequest.Copier last = lastWorkers.put(step.partition(), worker);
    if (last != null) {
      Invariant.check(
          worker.token() > last.token()
              || (worker.token() == last.token() && worker.step() >= last.step()),
          "fencing precondition: %s applies a request of %s after one of %s",
          step,
          worker,
          last);
    }
  }

  /// A write has taken effect in a partition with a replicated log.
  void written(CommittedCommand step) {
    Invariant.check(
        !locked.containsKey(step.partition()),
        "cutover precondition: %s writes to a source that has confirmed its lock",
        step);
  }

  /// A leaderless replica has coordinated a write, or has applied it again after a restart.
  void coordinated(NodeId node, PartitionId partition, Dot dot) {
    Frontier all = finalWrites.get(partition);
    Invariant.check(
        all == null || all.covers(dot),
        "cutover precondition: %s coordinates the write %s of %s after the cutover",
        node,
        dot,
        partition);
  }

  /// The catalog has replaced `source` by `target`.
  void replaced(Table source, Table target) {
    long attempt = TableState.of(target).completeFromAttempt();
    Map<PartitionId, CutoverContents.Position> positions = new HashMap<>();
    for (PartitionDescriptor partition : source.partitions()) {
      Mark lock = locked.getOrDefault(partition.id(), Mark.NONE);
      Frontier writes = Frontier.EMPTY;
      if (partition.isLeaderless()) {
        for (NodeId node : partition.participants()) {
          LeaderlessProgress progress = leaderless.progress(partition.id(), node);
          check(progress.lockedFor() >= attempt, source, partition, "is not locked on " + node);
          writes = writes.join(progress.seen());
        }
        finalWrites.put(partition.id(), writes);
      } else if (source.spec().strategy() != StrategyKind.LOCAL) {
        check(lock.attempt() == attempt, source, partition, "is not locked");
        check(!transactions.hasPrepared(partition.id()), source, partition, "has a transaction");
      }
      positions.put(partition.id(), new CutoverContents.Position(lock.index(), writes));
    }
    for (PartitionDescriptor partition : target.partitions()) {
      if (partition.isLeaderless()) {
        for (NodeId node : partition.replicas()) {
          long openedFor = leaderless.progress(partition.id(), node).openedFor();
          check(openedFor >= attempt, source, partition, "is not open on " + node);
        }
      } else if (target.spec().strategy() != StrategyKind.LOCAL) {
        long openedFor = opened.getOrDefault(partition.id(), 0L);
        check(openedFor == attempt, source, partition, "is not open");
        checkTime(source, partition);
      }
      completedTargets.add(partition.id());
    }
    contents.check(source, target, positions);
  }

  /// Otherwise a write to the target could get an earlier timestamp than the version it replaces.
  private void checkTime(Table source, PartitionDescriptor target) {
    HybridTime openedTime = openedTimes.getOrDefault(target.id(), HybridTime.ZERO);
    for (PartitionDescriptor partition : source.partitions()) {
      HybridTime lockedTime = locked.getOrDefault(partition.id(), Mark.NONE).time();
      check(
          openedTime.compareTo(lockedTime) > 0,
          source,
          target,
          "has an earlier log time than " + partition.id());
    }
  }

  private static void check(
      boolean condition, Table source, PartitionDescriptor partition, String problem) {
    Invariant.check(
        condition,
        "cutover precondition: table '%s' is replaced while %s %s",
        source.name(),
        partition.id(),
        problem);
  }
}
