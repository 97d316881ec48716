package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.node.apply.TransactionEvaluation;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Applies the transaction steps in a partition's log, see [TransactionRequest].
///
/// Two kinds of records are replicated state, which is stored and included in snapshots. A
/// [PreparedTransaction] record holds its locks until the coordinator has decided. A [CommitRecord]
/// remains at the coordinator until all participants have finished. The outcome of a transaction is
/// stored under its operation id, like that of any other write.
///
/// A transaction is evaluated once, against the items at that time. The new values are stored, and
/// written when it finishes. That cannot fail, because the locks have prevented conflicting
/// changes.
///
/// The records are named `transaction/p` and `transaction/d`, followed by the client, sequence and
/// checksum in hexadecimal. The record `transactions` is 1 once the log contains a command of
/// format 6, and permanently 2 once the table is dropped.
public final class Transactions {
  private static final String PREPARED = "transaction/p";
  private static final String DECIDED = "transaction/d";

  /// The name of the state record that shows that all nodes support command format 6. It exists
  /// once the log has such a command ([Command#hasRevisedRules]). It contains [#OPEN], or [#CLOSED]
  /// once the table is dropped.
  private static final String KNOWN = "transactions";

  private static final int OPEN = 1;
  private static final int CLOSED = 2;

  private final PartitionDescriptor descriptor;
  private final TransactionSteps steps;
  private final DeduplicationTable outcomes;
  private final RetryMatcher retries;
  private final PartitionFencingTokens fences;
  private final ReplicaLimits limits;
  private final RecentRemovals removals;
  private final Format1Transactions format1;
  private final IndexDefinitions indexes;
  private final TransactionLocks locks = new TransactionLocks();
  private final TreeMap<TransactionId, PreparedTransaction> prepared = new TreeMap<>();
  private final TreeMap<TransactionId, CommitRecord> decided = new TreeMap<>();
  private boolean isFormatKnown;
  private boolean isClosed;
  private boolean isLoading;

  Transactions(
      PartitionDescriptor descriptor,
      AppliedItems items,
      ItemWriter writer,
      DeduplicationTable outcomes,
      PartitionFencingTokens fences,
      ReplicaLimits limits) {
    this.descriptor = descriptor;
    this.outcomes = outcomes;
    this.retries = new RetryMatcher(descriptor, outcomes);
    this.fences = fences;
    this.limits = limits;
    this.removals = writer.watch().recent;
    this.format1 = new Format1Transactions(writer);
    this.indexes = new IndexDefinitions(descriptor);
    this.steps = new TransactionSteps(items, writer, limits, format1, indexes);
  }

  public IndexDefinitions indexes() {
    return indexes;
  }

  /// Returns whether an outcome is stored under an operation ID.
  public boolean hasOutcome(OperationId operation) {
    return outcomes.stored(operation) != null;
  }

  /// Releases the locks of the attempt that an entry concludes, before the entry is executed.
  void release(Conclusion conclusion, LogEntry entry, Store.Batch batch) {
    if (prepared.containsKey(conclusion.attempt())) {
      finish(conclusion.attempt(), false, entry, batch, _ -> {});
    }
  }

  /// Returns why an entry cannot conclude its attempt, or null.
  Result.@Nullable Refused refusal(Conclusion conclusion, LogEntry entry) {
    if (isClosed || locks.isAllLocked()) {
      return isClosed ? Result.Refused.ALTERED : TransactionLocks.IN_CUTOVER;
    }
    return conclusion.term() == entry.term() ? null : Conclusion.REPLAN;
  }

  /// Records that the attempt which a command concludes, if any, has committed.
  void recordCommit(Command command, Version version, Store.Batch batch) {
    Conclusion conclusion = command.conclusion();
    if (conclusion != null && !conclusion.others().isEmpty()) {
      record(new CommitRecord(conclusion.attempt(), version, conclusion.others()), batch);
    }
  }

  private void record(CommitRecord record, Store.Batch batch) {
    boolean isNew = decided.put(record.id(), record) == null;
    store(key(DECIDED, record.id()), record.encode(), isNew, batch);
  }

