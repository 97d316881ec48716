package dev.gamut.node.strategy.transaction;

import static java.time.Duration.ofMillis;
import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.io.Loop;
import dev.gamut.model.Condition;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.node.statemachine.CommitRecord;
import dev.gamut.node.statemachine.PreparedTransaction;
import dev.gamut.node.statemachine.RowChange;
import dev.gamut.node.statemachine.TransactionLocks;
import dev.gamut.node.statemachine.Transactions;
import dev.gamut.node.statemachine.Vote;
import dev.gamut.node.strategy.replica.CrossPartitionSender;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.LockedRangeReader;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.wire.ConsistentReads;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.Result;
import dev.gamut.wire.StuckTransactionLock;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.KeyUse;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Coordinates transactions on the leader of a partition. A transaction within this partition is a
/// single log entry. One that spans partitions uses two-phase commit, which the leader of its home
/// partition coordinates ([PendingTransaction]):
///
///     queue     under contention, first wait for the keys in each partition, in the order of the
///               partition ids, so that transactions cannot deadlock ([LockQueue])
///     prepare   all participants concurrently check their conditions and lock their keys
///     decide    one entry in the home's log commits or aborts; the client receives the outcome
///     finish    the participants apply or discard their writes, and release their locks
///     forget    the home deletes the commit record once all participants have finished
///
/// The decision entry alone determines the outcome. No state in this class is needed to recover it,
/// so a leader may fail at any step, and the next one finishes the decided transactions.
///
/// The leader of a participant resolves locks that remain too long by asking the home, which aborts
/// a transaction that it does not know ([OrphanedTransactionLocks]).
///
/// Ranges and the rows of synchronous indexes use a variant of this protocol ([VotingCommit]). Most
/// read-only transactions need no log entry ([RereadValidation]).
public final class TransactionCoordinator {
  private static final RarePath EARLY_RESEND = new RarePath("transaction.finish-resent");
  private static final Limit CHECK_INTERVAL_NANOS =
      new Limit("transaction.maintenance-interval", ofMillis(100), ofMillis(10), ofMillis(300));
  private static final int OUTDATED_COUNT_MAX = 10_000;

  /// How long a new leader waits before it aborts prepared transactions that it does not know, so
  /// that their clients can resend the commit request. A client first waits for the former leader
  /// until its attempt times out, by default for a second.
  private static final long RESEND_NANOS = 1_200_000_000;

  private static final Result.Refused UNFINISHED =
      Result.Refused.forNow(
          Result.Reason.RECOVERING, "other partitions have yet to finish transactions");

  private static final Result.Refused UNDECIDED =
      Result.Refused.forNow(Result.Reason.RECOVERING, "the transaction is being decided");

  private static final Result ENDED =
      new Result.Written(
          Outcome.Aborted.unavailable(-1, "an earlier attempt with this operation id has ended"));

  static final Result.Refused CLOSED =
      Result.Refused.of(
          Result.Reason.STALE_EPOCH, "the replica was closed before it decided the transaction");

  static final Result LEADER_CHANGED =
      new Result.Written(new Outcome.Unknown(Outcome.Cause.LEADER_CHANGED));

  final ReplicaHost host;
  final CrossPartitionSender others;
  final PartitionDescriptor descriptor;
  final Transactions state;
  final LockQueue queue;
  final TransactionLogSubmitter log;
  private final OrphanedTransactionLocks orphanedLocks;
  private final FinishRequests finishRequests;
  final DecisionHold hold;
  final ContendedKeys contended = new ContendedKeys();
  final SynchronousIndexes indexes = new SynchronousIndexes(this);
  final VotingCommits voting = new VotingCommits(this);
  private @Nullable LockedRangeReader ranges;

  /// The participants that did not prepare in time in their latest transaction. Later transactions
  /// that involve them get a shorter prepare timeout, so that they hold their other locks only
  /// briefly.
  final Set<PartitionId> unavailable = new TreeSet<>();

  /// The undecided transactions that this leader coordinates.
  private final Map<TransactionId, PendingTransaction> deciding = new HashMap<>();

  /// The consistent reads that this leader coordinates.
  final Map<TransactionId, LockingRead> reading = new TreeMap<>();

  /// The committed transactions that some participants have yet to finish.
  private final Map<TransactionId, Finishing> finishing = new HashMap<>();

  /// The committed transactions that all participants have finished. Their commit records are no
  /// longer needed, and are waiting to be deleted.
  private final TreeSet<TransactionId> finished = new TreeSet<>();

