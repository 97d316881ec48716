package dev.gamut.node.statemachine;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.Invariant;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.node.apply.EvaluatedWrite;
import dev.gamut.storage.Store;
import dev.gamut.wire.ExtendedWrite;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.OperationKind;
import dev.gamut.wire.Result;
import dev.gamut.wire.Returning;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies writes to the items of a partition with totally ordered writes.
///
/// An unconditional put or delete reads nothing, unless the table has indexes or a change feed. Nor
/// does a put read for a feed without old values. Other writes read the item from the pending
/// batch, or else from the store. They treat an item that has expired at the entry's log time as
/// missing, and delete it.
public final class TableStateMachine implements StateMachine {
  private final Store store;
  private final PartitionDescriptor descriptor;
  private final ReplicaLimits limits;
  private final DeduplicationTable outcomes;
  private final ReturningWrites returning;
  private final RetryMatcher retries;
  private final PartitionFencingTokens fences;
  private final ChangeFeed changes;
  private final ItemWriter writer;
  private final AppliedItems items;
  private final Transactions transactions;
  private final MigrationSteps migration;
  private final RedisLocks redisLocks;

  public TableStateMachine(Store store, PartitionDescriptor descriptor, LocalIndexes indexes) {
    this(store, descriptor, indexes, ReplicaLimits.DEFAULT);
  }

  public TableStateMachine(
      Store store, PartitionDescriptor descriptor, LocalIndexes indexes, ReplicaLimits limits) {
    this.store = store;
    this.changes = new ChangeFeed(store, descriptor, limits.changesBytes());
    this.writer =
        new ItemWriter(
            descriptor.table(), indexes, changes, new MigrationRemovalRecorder(store, descriptor));
    this.items = new AppliedItems(store, descriptor.table());
    this.descriptor = descriptor;
    this.limits = limits;
    this.outcomes =
        new DeduplicationTable(StoreKeys.protocol(descriptor), limits.unfinishedWrites());
    this.returning = new ReturningWrites(items, outcomes);
    this.fences = new PartitionFencingTokens(store, descriptor, limits.fencedLocks());
    this.transactions = new Transactions(descriptor, items, writer, outcomes, fences, limits);
    this.retries = transactions.retries();
    this.migration = new MigrationSteps(descriptor, items, writer, outcomes, fences, transactions);
    this.redisLocks = new RedisLocks(descriptor, items, fences);
    changes.setFirstClientIndex(migration.marks()::openedAt);
  }

  @Override
  public void apply(LogEntry entry, Store.Batch batch, Done done) {
    applyEntry(
        entry,
        batch,
        result -> {
          changes.applied(entry, null, batch);
          done.result(result);
        });
  }

  private void applyEntry(LogEntry entry, Store.Batch batch, Done done) {
    outcomes.advanceTime(entry.time());
    writer.watch().advance(entry.time(), batch);
    if (entry.payload().isEmpty() || Command.opensView(entry)) {
      done.result(new Result.Missing());
      return;
    }
    Command command = Command.of(entry);
    fences.fetch(command, entry, batch, () -> applyEntry(command, entry, batch, done));
  }

  private void applyEntry(Command command, LogEntry entry, Store.Batch batch, Done done) {
    transactions.recordFormat(command, batch);
    transactions.pinPrepared(command, batch);
    if (command.operation() instanceof Operation.KeepChanges keep) {
      if (keep.forMillis() > 0 && !keep.isKeysOnly() && transactions.locks().isMuchReplaced()) {
        done.result(TransactionLocks.LOCKED);
        return;
      }
      changes.setRetention(
          keep.forMillis(), keep.isKeysOnly(), keep.omitsOldValues(), Frontier.EMPTY, entry, batch);
      done.result(new Result.Missing());
      return;
    }
    if (command.operation().kind() == OperationKind.END_TRANSACTION) {
      transactions.apply(command, entry, batch, done);
      return;
    }
    if (command.operation() instanceof Operation.MigrationOperation(MigrationRequest request)) {
      migration.apply(request, entry, batch, done);
      return;
    }
    Conclusion conclusion = command.conclusion();
    if (conclusion == null) {
      applyWrite(command, entry, batch, done);
      return;
    }
    transactions.release(conclusion, entry, batch);
    // The attempt's locks are released, so the leader must not simply propose the entry again.
    applyWrite(
        command,
        entry,
        batch,
        result -> done.result(TransactionLocks.LOCKED.equals(result) ? Conclusion.REPLAN : result));
  }

