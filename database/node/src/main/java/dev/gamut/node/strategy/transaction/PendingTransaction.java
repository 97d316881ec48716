package dev.gamut.node.strategy.transaction;

import static dev.gamut.node.statemachine.TransactionLocks.IN_CUTOVER;
import static dev.gamut.node.strategy.transaction.TransactionResults.TOO_MANY;
import static dev.gamut.node.strategy.transaction.TransactionResults.TOO_MANY_UNFINISHED;
import static dev.gamut.node.strategy.transaction.TransactionResults.UNDECIDED;
import static dev.gamut.node.strategy.transaction.TransactionResults.isCommitted;
import static dev.gamut.node.strategy.transaction.TransactionResults.isDecidedInOtherFormat;
import static dev.gamut.node.strategy.transaction.TransactionResults.isFinal;
import static dev.gamut.node.strategy.transaction.TransactionResults.isReused;
import static dev.gamut.node.strategy.transaction.TransactionResults.rejected;
import static dev.gamut.node.strategy.transaction.TransactionResults.restartAfter;
import static dev.gamut.node.strategy.transaction.TransactionResults.unprepared;
import static java.time.Duration.ofMillis;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.io.Loop;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.TableId;
import dev.gamut.node.statemachine.RedisLocks;
import dev.gamut.node.strategy.replica.CrossPartitionSender;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.KeyUse;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs two-phase commit for one multi-partition transaction on its coordinator, the leader of its
/// home partition.
///
/// Without contention, all participants prepare concurrently. If its keys are contended, the
/// transaction first waits for its turn in each partition ([LockQueue]), in partition ID order.
/// Transactions therefore cannot deadlock, and none locks a key before it can lock all of them.
final class PendingTransaction {
  /// The timeout of one attempt to prepare a participant.
  private static final long PREPARE_NANOS = 700_000_000;

  /// The total time for all attempts to prepare the participants. It is long enough for a
  /// participant to elect a new leader.
  private static final long FAILOVER_NANOS = 3_000_000_000L;

  /// The part of the caller's timeout that is reserved for logging and reporting the decision.
  private static final long DECISION_NANOS = 1_000_000_000;

  private static final Limit RETRY_NANOS =
      new Limit("transaction.retry-delay", ofMillis(20), ofMillis(5), ofMillis(200));

  private final TransactionCoordinator coordinator;
  private final List<NodeCall> callers = new ArrayList<>();
  private final NodeCall first;
  private final TransactionId id;
  private final CommitAttempt attempt;
  private SortedMap<PartitionId, List<Step>> parts = new TreeMap<>();
  private List<Integer> fingerprints = List.of();
  private Outcome.@Nullable Aborted abortReason;

  /// The deadline of the transaction's current phase (waiting for keys, or preparing). It is early
  /// enough to report an abort before the client times out.
  private long untilNanos;

  /// The participants that have not responded to the prepare request.
  private final Set<PartitionId> awaited = new TreeSet<>();

  /// The latest error that each participant has returned for this transaction. It explains the
  /// abort if the participant does not prepare in time.
  private final Map<PartitionId, Result.Refused> lastErrors = new HashMap<>();

  /// The log position at which each participant locked its keys. These are added to the client's
  /// session token, because a replica that has applied such a position cannot return a value from
  /// before the transaction.
  private SessionMark locked = SessionMark.NONE;

  /// The error that makes the client send the transaction again; null if no participant requires
  /// that. It is ignored if another participant aborts the transaction.
  private Result.@Nullable Refused restartReason;

  private boolean isOutdated;
  private boolean isAwaitingTurns;
  private boolean isBlockedByCutover;
  private boolean isAbandoned;
  private Loop.@Nullable Timer prepareTimer;
  private @Nullable TransactionEntry decision;

  PendingTransaction(TransactionCoordinator coordinator, NodeCall call, TransactionId id) {
    this.coordinator = coordinator;
    this.first = call;
    this.id = id;
    this.attempt = new CommitAttempt(coordinator, id);
    callers.add(call);
  }