  /// The most recent transactions that were rejected because a migration has replaced one of their
  /// tables. Each is rejected for that reason only once.
  private final SequencedSet<TransactionId> outdated = new LinkedHashSet<>();

  Consumer<Runnable> confirmLeadership = Runnable::run;

  private boolean isForgetting;

  private Loop.@Nullable Timer timer;
  private long term;
  private long termStartNanos;
  private boolean isClosed;

  private record Finishing(Set<PartitionId> remaining, long sentNanos) {}

  /// Creates the transaction coordinator of one replica.
  ///
  /// @param queue the requests that wait for this partition's locks
  /// @param leadingTerm returns the term while the replica is the leader, and otherwise 0
  /// @param log submits an entry to the partition's log
  public TransactionCoordinator(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      Transactions state,
      LockQueue queue,
      LongSupplier leadingTerm,
      Consumer<NodeCall> log) {
    this.host = host;
    this.others = host.others();
    this.descriptor = descriptor;
    this.state = state;
    this.queue = queue;
    this.log = new TransactionLogSubmitter(host, descriptor, leadingTerm, log);
    this.orphanedLocks = new OrphanedTransactionLocks(others, state, this.log);
    this.finishRequests = new FinishRequests(host, others, this.log, this::finished);
    this.hold = new DecisionHold(host, state, this::unfinished);
  }

  /// Sets the function that runs a task once a majority has confirmed that this replica still
  /// leads. A replicated partition needs that before it proposes a commit.
  public void confirmLeadershipWith(Consumer<Runnable> confirm) {
    confirmLeadership = confirm;
  }

  /// Sets the reader of the ranges that transactions lock in this partition.
  public void readRangesWith(@Nullable LockedRangeReader reader) {
    ranges = reader;
  }

  /// Handles a transaction request on the leader.
  public void handle(NodeCall call, TransactionRequest request) {
    followLeadership();
    OperationId operation = call.request().envelope().operation();
    switch (request) {
      case TransactionRequest.Submitted submitted -> commit(call, submitted);
      case TransactionRequest.Abort(int checksum, _, _)
          when isRunning(TransactionId.of(operation, checksum)) -> {
        DefensiveBranch.ABORT_DURING_DECISION.taken();
        call.answer(UNDECIDED, null);
      }
      case TransactionRequest.Abort _ when awaitsRetries() -> call.answer(UNDECIDED, null);
      case TransactionRequest.Resolve(TransactionId attempt) when voting.isRunning(attempt) ->
          call.answer(UNDECIDED, null);
      case TransactionRequest.Resolve _ -> log.submitEnding(call);
      case TransactionRequest.DefineIndexes _ -> log.submit(call);
      case TransactionRequest.AwaitTurn turn -> {
        queue.await(
            TransactionId.of(operation, turn.request()),
            turn,
            call.deadlineNanos(),
            result -> call.answer(result, null));
        schedule();
      }
      case TransactionRequest.Prepare prepare -> prepare(call, prepare);
      case TransactionRequest.Finish(TransactionId id, boolean isCommitted) ->
          finish(call, id, isCommitted);
      case TransactionRequest.FinishAll(List<TransactionId> ids) ->
          FinishRequests.split(call, ids, (each, id) -> finish(each, id, true));
      case TransactionRequest.Release release -> {
        log.submitEnding(call);
        queue.release(release.transaction());
      }
      case TransactionRequest.Abort abort ->
          resolve(call, TransactionId.of(operation, abort.request()));
      case TransactionRequest.Close _ when state.isClosed() -> call.answer(closed(), null);
      case TransactionRequest.Close _ ->
          log.submitEnding(
              InternalCall.of(
                  call,
                  (result, _) ->
                      call.answer(result instanceof Result.Missing ? closed() : result, null)));
      case TransactionRequest.Decide _, TransactionRequest.Forget _ ->
          call.refuse(
              Result.Reason.FORBIDDEN, "only the transaction coordinator may send this request");
    }
  }

  /// Handles the arrival of a snapshot's request. If the snapshot asks to delay commit decisions,
  /// they are delayed from this moment. [#serve] executes the request later, once all acknowledged
  /// writes are applied.
  public void arrived(NodeCall call, Operation.SnapshotOperation snapshot) {
    followLeadership();
    hold.arrived(call, snapshot);
  }

  /// Submits a write to the log. If a snapshot of several partitions is opening its views, the
  /// write waits until this partition's view is open ([WritePause]).
  public void write(NodeCall call) {
    if (indexes.delays(call, () -> write(call))) {
      return;
    }
    if (!state.indexes().isEmpty() && call.request().operation() instanceof Operation.Write write) {
      Step step =
          new Step(0, descriptor.table(), write.encodedKey(), new Condition.Always(), write);
      voting.write(call, write, List.of(step));
    } else {
      hold.writes.admit(() -> log.submit(call));
    }
  }