  private void applyWrite(Command command, LogEntry entry, Store.Batch batch, Done done) {
    Result settled = resultWithoutExecuting(command, entry);
    if (settled instanceof Result.Written(Outcome known) && returnsItem(command.operation())) {
      returning.retried(command.id(), known, batch, sent -> done.result(new Result.Written(sent)));
      return;
    }
    if (settled != null) {
      done.result(settled);
      return;
    }
    if (redisLocks.mayBlock(command)) {
      redisLocks.find(
          command.operation(), batch, lock -> executeLocked(lock, command, entry, batch, done));
    } else {
      execute(command, entry, batch, done);
    }
  }

  private void executeLocked(
      RedisLocks.@Nullable Lock lock,
      Command command,
      LogEntry entry,
      Store.Batch batch,
      Done done) {
    boolean isBlind =
        command.operation() instanceof Operation.Write write
            && !EvaluatedWrite.dependsOnItem(write);
    if (lock != null && !isBlind) {
      done.result(RedisLocks.LOCKED);
      return;
    }
    execute(
        command,
        entry,
        batch,
        result -> {
          if (lock != null && result instanceof Result.Written(Outcome.Applied(Version version))) {
            Item empty = Item.of(version, Value.bytes(Bytes.EMPTY));
            lock.skips()
                .forEach(key -> writer.write(key, null, empty, entry.time().millis(), batch));
          }
          done.result(result);
        });
  }

  private void execute(Command command, LogEntry entry, Store.Batch batch, Done done) {
    switch (command.operation()) {
      case Operation.Write write -> apply(write, command, entry, batch, done);
      case Operation.OfTransaction _ -> transactions.apply(command, entry, batch, done);
      default -> throw Invariant.unreachable("not a write in the log of a table: " + command);
    }
  }

  /// Returns the result of a log entry that must not be executed, because it is a retry of an
  /// applied write or was routed to the wrong partition. Returns null if it must be executed.
  private @Nullable Result resultWithoutExecuting(Command command, LogEntry entry) {
    Outcome known = command.isVoting() ? null : outcomes.find(command, entry.time());
    if (known instanceof Outcome.Unknown) {
      known = transactions.committed(command, known);
    }
    if (known != null) {
      DefensiveBranch.DUPLICATE_WRITE_RECOGNIZED.taken();
      return retries.isReused(command)
          ? Result.Refused.idReused(command.id())
          : new Result.Written(known);
    }
    boolean isMisrouted =
        command.operation() instanceof Operation.Write write
            && !descriptor.holds(write.encodedKey());
    if (command.epoch() != descriptor.epoch() || isMisrouted) {
      return Result.Refused.of(Result.Reason.STALE_EPOCH, "the partition changed concurrently");
    }
    Conclusion conclusion = command.conclusion();
    return conclusion == null ? null : transactions.refusal(conclusion, entry);
  }

  private void apply(
      Operation.Write write, Command command, LogEntry entry, Store.Batch batch, Done done) {
    if (transactions.locks().isLocked(write.encodedKey())) {
      DefensiveBranch.WRITE_TO_LOCKED_KEY.taken();
      done.result(TransactionLocks.LOCKED);
      return;
    }
    if (write.condition() instanceof Condition.Fenced(String lock, long token, _)) {
      String fault = fences.checkToken(lock, token, batch);
      if (fault != null && !Defect.IGNORE_FENCES.isPlanted()) {
        done.result(Result.Refused.of(Result.Reason.FENCED, fault));
        return;
      }
    }
    if (readsItem(write)) {
      items.read(
          batch, write.encodedKey(), old -> perform(write, old, command, entry, batch, done));
    } else {
      perform(write, null, command, entry, batch, done);
    }
  }

