package dev.gamut.node.strategy.transaction;

import dev.gamut.base.PartitionId;
import dev.gamut.io.Loop;
import dev.gamut.model.Item;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.internal.DuplicateValue;
import dev.gamut.node.statemachine.Conclusion;
import dev.gamut.node.statemachine.RedisLocks;
import dev.gamut.node.statemachine.RowChange;
import dev.gamut.node.statemachine.TransactionLocks;
import dev.gamut.node.strategy.replica.CrossPartitionSender;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.transaction.PrepareWave.Participant;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Commits a transaction that has ranges, or a write or transaction that changes the rows of
/// synchronous indexes. It runs on the leader of the home partition. Each attempt has these steps:
///
///     documents   the partitions of the keys and ranges lock them, and vote with the items in the
///                 ranges and the rows that the writes change ([RangeChecks])
///     rows        the index partitions lock these rows and the queried ones ([RowChecks])
///     conclude    the home logs the client's request with a [Conclusion], which stores the outcome
///     finish      the other partitions apply their writes, and release their locks
///
/// A single write skips the first step, and predicts its rows from the stored item. The conclusion
/// verifies the prediction.
///
/// An attempt that meets a lock releases its own, and the next one waits in that partition's
/// [LockQueue]. Attempts queue at documents before rows, and in the order of partition IDs, so they
/// cannot deadlock. Only the conclusion is deduplicated, so retries can run on any leader.
final class VotingCommit implements VotingAttempt.Listener {
  /// The time for all attempts, excluding round trips. A participant can elect a leader within it.
  private static final long TOTAL_NANOS = 3_000_000_000L;

  /// The part of the caller's timeout that is reserved for logging and reporting the conclusion.
  private static final long CONCLUSION_NANOS = 1_000_000_000;

  /// The reservation for a range delete whose keys keep changing.
  private static final long DELETE_RESERVATION_NANOS = 1_000_000_000;

  /// The number of index partitions up to which a contended commit queues in all of them.
  private static final int QUEUED_INDEX_PARTITIONS_MAX = 8;

  static final Outcome.Aborted OUTDATED =
      Outcome.Aborted.unavailable(-1, "one of its tables was replaced or dropped");

  private final TransactionCoordinator coordinator;
  private final NodeCall call;
  private final List<NodeCall> retries = new ArrayList<>(0);
  private final List<Step> steps;
  private final long term;
  private final long ticket;
  private final long startNanos;
  private final RangeChecks ranges;
  private final RowChecks rows;
  private final Set<PartitionId> contended = new TreeSet<>();
  private final Set<PartitionId> reserved = new TreeSet<>();
  private final Loop.Timer timer;
  private final long untilNanos;

  /// The steps of single keys, by partition.
  private Map<PartitionId, List<Step>> parts;

  /// The checksum of the transaction; 0 if the home would log the request as one ordinary entry.
  private int checksum;

  private List<Integer> fingerprints = List.of();
  private VotingAttempt attempt;
  private PrepareWave documents = new PrepareWave();
  private PrepareWave indexRows = new PrepareWave();
  private int changedDeleteCount;
  private @Nullable TransactionEntry conclusion;
  private Outcome.@Nullable Aborted pendingConflict;
  private boolean isLocating;
  private boolean isLateRetry;
  private boolean isAnswered;

  VotingCommit(TransactionCoordinator coordinator, NodeCall call, List<Step> steps) {
    this.coordinator = coordinator;
    this.call = call;
    this.steps = steps;
    this.term = coordinator.log.leadingTerm();
    this.ticket = RerunTracker.ticketOf(operation(), steps);
    this.ranges = new RangeChecks(steps);
    this.rows = new RowChecks(coordinator.indexes, steps);
    this.parts = Map.of(coordinator.partition(), steps);
    this.attempt = new VotingAttempt(coordinator, this, operation(), ticket);
    ReplicaHost host = coordinator.host;
    startNanos = host.monotonicNanos();
    long latest =
        Math.max(
            startNanos + (call.deadlineNanos() - startNanos) / 2,
            call.deadlineNanos() - host.withRoundTrips(CONCLUSION_NANOS, 4));
    untilNanos = Math.min(latest, startNanos + host.withRoundTrips(TOTAL_NANOS, 48));
    timer = host.loop().schedule(untilNanos, this::timedOut);
    coordinator.voting.register(this);
  }

