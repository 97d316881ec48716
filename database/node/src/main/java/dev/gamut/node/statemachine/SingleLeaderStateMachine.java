package dev.gamut.node.statemachine;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Item;
import dev.gamut.model.LostValue;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.storage.Store;
import dev.gamut.wire.LossRange;
import dev.gamut.wire.MigrationRequest.LossSummary;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Applies the log of a single-leader partition, and records lost writes. A write is lost if an
/// earlier leader may have acknowledged it and this log does not contain it. Its value is stored in
/// a [ConflictLedger], from which operators can inspect and restore it.
///
/// Conditional writes are never lost, because they are acknowledged only after they commit. Nor is
/// a write whose retry was applied.
public final class SingleLeaderStateMachine implements StateMachine {
  private static final Limit DELETES_MAX = new Limit("state.recent-deletes", 10_000, 1, 4);

  /// The number of log entries between attempts to delete the records that only serve to check
  /// writes that are reported as lost: those of recent deletes, and the IDs of applied writes.
  private static final Limit TRIM_INTERVAL = new Limit("state.watch-trim-entries", 1_024, 1, 32);

  private final TableStateMachine table;
  private final Acknowledgement acknowledgement;
  private final Store store;
  private final PartitionDescriptor descriptor;
  private final ConflictLedger ledger;
  private final FailoverLossClassifier evidence;

  /// The time and key of the most recent deletes. They show whether the key of a lost write was
  /// deleted later, in which case it should not be restored. The ledger also records deletes, but
  /// release 0.5.0 reads only these records.
  private final BoundedRecordSet deletes;

  private final FormerLeaderTracker formerLeaders;
  private Runnable onWritten = () -> {};
  private LossListener onLost = (_, _, _) -> {};
  private long lastTerm;
  private long lastIndex;
  private long writtenIndex;
  private HybridTime logTime = HybridTime.ZERO;

  /// Receives each write that is recorded as lost.
  public interface LossListener {
    /// Reports that the write with this version was recorded as lost in a failover.
    ///
    /// @param term the term of the leader that recorded the loss
    /// @param wasExpected whether [#lossRanges] indicated that a write at that time might be lost
    void lost(Version version, long term, boolean wasExpected);
  }

  public SingleLeaderStateMachine(
      Store store,
      PartitionDescriptor descriptor,
      TableStateMachine table,
      Acknowledgement acknowledgement) {
    this.store = store;
    this.descriptor = descriptor;
    this.table = table;
    this.acknowledgement = acknowledgement;
    this.evidence = new FailoverLossClassifier(store, descriptor);
    this.deletes = new BoundedRecordSet(descriptor, "repeated/d", DELETES_MAX.getInt());
    this.formerLeaders = new FormerLeaderTracker(descriptor);
    this.ledger =
        new ConflictLedger(
            store,
            descriptor,
            table.limits().losses(),
            new ConflictLedger.Witness(() -> logTime.millis(), () -> {}));
    table.migrationSteps().reportLosses(this::lossSummary);
  }

  private LossSummary lossSummary(HybridTime now) {
    List<LossRange> ranges = acknowledgement.canLose() ? lossRanges(now.millis()) : List.of();
    return new LossSummary(
        ranges.stream().filter(range -> !range.isGone()).map(LossRange::node).toList(),
        ranges.isEmpty() ? ledger.keepMillis() : FormerLeaderTracker.LOST_DISK_RETENTION_MILLIS);
  }

  public Acknowledgement acknowledgement() {
    return acknowledgement;
  }

  /// Responds with a page of lost writes. If a lost write's key was deleted later, the time of that
  /// delete is reported as its `winner` version, without a dot. The table itself no longer shows
  /// such a delete.
  public void readLosses(Operation.GetConflicts request, Consumer<Result> answer) {
    ledger.read(request, result -> answer.accept(withDeletes(result)));
  }

  private Result withDeletes(Result result) {
    if (!(result instanceof Result.ConflictsResult page) || deletes.all().isEmpty()) {
      return result;
    }
    Map<Bytes, Version> latest = new HashMap<>();
    for (Bytes record : deletes.all().values()) {
      ByteReader in = new ByteReader(record);
      try {
        HybridTime time = new HybridTime(in.i64());
        latest.put(in.rest(), new Version(time, Dot.NONE));
      } catch (MalformedException e) {
        throw new IllegalStateException("a delete cannot be read", e);
      }
    }
    return ledger.withLaterWrites(page, latest);
  }