  void join(NodeCall call) {
    callers.add(call);
  }

  private long halfwayToDeadline() {
    long now = coordinator.host.monotonicNanos();
    return now + (first.deadlineNanos() - now) / 2;
  }

  private OperationId operation() {
    return first.request().envelope().operation();
  }

  void located(CrossPartitionSender.Located located) {
    if (isAbandoned) {
      return;
    }
    if (located.fault() != null) {
      end(located.fault(), null);
      return;
    }
    isOutdated = located.isOutdated();
    if (isOutdated && coordinator.markOutdated(id)) {
      // A migration has replaced one of the tables. The client fetches the catalog from this node,
      // and starts again with the same ID.
      end(Result.Refused.ALTERED, null);
      return;
    }
    parts = located.steps();
    fingerprints = located.fingerprints();
    if (coordinator
        .state
        .retries()
        .isReused(operation(), new Operation.OfTransaction(abortFor(Outcome.Aborted.REUSED)))) {
      // The operation ID belongs to another transaction. Do not prepare, because participants would
      // store an outcome under that ID. Logging an abort confirms the reuse.
      abort(Outcome.Aborted.REUSED);
      return;
    }
    List<KeyUse> own = LockQueue.keys(parts.getOrDefault(coordinator.partition(), List.of()));
    boolean isContended =
        coordinator.contended.containsAny(parts.values(), coordinator.host.monotonicNanos());
    isContended = isContended || coordinator.queue.isBusy(id, own);
    if (isContended || !located.inCutover().isEmpty()) {
      untilNanos = halfwayToDeadline();
      isAwaitingTurns = true;
      isBlockedByCutover =
          !located.inCutover().isEmpty() || coordinator.state.locks().isAllLocked();
      awaitTurns(List.copyOf(isContended ? parts.keySet() : located.inCutover()));
    } else {
      prepareAll();
    }
  }

  private void recordConflict() {
    // Mark the keys as contended for some extra round trips, because the retry of a distant client
    // arrives later.
    coordinator.contended.add(
        parts.values(), coordinator.host.withRoundTrips(coordinator.host.monotonicNanos(), 4));
  }

  // Queue phase.

  private void awaitTurns(List<PartitionId> left) {
    if (!isAwaitingTurns) {
      return;
    }
    if (left.isEmpty()) {
      isAwaitingTurns = false;
      prepareAll();
      return;
    }
    PartitionId next = left.getFirst();
    long now = coordinator.host.monotonicNanos();
    if (now >= untilNanos) {
      stopWaiting(abortAsUnavailable(next));
      return;
    }
    List<Step> steps = parts.getOrDefault(next, List.of());
    if (next.equals(coordinator.partition())) {
      coordinator.queue.await(
          id, LockQueue.keys(steps), untilNanos, result -> onTurnResponse(left, result));
      coordinator.schedule();
    } else {
      coordinator.others.send(
          next,
          operation(),
          attempt.awaitTurn(next, steps),
          untilNanos - now,
          result -> onTurnResponse(left, result));
    }
  }

  private void onTurnResponse(List<PartitionId> left, Result result) {
    if (!isAwaitingTurns) {
      return;
    }
    Result.Refused reason = restartAfter(result);
    if (reason != null && mayRestart(left.getFirst())) {
      restart(reason);
    } else if (result.equals(LockQueue.COLLISION)) {
      recordConflict();
      stopWaiting(Outcome.Aborted.COLLISION);
    } else if (result.equals(LockQueue.GRANTED) || result.equals(LockQueue.GRANTED_AFTER_WAIT)) {
      if (result.equals(LockQueue.GRANTED_AFTER_WAIT)) {
        recordConflict();
      }
      awaitTurns(left.subList(1, left.size()));
    } else if (result instanceof Result.Refused refused && isFinal(refused)) {
      abort(rejected(refused));
    } else if (result.equals(ReplicaErrorResponses.REPLACED)) {
      // A replaced table stays locked, so waiting would only use up the caller's time.
      recordError(left.getFirst(), result);
      abort(abortAsUnavailable(left.getFirst()));
    } else {
      recordError(left.getFirst(), result);
      coordinator
          .host
          .loop()
          .schedule(coordinator.host.monotonicNanos() + RETRY_NANOS.get(), () -> awaitTurns(left));
    }
  }

