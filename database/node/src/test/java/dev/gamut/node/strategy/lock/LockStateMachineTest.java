package dev.gamut.node.strategy.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LockRequest;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What entries of the log do to the locks, and what is there again after a restart.
final class LockStateMachineTest {
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private LockStateMachine machine = new LockStateMachine(store, DESCRIPTOR);
  private long index;

  private Result apply(LockRequest.Change change) {
    index++;
    Command command = new Command(1, OperationId.NONE, new Operation.OfLocks(change));
    Store.Batch batch = new Store.Batch();
    List<Result> results = new ArrayList<>();
    machine.apply(
        new LogEntry(index, 1, HybridTime.ofMillis(1_000 + index), command.encode()),
        batch,
        results::add);
    machine.save(batch);
    assertTrue(store.write(batch) != Store.STALLED);
    machine.written();
    return results.getFirst();
  }

  private LockAnswer answer(LockRequest.Change change) {
    return assertInstanceOf(Result.LockResult.class, apply(change)).answer();
  }

  private static ClaimId id(int number) {
    return new ClaimId(0, number);
  }

  private static Claim claim(int number, int permits) {
    return new Claim(id(number), "jobs", "owner " + number, permits, 10_000);
  }

  private LockAnswer acquire(int number) {
    return answer(new LockRequest.Acquire(claim(number, 1), true));
  }

  private void restart() {
    machine = new LockStateMachine(store, DESCRIPTOR);
    machine.load(() -> {});
    loop.settle();
  }

  private long tokenOf(int number) {
    LockClaimState claim = machine.locks().find(id(number));
    return claim == null ? -1 : claim.token;
  }

  @Test
  void aReleasedLockGoesToWhoeverCameFirstWithAGreaterToken() {
    assertEquals(LockAnswer.held(1), acquire(1));
    assertEquals(LockAnswer.State.WAITING, acquire(2).state());
    assertEquals(LockAnswer.State.WAITING, acquire(3).state());
    restart();
    assertEquals(1, tokenOf(1));
    assertEquals(LockAnswer.State.RELEASED, answer(new LockRequest.Release(id(1))).state());
    assertEquals(4, tokenOf(2));
    assertEquals(0, tokenOf(3));
    restart();
    answer(new LockRequest.Release(id(2)));
    assertEquals(5, tokenOf(3));
    answer(new LockRequest.Release(id(3)));
    assertTrue(machine.locks().locks().isEmpty());
  }

  @Test
  void aRepeatedRequestChangesNothing() {
    assertEquals(LockAnswer.held(1), acquire(1));
    assertEquals(LockAnswer.held(1), acquire(1));
    acquire(2);
    acquire(2);
    assertEquals(LockAnswer.State.RELEASED, answer(new LockRequest.Release(id(1))).state());
    assertEquals(LockAnswer.State.GONE, answer(new LockRequest.Release(id(1))).state());
    assertEquals(5, tokenOf(2));
  }

  /// Otherwise whoever chose the id of another's claim would have its lock, and the token of one
  /// lock would shut the holder of another one out.
  @Test
  void anIdIsOneClaimToOneLock() {
    Claim held = new Claim(id(1), "jobs", "ann", 1, 10_000);
    answer(new LockRequest.Acquire(held, true));
    for (Claim other :
        List.of(
            new Claim(id(1), "backup", "ann", 1, 10_000),
            new Claim(id(1), "jobs", "bob", 1, 10_000),
            new Claim(id(1), "jobs", "ann", 2, 10_000),
            new Claim(id(1), "jobs", "ann", 1, 20_000))) {
      Result.Refused refused =
          assertInstanceOf(
              Result.Refused.class, apply(new LockRequest.Acquire(other, false)), other.toString());
      assertEquals(Result.Reason.BAD_REQUEST, refused.reason());
    }
    assertEquals(1, machine.locks().claims().size());
    assertEquals(LockAnswer.held(1), answer(new LockRequest.Acquire(held, false)));
  }

  /// Another node may see another address of it.
  @Test
  void anOwnerWithoutANameRepeatsItsRequestThroughAnotherNode() {
    for (String address : List.of("127.0.0.1", "10.0.0.7")) {
      Claim claim = new Claim(id(1), "jobs", Claim.unnamedOwner("HTTP", address), 1, 10_000);
      assertEquals(LockAnswer.held(1), answer(new LockRequest.Acquire(claim, true)));
    }
  }

  @Test
  void whoDoesNotWaitIsNotQueued() {
    acquire(1);
    LockRequest.Acquire once = new LockRequest.Acquire(claim(2, 1), false);
    assertEquals(LockAnswer.State.BUSY, answer(once).state());
    assertEquals(-1, tokenOf(2));
  }

  @Test
  void aSemaphoreHasThePermitsOfItsFirstHolder() {
    for (int i = 1; i <= 3; i++) {
      answer(new LockRequest.Acquire(claim(i, 2), true));
    }
    assertEquals(List.of(1L, 2L, 0L), List.of(tokenOf(1), tokenOf(2), tokenOf(3)));
    assertInstanceOf(Result.Refused.class, apply(new LockRequest.Acquire(claim(4, 3), true)));
    answer(new LockRequest.Release(id(2)));
    assertEquals(5, tokenOf(3));
  }

  @Test
  void whatIsLeftOfALeaseSurvivesAndItsEndFreesTheLock() {
    acquire(1);
    acquire(2);
    answer(new LockRequest.NoteLease(id(1), 4_000));
    restart();
    LockClaimState holder = machine.locks().claims().iterator().next();
    assertEquals(4_000, holder.leftMillis);
    answer(new LockRequest.NoteLease(id(1), 0));
    assertEquals(-1, tokenOf(1));
    assertEquals(4, tokenOf(2));
    // Whoever ends it again meets nobody.
    assertEquals(LockAnswer.State.GONE, answer(new LockRequest.NoteLease(id(1), 0)).state());
  }
}
