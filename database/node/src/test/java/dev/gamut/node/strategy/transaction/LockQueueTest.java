package dev.gamut.node.strategy.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Condition;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.node.Requests;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.TableStateMachine;
import dev.gamut.node.statemachine.TransactionLocks;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.KeyUse;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LockQueueTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Bytes OTHER = Bytes.utf8("o");
  private static final TransactionId HOLDER = new TransactionId(9, 1, 1);
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));

  private final MemoryStore store =
      new MemoryStore(new StepLoop(), MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private final TableStateMachine machine =
      new TableStateMachine(store, DESCRIPTOR, new LocalIndexes(DESCRIPTOR, List.of(), 0));
  private final List<String> said = new ArrayList<>();
  private long now;
  private final LockQueue queue = new LockQueue(machine.transactions().locks(), () -> now);

  private static TransactionId transaction(int number) {
    return new TransactionId(10, number, 1);
  }

  private static List<KeyUse> writes(Bytes... keys) {
    return Arrays.stream(keys).map(key -> new KeyUse(key, false, true)).toList();
  }

  /// Locks a key for [#HOLDER].
  private void lock(Bytes key) {
    Step step =
        new Step(0, DESCRIPTOR.table(), key, new Condition.Always(), Requests.put(key, "new"));
    Operation prepare =
        new Operation.OfTransaction(
            new TransactionRequest.Prepare(new PartitionId(8), 1, List.of(step)));
    Bytes command = new Command(1, Requests.name(9, 1, 1), prepare).encode();
    machine.apply(new LogEntry(1, 1, HybridTime.ofMillis(1), command), new Store.Batch(), _ -> {});
  }

  private void put(String name, Bytes key) {
    InternalCall put =
        new InternalCall(
            Requests.to(DESCRIPTOR.id()).asks(Requests.put(key, "other")),
            1_000,
            (result, _) ->
                said.add(name + " " + (result.equals(TransactionLocks.LOCKED) ? "late" : result)));
    if (!queue.waits(put, () -> said.add(name + " goes on"))) {
      said.add(name + " goes");
    }
  }

  private void await(int number, Bytes... keys) {
    await(number, writes(keys));
  }

  private void await(int number, List<KeyUse> keys) {
    queue.await(
        transaction(number),
        keys,
        1_000,
        result ->
            said.add(
                number
                    + (result.equals(LockQueue.GRANTED)
                        ? " free"
                        : result.equals(LockQueue.GRANTED_AFTER_WAIT) ? " freed" : " refused")));
  }

  private void expect(String... expected) {
    assertEquals(List.of(expected), said);
    said.clear();
  }

  @Test
  void aConsistentReadWaitsForTheWritesThatAnEarlierReadBlocks() {
    List<KeyUse> shared = List.of(new KeyUse(KEY, false, false));
    queue.locking(transaction(1), shared);
    put("put", KEY);
    await(2, shared);
    expect();
    queue.locked(transaction(1));
    expect("put goes on", "2 freed");
  }

  @Test
  void whoeverWaitsInVainHearsInTimeThatNothingWasDone() {
    lock(KEY);
    put("put", KEY);
    now = 499;
    queue.expire();
    expect();
    now = 500;
    queue.expire();
    expect("put late");
  }

  @Test
  void whoeverWaitsGoesOnOnceTheEndOfTheLockIsOnItsWay() {
    lock(KEY);
    put("put", KEY);
    await(1, KEY);
    put("other put", OTHER);
    expect("other put goes");
    queue.ending(HOLDER);
    expect();
    queue.leave(HOLDER);
    expect("put goes on", "1 freed");
  }

  @Test
  void transactionsTakeTurnsInTheOrderInWhichTheyCame() {
    await(1, KEY);
    await(2, KEY, OTHER);
    await(3, OTHER);
    expect("1 free");
    queue.locking(transaction(1), writes(KEY));
    queue.locked(transaction(1));
    expect("2 freed");
    queue.leave(transaction(2));
    expect("3 freed");
  }

  @Test
  void aTransactionThatHasReadWhatAnotherWritesIsToldAtOnce() {
    await(1, KEY);
    await(2, List.of(new KeyUse(KEY, true, true)));
    await(3, List.of(new KeyUse(OTHER, true, true)));
    expect("1 free", "2 refused", "3 free");
  }

  @Test
  void aTurnThatNobodyUsesEnds() {
    await(1, KEY);
    await(2, KEY);
    expect("1 free");
    now = 999;
    queue.expire();
    expect();
    now = 2_000_000_000;
    queue.expire();
    expect("2 refused");
    await(3, KEY);
    expect("3 free");
  }

  @Test
  void whoeverLocksWithoutATurnIsInTheWayOfThoseWhoWait() {
    await(1, KEY);
    assertTrue(queue.isBusy(transaction(2), writes(KEY)));
    assertFalse(queue.isBusy(transaction(1), writes(KEY)));
    assertFalse(queue.isBusy(transaction(2), writes(OTHER)));
  }

  @Test
  void whoeverIsToldToLeaveIsAnswered() {
    await(1, KEY);
    await(2, KEY);
    await(2, KEY);
    expect("1 free", "2 refused");
    queue.leave(transaction(2));
    expect("2 refused");
  }

  /// A leader before this one has locked the keys for the same transaction.
  @Test
  void aTransactionDoesNotWaitForItself() {
    lock(KEY);
    queue.await(HOLDER, writes(KEY), 1_000, result -> said.add(String.valueOf(result)));
    expect(String.valueOf(LockQueue.GRANTED));
  }
}
