package dev.gamut.node.statemachine;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.MigrationRequest.Adopted;
import dev.gamut.wire.MigrationRequest.Copier;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What the log of a partition does while a copy takes the place of a table.
final class MigrationStepsTest {
  private static final HybridTime NEVER = HybridTime.ofMillis(1_000_000);
  private static final Condition ALWAYS = new Condition.Always();
  private static final Copier COPIER = new Copier(20, 1, 5);

  private static final TableSpec TABLE = TableSpec.consensus("stock").withReplicas(1);

  private final Partition original = new Partition(3, TABLE);
  private final Partition copy =
      new Partition(4, TableCopy.copyOf(new TableId(3), TABLE, "copy_4"));

  /// One partition with its log.
  static final class Partition {
    final PartitionDescriptor descriptor;
    final StepLoop loop = new StepLoop();
    final MemoryStore store =
        new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
    TableSpec table;
    TableStateMachine machine;
    Store.Batch batch = new Store.Batch();
    long index;

    Partition(int id, TableSpec table) {
      this.table = table;
      descriptor =
          new PartitionDescriptor(
              new PartitionId(id),
              new TableId(id),
              1,
              id,
              Bytes.EMPTY,
              null,
              List.of(new NodeId(1)));
      machine = newMachine();
    }

    TableStateMachine newMachine() {
      TableStateMachine made =
          new TableStateMachine(store, descriptor, new LocalIndexes(descriptor, List.of(), 0));
      made.migrationSteps().follow(table);
      return made;
    }

    Result apply(OperationId id, Operation operation) {
      Result result = applyToBatch(id, operation);
      writeBatch();
      return result;
    }

    Result applyToBatch(OperationId id, Operation operation) {
      index++;
      List<Result> results = new ArrayList<>();
      machine.apply(
          new LogEntry(
              index, 1, HybridTime.ofMillis(index), new Command(1, id, operation).encode()),
          batch,
          results::add);
      loop.settle();
      assertEquals(1, results.size());
      return results.getFirst();
    }

    void writeBatch() {
      machine.save(batch);
      store.write(batch);
      batch = new Store.Batch();
      loop.settle();
      machine.written();
    }

    Result apply(MigrationRequest request) {
      return apply(OperationId.NONE, new Operation.MigrationOperation(request));
    }

    Result put(long sequence, String key, String text) {
      return apply(name(sequence), new Operation.Put(encodedKey(key), ALWAYS, Value.text(text)));
    }

    /// As a node that starts again.
    void restart() {
      machine = newMachine();
      machine.load(() -> {});
      loop.settle();
    }

    @Nullable Item held(String key) {
      List<Item> found = new ArrayList<>();
      store.get(
          StoreKeys.item(descriptor.table(), encodedKey(key)),
          value -> {
            if (value != null) {
              found.add(ItemWriter.decode(value));
            }
          });
      loop.settle();
      return found.isEmpty() ? null : found.getFirst();
    }
  }

  private static Bytes encodedKey(String key) {
    return Key.of(key).encodedKey(PartitionBy.RANGE);
  }

  private static OperationId name(long sequence) {
    return new OperationId(9, sequence, 1, NEVER);
  }

  private Result adopt(long step, String key, @Nullable Item item) {
    return copy.apply(
        new MigrationRequest.Adopt(
            new Copier(20, step, 5), List.of(new Adopted(encodedKey(key), item))));
  }

  @Test
  void itemsComeWithTheirVersions() {
    Item item =
        Item.of(new Version(HybridTime.ofMillis(5), new Dot(3, 7)), Value.text("as it was"));
    assertInstanceOf(Result.Missing.class, adopt(1, "a", item));
    assertEquals(item, copy.held("a"));
    adopt(2, "a", null);
    assertEquals(null, copy.held("a"));
  }

  @Test
  void aStepThatComesLateChangesNothing() {
    Item first = Item.of(new Version(HybridTime.ofMillis(5), new Dot(3, 7)), Value.text("first"));
    Item second = Item.of(new Version(HybridTime.ofMillis(6), new Dot(3, 8)), Value.text("second"));
    adopt(1, "a", first);
    adopt(2, "a", second);
    adopt(1, "a", first);
    assertEquals(second, copy.held("a"));
  }

