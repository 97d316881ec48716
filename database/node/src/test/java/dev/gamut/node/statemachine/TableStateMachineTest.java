package dev.gamut.node.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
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
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// How conditions are judged by what entries before them in the same batch have written.
final class TableStateMachineTest {
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));
  private static final HybridTime NEVER = HybridTime.ofMillis(1_000_000);

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private final TableStateMachine machine =
      new TableStateMachine(store, DESCRIPTOR, new LocalIndexes(DESCRIPTOR, List.of(), 0));
  private Store.Batch batch = new Store.Batch();
  private long index;

  private static Bytes encodedKey(String key) {
    return Key.of(key).encodedKey(PartitionBy.RANGE);
  }

  private static Version version(long index) {
    return new Version(HybridTime.ofMillis(index), new Dot(DESCRIPTOR.origin(), index));
  }

  private Outcome apply(Operation operation) {
    index++;
    return apply(new Command(1, new OperationId(9, index, index, NEVER), operation).encode());
  }

  private Outcome apply(Bytes command) {
    LogEntry entry = new LogEntry(index, 1, HybridTime.ofMillis(index), command);
    List<Result> results = new ArrayList<>();
    machine.apply(entry, batch, results::add);
    loop.settle();
    assertEquals(1, results.size());
    return assertInstanceOf(Result.Written.class, results.getFirst()).outcome();
  }

  private boolean put(String key, Condition condition) {
    Value value = Value.bytes(Bytes.utf8("value " + index));
    return apply(new Operation.Put(encodedKey(key), condition, value)) instanceof Outcome.Applied;
  }

  private void write() {
    machine.save(batch);
    assertTrue(store.write(batch) != Store.STALLED);
    machine.written();
    batch = new Store.Batch();
  }

  @Test
  void aConditionSeesWhatIsInTheSameBatch() {
    assertTrue(put("a", new Condition.Absent()));
    assertFalse(put("a", new Condition.Absent()));
    assertTrue(put("b", new Condition.Always()));
    assertFalse(put("b", new Condition.Absent()), "a blind write before it");
    assertTrue(put("a", new Condition.VersionIs(version(1))));
    Outcome stale =
        apply(
            new Operation.Put(
                encodedKey("a"),
                new Condition.VersionIs(version(1)),
                Value.bytes(Bytes.utf8("late"))));
    assertEquals(new Outcome.Rejected(version(5)), stale, "the last of two changes");
    apply(new Operation.Delete(encodedKey("a"), new Condition.Always()));
    assertFalse(put("a", new Condition.Present()), "deleted in this batch");
    assertTrue(put("a", new Condition.Absent()));
  }

  @Test
  void aConditionSeesTheStoreAndWhatTheNextBatchChangesOfIt() {
    for (int round = 0; round < 3; round++) {
      assertTrue(put("a", new Condition.Absent()), "round " + round);
      assertFalse(put("b", new Condition.Present()));
      write();
      assertTrue(put("c", new Condition.Always()));
      assertFalse(put("a", new Condition.Absent()), "in the store");
      apply(new Operation.Delete(encodedKey("a"), new Condition.Present()));
      apply(new Operation.Delete(encodedKey("c"), new Condition.Present()));
      assertFalse(put("a", new Condition.Present()), "deleted since");
      write();
      assertFalse(put("a", new Condition.Present()), "and so is the store");
      assertFalse(put("c", new Condition.Present()));
      write();
    }
  }

  private static Operation swap(String expected) {
    return new Operation.Put(
        encodedKey("a"),
        new Condition.ValueIs(Value.document(expected)),
        Value.document("{\"n\": 1}"));
  }

  @Test
  void anExpectedDocumentIsComparedAsJson() {
    apply(new Operation.Put(encodedKey("a"), new Condition.Always(), Value.document("{\"n\": 1}")));
    assertInstanceOf(Outcome.Rejected.class, apply(swap("{\"n\":2}")));
    assertInstanceOf(Outcome.Applied.class, apply(swap("{\"n\":1.0}")));
    Condition same = new Condition.ValueIs(Value.document("{\"n\":1.0}"));
    Operation fenced =
        new Operation.Delete(encodedKey("a"), new Condition.Fenced("backup", 1, same));
    assertInstanceOf(Outcome.Applied.class, apply(fenced));
  }

  /// An old log is applied again by a replica that restarts, beside others that do not.
  @Test
  void inCommandsOfFormat1ExpectedDocumentsAreStillComparedByTheirBytes() {
    apply(new Operation.Put(encodedKey("a"), new Condition.Always(), Value.document("{\"n\": 1}")));
    for (String expected : new String[] {"{\"n\":1}", "{\"n\": 1}"}) {
      index++;
      OperationId id = new OperationId(9, index, index, NEVER);
      byte[] command = new Command(1, id, swap(expected)).encode().toByteArray();
      assertEquals(2, command[0], "the format");
      command[0] = 1;
      boolean isApplied = apply(Bytes.wrap(command)) instanceof Outcome.Applied;
      assertEquals(expected.equals("{\"n\": 1}"), isApplied, expected);
    }
  }

  /// A batch without a condition is never looked through.
  @Test
  void aConditionSeesWhatABatchOfBlindWritesPutOverWhatWasLookedUpBefore() {
    assertTrue(put("a", new Condition.Absent()));
    assertFalse(put("a", new Condition.Absent()));
    write();
    assertTrue(put("a", new Condition.Always()));
    write();
    assertTrue(put("a", new Condition.VersionIs(version(3))));
  }

  private Outcome change(DocumentChange change) {
    return apply(new Operation.Update(encodedKey("a"), new Condition.Always(), change, 100));
  }

  @Test
  void aChangeIsMadeOfWhatEntriesBeforeItWrote() {
    DocumentChange sold = Change.add("count", -1).atLeast(0);
    assertEquals(new Outcome.Impossible(Version.NONE, "the key holds nothing"), change(sold));
    assertEquals(
        new Outcome.Changed(version(2), List.of("1")), change(sold.orCreate("{\"count\":2}")));
    assertEquals(new Outcome.Changed(version(3), List.of("0")), change(sold));
    write();
    assertEquals(
        new Outcome.Impossible(version(3), "count would be -1, less than 0"), change(sold));
    Condition stale = new Condition.VersionIs(version(2));
    assertEquals(
        new Outcome.Rejected(version(3)),
        apply(new Operation.Update(encodedKey("a"), stale, Change.add("count", 1), 100)));
  }

  @Test
  void aRepeatedChangeIsAnsweredWithItsFirstNumbers() {
    DocumentChange add = Change.add("n", 1).orCreate("{}");
    OperationId id = new OperationId(8, 1, 1, NEVER);
    Operation update = new Operation.Update(encodedKey("a"), new Condition.Always(), add, 100);
    Bytes command = new Command(1, id, update).encode();
    index++;
    Outcome first = apply(command);
    assertEquals(new Outcome.Changed(version(1), List.of("1")), first);
    change(add);
    write();
    index++;
    assertEquals(first, apply(command));
    assertEquals(new Outcome.Changed(version(4), List.of("3")), change(add));
  }
}
