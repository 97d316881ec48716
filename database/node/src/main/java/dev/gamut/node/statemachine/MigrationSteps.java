package dev.gamut.node.statemachine;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.statemachine.MigratedWriteOutcomes.Rule;
import dev.gamut.storage.Store;
import dev.gamut.wire.FencePage.Position;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.MigrationRequest.Adopted;
import dev.gamut.wire.MigrationRequest.LossSummary;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Applies the steps of an online migration ([MigrationRequest]) in a partition with totally
/// ordered writes, of either the source or the target table.
public final class MigrationSteps {
  private static final Result.Refused UNFINISHED =
      Result.Refused.forNow(
          Result.Reason.RECOVERING, "previously prepared transactions are still completing");

  public static final Result.Refused CUTOVER_CANCELED =
      Result.Refused.of(Result.Reason.BAD_REQUEST, "the cutover attempt was canceled");

  private static final List<Bytes> NO_POSITIONS =
      List.of(
          Operation.ReadChanges.FROM_START,
          Operation.ReadChanges.FROM_FIRST,
          Operation.ReadChanges.FROM_NOW);

  private final PartitionDescriptor descriptor;
  private final AppliedItems items;
  private final ItemWriter writer;
  private final DeduplicationTable outcomes;
  private final ReturningWrites returning;
  private final PartitionFencingTokens fences;
  private final Transactions transactions;
  private final ReplicaMigrationProgress marks;

  /// The cutover attempt from which this table, as the target of a migration, has all its items
  /// ([TableState#completeFromAttempt]). It comes from this node's catalog, and is not replicated.
  private long completeFromAttempt;

  private Function<HybridTime, LossSummary> losses = _ -> LossSummary.NONE;

  MigrationSteps(
      PartitionDescriptor descriptor,
      AppliedItems items,
      ItemWriter writer,
      DeduplicationTable outcomes,
      PartitionFencingTokens fences,
      Transactions transactions) {
    this.descriptor = descriptor;
    this.items = items;
    this.writer = writer;
    this.outcomes = outcomes;
    this.returning = new ReturningWrites(items, outcomes);
    this.fences = fences;
    this.transactions = transactions;
    this.marks = new ReplicaMigrationProgress(descriptor);
  }

  /// Updates what this class knows of the table's migration from a new specification in the
  /// catalog.
  public void follow(TableSpec table) {
    completeFromAttempt = TableState.of(table).completeFromAttempt();
    transactions.retries().setTable(table);
  }

  /// Returns whether this is a migration's target table before its cutover. Such a table must not
  /// change items on its own, for example by deleting expired ones, because no change feed consumer
  /// would see the change.
  public boolean isBeingFilled() {
    return completeFromAttempt == Long.MAX_VALUE;
  }

  /// Returns whether the partition has all its items, so that clients may read them. A migration's
  /// target table is incomplete while it is filled.
  public boolean isComplete() {
    return marks.writtenOpenedFor() >= completeFromAttempt;
  }

  /// Returns whether this replica may serve a read. While a migration fills the table, it serves
  /// only reads of the change feed from a given position. These need no complete state, and the
  /// table's global indexes are built from them.
  public boolean canServe(Operation.Read read) {
    return isComplete()
        || (read instanceof Operation.ReadChanges changes
            && !NO_POSITIONS.contains(changes.after()));
  }

  /// Returns whether the items were deleted because another table has replaced this one. This
  /// node's catalog may not show that yet.
  public boolean hasDroppedItems() {
    return marks.isDropped();
  }

  /// Returns whether a write may have been applied although its outcome is not stored. That is so
  /// if the table that this one replaced in a migration had already dropped the outcomes of the
  /// write's client as expired.
  public boolean mayBeEvicted(OperationId id) {
    return outcomes.adopted(MigratedWriteOutcomes.evictionOf(id)) != null
        && outcomes.stored(id) == null;
  }

  /// Returns whether the log's time has reached the expiration of an operation's client ID.
  public boolean hasExpired(OperationId id) {
    return id.expires().millis() <= outcomes.logMillis();
  }

  /// Returns whether all keys are locked for a cutover.
  public boolean isLocked() {
    return marks.lockedFor() != 0;
  }

  /// Adds the progress of the migration to a node's metrics, if this replica stores it.
  public void addFigures(Map<String, Long> figures) {
    if (isBeingFilled()) {
      marks.addFigures(figures);
    }
  }