  private boolean mayRestart(PartitionId removed) {
    return !isOutdated
        && !hasOutcome()
        && attempt.canRestart(holder -> tableOf(holder).equals(tableOf(removed)));
  }

  private boolean hasOutcome() {
    return Stream.concat(Stream.of(id.request()), fingerprints.stream())
        .anyMatch(each -> coordinator.state.retries().hasFingerprint(operation(), each));
  }

  /// Releases this attempt's locks and responds with an error that makes the client send the
  /// transaction again. No abort is stored, so that a retry with the same operation ID can commit.
  private void restart(Result.Refused abortCause) {
    isAwaitingTurns = false;
    decision = null;
    coordinator.queue.leave(id);
    attempt.restart(() -> end(abortCause, null));
  }

  private TableId tableOf(PartitionId partition) {
    return parts.getOrDefault(partition, List.of()).getFirst().table();
  }

  /// Ends a transaction that could not reserve its keys, normally by aborting it. If a migration's
  /// cutover has locked the table, the client is told to retry instead. No abort is stored then, so
  /// that the retry can commit if the cutover fails.
  private void stopWaiting(Outcome.Aborted abortCause) {
    if ((isBlockedByCutover || coordinator.state.locks().isAllLocked()) && !hasOutcome()) {
      restart(IN_CUTOVER);
    } else {
      abort(abortCause);
    }
  }

  // Prepare phase.

  private void prepareAll() {
    // Keys in the other partitions stay locked while a participant is retried, so allow time for
    // only one attempt if a participant was also unavailable for its previous transaction.
    boolean isOutage = !Collections.disjoint(coordinator.unavailable, parts.keySet());
    long budgetNanos = isOutage ? PREPARE_NANOS : FAILOVER_NANOS;
    untilNanos =
        Math.min(
            coordinator.host.monotonicNanos()
                + coordinator.host.withRoundTrips(budgetNanos, isOutage ? 6 : 12),
            Math.max(
                halfwayToDeadline(),
                first.deadlineNanos() - coordinator.host.withRoundTrips(DECISION_NANOS, 4)));
    awaited.addAll(parts.keySet());
    // A participant on this node can exceed its timeout while it waits for all required replicas.
    prepareTimer = coordinator.host.loop().schedule(untilNanos, this::onPrepareTimeout);
    parts.forEach(
        (partition, steps) -> {
          if (partition.equals(coordinator.partition())) {
            answered(partition, null);
          } else {
            prepare(partition, attempt.prepare(partition, steps, fingerprints));
          }
        });
  }

  private void onPrepareTimeout() {
    DefensiveBranch.PREPARE_TIMED_OUT.taken();
    coordinator.unavailable.addAll(awaited);
    List.copyOf(awaited).forEach(each -> answered(each, abortAsUnavailable(each)));
  }

  private void prepare(PartitionId partition, TransactionRequest.Prepare request) {
    long left = untilNanos - coordinator.host.monotonicNanos();
    if (left <= 0 || isAbandoned) {
      answered(partition, abortAsUnavailable(partition));
      return;
    }
    long timeout = Math.min(left, coordinator.host.withRoundTrips(PREPARE_NANOS, 6));
    coordinator.others.send(
        partition, operation(), request, timeout, result -> prepared(partition, request, result));
  }