  /// Stores a record. Most are deleted again before the store's buffer is written, and a new one
  /// then costs the store nothing.
  private static void store(Bytes key, Bytes record, boolean isNew, Store.Batch batch) {
    if (isNew) {
      batch.insert(key, record);
    } else {
      batch.put(key, record);
    }
  }

  /// Returns the recently removed keys, by which a reader detects that a missing key was created
  /// and deleted again.
  public RecentRemovals removals() {
    return removals;
  }

  public TransactionLocks locks() {
    return locks;
  }

  /// Returns the outcome of a command's transaction if it has committed, and some participants have
  /// yet to finish it. Such a transaction must be reported as committed, even if its client's
  /// stored outcomes have been dropped.
  ///
  /// @param otherwise the result if there is no such transaction
  Outcome committed(Command command, Outcome otherwise) {
    CommitRecord record = decided.get(idOf(command));
    return record == null ? otherwise : new Outcome.Applied(record.version());
  }

  public RetryMatcher retries() {
    return retries;
  }

  /// Returns whether a participant may still be waiting to learn that this transaction has
  /// committed. Returns false if it was not committed here, or if all participants have finished
  /// it.
  public boolean mayAwaitCommit(TransactionId id) {
    return isLoading || decided.containsKey(id) || Defect.COMMIT_BY_INHERITED_OUTCOME.isPlanted();
  }

  private static TransactionId idOf(Command command) {
    return command.operation() instanceof Operation.OfTransaction(TransactionRequest request)
        ? TransactionId.of(command.id(), request.request())
        : TransactionId.of(command.id(), 0);
  }

  /// Returns whether this partition's log shows that every node supports command format 6, which
  /// revised the rules for transactions. It does once it has a command that uses those rules
  /// ([Command#hasRevisedRules]).
  public boolean isFormatKnown() {
    return isFormatKnown;
  }

  /// Records that all nodes support command format 6, if the command that is being applied shows
  /// this.
  void recordFormat(Command command, Store.Batch batch) {
    if (command.hasRevisedRules() && !isFormatKnown) {
      isFormatKnown = true;
      batch.put(StoreKeys.state(descriptor, KNOWN), new ByteWriter(1).u8(OPEN).take());
    }
  }

  /// Called before `command` is applied. If it is another commit attempt at a transaction that is
  /// already prepared here, revokes the first attempt's right to release the locks without a
  /// decision. The second attempt reuses the stored result of that prepare, so it relies on those
  /// locks too.
  void pinPrepared(Command command, Store.Batch batch) {
    if (prepared.isEmpty() || !(command.operation() instanceof Operation.OfTransaction(var step))) {
      return;
    }
    long attempt = step instanceof TransactionRequest.Prepare prepare ? prepare.attempt() : 0;
    TransactionId first = TransactionId.of(command.id(), Integer.MIN_VALUE);
    TransactionId last = TransactionId.of(command.id(), Integer.MAX_VALUE);
    for (var each : prepared.subMap(first, true, last, true).entrySet()) {
      if (each.getValue().attempt() != 0 && each.getValue().attempt() != attempt) {
        each.setValue(each.getValue().pinned());
        batch.put(key(PREPARED, each.getKey()), each.getValue().encode());
      }
    }
  }

  /// Returns whether the partition accepts no further prepares or commit decisions, because its
  /// table was dropped.
  public boolean isClosed() {
    return isClosed;
  }

  /// Returns the transactions that are prepared here and await their coordinator's decision.
  public Collection<PreparedTransaction> prepared() {
    return prepared.values();
  }

  public boolean isPrepared(TransactionId transaction) {
    return prepared.containsKey(transaction);
  }

  /// Returns a prepared transaction with its new values. Returns null if it is not prepared, or was
  /// prepared in command format 1, which computes them when it finishes.
  public @Nullable PreparedTransaction evaluated(TransactionId transaction) {
    return format1.has(transaction) ? null : prepared.get(transaction);
  }

