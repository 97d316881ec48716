package dev.gamut.node.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.Asked;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What the log of a partition does for transactions, entry by entry.
final class TransactionsTest {
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));
  private static final PartitionId OTHER = new PartitionId(6);
  private static final HybridTime NEVER = HybridTime.ofMillis(1_000_000);
  private static final Condition ALWAYS = new Condition.Always();

  /// The checksum of what the client asked for.
  private static final int REQUEST = 0xabcd;

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private TableStateMachine machine = newMachine();
  private Store.Batch batch = new Store.Batch();
  private long index;

  private TableStateMachine newMachine() {
    return new TableStateMachine(store, DESCRIPTOR, new LocalIndexes(DESCRIPTOR, List.of(), 0));
  }

  private static Bytes encodedKey(String key) {
    return Key.of(key).encodedKey(PartitionBy.RANGE);
  }

  /// Of client 9, which says that all before are finished.
  private static OperationId name(long sequence) {
    return new OperationId(9, sequence, sequence, NEVER);
  }

  /// What comes of it: nothing until the store has answered, if it is asked.
  private List<Result> begin(OperationId id, Operation operation) {
    index++;
    Bytes command = new Command(1, id, operation).encode();
    List<Result> results = new ArrayList<>();
    machine.apply(new LogEntry(index, 1, HybridTime.ofMillis(index), command), batch, results::add);
    return results;
  }

  private Result apply(OperationId id, Operation operation) {
    List<Result> results = begin(id, operation);
    loop.settle();
    assertEquals(1, results.size());
    return results.getFirst();
  }

  private Result apply(OperationId id, TransactionRequest request) {
    return apply(id, new Operation.OfTransaction(request));
  }

  private Result put(long sequence, String key, String text) {
    return apply(name(sequence), new Operation.Put(encodedKey(key), ALWAYS, Value.text(text)));
  }

  private static Step writing(String key, Condition read, String text) {
    Operation.Write put = new Operation.Put(encodedKey(key), ALWAYS, Value.text(text));
    return new Step(0, DESCRIPTOR.table(), encodedKey(key), read, put);
  }

  private static Step reading(String key, Condition read) {
    return new Step(1, DESCRIPTOR.table(), encodedKey(key), read, null);
  }

  private Result applied() {
    return new Result.Written(
        new Outcome.Applied(
            new Version(HybridTime.ofMillis(index), new Dot(DESCRIPTOR.origin(), index))));
  }

  private void write() {
    machine.save(batch);
    assertTrue(store.write(batch) != Store.STALLED);
    machine.written();
    batch = new Store.Batch();
  }

  private void restart() {
    write();
    machine = newMachine();
    machine.load(() -> {});
    loop.settle();
  }

  private String held(String key) {
    write();
    Bytes found = stored(StoreKeys.item(DESCRIPTOR.table(), encodedKey(key)));
    return found.isEmpty() ? "" : ItemWriter.decode(found).single().value().asText();
  }

  private Bytes stored(Bytes key) {
    Store.Range only = new Store.Range(key, key.successor(), 1, Integer.MAX_VALUE);
    List<Store.Entry> found = store.look(only).entries();
    return found.isEmpty() ? Bytes.EMPTY : found.getFirst().value();
  }

  @Test
  void whatIsWrittenWhateverTheKeyHoldsIsNotReadBefore() {
    put(1, "a", "old");
    apply(name(2), prepare(writing("b", ALWAYS, "new")));
    write();
    store.readsLate(true);
    Operation.OfTransaction blind =
        new Operation.OfTransaction(
            new TransactionRequest.Decide(List.of(writing("a", ALWAYS, "new"))));
    assertEquals(1, begin(name(3), blind).size());
    assertEquals(1, begin(OperationId.NONE, new Operation.OfTransaction(finish(2, true))).size());
    assertEquals("new", held("a"));
    assertEquals("new", held("b"));
    Step unlessThere = writing("a", new Condition.Absent(), "never");
    assertEquals(0, begin(name(4), new Operation.OfTransaction(prepare(unlessThere))).size());
  }

  /// The participant's clock is ahead, so its prepare has a later timestamp than the decision.
  @Test
  void aDecisionOverridesAPrepareWhenTheirPartitionsMerge() {
    Outcome decided = new Outcome.Applied(new Version(HybridTime.ofMillis(1), new Dot(6, 1)));
    MigratedWriteOutcome decision = new MigratedWriteOutcome(decided, REQUEST);
    index = 100;
    MigratedWriteOutcome prepared =
        new MigratedWriteOutcome(storedPrepare(Command.FORMAT_UNTIMED_PREPARE), REQUEST);
    assertEquals(decision, decision.merge(prepared));
    assertEquals(decision, prepared.merge(decision));
  }

  @Test
  void aPrepareInFormat6IsStoredAsInRelease040() {
    Version version = new Version(HybridTime.ofMillis(1), new Dot(DESCRIPTOR.origin(), 1));
    assertEquals(new Outcome.Applied(version), storedPrepare(Command.FORMAT_REVISED_RULES));
  }

  /// Applies a prepare twice, and returns the stored outcome that the duplicate receives.
  private Outcome storedPrepare(int format) {
    Operation prepare = new Operation.OfTransaction(prepare(writing("a", ALWAYS, "new")));
    Bytes command = new Command(1, name(1), prepare, format).encode();
    machine.apply(new LogEntry(++index, 1, HybridTime.ofMillis(index), command), batch, _ -> {});
    loop.settle();
    return ((Result.Written) apply(name(1), prepare)).outcome();
  }

  private static TransactionRequest prepare(Step... steps) {
    return new TransactionRequest.Prepare(OTHER, REQUEST, List.of(steps));
  }

  private static TransactionRequest finish(long sequence, boolean isCommitted) {
    return new TransactionRequest.Finish(new TransactionId(9, sequence, REQUEST), isCommitted);
  }

  private static TransactionRequest abort() {
    return new TransactionRequest.Abort(REQUEST, Outcome.Aborted.COLLISION);
  }

  @Test
  void whatIsPreparedLocksItsKeysUntilItIsFinishedAndOutlivesARestart() {
    assertEquals(put(1, "a", "old"), applied());
    apply(name(2), prepare(writing("a", ALWAYS, "new"), reading("b", new Condition.Absent())));
    assertEquals(TransactionLocks.LOCKED, put(3, "a", "between"));
    restart();
    assertEquals(TransactionLocks.LOCKED, put(3, "a", "between"));
    assertEquals(
        TransactionLocks.LOCKED, put(4, "b", "what was read"), "a key that was read is locked");
    assertEquals("old", held("a"));
    Operation.Get readOfB = new Operation.Get(encodedKey("b"));
    assertEquals(Set.of(), machine.transactions().locks().blockersOf(readOfB));
    apply(OperationId.NONE, finish(2, true));
    assertFalse(machine.transactions().locks().isEmpty(), "the store does not have it yet");
    assertEquals("new", held("a"));
    assertTrue(machine.transactions().locks().isEmpty());
    assertEquals(put(5, "a", "later"), applied());
  }

  @Test
  void aLatePrepareIsNotDoneASecondTime() {
    apply(name(2), prepare(writing("a", ALWAYS, "new")));
    apply(OperationId.NONE, finish(2, false));
    apply(name(2), prepare(writing("a", ALWAYS, "new")));
    assertEquals("", held("a"));
    assertTrue(machine.transactions().locks().isEmpty());
  }

  @Test
  void ofKeysInOnePartitionAllAreWrittenOrNone() {
    put(1, "a", "1");
    Step stale = writing("b", new Condition.Present(), "2");
    TransactionRequest refused =
        new TransactionRequest.Decide(List.of(writing("a", ALWAYS, "3"), stale));
    assertEquals(new Result.Written(new Outcome.Aborted(0, "")), apply(name(2), refused));
    assertEquals("1", held("a"));
    TransactionRequest done =
        new TransactionRequest.Decide(
            List.of(writing("a", ALWAYS, "3"), writing("b", new Condition.Absent(), "2")));
    assertEquals(apply(name(3), done), applied());
    assertEquals("3", held("a"));
    assertEquals("2", held("b"));
  }

  /// Else a request of a few kilobytes could have every replica write half a gigabyte at once.
  @Test
  void changedDocumentsCountAsIfTheyWerePut() {
    Value document = Value.document("{\"x\":\"" + "y".repeat(1_000_000) + "\"}");
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      Bytes encodedKey = encodedKey("k" + i);
      apply(name(i + 1), new Operation.Put(encodedKey, ALWAYS, document));
      Operation.Write change =
          new Operation.Update(encodedKey, ALWAYS, Change.add("n", 1), Limits.VALUE_SIZE_MAX);
      steps.add(new Step(i, DESCRIPTOR.table(), encodedKey, ALWAYS, change));
    }
    Result refused = apply(name(4), new TransactionRequest.Decide(steps));
    assertTrue(
        refused instanceof Result.Written(Outcome.Aborted(int step, String why))
            && step == 2
            && why.contains("more than 2097152 bytes"),
        refused.toString());
    write();
    assertEquals(apply(name(5), new TransactionRequest.Decide(steps.subList(0, 2))), applied());
  }

  @Test
  void aHomeThatIsAskedFirstDecidesAgainstTheTransactionForGood() {
    apply(name(2), abort());
    TransactionRequest late =
        new TransactionRequest.Decide(List.of(writing("a", ALWAYS, "1")), List.of(OTHER), REQUEST);
    assertEquals(new Result.Written(Outcome.Aborted.COLLISION), apply(name(2), late));
    assertEquals("", held("a"));
  }

  /// Its client has the answer and goes on, while a participant is away; then an old request comes.
  @Test
  void whatOthersHaveYetToFinishStaysCommittedWhateverItsClientForgets() {
    TransactionRequest decide =
        new TransactionRequest.Decide(List.of(writing("a", ALWAYS, "1")), List.of(OTHER), REQUEST);
    assertEquals(apply(name(2), decide), applied());
    Result committed = applied();
    put(3, "b", "later");
    restart();
    assertEquals(committed, apply(name(2), decide));
    assertEquals(committed, apply(name(2), abort()));
    List<TransactionId> both =
        List.of(new TransactionId(9, 2, REQUEST), new TransactionId(9, 1, REQUEST));
    apply(OperationId.NONE, new TransactionRequest.Forget(both));
    assertTrue(machine.transactions().decided().isEmpty());
  }

  /// A caller uses one operation id for two transactions: the second must not lock keys for ever,
  /// nor write a part of what it wanted because the first was committed.
  @Test
  void aTransactionIsNotTakenForAnotherOfTheSameOperationId() {
    int second = REQUEST + 1;
    apply(name(2), prepare(writing("a", ALWAYS, "first")));
    apply(OperationId.NONE, new TransactionRequest.Finish(new TransactionId(9, 2, second), true));
    assertEquals("", held("a"));
    assertFalse(machine.transactions().locks().isEmpty());
    Step step = writing("b", ALWAYS, "first");
    apply(name(3), new TransactionRequest.Decide(List.of(step), List.of(OTHER), REQUEST));
    assertEquals(
        Result.Refused.idReused(name(3)),
        apply(name(3), new TransactionRequest.Abort(second, Outcome.Aborted.COLLISION)));
  }

  /// Whoever has locked keys for it must hear how it ends, however much its client left unfinished.
  @Test
  void whatEndsATransactionGetsIntoTheLogOfAHomeWithoutRoom() {
    machine =
        new TableStateMachine(
            store,
            DESCRIPTOR,
            new LocalIndexes(DESCRIPTOR, List.of(), 0),
            ReplicaLimits.DEFAULT.withUnfinishedWrites(4));
    for (int sequence = 2; sequence <= 5; sequence++) {
      Operation put = new Operation.Put(encodedKey("a"), ALWAYS, Value.text("1"));
      apply(new OperationId(9, sequence, 1, NEVER), put);
    }
    OperationId late = new OperationId(9, 6, 1, NEVER);
    Result tooMany = new Result.Written(new Outcome.Unknown(Outcome.Cause.TOO_MANY_UNFINISHED));
    assertEquals(tooMany, beforeLog(late, new TransactionRequest.Decide(List.of())));
    assertNull(beforeLog(late, abort()));
    assertEquals(new Result.Written(Outcome.Aborted.COLLISION), apply(late, abort()));
    assertEquals(
        new Result.Written(Outcome.Aborted.COLLISION),
        apply(late, new TransactionRequest.Decide(List.of(), List.of(OTHER), REQUEST)));
  }

  private @Nullable Result beforeLog(OperationId id, TransactionRequest request) {
    Operation operation = new Operation.OfTransaction(request);
    Request asked = Requests.to(DESCRIPTOR.id()).named(id).asks(operation);
    return ReplicaErrorResponses.beforeLog(
        machine, new Asked(asked, new ArrayList<>()), 0, Stream::empty, 0);
  }

  /// Golden bytes: later releases read them.
  @Test
  void whatIsKeptOfTransactionsHasThisForm() {
    apply(name(2), prepare(writing("a", ALWAYS, "1")));
    TransactionRequest decide =
        new TransactionRequest.Decide(List.of(writing("b", ALWAYS, "1")), List.of(OTHER), REQUEST);
    apply(name(3), decide);
    write();
    String numbers = "0000000000000009";
    Bytes prepared =
        StoreKeys.state(DESCRIPTOR, "transaction/p" + numbers + "00000000000000020000abcd");
    assertEquals(
        "02090200000040420f000000000001000000000006cdab000000010361000103000131",
        stored(prepared).toHex());
    Bytes decided =
        StoreKeys.state(DESCRIPTOR, "transaction/d" + numbers + "00000000000000030000abcd");
    assertEquals(
        "010903cdab00000000020000000000070000000000000002000000000000000106",
        stored(decided).toHex());
  }

  /// Of a node that was upgraded in the middle, and of nodes that go on with its log.
  @Test
  void whatAnEarlierReleaseHasPreparedIsFinished() {
    Bytes key =
        StoreKeys.state(
            DESCRIPTOR, "transaction/p" + "0000000000000009" + "00000000000000020000abcd");
    String record =
        "01090200000040420f00000000000100000000000206cdab00000100030001020361000100000131";
    store.write(new Store.Batch().put(key, Bytes.wrap(HexFormat.of().parseHex(record))));
    restart();
    assertEquals(TransactionLocks.LOCKED, put(3, "a", "between"));
    assertEquals(OTHER, machine.transactions().prepared().iterator().next().home());
    apply(OperationId.NONE, finish(2, true));
    assertEquals("1", held("a"));
    assertTrue(stored(key).isEmpty());
  }

  /// Whatever was written by that number before: the home takes "prepared" at its word.
  @Test
  void anOutcomeOfAnEarlierReleaseIsNotThatOfATransaction() {
    machine.outcomes().remember(name(2), new Outcome.Applied(Version.NONE));
    assertEquals(apply(name(2), prepare(writing("a", ALWAYS, "new"))), applied());
    assertEquals(1, machine.transactions().prepared().size());
    machine.outcomes().remember(name(3), new Outcome.Applied(Version.NONE));
    assertEquals(new Result.Written(Outcome.Aborted.COLLISION), apply(name(3), abort()));
  }

  /// It is there for the transaction, so nobody may see it expire before that is decided.
  @Test
  void anItemThatWasReadExpiresForNobodyWhileItIsLocked() {
    long[] now = {0};
    TransactionLocks locks = machine.transactions().locks();
    locks.setReaderClock(() -> now[0]);
    apply(name(1), new Operation.Put(encodedKey("a"), ALWAYS, Value.text("x").withTtl(60_000)));
    assertEquals(apply(name(2), prepare(reading("a", new Condition.Present()))), applied());
    assertEquals(Set.of(), locks.blockersOf(new Operation.Get(encodedKey("a"))));
    now[0] = 59_000;
    assertEquals(
        1,
        locks.blockersOf(new Operation.Get(encodedKey("a"))).size(),
        "locks that delay a read of the expiring item");
    assertEquals(Set.of(), locks.blockersOf(new Operation.Get(encodedKey("b"))));
    TransactionRequest unlessThere =
        new TransactionRequest.Decide(List.of(reading("a", new Condition.Absent())));
    index = 70_000;
    assertEquals(TransactionLocks.LOCKED, apply(name(3), unlessThere));
  }

  @Test
  void aScanWaitsForWhatIsWrittenInItsRange() {
    apply(name(2), prepare(writing("d", ALWAYS, "1"), reading("b", ALWAYS)));
    TransactionLocks locks = machine.transactions().locks();
    assertEquals(Set.of(), locks.blockersOf(scan("a", "d")));
    assertEquals(1, locks.blockersOf(scan("a", "e")).size());
    assertEquals(Set.of(), locks.blockersOf(scan("e", "f")));
    assertEquals(
        1, locks.blockersOf(new Operation.Query(1, Bytes.EMPTY, null, Bytes.EMPTY, 1, 1)).size());
  }

  private static Operation.Scan scan(String from, String to) {
    return new Operation.Scan(encodedKey(from), encodedKey(to), Bytes.EMPTY, 10, 1_000);
  }

  @Test
  void aChangeLeavesTheEndOfAnItemWhereItWasHoweverLateItIsFinished() {
    Value number = Value.document("1").withTtl(100);
    apply(name(1), new Operation.Put(encodedKey("a"), ALWAYS, number));
    Operation.Write add =
        new Operation.Update(encodedKey("a"), ALWAYS, Change.add(1), Limits.VALUE_SIZE_MAX);
    apply(name(2), prepare(new Step(0, DESCRIPTOR.table(), encodedKey("a"), ALWAYS, add)));
    index += 50;
    apply(OperationId.NONE, finish(2, true));
    assertEquals("2", held("a"));
    Item item = ItemWriter.decode(stored(StoreKeys.item(DESCRIPTOR.table(), encodedKey("a"))));
    assertEquals(101, item.deadlineMillis());
  }

  /// One entry would hold all that it replaces, and end each node that has less memory.
  @Test
  void changesAreKeptFromWhenNothingLargeIsBeingReplaced() {
    Value large = Value.bytes(Bytes.wrap(new byte[1_000_000]));
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < 17; i++) {
      Bytes encodedKey = encodedKey("k" + i);
      apply(name(i + 1), new Operation.Put(encodedKey, ALWAYS, large));
      Operation.Write delete = new Operation.Delete(encodedKey, ALWAYS);
      steps.add(new Step(i, DESCRIPTOR.table(), encodedKey, ALWAYS, delete));
    }
    write();
    Operation.KeepChanges keep = new Operation.KeepChanges(86_400_000, false);
    assertEquals(apply(name(20), prepare(steps.toArray(Step[]::new))), applied());
    assertEquals(1, machine.transactions().locks().blockersOf(keep).size());
    assertEquals(TransactionLocks.LOCKED, apply(OperationId.NONE, keep));
    apply(OperationId.NONE, finish(20, true));
    assertEquals("", held("k16"));
    assertEquals(new Result.Missing(), apply(OperationId.NONE, keep));
    assertTrue(machine.changes().recordsValues());
  }

  /// Release 0.4.0 logs the request in format 1 until the leader has heard from every node.
  @Test
  void aPartitionThatWasClosedInTheEarlierFormatStaysClosedAfterARestart() {
    Operation close = new Operation.OfTransaction(new TransactionRequest.Close());
    Bytes earlier = new Command(1, OperationId.NONE, close, 1).encode();
    machine.apply(new LogEntry(++index, 1, HybridTime.ofMillis(index), earlier), batch, _ -> {});
    apply(OperationId.NONE, new TransactionRequest.Forget(List.of()));
    var before = machine.inMemoryState();

    restart();

    assertTrue(machine.transactions().isClosed());
    assertEquals(before, machine.inMemoryState());
  }
}