  private void prepared(PartitionId partition, TransactionRequest.Prepare request, Result result) {
    attempt.releaseIfEnded(partition);
    Result.Refused reason = restartAfter(result);
    if (reason != null) {
      restartReason = reason;
      recordError(partition, result);
      answered(partition, mayRestart(partition) ? null : abortAsUnavailable(partition));
      return;
    }
    switch (result) {
      case Result.Written(Outcome.Aborted abortCause) -> answered(partition, abortCause);
      case Result.Written(Outcome.Applied(Version version)) -> {
        locked = locked.and(version.dot());
        answered(partition, null);
      }
      case Result.Written(Outcome outcome) when outcome.written() != null ->
          answered(partition, null);
      case Result.Written(Outcome.Unknown(Outcome.Cause cause)) when cause.isFinal() ->
          answered(partition, unprepared(cause));
      case Result.Refused refused when isFinal(refused) ->
          answered(partition, isReused(refused) ? Outcome.Aborted.REUSED : rejected(refused));
      case Result.Refused refused when refused.equals(RedisLocks.LOCKED) && yieldsTo(partition) ->
          answered(partition, Outcome.Aborted.COLLISION);
      default -> {
        recordError(partition, result);
        coordinator
            .host
            .loop()
            .schedule(
                coordinator.host.monotonicNanos() + RETRY_NANOS.get(),
                () -> prepare(partition, request));
      }
    }
  }

  /// Returns whether this transaction must abort, instead of waiting, when it finds `participant`
  /// locked by a Redis command. This applies only if the transaction itself belongs to a large
  /// Redis command, which already holds locks. To prevent deadlocks, it waits only for partitions
  /// with a higher ID than its coordinator's.
  private boolean yieldsTo(PartitionId participant) {
    return participant.compareTo(coordinator.partition()) < 0
        && RedisItems.advancesCommit(parts.getOrDefault(coordinator.partition(), List.of()));
  }

  private void recordError(PartitionId partition, Result result) {
    if (result instanceof Result.Refused refused && refused.reason() != Result.Reason.TOO_LATE) {
      lastErrors.put(partition, refused);
    }
  }

  private Outcome.Aborted abortAsUnavailable(PartitionId partition) {
    return TransactionResults.missing(
        partition, parts.getOrDefault(partition, List.of()), lastErrors.get(partition));
  }

  /// Records a participant's response to the prepare request. After the last response, commits,
  /// aborts or restarts the transaction.
  ///
  /// @param abortCause why the participant aborts the transaction; null if it does not
  private void answered(PartitionId partition, Outcome.@Nullable Aborted abortCause) {
    if (!awaited.remove(partition)) {
      return;
    }
    if (abortCause == null) {
      coordinator.unavailable.remove(partition);
    } else if (abortCause.isCollision()) {
      recordConflict();
    }
    if (abortReason == null || (abortCause != null && abortCause.isCollision())) {
      abortReason = abortCause == null ? abortReason : abortCause;
    }
    if (awaited.isEmpty()) {
      if (prepareTimer != null) {
        prepareTimer.cancel();
      }
      if (abortReason != null) {
        abort(abortReason);
      } else if (restartReason != null) {
        restart(restartReason);
      } else {
        attempt.commit(this::decide);
      }
    }
  }

  // Decision phase.

  private void decide() {
    List<PartitionId> participants = new ArrayList<>(parts.keySet());
    participants.remove(coordinator.partition());
    List<Step> own = parts.getOrDefault(coordinator.partition(), List.of());
    TransactionEntry next =
        new TransactionEntry(
            first,
            new TransactionRequest.Decide(own, participants, id.request(), fingerprints),
            this::decided);
    decision = next;
    coordinator.hold.decide(
        parts.keySet(),
        () -> {
          coordinator.log.submit(next);
          // Anything proposed from here on is applied after the decision.
          coordinator.queue.leave(id);
        });
  }

