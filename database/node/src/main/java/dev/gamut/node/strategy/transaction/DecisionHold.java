package dev.gamut.node.strategy.transaction;

import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Loop;
import dev.gamut.model.TransactionTables;
import dev.gamut.model.internal.RequestPauseLimit;
import dev.gamut.node.apply.EvaluatedStep;
import dev.gamut.node.statemachine.CommitRecord;
import dev.gamut.node.statemachine.PreparedTransaction;
import dev.gamut.node.statemachine.Transactions;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.ViewOpener;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.SnapshotStep;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/// Delays the commit decisions of a transaction coordinator while a snapshot opens its views, so
/// that views of several partitions can be opened one after the other and still contain the same
/// transactions. This delay is called a hold, and a coordinator's partition is called a home.
///
///     hold      decide no transaction that involves a viewed partition, and respond once the
///               viewed partitions have finished those that were decided before
///     open      open a view, and report the homes of the transactions prepared here since the hold
///     release   confirm that this replica has led and held without interruption
///
/// A viewed partition also delays its own writes from the hold until the view opens ([WritePause]).
///
/// A hold belongs to one term: another leader does not know it, and rejects the next step.
final class DecisionHold implements ViewOpener.SnapshotBarrier {
  /// The minimum time for which a snapshot may delay commit decisions. The delay expires so that a
  /// failed client cannot block transactions. Between the minimum and the maximum, the time is
  /// proportional to the timeout of the snapshot's request, which the client derives from measured
  /// round trips.
  private static final long HOLD_NANOS_MIN = 2_000_000_000;

  private static final long HOLD_NANOS_MAX = 20_000_000_000L;

  private static final Result.Refused ENDED =
      Result.Refused.of(
          Result.Reason.BAD_REQUEST, "the partition's leader changed or responded too slowly");

  private static final Result.Refused RETRY_LATER =
      Result.Refused.forNow(
          Result.Reason.RECOVERING, "transactions are paused for another consistent snapshot");

  private final ReplicaHost host;
  private final Transactions state;
  private final Function<CommitRecord, Collection<PartitionId>> unfinished;

  /// The snapshots that currently delay commit decisions, by snapshot ID.
  private final Map<Long, Hold> holds = new TreeMap<>();

  final WritePause writes = new WritePause();

  /// The time until which further snapshots may join those that are delaying a commit decision.
  /// Later ones are rejected while the decision waits, because overlapping snapshots could
  /// otherwise delay it indefinitely.
  private long joinUntilNanos;

  private List<Decision> heldBack = new ArrayList<>();

  /// For each commit decision that has been proposed but not yet applied, the partitions of its
  /// transaction. A snapshot of one of them waits for it.
  private final List<Set<PartitionId>> proposed = new ArrayList<>();

  /// The state of one snapshot that delays this coordinator's commit decisions until its views are
  /// open.
  ///
  /// @param scope the partitions that the snapshot reads; empty for all
  /// @param expiry ends the delay if the snapshot's client does not
  /// @param homes the coordinators of the transactions that were prepared here at any time during
  ///   the delay
  /// @param waiting the snapshot's requests for this delay that have no response yet
  /// @param pauseMark the number of writes that had arrived when the snapshot started to delay this
  ///   partition's writes too ([WritePause#start]); [Long#MAX_VALUE] if it does not delay them
  private record Hold(
      Set<PartitionId> scope,
      Expiry expiry,
      Set<PartitionId> homes,
      List<NodeCall> waiting,
      long pauseMark) {
    boolean views(Collection<PartitionId> partitions) {
      return partitions.stream().anyMatch(each -> scope.isEmpty() || scope.contains(each));
    }
  }