  private boolean readsItem(Operation.Write write) {
    return EvaluatedWrite.dependsOnItem(write)
        || (isBlindForFeed(write) ? writer.indexes().needOld() : writer.needsOld())
        || !transactions.indexes().isEmpty();
  }

  /// Returns whether the feed records a write without regard to the item that it replaces. A delete
  /// still reads the item, because a missing item produces no change.
  private boolean isBlindForFeed(Operation.Write write) {
    return changes.omitsOldValues()
        && write instanceof Operation.Put
        && !EvaluatedWrite.dependsOnItem(write);
  }

  private void perform(
      Operation.Write write,
      @Nullable Item old,
      Command command,
      LogEntry entry,
      Store.Batch batch,
      Done done) {
    Version version = new Version(entry.time(), new Dot(descriptor.origin(), entry.index()));
    long millis = entry.time().millis();
    EvaluatedWrite judged = EvaluatedWrite.of(write, old, millis, version, command.comparesJson());
    Value next = judged.next() == null ? null : judged.next().single().value();
    if (judged.isStored() && transactions.locks().isInLockedRange(write.encodedKey(), next)) {
      done.result(TransactionLocks.LOCKED);
      return;
    }
    if (!transactions.indexes().isEmpty() || command.conclusion() != null) {
      judged = checkRows(write, old, judged, command, millis);
      if (judged == null) {
        done.result(Conclusion.REPLAN);
        return;
      }
    }
    if (judged.isStored()) {
      transactions.recordCommit(command, version, batch);
      if (isBlindForFeed(write)) {
        // Only the replicas that know of a local index have read the old item.
        writer.store(write.encodedKey(), old, judged.next(), batch);
        changes.changed(write.encodedKey(), null, judged.next());
      } else {
        writer.write(write.encodedKey(), old, judged.next(), millis, batch);
      }
      if (judged.next() == null) {
        // A rejected write removes only an expired value.
        Version last =
            old != null && judged.outcome().written() == null ? old.single().version() : version;
        writer.watch().removed(write.encodedKey(), last, batch);
      }
    }
    outcomes.remember(command.id(), judged.outcome(), retries.fingerprint(command, entry));
    Outcome sent = judged.outcome();
    if (sent.written() != null && returnsItem(write)) {
      sent = returning.applied(command.id(), sent, judged.returnedBy(write, old, millis), batch);
    }
    done.result(new Result.Written(sent));
  }

  /// Returns the result of a write under the synchronous indexes, or null if it changes other rows
  /// than were prepared for it.
  private @Nullable EvaluatedWrite checkRows(
      Operation.Write write,
      @Nullable Item old,
      EvaluatedWrite judged,
      Command command,
      long millis) {
    IndexDefinitions indexes = transactions.indexes();
    List<RowChange> rows = indexes.changesOf(write, old, judged, millis);
    Outcome.Aborted fault = indexes.fault(rows, 1);
    Conclusion conclusion = command.conclusion();
    if (fault == null) {
      boolean isTrusted = conclusion != null && Defect.TRUST_PREDICTED_ROWS.isPlanted();
      if (!rows.equals(command.expectedRows()) && !isTrusted) {
        return null;
      }
      fault = conclusion == null ? null : conclusion.refusal();
    }
    return fault == null
        ? judged
        : new EvaluatedWrite(new Outcome.Impossible(Version.NONE, fault.why()), false, null);
  }

  private static boolean returnsItem(Operation operation) {
    return ExtendedWrite.returningOf(operation) != Returning.NOTHING;
  }

  @Override
  public boolean endsBatch(LogEntry entry) {
    return Command.opensView(entry);
  }

  @Override
  public List<Bytes> keysToRead(LogEntry entry) {
    if (!entry.isCommand()) {
      return List.of();
    }
    Command command = Command.of(entry);
    List<Bytes> keys =
        items.storeKeys(
            switch (command.operation()) {
              case Operation.Write write when readsItem(write) -> List.of(write.encodedKey());
              case Operation.OfTransaction(var request) ->
                  transactions.itemsToRead(request, command);
              case Operation.MigrationOperation(MigrationRequest.Adopt adopt) ->
                  migration.itemsToRead(adopt.items());
              default -> List.of();
            });
    List<Bytes> tokens = fences.keysToRead(PartitionFencingTokens.locksOf(command.operation()));
    return tokens.isEmpty() ? keys : Stream.concat(tokens.stream(), keys.stream()).toList();
  }