  /// Returns the transactions that were committed here and that participants may have yet to
  /// finish.
  public Collection<CommitRecord> decided() {
    return decided.values();
  }

  /// Applies a transaction step. For a prepare or a decision, the caller must have checked that no
  /// outcome is stored yet.
  void apply(Command command, LogEntry entry, Store.Batch batch, StateMachine.Done done) {
    if (!(command.operation() instanceof Operation.OfTransaction(TransactionRequest request))) {
      throw Invariant.unreachable("nothing of a transaction: " + command);
    }
    if ((isClosed || locks.isAllLocked()) && command.isRestartable()) {
      done.result(isClosed ? Result.Refused.ALTERED : TransactionLocks.IN_CUTOVER);
      return;
    }
    switch (request) {
      case TransactionRequest.Close _ -> {
        // The stored record means both that the format is known and that the partition is closed.
        // Unless both flags are set, recordFormat would later overwrite it, and a restart would
        // reopen the partition.
        isFormatKnown = true;
        isClosed = true;
        batch.put(StoreKeys.state(descriptor, KNOWN), new ByteWriter(1).u8(CLOSED).take());
        done.result(new Result.Missing());
      }
      case TransactionRequest.Prepare _ when isClosed ->
          done.result(new Result.Written(Outcome.Aborted.DROPPED));
      case TransactionRequest.Decide _ when isClosed ->
          settle(Outcome.Aborted.DROPPED, command, entry, done);
      case TransactionRequest.Prepare prepare -> prepare(prepare, command, entry, batch, done);
      case TransactionRequest.Decide decide -> decide(decide, command, entry, batch, done);
      case TransactionRequest.Abort(_, Outcome.Aborted why, _) ->
          done.result(abort(why, command, entry));
      case TransactionRequest.Finish(TransactionId transaction, boolean isCommitted) ->
          finish(transaction, isCommitted, entry, batch, done);
      case TransactionRequest.FinishAll(List<TransactionId> transactions) ->
          finishAll(transactions.iterator(), entry, batch, done);
      case TransactionRequest.Release release -> undoPrepare(release, entry, batch, done);
      case TransactionRequest.Forget(List<TransactionId> transactions) -> {
        for (TransactionId each : transactions) {
          if (decided.remove(each) != null) {
            batch.delete(key(DECIDED, each));
          }
        }
        done.result(new Result.Missing());
      }
      case TransactionRequest.Resolve(TransactionId attempt) -> done.result(resolve(attempt));
      case TransactionRequest.DefineIndexes definitions -> {
        indexes.define(definitions, batch);
        done.result(new Result.Missing());
      }
      case TransactionRequest.Submitted _, TransactionRequest.AwaitTurn _ ->
          throw Invariant.unreachable("no entry of a log: " + request);
    }
  }

  private void undoPrepare(
      TransactionRequest.Release release,
      LogEntry entry,
      Store.Batch batch,
      StateMachine.Done done) {
    PreparedTransaction known = prepared.get(release.transaction());
    if (known == null || release.attempt() == 0 || known.attempt() != release.attempt()) {
      done.result(new Result.Missing());
    } else {
      outcomes.forget(known.operation());
      finish(release.transaction(), false, entry, batch, done);
    }
  }

  private Result resolve(TransactionId attempt) {
    CommitRecord record = decided.get(attempt);
    return new Result.Written(
        record == null ? Outcome.Aborted.COLLISION : new Outcome.Applied(record.version()));
  }

  /// Returns the encoded keys of the items that applying a request will probably read.
  List<Bytes> itemsToRead(TransactionRequest request, Command command) {
    return steps.itemsToRead(request, command, prepared);
  }