  /// The timer that ends a snapshot's delay of commit decisions, in case the snapshot's client
  /// fails to end it.
  ///
  /// The timer starts with the client's first request, which asks for the delay. Its second
  /// request, which opens the view, extends the timer once, because the first may have been a retry
  /// with little time left, and the client may have waited for other coordinators since. The total
  /// delay exceeds [RequestPauseLimit] only if the client's round trips are longer than those
  /// between nodes.
  private final class Expiry {
    private final long snapshotId;
    private final long startNanos = host.monotonicNanos();
    private final long firstNanos;
    private Loop.Timer timer;
    private boolean isExtended;

    Expiry(long snapshotId, long atNanos) {
      this.snapshotId = snapshotId;
      firstNanos = atNanos;
      timer = host.loop().schedule(atNanos, () -> release(snapshotId));
    }

    void extendOnce(long holdNanos) {
      long limitNanos = host.withRoundTrips(RequestPauseLimit.NANOS, RequestPauseLimit.ROUND_TRIPS);
      long atNanos =
          Math.min(host.monotonicNanos() + holdNanos, startNanos + Math.max(limitNanos, holdNanos));
      if (!isExtended && atNanos > firstNanos) {
        isExtended = true;
        timer.cancel();
        timer = host.loop().schedule(atNanos, () -> release(snapshotId));
      }
    }
  }

  private record Decision(Set<PartitionId> partitions, Runnable propose) {}

  /// Creates the component that lets snapshots delay one coordinator's commit decisions.
  ///
  /// @param unfinished returns the participants that have yet to finish a committed transaction
  DecisionHold(
      ReplicaHost host,
      Transactions state,
      Function<CommitRecord, Collection<PartitionId>> unfinished) {
    this.host = host;
    this.state = state;
    this.unfinished = unfinished;
    state.locks().onPrepared(this::recordHomes);
  }

  /// Starts or extends a snapshot's delay of commit decisions when one of its requests reaches the
  /// leader. The delay starts on arrival, before leadership is confirmed. Every decision is
  /// therefore either delayed, or included in the state that the request then sees.
  void arrived(NodeCall call, Operation.SnapshotOperation snapshot) {
    long now = host.monotonicNanos();
    long timeoutNanos = call.deadlineNanos() - call.arrivedNanos();
    long holdNanos = Math.clamp(timeoutNanos / 3 * 5, HOLD_NANOS_MIN, HOLD_NANOS_MAX);
    Hold hold = holds.get(snapshot.cut());
    if (hold != null && snapshot.step().opensView()) {
      hold.expiry().extendOnce(holdNanos);
    }
    if (hold != null || snapshot.step() != SnapshotStep.HOLD) {
      return;
    }
    if (heldBack.isEmpty()) {
      joinUntilNanos = now + holdNanos / 2;
    }
    if (now < joinUntilNanos) {
      Expiry expiry = new Expiry(snapshot.cut(), now + holdNanos);
      Set<PartitionId> scope = new TreeSet<>(snapshot.scope());
      // A snapshot of a single partition is consistent anyway, so it need not pause writes.
      boolean pauses = scope.size() > 1 && scope.contains(call.request().envelope().partition());
      long mark = pauses ? writes.start(snapshot.cut()) : Long.MAX_VALUE;
      holds.put(snapshot.cut(), new Hold(scope, expiry, new TreeSet<>(), new ArrayList<>(), mark));
      recordHomes();
    }
  }

  private void recordHomes() {
    for (Hold hold : holds.values()) {
      state.prepared().stream()
          .filter(this::mayWriteOutsideHome)
          .forEach(each -> hold.homes().add(each.home()));
    }
  }

  /// Returns whether a prepared transaction may write outside its coordinator's partition, so that
  /// a snapshot could contain only part of it. Returns false for a batch of writes to an `async` or
  /// `local` table, which writes only the coordinator's partition.
  private boolean mayWriteOutsideHome(PreparedTransaction prepared) {
    return prepared.steps().stream().anyMatch(EvaluatedStep::isWritten)
        || host.catalog().tables().values().stream()
            .filter(table -> TransactionTables.fault(table.spec()) != null)
            .flatMap(table -> table.partitions().stream())
            .noneMatch(partition -> partition.id().equals(prepared.home()));
  }