  /// Executes a snapshot's request to delay commit decisions, open a view or resume decisions. See
  /// [ViewOpener.SnapshotBarrier].
  public void serve(
      NodeCall call, Operation.SnapshotOperation snapshot, Consumer<List<PartitionId>> view) {
    followLeadership();
    hold.serve(call, snapshot, view);
  }

  /// Returns the participants that are not known to have finished a committed transaction.
  private Collection<PartitionId> unfinished(CommitRecord transaction) {
    if (finished.contains(transaction.id())) {
      return List.of();
    }
    Finishing progress = finishing.get(transaction.id());
    return progress == null ? transaction.others() : progress.remaining();
  }

  private boolean isRunning(TransactionId id) {
    return deciding.containsKey(id) || reading.containsKey(id);
  }

  private Result closed() {
    return state.decided().isEmpty() ? new Result.Missing() : UNFINISHED;
  }

  private void prepare(NodeCall call, TransactionRequest.Prepare prepare) {
    if (indexes.delays(call, () -> prepare(call, prepare))) {
      return;
    }
    TransactionId id = TransactionId.of(call.request().envelope().operation(), prepare.request());
    List<KeyUse> keys = LockQueue.uses(prepare.steps(), prepare.ranges());
    TransactionRequest.Voting vote = prepare.voting();
    long ticket = vote == null ? 0 : vote.ticket();
    if (queue.isBusy(id, keys, ticket)) {
      boolean restarts = (prepare.attempt() != 0 || vote != null) && state.locks().isAllLocked();
      call.answer(restarts ? TransactionLocks.IN_CUTOVER : LockQueue.COLLISION, null);
      return;
    }
    queue.locking(id, keys);
    log.submit(
        new TransactionEntry(
            call,
            prepare,
            (result, receipt) -> {
              queue.locked(id);
              if (vote == null) {
                call.answer(isOfEarlierAttempt(result, prepare, id) ? ENDED : result, receipt);
              } else {
                completeVote(call, id, vote, result, receipt);
              }
            }));
  }

  /// Adds the items in the locked ranges to the vote of a successful prepare, and responds.
  private void completeVote(
      NodeCall call,
      TransactionId id,
      TransactionRequest.Voting request,
      Result result,
      @Nullable Receipt receipt) {
    boolean isReserved = queue.isReserved(request.ticket());
    if (!(result instanceof Result.Written(Outcome.Changed prepared))
        || (request.ranges().isEmpty() && !isReserved)) {
      call.answer(result, receipt);
      return;
    }
    List<RowChange> changes = Vote.of(prepared).changes();
    requireNonNull(ranges)
        .read(
            request.ranges(),
            prepared.version().time(),
            () -> state.isPrepared(id),
            matches ->
                call.answer(
                    new Vote(changes, matches, isReserved).toResult(prepared.version()), receipt),
            why -> call.answer(new Result.Written(why), null));
  }

  /// Returns whether a participant's stored result for a prepare request may belong to an earlier
  /// attempt at the transaction, which had another coordinator before a migration. That attempt's
  /// locks may have been released, so the result does not prove that the participant is prepared.
  private boolean isOfEarlierAttempt(
      Result result, TransactionRequest.Prepare prepare, TransactionId id) {
    Version written = result instanceof Result.Written(Outcome outcome) ? outcome.written() : null;
    return written != null
        && !state.isPrepared(id)
        && (!prepare.fingerprints().isEmpty() || written.dot().origin() != descriptor.origin());
  }

  /// Responds to a participant that asks whether a transaction that it has prepared has committed.
  /// The commit must be recorded for this exact [TransactionId], because a different transaction
  /// may have used the same operation ID.
  private void resolve(NodeCall call, TransactionId id) {
    log.submitEnding(
        InternalCall.of(
            call,
            (result, receipt) -> {
              boolean isCommit = result instanceof Result.Written(Outcome o) && o.written() != null;
              call.answer(isCommit && !state.mayAwaitCommit(id) ? ENDED : result, receipt);
            }));
  }

  private void finish(NodeCall call, TransactionId id, boolean isCommitted) {
    if (!isCommitted && !queue.isLocking(id) && !state.isPrepared(id)) {
      // The transaction holds no locks here; at most it is queued.
      queue.leave(id);
      call.answer(new Result.Missing(), null);
      return;
    }
    queue.ending(id);
    log.submitEnding(
        InternalCall.of(
            call,
            (result, receipt) -> {
              queue.ended(id);
              call.answer(result, receipt);
            }));
    queue.leave(id);
  }