  private void decided(Result result, @Nullable Receipt receipt) {
    coordinator.hold.decided(parts.keySet());
    Result.Refused reason = restartAfter(result);
    if (reason != null && attempt.canRestart(_ -> false)) {
      restart(reason);
    } else if (result instanceof Result.Refused refused && !isReused(result)) {
      abort(Outcome.Aborted.unavailable(-1, refused.message()));
    } else if (TOO_MANY.equals(result)) {
      // This outcome is not stored. Without an abort, a retry could commit after the participants
      // had rolled back.
      abort(TOO_MANY_UNFINISHED);
    } else {
      if (result.equals(LockQueue.COLLISION)) {
        recordConflict();
      }
      settled(
          result, receipt != null && isCommitted(result) ? receipt.seeingAlso(locked) : receipt);
    }
  }

  /// Proposes to abort the transaction in the coordinator's log. The client receives the result of
  /// that entry, which can be a commit, because an earlier leader may already have committed the
  /// transaction.
  private void abort(Outcome.Aborted abortCause) {
    isAwaitingTurns = false;
    coordinator.queue.leave(id);
    coordinator.log.submitEnding(
        operation(),
        abortFor(abortCause),
        result -> {
          if (result instanceof Result.Refused
              ? !isReused(result)
              : result.equals(TransactionCoordinator.LEADER_CHANGED)) {
            // This attempt cannot commit, but a retry can, so the participants must not abort.
            attempt.release();
            end(coordinator.isClosed() ? TransactionCoordinator.CLOSED : UNDECIDED, null);
          } else {
            settled(result, null);
          }
        });
  }

  private TransactionRequest abortFor(Outcome.Aborted abortCause) {
    return new TransactionRequest.Abort(id.request(), abortCause, fingerprints);
  }

  private void settled(Result result, @Nullable Receipt receipt) {
    end(forCallers(result), receipt);
    boolean isOpen =
        result instanceof Result.Written(Outcome.Unknown(Outcome.Cause cause)) && !cause.isFinal();
    if (isOpen) {
      // The outcome is unknown, so do not notify the participants. They will query the coordinator.
      return;
    }
    TreeSet<PartitionId> participants = new TreeSet<>(parts.keySet());
    participants.remove(coordinator.partition());
    // A stored outcome may be that of an earlier attempt, with other participants.
    coordinator.settled(
        id, participants, isCommitted(result) && coordinator.state.mayAwaitCommit(id));
  }

  /// Returns the result to send to the clients that wait for this transaction. If a retry with the
  /// same operation ID could have another outcome, for example because of a migration, returns an
  /// error instead, which makes them retry.
  private Result forCallers(Result result) {
    if (isReused(result)
        && isDecidedInOtherFormat(first.request(), id, coordinator.state.retries())) {
      // The next retry adopts the id of the stored outcome, and receives that outcome.
      return TransactionCoordinator.LEADER_CHANGED;
    }
    if (!(result instanceof Result.Written(Outcome.Aborted _))) {
      return result;
    }
    // The migration's target may have copied the outcomes before this abort, and may commit another
    // attempt, or have done so. If the cutover is canceled, the retry receives the stored abort.
    if (coordinator.queue.isReplaced()) {
      return ReplicaErrorResponses.REPLACED;
    }
    return coordinator.state.locks().isAllLocked() ? IN_CUTOVER : result;
  }

  /// Rejects this transaction because its coordinator has lost leadership, and releases its locks.
  /// It never continues afterward, even in a later term. Does nothing if a decision has already
  /// been submitted to the log, because the result of that entry becomes the response.
  void abandon(Result.Refused abortCause) {
    if (decision != null) {
      return;
    }
    isAbandoned = true;
    attempt.release();
    isAwaitingTurns = false;
    awaited.clear();
    if (prepareTimer != null) {
      prepareTimer.cancel();
    }
    end(abortCause, null);
  }

  void end(Result result, @Nullable Receipt receipt) {
    if (coordinator.unregister(id, this)) {
      if (decision != null) {
        callers.subList(1, callers.size()).forEach(decision::reportPosition);
      }
      callers.forEach(call -> call.answer(result, receipt));
    }
  }
}