  @Override
  public @Nullable Outcome rejection(OperationId id, int unappliedMax, IntSupplier unapplied) {
    return outcomes.rejection(id, unappliedMax, unapplied);
  }

  ReplicaLimits limits() {
    return limits;
  }

  /// Returns the outcomes of earlier writes, for a state machine that wraps this one.
  DeduplicationTable outcomes() {
    return outcomes;
  }

  @Override
  public Transactions transactions() {
    return transactions;
  }

  @Override
  public void listSequences(BiConsumer<Long, SequenceWindow> each) {
    for (ClientOutcomes caller : outcomes.callers()) {
      each.accept(caller.id, caller.appliedWindow());
      each.accept(MigratedWriteOutcomes.ATTEMPTED + caller.id, caller.window());
    }
    if (outcomes.grantedMillis() > 0) {
      each.accept(
          MigratedWriteOutcomes.EVICTED_IDS, SequenceWindow.below(outcomes.grantedMillis() + 1));
    }
  }

  @Override
  public MigrationSteps migrationSteps() {
    return migration;
  }

  @Override
  public ChangeFeed changes() {
    return changes;
  }

  @Override
  public void save(Store.Batch batch) {
    outcomes.save(batch);
    changes.save(batch);
    migration.marks().save(batch);
  }

  @Override
  public void written() {
    items.written();
    fences.written();
    transactions.locks().written();
    migration.marks().written();
  }

  @Override
  public void load(Runnable done) {
    outcomes.clear();
    items.written();
    ReturnedValues returned = outcomes.returned();
    StateMachineLoader.page(store, returned.range(), returned::load, () -> loadRemaining(done));
  }

  private void loadRemaining(Runnable done) {
    StateMachineLoader.load(
        store,
        outcomes,
        descriptor,
        () ->
            fences.load(
                () ->
                    transactions.load(
                        store,
                        () ->
                            migration.load(
                                store,
                                () -> writer.indexes().load(store, () -> changes.load(done))))));
  }

  @Override
  public Map<String, Bytes> inMemoryState() {
    Map<String, Bytes> parts = new LinkedHashMap<>();
    ByteWriter clients = new ByteWriter().varint(outcomes.grantedMillis());
    WriteName _ = outcomes.writeFrom(WriteName.NONE, Integer.MAX_VALUE, _ -> true, clients);
    parts.put("deduplication table", clients.take());
    parts.put("fencing tokens", fences.inMemoryState());
    ByteWriter open =
        new ByteWriter().bool(transactions.isFormatKnown()).bool(transactions.isClosed());
    transactions.prepared().forEach(each -> open.bytes(each.encode()));
    transactions.decided().forEach(each -> open.bytes(each.encode()));
    parts.put("transactions", open.take());
    parts.put("synchronous indexes", transactions.indexes().encode());
    parts.put("conversion state", migration.marks().encode());
    return parts;
  }

  @Override
  public LocalIndexes indexes() {
    return writer.indexes();
  }

  @Override
  public List<Store.Range> snapshotRanges() {
    List<Store.Range> ranges = new ArrayList<>(transactions.snapshotRanges());
    ranges.add(
        new Store.Range(
            StoreKeys.itemsFrom(descriptor),
            StoreKeys.itemsTo(descriptor),
            Integer.MAX_VALUE,
            Integer.MAX_VALUE));
    if (!Defect.FORGET_OUTCOMES_IN_SNAPSHOT.isPlanted()) {
      ranges.add(outcomes.range());
    }
    ranges.add(fences.range());
    ranges.add(migration.marks().range());
    ranges.addAll(changes.ranges());
    ranges.add(outcomes.returned().range());
    return ranges;
  }
}