  private void prepare(
      TransactionRequest.Prepare request,
      Command command,
      LogEntry entry,
      Store.Batch batch,
      StateMachine.Done done) {
    List<Step> steps = request.steps();
    Outcome.Aborted fault =
        isBlocked(request, command, entry) ? Outcome.Aborted.COLLISION : fenced(steps, batch);
    if (fault != null) {
      done.result(new Result.Written(fault));
      return;
    }
    List<RowChange> rows = new ArrayList<>(0);
    this.steps.judge(
        steps,
        command,
        version(entry),
        batch,
        rows,
        judgement -> {
          Outcome.Aborted abort = faultOfPrepare(judgement, rows, command);
          if (abort != null) {
            done.result(new Result.Written(abort));
            return;
          }
          storePrepared(request, judgement, command, entry, batch);
          Version version = version(entry);
          if (command.isVoting()) {
            done.result(new Vote(rows, List.of(), false).toResult(version));
            return;
          }
          if (!Defect.FORGET_WHAT_WAS_PREPARED.isPlanted()) {
            // Without a timestamp, this outcome never replaces the coordinator's decision when a
            // migration merges them, see MigratedWriteOutcome.
            Version stored =
                command.isUntimedPrepare() ? new Version(HybridTime.ZERO, version.dot()) : version;
            outcomes.remember(
                command.id(), new Outcome.Applied(stored), retries.fingerprint(command, entry));
          }
          done.result(new Result.Written(new Outcome.Applied(version)));
        });
  }

  /// Returns whether a prepare must be retried, because of a lock or an index that is not defined
  /// here yet.
  private boolean isBlocked(TransactionRequest.Prepare request, Command command, LogEntry entry) {
    if (command.isVoting()) {
      TableId backfill = TransactionSteps.backfillOf(command);
      Set<TransactionId> writers = new TreeSet<>();
      request.ranges().forEach(range -> locks.addWriters(range, writers));
      if (!writers.isEmpty()
          || prepared.containsKey(idOf(command))
          || (backfill != null && !indexes.contains(backfill))) {
        return true;
      }
    }
    return isLocked(request.steps(), command, entry);
  }

  private Outcome.@Nullable Aborted faultOfPrepare(
      TransactionEvaluation judgement, List<RowChange> rows, Command command) {
    if (judgement.fault() != null) {
      return judgement.fault();
    }
    // A coordinator that requests no vote has yet to learn of the index.
    if (writesLockedRange(judgement) || (!rows.isEmpty() && !command.isVoting())) {
      return Outcome.Aborted.COLLISION;
    }
    int keyCount = rows.isEmpty() ? 0 : judgement.steps().size();
    return TransactionSteps.backfillOf(command) == null
        ? indexes.fault(rows, keyCount)
        : RowChange.excess(rows, keyCount);
  }

  private boolean writesLockedRange(TransactionEvaluation judgement) {
    return locks.hasRanges()
        && judgement.steps().stream()
            .anyMatch(
                step -> step.isWritten() && locks.isInLockedRange(step.encodedKey(), step.next()));
  }

  private void storePrepared(
      TransactionRequest.Prepare request,
      TransactionEvaluation judgement,
      Command command,
      LogEntry entry,
      Store.Batch batch) {
    PreparedTransaction next =
        new PreparedTransaction(
            command.id(),
            entry.time(),
            request.home(),
            request.request(),
            steps.replacedBytes(judgement, command),
            judgement.steps(),
            request.attempt(),
            request.voting() == null ? null : request.ranges());
    Bytes record =
        command.isRevisedTransaction()
            ? next.encode()
            : format1.prepare(command.id(), entry.time(), request);
    store(key(PREPARED, next.id()), record, !prepared.containsKey(next.id()), batch);
    add(
        command.isRevisedTransaction()
            ? next
            : Format1Transactions.locking(command.id(), entry.time(), request));
  }

  private void add(PreparedTransaction next) {
    prepared.put(next.id(), next);
    locks.lock(next.id(), next.steps(), next.replacedBytes() > limits.replacedBytes());
    if (next.ranges() != null) {
      locks.lockRanges(next.id(), next.ranges());
    }
  }

