package dev.gamut.node.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A release undoes a prepare completely, and only if no other attempt relies on it.
final class ReleasedPrepareTest {
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));
  private static final Bytes KEY = Key.of("a").encodedKey(PartitionBy.RANGE);
  private static final Operation.Put PUT =
      new Operation.Put(KEY, new Condition.Always(), Value.text("v"));

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private final TableStateMachine machine =
      new TableStateMachine(store, DESCRIPTOR, new LocalIndexes(DESCRIPTOR, List.of(), 0));
  private Store.Batch batch = new Store.Batch();
  private long index;

  @Test
  void aRetryLocksAgainInTheSameBatch() {
    prepare(1);
    prepare(1);
    restart();
    release(1);
    assertFalse(isLocked());
    prepare(2);
    release(1);
    write();
    assertTrue(isLocked());
  }

  @Test
  void aPrepareThatTwoAttemptsHaveSeenStays() {
    prepare(1);
    prepare(2);
    restart();
    release(1);
    release(2);
    assertTrue(isLocked());
  }

  @Test
  void theOutcomeIsDeletedFromAnOlderRecord() {
    prepare(1);
    for (int i = 2; i < 200; i++) {
      apply(name(i), PUT.at(KEY.successor()));
    }
    write();
    release(1);
    write();
    var before = machine.inMemoryState();
    restart();
    assertEquals(before, machine.inMemoryState());
  }

  @Test
  void aCopyReceivesTheOutcomeOnlyOnceItIsFinal() {
    apply(name(2), PUT);
    prepare(1);
    Result.MigrationState early = readOutcomes(0);
    assertFalse(hasPrepare(early));
    end(new TransactionRequest.Finish(TransactionId.of(name(1), 7), true));
    assertTrue(hasPrepare(readOutcomes(early.at().dot().sequence())));
  }

  private Result.MigrationState readOutcomes(long after) {
    return (Result.MigrationState)
        apply(
            OperationId.NONE,
            new Operation.MigrationOperation(
                new MigrationRequest.ReadOutcomes(after, 1 << 20, WriteName.NONE)));
  }

  private static boolean hasPrepare(Result.MigrationState page) {
    DeduplicationTable copy = new DeduplicationTable(Bytes.EMPTY);
    MigratedWriteOutcomes.adopt(page.state(), MigratedWriteOutcomes.Rule.MERGE, copy, _ -> {});
    return copy.stored(name(1)) != null;
  }

  private static OperationId name(long sequence) {
    return new OperationId(9, sequence, 1, HybridTime.ofMillis(1_000_000));
  }

  private void prepare(long attempt) {
    List<Step> steps = List.of(new Step(0, DESCRIPTOR.table(), KEY, PUT.condition(), PUT));
    apply(
        name(1),
        new Operation.OfTransaction(
            new TransactionRequest.Prepare(new PartitionId(6), 7, steps, List.of(), attempt)));
  }

  private void release(long attempt) {
    end(new TransactionRequest.Release(TransactionId.of(name(1), 7), attempt));
  }

  private void end(TransactionRequest request) {
    apply(OperationId.NONE, new Operation.OfTransaction(request));
  }

  private boolean isLocked() {
    return machine.transactions().locks().isLocked(KEY);
  }

  private Result apply(OperationId id, Operation operation) {
    List<Result> results = new ArrayList<>();
    Bytes command = new Command(1, id, operation).encode();
    machine.apply(
        new LogEntry(++index, 1, HybridTime.ofMillis(index), command), batch, results::add);
    loop.settle();
    return results.getFirst();
  }

  private void write() {
    machine.save(batch);
    assertTrue(store.write(batch) != Store.STALLED);
    machine.written();
    batch = new Store.Batch();
  }

  private void restart() {
    write();
    machine.load(() -> {});
    loop.settle();
  }
}