  OperationId operation() {
    return call.request().envelope().operation();
  }

  /// Gives this commit's response to a call too, if that is a retry of the same request.
  boolean join(NodeCall retry) {
    boolean isRetry = call.request().operation().equals(retry.request().operation());
    if (isRetry) {
      retries.add(retry);
    }
    return isRetry;
  }

  private Operation.@Nullable Write singleWrite() {
    return call.request().operation() instanceof Operation.Write write ? write : null;
  }

  /// Starts a transaction that has ranges or spans partitions.
  void start(TransactionRequest.Submitted request, TransactionId id) {
    checksum = id.request();
    isLocating = true;
    coordinator.others.locate(request, this::located);
  }

  private void located(CrossPartitionSender.Located located) {
    if (attempt.isEnded()) {
      return;
    }
    if (located.fault() != null) {
      end(located.fault(), null);
      return;
    }
    isLocating = false;
    parts = located.steps();
    fingerprints = located.fingerprints();
    if (located.isOutdated()) {
      outdated();
      return;
    }
    if (ticket != 0 && coordinator.state.hasOutcome(operation())) {
      // The log answers a late retry with the stored outcome. Another attempt would count as a
      // rerun, and could end the reservation that the real rerun needs.
      isLateRetry = true;
      logRefusal(Outcome.Aborted.COLLISION);
      return;
    }
    int[] pendingCount = {1};
    Runnable arrived =
        () -> {
          if (--pendingCount[0] == 0 && !attempt.isEnded()) {
            start();
          }
        };
    for (Step step : steps) {
      Step last = ranges.lastResultOf(step);
      if (last != null) {
        pendingCount[0]++;
        readLastResult(step, last, arrived);
      }
    }
    arrived.run();
  }

  /// Reads the last result of a query, because the query's range ends at that document's entry.
  private void readLastResult(Step query, Step last, Runnable then) {
    PartitionId partition =
        parts.entrySet().stream()
            .filter(each -> each.getValue().contains(last))
            .findFirst()
            .orElseThrow()
            .getKey();
    coordinator.others.get(
        partition,
        last.encodedKey(),
        coordinator.log.timeoutNanos(),
        (result, _) -> {
          if (result instanceof Result.Found(Item item)) {
            ranges.setLastResult(query, item.single().value());
          }
          if (result instanceof Result.Found || result instanceof Result.Missing) {
            then.run();
          } else if (!attempt.isEnded() && TransactionResults.restartAfter(result) != null) {
            outdated();
          } else if (!attempt.isEnded()) {
            attempt.later(() -> readLastResult(query, last, then));
          }
        });
  }

  /// Starts the current attempt.
  void start() {
    coordinator.voting.run(attempt.id);
    PrepareWave wave = new PrepareWave();
    documents = wave;
    indexRows = new PrepareWave();
    parts.forEach((partition, own) -> wave.at(partition).steps.addAll(own));
    ranges.addTo(wave, coordinator.host.catalog());
    rows.addTo(wave, coordinator.host.catalog());
    wave.checkSize();
    PartitionId home = coordinator.partition();
    if (singleWrite() != null && coordinator.queue.isBusy(attempt.id, wave.at(home).uses())) {
      contended.add(home);
    }
    attempt.awaitTurns(wave, contendedIn(wave), 0, this::prepareDocuments);
  }

  private List<PartitionId> contendedIn(PrepareWave wave) {
    return contended.stream().filter(wave.participants::containsKey).toList();
  }

