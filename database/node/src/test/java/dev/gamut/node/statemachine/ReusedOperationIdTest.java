package dev.gamut.node.statemachine;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A program counts its writes from 1 again with a client id that it had stored, or two of its
/// threads share a counter.
final class ReusedOperationIdTest {
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));
  private static final HybridTime NEVER = HybridTime.ofMillis(1_000_000);
  private static final Condition ALWAYS = new Condition.Always();
  private static final Operation FIRST = put("a", ALWAYS, Value.text("one"));

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private TableStateMachine machine = machine();
  private long index;

  private TableStateMachine machine() {
    return new TableStateMachine(store, DESCRIPTOR, new LocalIndexes(DESCRIPTOR, List.of(), 0));
  }

  private static Operation put(String key, Condition condition, Value value) {
    return new Operation.Put(encodedKey(key), condition, value);
  }

  private static Bytes encodedKey(String key) {
    return Key.of(key).encodedKey(PartitionBy.RANGE);
  }

  private Result apply(long client, long sequence, Operation operation) {
    return apply(new Command(1, new OperationId(client, sequence, 1, NEVER), operation));
  }

  private Result apply(Command asked) {
    index++;
    Bytes command = asked.encode();
    Store.Batch batch = new Store.Batch();
    List<Result> results = new ArrayList<>();
    machine.apply(new LogEntry(index, 1, HybridTime.ofMillis(index), command), batch, results::add);
    loop.settle();
    machine.save(batch);
    assertTrue(store.write(batch) != Store.STALLED);
    machine.written();
    return results.getFirst();
  }

  private void restart() {
    machine = machine();
    machine.load(() -> {});
    loop.settle();
  }

  private @Nullable Bytes stored(String key) {
    List<@Nullable Bytes> found = new ArrayList<>();
    store.get(StoreKeys.item(DESCRIPTOR.table(), encodedKey(key)), found::add);
    loop.settle();
    return found.getFirst();
  }

  private static void assertReused(Result result) {
    Result.Refused refused =
        assertInstanceOf(Result.Refused.class, result, "a reused operation ID is rejected");
    assertEquals(Result.Reason.OPERATION_ID_REUSED, refused.reason());
  }

  private static List<Operation> others() {
    return List.of(
        put("b", ALWAYS, Value.text("one")),
        put("a", ALWAYS, Value.text("two")),
        put("a", ALWAYS, Value.document("1")),
        put("a", ALWAYS, Value.text("one").withTtl(60_000)),
        put("a", new Condition.Present(), Value.text("one")),
        new Operation.Delete(encodedKey("a"), ALWAYS));
  }

  @Test
  void anotherWriteWithAUsedIdIsRefusedAndChangesNothing() {
    assertReusedIdsAreRejected();
  }

  private void assertReusedIdsAreRejected() {
    Result first = apply(9, 1, FIRST);
    assertInstanceOf(
        Outcome.Applied.class, assertInstanceOf(Result.Written.class, first).outcome());
    Bytes kept = stored("a");
    for (Operation other : others()) {
      assertReused(apply(9, 1, other));
    }
    assertEquals(kept, stored("a"));
    assertNull(stored("b"));
    assertEquals(first, apply(9, 1, FIRST), "a repetition is answered as the first time");
    assertNotEquals(first, apply(10, 1, FIRST), "another client's write");
  }

  @Test
  void anotherWriteIsRefusedAfterARestartToo() {
    List<Result> first = new ArrayList<>();
    for (int sequence = 1; sequence <= 300; sequence++) {
      first.add(apply(9, sequence, put("k" + sequence, ALWAYS, Value.text("v"))));
    }
    restart();
    for (int sequence = 1; sequence <= 300; sequence++) {
      Operation same = put("k" + sequence, ALWAYS, Value.text("v"));
      assertEquals(first.get(sequence - 1), apply(9, sequence, same));
      assertReused(apply(9, sequence, put("k" + sequence, ALWAYS, Value.text("w"))));
    }
  }

  @Test
  void aConditionThatDidNotHoldIsNotTheAnswerToAnotherWrite() {
    Operation update = put("a", new Condition.Present(), Value.text("one"));
    Result rejected = apply(9, 1, update);
    apply(9, 2, FIRST);
    assertEquals(rejected, apply(9, 1, update));
    assertReused(apply(9, 1, FIRST));
  }

  /// Of what older nodes have applied, and of snapshots that they sent, no fingerprint is there.
  @Test
  void withoutAFingerprintTheIdDecides() {
    Result first = apply(9, 1, FIRST);
    Bytes prefix = StoreKeys.protocol(DESCRIPTOR);
    long requests = RequestFingerprints.client(9);
    store.write(new Store.Batch().delete(StoreKeys.outcomes(prefix, requests, -1)));
    restart();
    assertEquals(first, apply(9, 1, put("b", ALWAYS, Value.text("two"))));
  }

  /// Its table takes smaller documents, and keeps new ones for another time, when it is repeated.
  @Test
  void aChangeIsKnownWhateverItsTableHasBecome() {
    DocumentChange add = Change.add("count", 1).orCreate("{}");
    Operation change = new Operation.Update(encodedKey("n"), ALWAYS, add.createdFor(0), 1 << 20);
    Operation again = new Operation.Update(encodedKey("n"), ALWAYS, add.createdFor(9_000), 1 << 16);
    Result first = apply(9, 1, change);
    assertEquals(first, apply(9, 1, again));
    Result both = apply(9, 2, alone(change));
    assertEquals(both, apply(9, 2, alone(again)));
    assertReused(apply(9, 2, alone(FIRST)));
    assertReused(
        apply(
            9, 1, new Operation.Update(encodedKey("n"), ALWAYS, Change.add("count", 2), 1 << 20)));
  }

  private static Operation alone(Operation write) {
    Operation.Write of = (Operation.Write) write;
    TransactionRequest.Step step =
        new TransactionRequest.Step(0, DESCRIPTOR.table(), of.encodedKey(), ALWAYS, of);
    return new Operation.OfTransaction(new TransactionRequest.Decide(List.of(step)));
  }

  /// An earlier release applied it, and its client asks again after the upgrade.
  @Test
  void aChangeOfAnEarlierReleaseIsKnownToo() {
    Operation change = new Operation.Update(encodedKey("n"), ALWAYS, Change.add(1), 1 << 20);
    Command command = new Command(1, new OperationId(9, 1, 1, NEVER), change);
    Result first = apply(EarlierCommands.inFormat1(command));
    assertEquals(first, apply(command));
  }

  /// A restarted leader uses format 1 until it has applied an entry in the present format, or has
  /// learned the releases of all other nodes.
  @Test
  void aRetryInAnEarlierFormatThanItsFirstAttemptIsRecognized() {
    Operation change = new Operation.Update(encodedKey("n"), ALWAYS, Change.add(1), 1 << 20);
    long sequence = 0;
    for (Operation operation : List.of(change, alone(change), alone(FIRST))) {
      OperationId id = new OperationId(9, ++sequence, 1, NEVER);
      Command command = new Command(1, id, operation);
      Result first = apply(command);
      assertEquals(first, apply(EarlierCommands.inFormat1(command)));
      assertReused(apply(new Command(1, id, alone(others().getFirst()), 1)));
    }
  }

  @Test
  void recognizingARetryByItsIdAloneIsDetected() {
    assertDetected(
        Defect.KNOW_REPETITION_BY_ID,
        "a reused operation ID is rejected",
        () -> new ReusedOperationIdTest().assertReusedIdsAreRejected());
  }
}