  @Test
  void anEarlierCopierIsRefused() {
    copy.apply(MigrationRequest.NoteProgress.ask(new Copier(21, 0, 5)));
    Result late = adopt(1, "a", Item.of(Version.NONE, Value.text("late")));
    assertEquals(Result.Reason.FENCED, ((Result.Refused) late).reason());
    assertEquals(null, copy.held("a"));
  }

  /// With the catalog of before, its copier would clear the table to begin anew.
  @Test
  void nothingIsCopiedIntoATableThatHasThePlace() {
    Item item = Item.of(Version.NONE, Value.text("new"));
    adopt(1, "a", item);
    copy.apply(new MigrationRequest.Open(COPIER, 6));
    assertInstanceOf(Result.Refused.class, adopt(2, "a", null));
    assertEquals(item, copy.held("a"));
  }

  @Test
  void nothingIsWrittenToALockedPartitionUntilTheAttemptIsTakenBack() {
    original.put(1, "a", "before");
    assertInstanceOf(
        Result.MigrationState.class,
        original.apply(new MigrationRequest.LockAll(30, 100, WriteName.NONE)));
    assertEquals(TransactionLocks.LOCKED, original.put(2, "a", "meanwhile"));
    original.restart();
    assertEquals(TransactionLocks.LOCKED, original.put(2, "a", "meanwhile"));
    original.apply(new MigrationRequest.UnlockAll(30));
    assertInstanceOf(Result.Written.class, original.put(2, "a", "after"));
    assertFalse(original.machine.migrationSteps().isLocked());
  }

  @Test
  void anAttemptThatWasTakenBackLocksNothingLater() {
    original.apply(new MigrationRequest.UnlockAll(30));
    Result late = original.apply(new MigrationRequest.LockAll(30, 100, WriteName.NONE));
    assertEquals(Result.Reason.BAD_REQUEST, ((Result.Refused) late).reason());
    assertInstanceOf(Result.Written.class, original.put(1, "a", "after"));
    assertInstanceOf(
        Result.MigrationState.class,
        original.apply(new MigrationRequest.LockAll(31, 100, WriteName.NONE)));
  }

  @Test
  void aSnapshotContainsTheLock() {
    Partition leader = new Partition(3, TABLE);
    leader.apply(new MigrationRequest.LockAll(30, 100, WriteName.NONE));
    Partition follower = new Partition(3, TABLE);
    for (Store.Range range : leader.machine.snapshotRanges()) {
      for (Store.Entry entry : leader.store.look(range).entries()) {
        follower.store.write(new Store.Batch().put(entry.key(), entry.value()));
      }
    }
    follower.restart();
    assertEquals(TransactionLocks.LOCKED, follower.put(1, "a", "v"), "a write after the snapshot");
  }

  @Test
  void theCopyKnowsWhichWritesHaveTakenEffect() {
    Result first = original.put(1, "a", "once");
    handOver();
    assertEquals(first, copy.put(1, "a", "once"));
    assertInstanceOf(Outcome.Applied.class, ((Result.Written) copy.put(2, "b", "new")).outcome());
  }

  @Test
  void theCopyKnowsTheFencingTokensThatWereSeen() {
    Condition newer = new Condition.Fenced("door", 8, ALWAYS);
    original.apply(name(1), new Operation.Put(encodedKey("a"), newer, Value.text("newer")));
    handOver();
    Condition older = new Condition.Fenced("door", 7, ALWAYS);
    Result late =
        copy.apply(name(2), new Operation.Put(encodedKey("a"), older, Value.text("older")));
    Result.Refused rejected =
        assertInstanceOf(Result.Refused.class, late, "a stale token is rejected");
    assertEquals(Result.Reason.FENCED, rejected.reason());
  }

  private void handOver() {
    WriteName from = WriteName.NONE;
    do {
      Result.MigrationState state =
          (Result.MigrationState) original.apply(new MigrationRequest.LockAll(30, 100, from));
      copy.apply(new MigrationRequest.AdoptState(COPIER, false, state.state()));
      from = state.next();
    } while (!from.isNone());
  }