  private void prepareDocuments() {
    List<PartitionId> partitions = new ArrayList<>(documents.participants.keySet());
    Operation.Write write = singleWrite();
    if (write != null) {
      Participant home = documents.at(coordinator.partition());
      home.steps.clear();
      if (home.ranges.isEmpty()) {
        partitions.remove(coordinator.partition());
      }
    }
    attempt.prepare(
        documents,
        partitions,
        () -> {
          if (!documents.needsRetry()
              && documents.abortReason() == null
              && ranges.updateDeletes(documents)) {
            changedDeleteCount++;
          }
          if (!mayProceed(documents)) {
            return;
          }
          if (write == null) {
            prepareRows();
          } else {
            predictRows(write);
          }
        });
  }

  private void predictRows(Operation.Write write) {
    VotingAttempt current = attempt;
    Runnable predict =
        () ->
            coordinator.voting.predict(
                write,
                changes -> {
                  if (!current.isEnded()) {
                    documents.at(coordinator.partition()).changes = changes;
                    prepareRows();
                  }
                });
    // The queue grants a turn before the previous holder's write is in the store. If that takes too
    // long, this commit's own timer responds.
    NodeCall waiter = InternalCall.of(call, (_, _) -> {});
    Operation.Get read = new Operation.Get(write.encodedKey());
    if (!coordinator
        .queue
        .reads()
        .waits(waiter, read, coordinator.host.monotonicNanos(), predict)) {
      predict.run();
    }
  }

  private void prepareRows() {
    List<RowChange> changes = new ArrayList<>();
    int stepCount = 0;
    for (Participant each : documents.participants.values()) {
      changes.addAll(each.changes);
      stepCount += each.steps.size();
    }
    PrepareWave wave = indexRows;
    Outcome.Aborted excess = RowChange.excess(changes, stepCount);
    if (excess != null) {
      refuse(excess);
      return;
    }
    ranges.addRowsTo(wave);
    rows.addRowsTo(wave, changes, documents.backfill != null);
    wave.checkSize();
    if (!contended.isEmpty() && wave.participants.size() <= QUEUED_INDEX_PARTITIONS_MAX) {
      // The previous holder of the documents may not have released its rows yet. A conflict there
      // would cost this commit its turn.
      contended.addAll(wave.participants.keySet());
    }
    VotingAttempt current = attempt;
    int[] pendingCount = {1};
    Runnable ready =
        () -> {
          if (--pendingCount[0] == 0 && !current.isEnded()) {
            commit();
          }
        };
    if (!wave.participants.isEmpty() && !attempt.prepared.contains(coordinator.partition())) {
      // A leader without a majority would leave the rows locked until the majority returns.
      pendingCount[0]++;
      coordinator.confirmLeadership.accept(ready);
    }
    attempt.awaitTurns(
        wave,
        contendedIn(wave),
        0,
        () ->
            current.prepare(
                wave,
                wave.participants.keySet(),
                () -> {
                  if (mayProceed(wave)) {
                    ready.run();
                  }
                }));
  }

  /// Returns whether a wave has succeeded. Otherwise retries or aborts the transaction.
  private boolean mayProceed(PrepareWave wave) {
    Outcome.Aborted why = wave.abortReason();
    if (wave.needsRetry()) {
      retry(attempt.lostAt != null);
    } else if (why != null) {
      refuse(why);
    }
    return why == null && !wave.needsRetry();
  }

  private void retry(boolean isDelayed) {
    VotingAttempt failed = attempt;
    replaceAttempt();
    attempt.lostAt = failed.lostAt;
    VotingAttempt next = attempt;
    Runnable start =
        () -> {
          if (!next.isEnded()) {
            next.lostAt = null;
            start();
          }
        };
    if (isDelayed) {
      next.later(start);
    } else if (changedDeleteCount > 1) {
      changedDeleteCount = 0;
      reserve(DELETE_RESERVATION_NANOS, start);
    } else {
      coordinator.host.loop().post(start);
    }
  }

  private void replaceAttempt() {
    attempt.release();
    coordinator.voting.stop(attempt.id);
    attempt = new VotingAttempt(coordinator, this, operation(), ticket);
  }