  private void decide(NodeCall call, List<Step> steps) {
    TransactionRequest.Decide entry = new TransactionRequest.Decide(steps);
    if (state.indexes().isEmpty()) {
      write(new TransactionEntry(call, entry, call::answer));
    } else {
      voting.write(call, new Operation.OfTransaction(entry), steps);
    }
  }

  private void commit(NodeCall call, TransactionRequest.Submitted request) {
    if (isClosed) {
      call.answer(CLOSED, null);
      return;
    }
    if (ConsistentReads.includes(call.request())) {
      if (reading.values().stream().noneMatch(running -> running.join(call))) {
        new LockingRead(this, call).start(request);
      }
      return;
    }
    if (RereadValidation.appliesTo(call, request)) {
      new RereadValidation(this, call, () -> commitInLog(call, request)).start(request);
    } else {
      commitInLog(call, request);
    }
  }

  private void commitInLog(NodeCall call, TransactionRequest.Submitted request) {
    if (isClosed) {
      call.answer(CLOSED, null);
      return;
    }
    if (indexes.delays(call, () -> commitInLog(call, request))) {
      return;
    }
    List<Step> steps = request.steps();
    if (steps.stream().allMatch(this::isHere)) {
      decide(call, steps);
      return;
    }
    TransactionId id =
        identify(call.request().envelope().operation(), new TransactionRequest.Commit(steps));
    PendingTransaction before = deciding.get(id);
    if (before != null) {
      DefensiveBranch.DUPLICATE_COMMIT_JOINED.taken();
      before.join(call);
      return;
    }
    if (RangeRead.isIn(call.request().operation()) || indexes.areWrittenBy(steps)) {
      voting.commit(call, request, id);
      return;
    }
    PendingTransaction next = new PendingTransaction(this, call, id);
    deciding.put(id, next);
    others.locate(request, next::located);
  }

  /// Returns the ID of a transaction, which consists of its operation ID and a checksum of its
  /// request. If a leader of release 0.5.0 has already logged the transaction, returns the ID from
  /// that attempt, because that release's command format (1) gives another checksum.
  private TransactionId identify(OperationId operation, TransactionRequest.Commit request) {
    TransactionRequest.Commit asked = request.asAsked();
    if (asked.equals(request)) {
      return TransactionId.of(operation, request.checksum());
    }
    TransactionId present = TransactionId.of(operation, asked.checksum());
    TransactionId earlier = TransactionId.of(operation, request.checksum());
    for (TransactionId id : List.of(present, earlier)) {
      if (deciding.containsKey(id) || state.retries().hasFingerprint(operation, id.request())) {
        return id;
      }
    }
    return present;
  }

  private boolean isHere(Step step) {
    return step.range() == null
        && step.table().equals(descriptor.table())
        && descriptor.holds(step.encodedKey());
  }

  PartitionId partition() {
    return descriptor.id();
  }

  /// Returns whether to reject a transaction that addresses a table which a migration has replaced,
  /// and remembers the transaction. Only its first attempt is rejected, which makes the client
  /// refresh its catalog. Later attempts proceed, because clients up to release 0.5.0, and those
  /// that have lost a response, resend the same steps until they receive an outcome.
  boolean markOutdated(TransactionId id) {
    if (outdated.size() > OUTDATED_COUNT_MAX) {
      outdated.removeFirst();
    }
    return outdated.add(id);
  }

  boolean isClosed() {
    return isClosed;
  }

  /// Removes a transaction from those that this leader is coordinating. Returns true only for the
  /// first call, whose caller must then respond to the transaction's clients.
  boolean unregister(TransactionId id, PendingTransaction transaction) {
    return deciding.remove(id, transaction);
  }

  /// Tells the participants of a decided transaction to finish it: to apply its writes if it has
  /// committed, or else to discard them, and to release their locks.
  void settled(TransactionId id, Set<PartitionId> participants, boolean isCommitted) {
    if (isCommitted) {
      finish(id, participants);
    } else {
      TransactionRequest abort = new TransactionRequest.Finish(id, false);
      participants.forEach(
          each -> others.send(each, OperationId.NONE, abort, log.timeoutNanos(), _ -> {}));
    }
  }

  private void finish(TransactionId id, Set<PartitionId> participants) {
    finishing.put(id, new Finishing(participants, host.monotonicNanos()));
    participants.forEach(each -> finishRequests.add(each, id));
  }