  /// Returns the periods in which writes may have been lost, each with its former leader.
  public List<LossRange> lossRanges(long nowMillis) {
    return formerLeaders.ranges(nowMillis);
  }

  /// Returns the index of the last entry that is applied and in the store.
  public long writtenIndex() {
    return writtenIndex;
  }

  public void onLost(LossListener listener) {
    onLost = listener;
  }

  /// Sets the listener that is called whenever a batch of applied entries is in the store.
  public void onWritten(Runnable listener) {
    onWritten = listener;
  }

  /// Predicts whether deduplication will stop a write that follows unapplied entries. Returns the
  /// outcome to report, or null if the write will be applied provided that its condition holds.
  public @Nullable Outcome predictOutcome(
      OperationId id, HybridTime time, DeduplicationTable.Ahead unapplied) {
    return table.outcomes().find(id, time, unapplied);
  }

  /// Returns the timestamp of the last applied log entry.
  public HybridTime logTime() {
    return logTime;
  }

  /// Returns whether the last applied entry has the given term. If so, the entries of all earlier
  /// terms are applied.
  public boolean isInTerm(long term) {
    return lastTerm == term;
  }

  @Override
  public void apply(LogEntry entry, Store.Batch batch, Done done) {
    AppliedPosition before = new AppliedPosition(lastIndex, lastTerm, logTime);
    logTime = entry.time();
    lastIndex = entry.index();
    LogEntry.Joined joined = joinedWith(entry);
    if (joined != null) {
      evidence.joined(joined, entry.time(), batch);
    }
    if (entry.term() != lastTerm) {
      lastTerm = entry.term();
      evidence.addTerm(entry, batch);
    }
    if (lastIndex % TRIM_INTERVAL.getInt() == 0 && lossRanges(logTime.millis()).isEmpty()) {
      ledger.trimWatches(batch);
      evidence.trim(logTime, batch);
    }
    LogEntry lost = lostBy(entry);
    if (joined != null || lost != null) {
      table.outcomes().advanceTime(entry.time());
      if (joined != null) {
        formerLeaders.joined(joined, entry, before, batch);
        done.result(new Result.Missing());
      } else {
        examineReport(entry, requireNonNull(lost), batch, () -> done.result(new Result.Missing()));
      }
      return;
    }
    boolean isInDoubt = formerLeaders.awaitsReport();
    if (entry.payload().isEmpty()
        || !acknowledgement.canLose()
        || (!isInDoubt && ledger.isEmpty() && !Command.isRetry(entry))) {
      table.apply(entry, batch, done);
      return;
    }
    table.apply(
        entry,
        batch,
        result -> {
          if (result instanceof Result.Written(Outcome outcome) && outcome.written() != null) {
            recordApplied(entry, isInDoubt, batch);
          }
          done.result(result);
        });
  }

  @Override
  public boolean endsBatch(LogEntry entry) {
    return table.endsBatch(entry);
  }

  @Override
  public List<Bytes> keysToRead(LogEntry entry) {
    return table.keysToRead(entry);
  }

  @Override
  public @Nullable Outcome rejection(OperationId id, int unappliedMax, IntSupplier unapplied) {
    return table.rejection(id, unappliedMax, unapplied);
  }

  /// Records an applied write's operation id and deletes. If a former leader later reports a write
  /// as lost, they show whether a retry of it was applied, or its key has since been deleted.
  private void recordApplied(LogEntry entry, boolean isInDoubt, Store.Batch batch) {
    Command command = Command.of(entry);
    evidence.addWrite(entry.index(), command, isInDoubt, batch);
    if (command.operation() instanceof Operation.Write write && write.deletes()) {
      ByteWriter out = new ByteWriter().i64(entry.time().value()).raw(write.encodedKey());
      deletes.put(entry.index(), out.take(), batch);
      ledger.deleted(write.encodedKey(), entry.time(), isInDoubt, batch);
    } else if (command.operation()
        instanceof Operation.OfTransaction(TransactionRequest.Decide(var steps, _, _, _))) {
      steps.stream()
          .filter(step -> step.write() != null && step.write().deletes())
          .forEach(step -> ledger.deleted(step.encodedKey(), entry.time(), isInDoubt, batch));
    }
  }