  /// Reserves the ranges and keys of the last attempt for the transaction's ticket.
  private void reserve(long nanos, Runnable then) {
    if (indexRows.participants.isEmpty()) {
      // The attempt ended at the documents, but only a query's rows can hold back inserts.
      ranges.addRowsTo(indexRows);
    }
    PrepareWave wave = new PrepareWave();
    List<PartitionId> order = new ArrayList<>();
    for (PrepareWave each : List.of(documents, indexRows)) {
      wave.participants.putAll(each.participants);
      order.addAll(each.participants.keySet());
    }
    // The first partition's reservation starts while the others are still being requested.
    attempt.awaitTurns(wave, order, coordinator.host.withRoundTrips(nanos, order.size()), then);
  }

  // The conclusion.

  private void commit() {
    Set<PartitionId> others = new TreeSet<>(attempt.prepared);
    others.remove(coordinator.partition());
    Set<PartitionId> all = new TreeSet<>(others);
    all.add(coordinator.partition());
    TransactionId id = attempt.id;
    TransactionEntry entry =
        conclude(
            List.copyOf(others),
            null,
            (result, receipt) -> {
              coordinator.hold.decided(all);
              coordinator.queue.ended(id);
              concluded(others, result, receipt);
            });
    coordinator.hold.decide(
        all,
        () -> {
          coordinator.queue.ending(id);
          coordinator.log.submit(entry);
          if (singleWrite() == null) {
            // Anything proposed from here on is applied after the conclusion.
            coordinator.queue.leave(id);
          }
        });
  }

  /// Ends the current attempt, and returns the entry that concludes it.
  private TransactionEntry conclude(
      List<PartitionId> others,
      Outcome.@Nullable Aborted refusal,
      BiConsumer<Result, @Nullable Receipt> done) {
    attempt.conclude();
    Participant home =
        documents.participants.getOrDefault(coordinator.partition(), new Participant());
    Operation operation = singleWrite();
    if (operation == null) {
      List<Step> own = checksum == 0 ? steps : refusal == null ? home.steps : List.of();
      operation =
          new Operation.OfTransaction(
              new TransactionRequest.Decide(own, List.of(), checksum, fingerprints));
    }
    List<RowChange> changes = documents.backfill == null ? home.changes : List.of();
    Conclusion decision = new Conclusion(attempt.id, term, others, changes, refusal);
    conclusion = new TransactionEntry(call, operation, decision, done);
    return conclusion;
  }

  private void concluded(Set<PartitionId> others, Result result, @Nullable Receipt receipt) {
    if (result instanceof Result.Written(Outcome.Unknown(Outcome.Cause cause))
        && !cause.isFinal()) {
      // The participants ask the next leader for the outcome.
      answer(result, null);
      return;
    }
    if (result instanceof Result.Written && coordinator.state.mayAwaitCommit(attempt.id)) {
      coordinator.queue.leave(attempt.id);
      coordinator.settled(attempt.id, others, true);
    } else if (result.equals(Conclusion.REPLAN) || result.equals(RedisLocks.LOCKED)) {
      replan(result);
      return;
    } else {
      attempt.release();
    }
    boolean isCommitted = TransactionResults.isCommitted(result);
    answer(
        forCallers(result),
        receipt != null && isCommitted ? receipt.seeingAlso(attempt.positions) : receipt);
  }

  /// Starts another attempt after a conclusion that had no effect.
  private void replan(Result result) {
    conclusion = null;
    if (coordinator.log.leadingTerm() != term || coordinator.host.monotonicNanos() >= untilNanos) {
      end(result, null);
      return;
    }
    boolean wasQueued = !contended.add(coordinator.partition());
    retry(wasQueued);
  }

  /// Hides a stored abort while a migration's target may commit a retry.
  private Result forCallers(Result result) {
    if (!(result instanceof Result.Written(Outcome.Aborted _))) {
      return result;
    }
    if (coordinator.queue.isReplaced()) {
      return ReplicaErrorResponses.REPLACED;
    }
    return coordinator.state.locks().isAllLocked() ? TransactionLocks.IN_CUTOVER : result;
  }