  private void decide(
      TransactionRequest.Decide request,
      Command command,
      LogEntry entry,
      Store.Batch batch,
      StateMachine.Done done) {
    List<Step> steps = request.steps();
    Conclusion conclusion = command.conclusion();
    if (conclusion != null && conclusion.refusal() != null) {
      settle(conclusion.refusal(), command, entry, done);
      return;
    }
    if (isLocked(steps, command, entry)) {
      defer(request, TransactionLocks.LOCKED, command, entry, done);
      return;
    }
    Outcome.Aborted stale = fenced(steps, batch);
    if (stale != null) {
      settle(stale, command, entry, done);
      return;
    }
    List<RowChange> rows = new ArrayList<>(0);
    Version version = version(entry);
    this.steps.judge(
        steps,
        command,
        version,
        batch,
        rows,
        judgement -> {
          Outcome.Aborted fault =
              judgement.fault() == null ? indexes.fault(rows, steps.size()) : judgement.fault();
          if (fault != null) {
            settle(fault, command, entry, done);
          } else if (writesLockedRange(judgement)) {
            defer(request, TransactionLocks.LOCKED, command, entry, done);
          } else if (!rows.equals(command.expectedRows())) {
            defer(request, Conclusion.REPLAN, command, entry, done);
          } else {
            if (!request.others().isEmpty()) {
              record(new CommitRecord(idOf(command), version, request.others()), batch);
            }
            recordCommit(command, version, batch);
            this.steps.write(
                judgement.steps(),
                version,
                entry.time(),
                entry.time(),
                batch,
                () -> settle(new Outcome.Applied(version), command, entry, done));
          }
        });
  }

  /// Ends a decision that cannot take effect now. It is aborted if participants wait for the stored
  /// outcome, and otherwise left for the leader to retry.
  private void defer(
      TransactionRequest.Decide request,
      Result.Refused reason,
      Command command,
      LogEntry entry,
      StateMachine.Done done) {
    if (request.others().isEmpty()) {
      done.result(reason);
    } else {
      settle(Outcome.Aborted.COLLISION, command, entry, done);
    }
  }

  private boolean isLocked(List<Step> steps, Command command, LogEntry entry) {
    return locks.isLocked(steps, command.isRevisedTransaction() ? entry.time().millis() : -1);
  }

  /// Aborts a transaction unless it is already decided, and returns its outcome. A commit remains
  /// valid even if the client's stored outcomes have been dropped. If the transaction is too old
  /// for its outcome to be known, no abort is stored, because a late decision to commit it cannot
  /// take effect either.
  private Result abort(Outcome.Aborted why, Command command, LogEntry entry) {
    CommitRecord record = decided.get(idOf(command));
    if (record != null) {
      DefensiveBranch.ABORT_AFTER_COMMIT.taken();
      return new Result.Written(new Outcome.Applied(record.version()));
    }
    Outcome known = outcomes.find(command, entry.time());
    if (known == null || isOverCapacity(known)) {
      outcomes.remember(command.id(), why, retries.fingerprint(command, entry));
      return new Result.Written(why);
    }
    return retries.isReused(command)
        ? Result.Refused.idReused(command.id())
        : new Result.Written(known);
  }

  private static boolean isOverCapacity(Outcome known) {
    return known.equals(new Outcome.Unknown(Outcome.Cause.TOO_MANY_UNFINISHED));
  }

  /// Finishes committed transactions in turn. The leader limits their number, and so the recursion.
  private void finishAll(
      Iterator<TransactionId> ids, LogEntry entry, Store.Batch batch, StateMachine.Done done) {
    if (ids.hasNext()) {
      finish(ids.next(), true, entry, batch, _ -> finishAll(ids, entry, batch, done));
    } else {
      done.result(new Result.Missing());
    }
  }

  private void finish(
      TransactionId id,
      boolean isCommitted,
      LogEntry entry,
      Store.Batch batch,
      StateMachine.Done done) {
    PreparedTransaction known = prepared.get(id);
    if (known == null || isDroppedAsForgotten(known, entry)) {
      DefensiveBranch.DUPLICATE_FINISH_IGNORED.taken();
      done.result(new Result.Missing());
      return;
    }
    prepared.remove(id);
    batch.delete(key(PREPARED, id));
    Runnable unlock =
        () -> {
          locks.unlock(id, known.steps());
          done.result(new Result.Missing());
        };
    if (!isCommitted) {
      format1.forget(id);
      unlock.run();
    } else if (format1.has(id)) {
      steps.judgeAgain(id, version(entry), batch, unlock);
    } else {
      HybridTime ttlStart = Command.countsTtlFromPrepare(entry) ? known.time() : entry.time();
      steps.write(known.steps(), version(entry), known.time(), ttlStart, batch, unlock);
    }
  }