  @Test
  void aReplicaIsWholeOnceItHasTheEntryThatSaysSo() {
    copy.apply(new MigrationRequest.Open(COPIER, 29));
    assertFalse(copy.machine.migrationSteps().isComplete());
    TableSpec switching = TableCopy.switching(TABLE, 30);
    copy.table =
        TableCopy.inPlaceOf(
            new Table(new TableId(3), switching.withPartitions(1), List.of(original.descriptor)),
            copy.table,
            1,
            5);
    copy.restart();
    assertFalse(copy.machine.migrationSteps().isComplete());
    copy.apply(new MigrationRequest.Open(COPIER, 30));
    copy.restart();
    assertTrue(copy.machine.migrationSteps().isComplete());
    assertTrue(original.machine.migrationSteps().isComplete());
  }

  /// A follower's node knows of the cutover, but the follower has not applied all of the copy.
  @Test
  void aLaggingReplicaOfTheCopyServesNoReads() {
    Table replaced =
        new Table(
            new TableId(3),
            TableCopy.switching(TABLE, 30).withPartitions(1),
            List.of(original.descriptor));
    Partition lagging = new Partition(4, TableCopy.inPlaceOf(replaced, copy.table, 1, 5));
    Operation.Read read = new Operation.Get(encodedKey("a"));
    assertFalse(
        lagging.machine.migrationSteps().canServe(read), "serves reads from a partial copy");
    lagging.applyToBatch(
        OperationId.NONE, new Operation.MigrationOperation(new MigrationRequest.Open(COPIER, 30)));
    assertFalse(lagging.machine.migrationSteps().canServe(read), "the store lacks the last batch");
    lagging.writeBatch();
    assertTrue(lagging.machine.migrationSteps().canServe(read));
  }

  /// The transaction may commit, and the copy would miss its writes.
  @Test
  void aLockIsNotConfirmedWhileATransactionIsPrepared() {
    assertDetected(
        Defect.SWITCH_WHILE_PREPARED,
        "the lock waits for the transaction",
        () -> {
          Partition partition = new Partition(3, TABLE);
          Operation.Write put = new Operation.Put(encodedKey("a"), ALWAYS, Value.text("v"));
          var step = new TransactionRequest.Step(0, new TableId(3), encodedKey("a"), ALWAYS, put);
          var prepare = new TransactionRequest.Prepare(new PartitionId(8), 77, List.of(step));
          partition.apply(name(1), new Operation.OfTransaction(prepare));
          MigrationRequest lock = new MigrationRequest.LockAll(30, 100, WriteName.NONE);
          assertInstanceOf(
              Result.Refused.class, partition.apply(lock), "the lock waits for the transaction");
          var commit = new TransactionRequest.Finish(new TransactionId(9, 1, 77), true);
          partition.apply(OperationId.NONE, new Operation.OfTransaction(commit));
          assertInstanceOf(Result.MigrationState.class, partition.apply(lock));
        });
  }

  /// Golden bytes: later releases read them.
  @Test
  void whatIsKeptOfACopyHasThisForm() {
    copy.apply(new MigrationRequest.UnlockAll(3));
    copy.apply(
        new MigrationRequest.NoteProgress(
            COPIER, new MigrationRequest.Figures(300, 500, 2, 9), Bytes.utf8("far")));
    List<String> found = new ArrayList<>();
    copy.store.get(
        StoreKeys.state(copy.descriptor, "copy"),
        value -> found.add(value == null ? "" : value.toHex()));
    copy.loop.settle();
    assertEquals(List.of("010003000014010000000000000000ac02f403020903666172"), found);
  }

  @Test
  void aReplicaKnowsThatItsItemsWereDroppedWhateverItsCatalogSays() {
    original.put(1, "a", "before");
    original.apply(new MigrationRequest.LockAll(30, 100, WriteName.NONE));
    assertFalse(original.machine.migrationSteps().hasDroppedItems());
    original.apply(new MigrationRequest.DropItems());
    original.apply(new MigrationRequest.UnlockAll(29));
    original.restart();
    assertTrue(original.machine.migrationSteps().hasDroppedItems());
    assertEquals(TransactionLocks.LOCKED, original.put(2, "a", "late"));
  }
}