  /// Ends the transaction without writing anything.
  private void refuse(Outcome.Aborted why) {
    if (singleWrite() != null && DuplicateValue.parse(why.why()) == null) {
      // Nothing is stored, so that the client's retry can succeed.
      end(
          why.isCollision()
              ? TransactionLocks.LOCKED
              : Result.Refused.forNow(
                  Result.Reason.RECOVERING,
                  "an index of the table cannot be updated: " + why.why()),
          null);
      return;
    }
    replaceAttempt();
    endReservations();
    long nanos =
        why.isCollision()
            ? coordinator.voting.reruns.reservationNanos(ticket, startNanos, coordinator.host)
            : 0;
    if (nanos > 0 && coordinator.host.monotonicNanos() < untilNanos) {
      pendingConflict = why;
      reserve(nanos, () -> logRefusal(why));
    } else {
      logRefusal(why);
    }
  }

  private void logRefusal(Outcome.Aborted why) {
    coordinator.log.submit(
        conclude(List.of(), why, (result, receipt) -> concluded(Set.of(), result, receipt)));
  }

  private void timedOut() {
    if (conclusion != null || isAnswered) {
      return;
    }
    if (pendingConflict != null) {
      logRefusal(pendingConflict);
    } else if (isLocating) {
      end(TransactionResults.UNDECIDED, null);
    } else if (coordinator.state.locks().isAllLocked()) {
      end(TransactionLocks.IN_CUTOVER, null);
    } else {
      refuse(attempt.timedOut(!contended.isEmpty()));
    }
  }

  /// Makes the client refresh its catalog, because a table was replaced or dropped. A client that
  /// sends the same steps again needs an outcome.
  private void outdated() {
    if (checksum == 0 || coordinator.markOutdated(TransactionId.of(operation(), checksum))) {
      end(Result.Refused.ALTERED, null);
    } else {
      refuse(OUTDATED);
    }
  }

  @Override
  public void removed(PartitionId partition, Result.Refused reason) {
    if (pendingConflict != null) {
      logRefusal(pendingConflict);
    } else if (reason.equals(TransactionLocks.IN_CUTOVER)) {
      end(reason, null);
    } else if (indexRows.participants.containsKey(partition)) {
      // The index was dropped. The next attempt omits it, once the catalog shows that.
      retry(true);
    } else {
      outdated();
    }
  }

  @Override
  public void contended(PartitionId partition) {
    contended.add(partition);
  }

  @Override
  public void reserved(PartitionId partition) {
    reserved.add(partition);
  }

  @Override
  public long untilNanos() {
    return untilNanos;
  }

  @Override
  public long deadlineNanos() {
    return call.deadlineNanos();
  }

  /// Rejects the request because this replica has lost leadership, unless its conclusion has been
  /// submitted. The result of that entry then becomes the response.
  void abandon(Result.Refused reason) {
    if (conclusion == null) {
      end(reason, null);
    }
  }

  /// Releases the locks and responds, without a conclusion.
  private void end(Result result, @Nullable Receipt receipt) {
    attempt.release();
    answer(result, receipt);
  }

  private void answer(Result result, @Nullable Receipt receipt) {
    if (isAnswered) {
      return;
    }
    isAnswered = true;
    timer.cancel();
    coordinator.voting.stop(attempt.id);
    coordinator.voting.unregister(this);
    endReservations();
    if (ticket != 0 && !isLateRetry) {
      boolean isConflict =
          result instanceof Result.Written(Outcome.Aborted why) && why.isCollision();
      coordinator.voting.reruns.answered(ticket, isConflict, coordinator.host.monotonicNanos());
    }
    call.answer(result, receipt);
    for (NodeCall retry : retries) {
      if (conclusion != null) {
        conclusion.reportPosition(retry);
      }
      retry.answer(result, receipt);
    }
  }

  private void endReservations() {
    reserved.forEach(attempt::endReservation);
    reserved.clear();
  }
}