  private boolean isDroppedAsForgotten(PreparedTransaction known, LogEntry entry) {
    return Defect.FINISH_UNLESS_FORGOTTEN.isPlanted()
        && outcomes.find(known.operation(), entry.time()) instanceof Outcome.Unknown;
  }

  /// Checks and records the fencing tokens of a transaction's steps. Returns the abort for a stale
  /// token, or null if all are valid. The tokens are not checked again when a prepared transaction
  /// finishes: it has committed, even if a lock has a newer holder by then.
  private Outcome.@Nullable Aborted fenced(List<Step> steps, Store.Batch batch) {
    for (Step step : steps) {
      Operation.Write write = step.write();
      if (write != null && write.condition() instanceof Condition.Fenced(var lock, long token, _)) {
        String fault = fences.checkToken(lock, token, batch);
        if (fault != null) {
          return new Outcome.Aborted(step.number(), fault);
        }
      }
    }
    return null;
  }

  private void settle(Outcome outcome, Command command, LogEntry entry, StateMachine.Done done) {
    outcomes.remember(command.id(), outcome, retries.fingerprint(command, entry));
    done.result(new Result.Written(outcome));
  }

  private Version version(LogEntry entry) {
    return new Version(entry.time(), new Dot(descriptor.origin(), entry.index()));
  }

  // Stored state.

  private Bytes key(String kind, TransactionId id) {
    return StoreKeys.transaction(descriptor, kind, id);
  }

  private Store.Range range(String kind) {
    Bytes prefix = StoreKeys.state(descriptor, kind);
    return new Store.Range(prefix, StoreKeys.behind(prefix), Integer.MAX_VALUE, 1 << 20);
  }

  List<Store.Range> snapshotRanges() {
    return List.of(range(DECIDED), range(KNOWN), range(PREPARED), indexes.range());
  }

  /// Discards the transactions and locks in memory, and reads them from the store.
  void load(Store store, Runnable done) {
    locks.clear();
    removals.clear();
    prepared.clear();
    decided.clear();
    format1.clear();
    indexes.clear();
    isFormatKnown = false;
    isClosed = false;
    isLoading = true;
    StateMachineLoader.page(
        store,
        range(PREPARED),
        this::loadPrepared,
        () ->
            StateMachineLoader.page(
                store, range(DECIDED), this::loadDecided, () -> loadKnown(store, done)));
  }

  private void loadKnown(Store store, Runnable done) {
    isLoading = false;
    StateMachineLoader.page(
        store,
        range(KNOWN),
        this::loadKnown,
        () -> StateMachineLoader.page(store, indexes.range(), indexes::load, done));
  }

  private void loadKnown(List<Store.Entry> records) {
    isFormatKnown = !records.isEmpty();
    isClosed = isFormatKnown && records.getFirst().value().get(0) == CLOSED;
  }

  private void loadPrepared(List<Store.Entry> records) throws MalformedException {
    for (Store.Entry record : records) {
      ByteReader in = new ByteReader(record.value());
      int format = in.u8();
      add(
          switch (format) {
            case Format1Transactions.FORMAT -> format1.load(in);
            case PreparedTransaction.FORMAT,
                PreparedTransaction.FORMAT_RELEASABLE,
                PreparedTransaction.FORMAT_RANGES ->
                PreparedTransaction.read(format, in);
            default -> throw unknown(format);
          });
    }
  }

  private void loadDecided(List<Store.Entry> records) throws MalformedException {
    for (Store.Entry record : records) {
      CommitRecord read = CommitRecord.decode(record.value());
      decided.put(read.id(), read);
    }
  }

  static MalformedException unknown(int format) {
    return new MalformedException("transaction format " + format + " is not known here");
  }
}