  /// Sets the function that summarizes, for a given log time, which writes a single-leader
  /// partition may have lost. A migration requests that summary with `ReadLosses`.
  void reportLosses(Function<HybridTime, LossSummary> source) {
    losses = source;
  }

  ReplicaMigrationProgress marks() {
    return marks;
  }

  void apply(MigrationRequest request, LogEntry entry, Store.Batch batch, StateMachine.Done done) {
    Result.Refused refused =
        request instanceof MigrationRequest.ForTarget targetStep ? marks.admit(targetStep) : null;
    if (refused != null) {
      done.result(refused);
      return;
    }
    execute(request, entry, batch, done);
  }

  private void execute(
      MigrationRequest request, LogEntry entry, Store.Batch batch, StateMachine.Done done) {
    Version version = new Version(entry.time(), new Dot(descriptor.origin(), entry.index()));
    switch (request) {
      case MigrationRequest.LockAll step -> lock(step, version, batch, done);
      case MigrationRequest.Converge _, MigrationRequest.Backfill _ ->
          done.result(new Result.Missing());
      case MigrationRequest.UnlockAll(long attempt) -> {
        unlock(attempt);
        done.result(new Result.Missing());
      }
      case MigrationRequest.DropItems() -> {
        batch.deleteRange(StoreKeys.itemsFrom(descriptor), StoreKeys.itemsTo(descriptor));
        marks.drop();
        done.result(new Result.Missing());
      }
      case MigrationRequest.Adopt(_, List<Adopted> adopted) ->
          adopt(adopted, entry, batch, () -> done.result(new Result.Missing()));
      case MigrationRequest.AdoptState(_, boolean isReordered, Bytes state) -> {
        Rule rule = isReordered ? Rule.OVERWRITE_WITHOUT_FINGERPRINTS : Rule.OVERWRITE;
        adoptOutcomes(state, rule, batch);
        done.result(new Result.Missing());
      }
      case MigrationRequest.MergeOutcomes(_, List<Bytes> pages) -> {
        for (Bytes page : pages) {
          adoptOutcomes(page, Rule.MERGE, batch);
        }
        done.result(new Result.Missing());
      }
      case MigrationRequest.Announce(_, List<Bytes> keys) ->
          items.visitAll(
              batch,
              new ArrayList<@Nullable Bytes>(keys),
              (position, item) -> writer.announce(keys.get(position), item),
              () -> done.result(new Result.MigrationState(Bytes.EMPTY, version)));
      case MigrationRequest.ReadOutcomes step -> read(step, version, batch, done);
      case MigrationRequest.MergeFences merge -> {
        fences.adopt(merge.tokens(), batch);
        done.result(new Result.MigrationState(Bytes.EMPTY, version));
      }
      case MigrationRequest.ReadFences step ->
          fences.read(
              step,
              new Position(entry.term(), entry.index()),
              page -> done.result(new Result.MigrationState(page.encode(), version)));
      case MigrationRequest.ReadLosses() ->
          done.result(new Result.MigrationState(losses.apply(entry.time()).encode(), version));
      case MigrationRequest.NoteProgress progress ->
          done.result(new Result.MigrationState(marks.recordProgress(progress), version));
      case MigrationRequest.Open(_, long attempt, long watchUntilMillis) -> {
        writer.watch().recordUntil(watchUntilMillis, batch);
        marks.open(attempt, entry.index());
        done.result(new Result.MigrationState(Bytes.EMPTY, version));
      }
    }
  }

  private void adoptOutcomes(Bytes page, Rule rule, Store.Batch batch) {
    returning.adopt(
        MigratedWriteOutcomes.adopt(page, rule, outcomes, in -> fences.adopt(in, batch)), batch);
  }