  /// Returns the lost entry that an entry reports, or null. Unwraps nested reports, which arise if
  /// the report of a loss was itself lost.
  private static @Nullable LogEntry lostBy(LogEntry entry) {
    try {
      LogEntry lost = entry.lost();
      LogEntry inner = lost;
      while (inner != null) {
        lost = inner;
        inner = lost.lost();
      }
      return lost;
    } catch (MalformedException e) {
      throw new IllegalStateException("entry " + entry.index() + " cannot be read", e);
    }
  }

  private static LogEntry.@Nullable Joined joinedWith(LogEntry entry) {
    try {
      return entry.joined();
    } catch (MalformedException e) {
      throw new IllegalStateException("entry " + entry.index() + " cannot be read", e);
    }
  }

  private void examineReport(LogEntry report, LogEntry lost, Store.Batch batch, Runnable done) {
    Command command = lost.isCommand() ? Command.of(lost) : null;
    if (command == null
        || !(command.operation() instanceof Operation.Write write)
        || write.isConditional()
        || command.isRetry()) {
      // Only a first attempt at an unconditional write is acknowledged before it is committed, so
      // no other entry can be a lost write.
      done.run();
      return;
    }
    evidence.isSettled(
        lost,
        isSettled -> {
          if (isSettled) {
            done.run();
            return;
          }
          evidence.addReport(report.index(), lost, batch);
          evidence.hasWrite(
              command.id(),
              wasApplied -> {
                recordLoss(report, lost, command, wasApplied, batch);
                done.run();
              });
        });
  }

  private void recordLoss(
      LogEntry report, LogEntry lost, Command command, boolean wasApplied, Store.Batch batch) {
    Operation.Write write = (Operation.Write) command.operation();
    Outcome known = table.outcomes().find(command.id(), report.time());
    boolean isIdReused = table.transactions().retries().isReused(command);
    boolean isSaved = !isIdReused && (known instanceof Outcome.Applied || wasApplied);
    if (isSaved) {
      return;
    }
    if (known == null) {
      // A later retry must not be applied, or the write would be both applied and lost.
      table.outcomes().remember(command.id(), new Outcome.Unknown(Outcome.Cause.LEADER_CHANGED));
    }
    Value value = write.deletes() ? Value.TOMBSTONE : write.carriedValue();
    if (value == null) {
      throw Invariant.unreachable("acknowledged once committed");
    }
    Version version = new Version(lost.time(), new Dot(descriptor.origin(), lost.index()));
    Version winner = new Version(report.time(), new Dot(descriptor.origin(), report.index()));
    Item.Sibling sibling = new Item.Sibling(version, value, WriteName.NONE);
    onLost.lost(version, report.term(), formerLeaders.mayHaveWritten(lost.time()));
    ledger.add(List.of(new LostValue(write.encodedKey(), sibling, winner)), true, batch);
  }

  @Override
  public void save(Store.Batch batch) {
    table.save(batch);
    ledger.save(batch);
  }

  @Override
  public void written() {
    table.written();
    evidence.written();
    writtenIndex = lastIndex;
    onWritten.run();
  }

  @Override
  public void load(Runnable done) {
    Runnable last =
        () ->
            StateMachineLoader.position(
                store,
                descriptor,
                applied -> {
                  lastTerm = applied.term();
                  lastIndex = applied.index();
                  writtenIndex = lastIndex;
                  logTime = applied.time();
                  done.run();
                });
    Runnable losses = () -> ledger.load(last);
    evidence.load(() -> table.load(() -> BoundedRecordSet.load(store, records(), losses)));
  }

  private List<BoundedRecordSet> records() {
    List<BoundedRecordSet> records = new ArrayList<>(evidence.records());
    records.add(deletes);
    records.addAll(formerLeaders.records());
    return records;
  }

  @Override
  public Transactions transactions() {
    return table.transactions();
  }

  @Override
  public void listSequences(BiConsumer<Long, SequenceWindow> each) {
    table.listSequences(each);
  }

  @Override
  public MigrationSteps migrationSteps() {
    return table.migrationSteps();
  }

  @Override
  public ChangeFeed changes() {
    return table.changes();
  }

  @Override
  public @Nullable LocalIndexes indexes() {
    return table.indexes();
  }

  @Override
  public Map<String, Bytes> inMemoryState() {
    return table.inMemoryState();
  }

  @Override
  public List<Store.Range> snapshotRanges() {
    List<Store.Range> ranges = new ArrayList<>(table.snapshotRanges());
    records().forEach(each -> ranges.add(each.range()));
    ranges.addAll(ledger.ranges());
    ranges.add(evidence.range());
    return ranges;
  }
}