  private void finished(TransactionId id, PartitionId participant, Result result) {
    Finishing progress = finishing.get(id);
    boolean isDone =
        result instanceof Result.Missing || result.equals(CrossPartitionSender.DROPPED);
    if (progress != null && (isDone || Defect.FORGET_UNFINISHED_COMMIT.isPlanted())) {
      progress.remaining().remove(participant);
      if (progress.remaining().isEmpty()) {
        finishing.remove(id);
        finished.add(id);
      }
    }
    hold.answerSettledHolds();
    schedule();
  }

  /// Reacts to newly applied entries, or to a possible change of leadership. Tells the participants
  /// of the committed transactions to finish them, schedules a check of the unfinished ones, and
  /// responds to the snapshots that were waiting for transactions that have since finished.
  public void applied() {
    finishRequests.send();
    if (!state.prepared().isEmpty() || !state.decided().isEmpty() || !queue.isEmpty()) {
      schedule();
    }
    hold.answerSettledHolds();
  }

  /// Schedules the next periodic check, which times out waiting requests and retries the steps of
  /// unfinished transactions.
  void schedule() {
    if (timer == null && !isClosed && log.leadingTerm() != 0) {
      timer =
          host.loop()
              .schedule(host.monotonicNanos() + CHECK_INTERVAL_NANOS.get(), this::checkPending);
    }
  }

  private void checkPending() {
    timer = null;
    followLeadership();
    if (isClosed || term == 0) {
      return;
    }
    long now = host.monotonicNanos();
    queue.expire();
    for (CommitRecord each : List.copyOf(state.decided())) {
      Finishing progress = finishing.get(each.id());
      if (progress != null
          && (now - progress.sentNanos() >= log.timeoutNanos() || EARLY_RESEND.isTaken())) {
        finish(each.id(), progress.remaining());
      } else if (progress == null && !finished.contains(each.id())) {
        finish(each.id(), new TreeSet<>(each.others()));
      }
    }
    if (!finished.isEmpty() && !isForgetting) {
      isForgetting = true;
      List<TransactionId> all = List.copyOf(finished);
      log.submitEnding(
          OperationId.NONE,
          new TransactionRequest.Forget(all),
          _ -> {
            isForgetting = false;
            finished.removeAll(all);
          });
    }
    orphanedLocks.resolveOverdue(now);
    applied();
  }

  /// Returns whether this leader is so new that clients may still resend it the commit requests
  /// that the former leader was handling. Until then, it does not abort an unknown transaction that
  /// a participant asks about, because the resent request could still commit it.
  private boolean awaitsRetries() {
    return term != 0
        && host.monotonicNanos() < host.withRoundTrips(termStartNanos + RESEND_NANOS, 4);
  }

  /// Discards what this coordinator knows in memory about transactions if the term has changed,
  /// because another leader may have acted on them meanwhile.
  private void followLeadership() {
    long currentTerm = log.leadingTerm();
    if (currentTerm != term) {
      term = currentTerm;
      termStartNanos = host.monotonicNanos();
      finishing.clear();
      finished.clear();
      orphanedLocks.clear();
      hold.end();
    }
  }

  /// Rejects the requests that wait for a lock, a snapshot or a participant.
  public void leadershipLost(Result.Refused error) {
    queue.leadershipLost(error);
    followLeadership();
    List.copyOf(deciding.values()).forEach(each -> each.abandon(error));
    List.copyOf(reading.values()).forEach(each -> each.end(error));
    voting.abandonAll(error);
  }

  public void runMaintenance() {
    followLeadership();
    // A retried commit can add its transaction to these collections just before its commit record
    // is deleted. Remove such leftovers.
    finishing.keySet().removeIf(id -> !state.mayAwaitCommit(id));
    finished.removeIf(id -> !state.mayAwaitCommit(id));
    queue.extendTurns(host.withRoundTrips(0, 4));
    applied();
  }

  /// Adds the long-held locks and their coordinators to the metrics.
  public void addFigures(Map<String, Long> metrics) {
    if (log.leadingTerm() == 0) {
      return;
    }
    for (PreparedTransaction each : state.prepared()) {
      long millis = host.wallMillis() - each.time().millis();
      new StuckTransactionLock(descriptor.id(), each.home(), millis).putInto(metrics);
    }
  }

  public void close() {
    isClosed = true;
    hold.end();
    if (timer != null) {
      timer.cancel();
    }
    List.copyOf(deciding.values()).forEach(each -> each.abandon(CLOSED));
    List.copyOf(reading.values()).forEach(each -> each.end(CLOSED));
    voting.abandonAll(CLOSED);
  }
}