  @Override
  public void serve(
      NodeCall call, Operation.SnapshotOperation snapshot, Consumer<List<PartitionId>> view) {
    Hold hold = holds.get(snapshot.cut());
    if (hold == null) {
      if (snapshot.cut() != 0 && !Defect.CUT_WITHOUT_HOLD.isPlanted()) {
        call.answer(snapshot.step() == SnapshotStep.HOLD ? RETRY_LATER : ENDED, null);
      } else if (snapshot.step().opensView()) {
        view.accept(List.of());
      } else {
        call.answer(new Result.Missing(), null);
      }
      return;
    }
    switch (snapshot.step()) {
      case HOLD -> {
        hold.waiting().add(call);
        answerSettledHolds();
      }
      case OPEN, OPEN_FOR_BACKUP -> {
        if (writes.hasAdmittedSince(hold.pauseMark())) {
          // An earlier attempt of this request has let the paused writes resume, so a view that is
          // opened now could be inconsistent with the snapshot's other views.
          call.answer(ENDED, null);
        } else {
          view.accept(List.copyOf(hold.homes()));
          writes.end(snapshot.cut());
        }
      }
      case RELEASE -> {
        release(snapshot.cut());
        call.answer(new Result.Missing(), null);
      }
    }
  }

  /// Runs `propose` to log a transaction's commit decision: immediately, or once no snapshot of any
  /// of the transaction's partitions is delaying decisions.
  ///
  /// @param partitions the partitions in which the transaction has keys
  void decide(Set<PartitionId> partitions, Runnable propose) {
    if (isHeld(partitions) && !Defect.CUT_WITHOUT_HOLD.isPlanted()) {
      DefensiveBranch.DECISION_HELD_FOR_SNAPSHOT.taken();
      heldBack.add(new Decision(partitions, propose));
    } else {
      proposed.add(partitions);
      propose.run();
    }
  }

  private boolean isHeld(Set<PartitionId> partitions) {
    return !holds.isEmpty() && holds.values().stream().anyMatch(hold -> hold.views(partitions));
  }

  /// Records that a proposed commit decision involving these partitions has been applied, or will
  /// not be applied in this term. Snapshots that were waiting for it may then proceed.
  void decided(Set<PartitionId> partitions) {
    proposed.remove(partitions);
    answerSettledHolds();
  }

  /// Responds to the snapshots that are waiting to open their views. A snapshot gets its response
  /// once the partitions that it reads have finished every transaction that this coordinator has
  /// decided.
  void answerSettledHolds() {
    if (holds.isEmpty()) {
      return;
    }
    for (Hold hold : List.copyOf(holds.values())) {
      if (!hold.waiting().isEmpty() && isSettled(hold)) {
        answer(hold, new Result.Missing());
      }
    }
  }

  private boolean isSettled(Hold hold) {
    return (proposed.stream().noneMatch(hold::views)
            && state.decided().stream().map(unfinished).noneMatch(hold::views))
        || Defect.CUT_WITHOUT_HOLD.isPlanted();
  }

  private static void answer(Hold hold, Result result) {
    List<NodeCall> calls = List.copyOf(hold.waiting());
    hold.waiting().clear();
    calls.forEach(call -> call.answer(result, null));
  }

  private void release(long snapshotId) {
    Hold hold = holds.remove(snapshotId);
    if (hold == null) {
      return;
    }
    hold.expiry().timer.cancel();
    answer(hold, ENDED);
    writes.end(snapshotId);
    List<Decision> decisions = heldBack;
    heldBack = new ArrayList<>();
    decisions.forEach(each -> decide(each.partitions(), each.propose()));
  }

  /// Stops delaying commit decisions and writes for any snapshot. Called when the term has changed
  /// or the replica is closing.
  void end() {
    List.copyOf(holds.keySet()).forEach(this::release);
  }
}