  private void lock(
      MigrationRequest.LockAll step, Version version, Store.Batch batch, StateMachine.Done done) {
    long attempt = step.attempt();
    if (attempt <= marks.unlocked()) {
      done.result(CUTOVER_CANCELED);
      return;
    }
    if (attempt > marks.lockedFor()) {
      marks.lock(attempt);
      transactions.locks().lockAll(id(attempt));
    }
    if (!transactions.prepared().isEmpty() && !Defect.SWITCH_WHILE_PREPARED.isPlanted()) {
      DefensiveBranch.CUTOVER_AWAITS_TRANSACTIONS.taken();
      done.result(UNFINISHED);
      return;
    }
    ByteWriter out = new ByteWriter().bytes(step.from().isNone() ? fences.toBytes() : Bytes.EMPTY);
    MigratedWriteOutcomes.writeEvictions(outcomes, version.time(), out);
    List<ReturnedValues.Name> names = new ArrayList<>();
    WriteName next = outcomes.writeFrom(step.from(), step.sizeMax(), _ -> true, out, names);
    returning.appendTo(
        out, names, batch, () -> done.result(new Result.MigrationState(out.take(), next, version)));
  }

  /// Reads a page of write outcomes for the target table, before the cutover locks the keys.
  ///
  /// It omits the outcomes of prepared transactions that may still be released without a decision,
  /// because the target table would retain such an outcome even after the release. The log index
  /// that it reports as read precedes those prepares. The final read, under the cutover's lock,
  /// continues from that index, and so copies the outcomes that still exist then.
  private void read(
      MigrationRequest.ReadOutcomes step,
      Version version,
      Store.Batch batch,
      StateMachine.Done done) {
    Set<Outcome> omitted = new HashSet<>();
    long index = version.dot().sequence();
    for (PreparedTransaction each : transactions.prepared()) {
      if (each.attempt() != 0
          && outcomes.stored(each.operation()) instanceof Outcome.Applied stored) {
        omitted.add(stored);
        index = Math.min(index, stored.version().dot().sequence() - 1);
      }
    }
    ByteWriter out = new ByteWriter().bytes(Bytes.EMPTY);
    MigratedWriteOutcomes.writeEvictions(outcomes, version.time(), out);
    Predicate<Outcome> wanted =
        each -> mayBeAfter(step.afterIndex(), each) && !omitted.contains(each);
    List<ReturnedValues.Name> names = new ArrayList<>();
    WriteName next = outcomes.writeFrom(step.from(), step.sizeMax(), wanted, out, names);
    Version complete = new Version(version.time(), new Dot(descriptor.origin(), index));
    returning.appendTo(
        out,
        names,
        batch,
        () -> done.result(new Result.MigrationState(out.take(), next, complete)));
  }

  /// Returns whether an outcome may have been stored after the entry at a log index, so that a
  /// migration that has read up to that index must copy it. Only an applied write has its log index
  /// in its version, so any other outcome may be later. A version with another origin is earlier,
  /// because it was inherited from a previous table.
  private boolean mayBeAfter(long index, Outcome outcome) {
    Version written = outcome.written();
    return index == 0
        || written == null
        || (written.dot().origin() == descriptor.origin() && written.dot().sequence() > index);
  }

  private void unlock(long attempt) {
    if (attempt <= marks.unlocked()) {
      return;
    }
    if (isLocked() && marks.lockedFor() <= attempt) {
      transactions.locks().unlock(id(marks.lockedFor()), List.of());
    }
    marks.unlock(attempt);
  }

  private static TransactionId id(long attempt) {
    // No client has number 0, so the cutover's lock cannot share an id with a transaction.
    return new TransactionId(0, attempt, 0);
  }

  /// Returns the encoded keys of the old items that storing these copied items will read.
  List<Bytes> itemsToRead(List<Adopted> adopted) {
    return writer.needsOld() ? adopted.stream().map(Adopted::encodedKey).toList() : List.of();
  }

  private void adopt(List<Adopted> adopted, LogEntry entry, Store.Batch batch, Runnable then) {
    boolean needsOld = writer.needsOld();
    items.visitAll(
        batch,
        adopted.stream().<@Nullable Bytes>map(each -> needsOld ? each.encodedKey() : null).toList(),
        (position, old) -> {
          Adopted each = adopted.get(position);
          writer.write(each.encodedKey(), old, each.item(), entry.time().millis(), batch);
        },
        then);
  }

  /// Discards the migration state in memory, and reads it from the store. Call it after loading the
  /// transactions, because that clears all locks, including the cutover's.
  void load(Store store, Runnable done) {
    marks.load(
        store,
        () -> {
          if (isLocked()) {
            transactions.locks().lockAll(id(marks.lockedFor()));
          }
          if (marks.openedFor() == 0) {
            done.run();
          } else {
            writer.watch().load(done);
          }
        });
  }
}
