package dev.gamut.node.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.LostValue;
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

/// Loss reports remain exact beyond the number of records that a replica holds in memory.
final class LossLimitsTest {
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));
  private static final HybridTime NEVER = HybridTime.ofMillis(1_000_000);
  private static final Value VALUE = Value.bytes(Bytes.utf8("value"));

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private SingleLeaderStateMachine machine = machine();
  private long index;
  private long millis = 1_000;

  private SingleLeaderStateMachine machine() {
    LocalIndexes indexes = new LocalIndexes(DESCRIPTOR, List.of(), 0);
    return new SingleLeaderStateMachine(
        store,
        DESCRIPTOR,
        new TableStateMachine(store, DESCRIPTOR, indexes),
        Acknowledgement.ASYNC);
  }

  private void restart() {
    machine = machine();
    List<Boolean> loaded = new ArrayList<>();
    machine.load(() -> loaded.add(true));
    loop.settle();
    assertEquals(List.of(true), loaded);
  }

  private Result apply(long term, Bytes payload) {
    index++;
    LogEntry entry = new LogEntry(index, term, HybridTime.ofMillis(millis + index), payload);
    Store.Batch batch = new Store.Batch();
    List<Result> results = new ArrayList<>();
    machine.apply(entry, batch, results::add);
    loop.settle();
    machine.save(batch);
    batch.put(StoreKeys.position(DESCRIPTOR.id()), entry.position().encode());
    assertTrue(store.write(batch) != Store.STALLED);
    machine.written();
    assertEquals(1, results.size());
    return results.getFirst();
  }

  private Outcome write(long term, Command command) {
    return assertInstanceOf(Result.Written.class, apply(term, command.encode())).outcome();
  }

  private static Bytes encodedKey(String key) {
    return Key.of(key).encodedKey(PartitionBy.RANGE);
  }

  private static Command put(OperationId id, String key) {
    return new Command(1, id, new Operation.Put(encodedKey(key), new Condition.Always(), VALUE));
  }

  private static OperationId id(long sequence) {
    return new OperationId(9, sequence, sequence, NEVER);
  }

  private static LogEntry had(long index, Command command) {
    return new LogEntry(index, 1, HybridTime.ofMillis(500 + index), command.encode());
  }

  private List<LostValue> losses() {
    List<Result> answers = new ArrayList<>();
    machine.readLosses(
        new Operation.GetConflicts(DESCRIPTOR.id(), null, Long.MAX_VALUE, 100, 1 << 20),
        answers::add);
    loop.settle();
    return assertInstanceOf(Result.ConflictsResult.class, answers.getFirst()).conflicts().stream()
        .map(Result.ConflictEntry::value)
        .toList();
  }

  private void elect(int node, boolean isUpgraded) {
    List<NodeId> voters = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
    apply(
        node,
        new LogEntry.Joined(new NodeId(node), false, HybridTime.ZERO, voters, isUpgraded).encode());
  }

  private void joinAndWait(int node) {
    apply(2, new LogEntry.Joined(new NodeId(node), false, HybridTime.ZERO, List.of()).encode());
    millis += 3_600_000;
    for (int i = 0; i < 1_024; i++) {
      apply(2, Bytes.EMPTY);
    }
  }

  private void failOverAndRetry(boolean isUpgraded) {
    elect(1, false);
    elect(2, isUpgraded);
    for (long sequence = 1; sequence <= 10_001; sequence++) {
      write(2, put(id(sequence), "a").asRetry());
    }
  }

  private int spilledKeys() {
    return store.look(new FailoverLossClassifier(store, DESCRIPTOR).range()).entries().size();
  }

  @Test
  void aRetryIsRetainedUntilEveryVoterHasReported() {
    failOverAndRetry(true);
    restart();
    joinAndWait(1);
    apply(2, had(4, put(id(1), "a")).asLost());
    assertEquals(List.of(), losses());
    joinAndWait(3);
    assertEquals(1, spilledKeys(), "only the state record remains");
  }

  @Test
  void nothingIsSpilledBeforeTheUpgrade() {
    failOverAndRetry(false);
    assertEquals(0, spilledKeys());
  }

  @Test
  void aLateUnmarkedRetryIsNotLost() {
    failOverAndRetry(true);
    write(2, put(id(20_000), "b"));
    write(2, put(id(20_002), "c"));
    apply(2, had(4, put(id(20_000), "b")).asLost());
    apply(2, had(5, put(id(20_001), "lost")).asLost());
    assertEquals(
        List.of(encodedKey("lost")), losses().stream().map(LostValue::encodedKey).toList());
  }

  @Test
  void anEntryOfAnOldTermIsLostOnlyIfTheLogLacksIt() {
    elect(1, true);
    write(1, put(OperationId.NONE, "a"));
    for (int term = 2; term <= 1_002; term++) {
      apply(term, Bytes.EMPTY);
    }
    restart();
    apply(1_002, had(2, put(OperationId.NONE, "a")).asLost());
    apply(1_002, had(3, put(OperationId.NONE, "lost")).asLost());
    assertEquals(
        List.of(encodedKey("lost")), losses().stream().map(LostValue::encodedKey).toList());
  }

  @Test
  void aWriteIsListedOnceHoweverManyReportsIntervene() {
    elect(2, true);
    apply(2, had(4, put(id(1), "a")).asLost());
    write(2, put(id(2), "b"));
    for (int i = 0; i < 100_000; i++) {
      apply(2, had(5 + i, put(id(2), "b")).asLost());
    }
    apply(2, had(4, put(id(1), "a")).asLost());
    assertEquals(1, losses().size());
  }
}
