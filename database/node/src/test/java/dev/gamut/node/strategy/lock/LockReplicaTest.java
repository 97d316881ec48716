package dev.gamut.node.strategy.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LockRequest;
import dev.gamut.model.lock.LockView;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.storage.MemoryStore;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a leader says of a claim whose lease it counts down, while the log takes its time.
final class LockReplicaTest {
  private static final long MILLI = 1_000_000;
  private static final int LEASE_MILLIS = 1_000;
  private static final ClaimId HOLDER = new ClaimId(0, 1);
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private final LoneReplicaHost host = new LoneReplicaHost(new NodeId(1), loop, store);
  private final LockStateMachine machine = new LockStateMachine(store, DESCRIPTOR);
  private final SteppedLog log = new SteppedLog(DESCRIPTOR, store, machine);
  private long term = 1;
  private final LockReplica replica = new LockReplica(host, log, () -> term, machine);

  @BeforeEach
  void aHolderAndOneThatWaits() {
    List<Result> held = ask(acquire(1));
    ask(acquire(2));
    log.applyAll();
    assertEquals(1, answer(held).token());
  }

  private static LockRequest acquire(int number) {
    Claim claim = new Claim(new ClaimId(0, number), "jobs", "", 1, LEASE_MILLIS);
    return new LockRequest.Acquire(claim, true);
  }

  private List<Result> ask(LockRequest request) {
    List<Result> answers = new ArrayList<>();
    replica.handle(InternalCall.of(host, DESCRIPTOR, new Operation.OfLocks(request), answers::add));
    return answers;
  }

  private static LockAnswer answer(List<Result> answers) {
    assertEquals(1, answers.size());
    return assertInstanceOf(Result.LockResult.class, answers.getFirst()).answer();
  }

  private static Result.Reason refusal(List<Result> answers) {
    assertEquals(1, answers.size());
    return assertInstanceOf(Result.Refused.class, answers.getFirst(), "the renewal is rejected")
        .reason();
  }

  /// Until only the end of the lease is left to be noted.
  private void passMostOfTheLease() {
    for (int i = 0; i < LEASE_MILLIS - 10; i += 10) {
      loop.pass(10 * MILLI);
      log.applyAll();
    }
  }

  /// The holder renews its lease in the last moment, and the log takes so long that the end of the
  /// lease follows.
  private List<Result> renewLate() {
    passMostOfTheLease();
    List<Result> renewed = ask(new LockRequest.Renew(HOLDER, 0));
    loop.pass(20 * MILLI);
    assertEquals(
        List.of(
            new LockRequest.NoteLease(HOLDER, LEASE_MILLIS), new LockRequest.NoteLease(HOLDER, 0)),
        log.proposed().stream()
            .filter(note -> note instanceof LockRequest.NoteLease(var id, _) && id.equals(HOLDER))
            .toList());
    return renewed;
  }

  @Test
  void aListingDoesNotLetItsReaderReleaseTheLockOfTheBackupSchedule() {
    Claim schedule = new Claim(new ClaimId(0, 3), BackupSchedule.LOCK, "n1", 1, LEASE_MILLIS);
    ask(new LockRequest.Acquire(schedule, false));
    log.applyAll();
    List<Result> listed = ask(new LockRequest.List("", 2));
    log.applyAll();
    List<LockView> locks =
        assertInstanceOf(Result.LocksResult.class, listed.getFirst()).page().locks();
    assertEquals(HOLDER, locks.getLast().holders().getFirst().claim());
    List<Result> released =
        ask(new LockRequest.Release(locks.getFirst().holders().getFirst().claim()));
    log.applyAll();
    assertEquals(LockAnswer.State.GONE, answer(released).state());
  }

  @Test
  void onlyADisplacedRenewalIsAnsweredWithAViewOfTheLock() {
    LockRequest renew = new LockRequest.Renew(new ClaimId(0, 2), 100);
    List<Result> displaced = ask(renew);
    List<Result> timedOut = ask(renew);
    log.applyAll();
    assertEquals(LockAnswer.State.WAITING, answer(displaced).state());
    assertNotNull(answer(displaced).lock());
    loop.pass(200 * MILLI);
    assertEquals(LockAnswer.of(LockAnswer.State.WAITING), answer(timedOut));
  }

  @Test
  void aClaimWhoseEndIsOnItsWayIsNotKeptAlive() {
    List<Result> renewed = renewLate();
    log.apply(1);
    assertEquals(Result.Reason.RECOVERING, refusal(renewed));
    log.applyAll();
    assertEquals(LockAnswer.State.GONE, answer(ask(new LockRequest.Renew(HOLDER, 0))).state());
  }

  @Test
  void aClaimThatEndedInTheSameBatchIsNotKeptAlive() {
    List<Result> renewed = renewLate();
    log.apply(log.proposed().size());
    assertEquals(LockAnswer.State.GONE, answer(renewed).state());
  }

  /// The next leader would count down from the later note.
  @Test
  void aLeaseIsNotWholeWhenAShorterNoteFollowed() {
    loop.pass(600 * MILLI);
    log.applyAll();
    List<Result> renewed = ask(new LockRequest.Renew(HOLDER, 0));
    loop.pass(300 * MILLI);
    log.apply(1);
    assertEquals(Result.Reason.RECOVERING, refusal(renewed));
    log.applyAll();
    List<Result> again = ask(new LockRequest.Renew(HOLDER, 0));
    log.applyAll();
    assertEquals(LockAnswer.State.HELD, answer(again).state());
  }

  @Test
  void aLeaderThatWasDeposedMeanwhileKeepsNothingAlive() {
    loop.pass(600 * MILLI);
    log.applyAll();
    List<Result> renewed = ask(new LockRequest.Renew(HOLDER, 0));
    term = 0;
    log.applyAll();
    assertEquals(Result.Reason.NOT_LEADER, refusal(renewed));
  }

  @Test
  void whoRepeatsItsRequestHearsWhatIsLeftOfItsLease() {
    loop.pass(300 * MILLI);
    List<Result> again = ask(acquire(1));
    log.applyAll();
    LockAnswer answer = answer(again);
    assertEquals(1, answer.token());
    LockView lock = viewOf(answer);
    assertEquals("jobs", lock.name());
    assertEquals(HOLDER, lock.holders().getFirst().claim());
    assertEquals(700, lock.holders().getFirst().leftMillis());
  }

  private static LockView viewOf(LockAnswer answer) {
    LockView lock = answer.lock();
    assertNotNull(lock);
    return lock;
  }

  @Test
  void aRequestThatArrivesAfterItsWithdrawalCreatesNoClaim() {
    ask(new LockRequest.Release(new ClaimId(0, 3)));
    for (int delayMillis : List.of(0, 60_000)) {
      loop.pass(delayMillis * MILLI);
      List<Result> late = ask(acquire(3));
      log.applyAll();
      assertEquals(LockAnswer.State.GONE, answer(late).state());
    }
    loop.pass(300_000 * MILLI);
    List<Result> reused = ask(acquire(3));
    log.applyAll();
    assertEquals(LockAnswer.State.HELD, answer(reused).state());
  }

  @Test
  void theIdOfAClaimThatWasHeldAndReleasedCanBeReused() {
    ask(new LockRequest.Release(HOLDER));
    log.applyAll();
    List<Result> reused = ask(acquire(1));
    log.applyAll();
    assertEquals(LockAnswer.State.WAITING, answer(reused).state());
  }

  @Test
  void aDelayedAttemptDoesNotRecreateAClaimThatIsBeingReleased() {
    ask(new LockRequest.Release(HOLDER));
    assertOnlyLaterAttemptsCreateTheClaim();
  }

  @Test
  void aDelayedAttemptDoesNotRecreateAClaimThatAnotherLeaderReleased() {
    term = 0;
    replica.runMaintenance();
    Operation release = new Operation.OfLocks(new LockRequest.Release(HOLDER));
    log.handle(InternalCall.of(host, DESCRIPTOR, release, _ -> {}));
    log.applyAll();
    term = 3;
    assertOnlyLaterAttemptsCreateTheClaim();
  }

  private void assertOnlyLaterAttemptsCreateTheClaim() {
    loop.pass(100 * MILLI);
    List<Result> stale = acquireAfterTransit(200 * MILLI);
    assertEquals(LockAnswer.State.GONE, answer(ask(new LockRequest.Renew(HOLDER, 0))).state());
    assertEquals(Result.Reason.RECOVERING, refusal(stale));
    loop.pass(300 * MILLI);
    assertEquals(LockAnswer.State.WAITING, answer(acquireAfterTransit(200 * MILLI)).state());
  }

  private List<Result> acquireAfterTransit(long nanos) {
    List<Result> answers = new ArrayList<>();
    InternalCall sent =
        InternalCall.of(host, DESCRIPTOR, new Operation.OfLocks(acquire(1)), answers::add);
    replica.handle(
        new InternalCall(sent.request().late(nanos), sent.deadlineNanos() - nanos, sent.done()));
    log.applyAll();
    return answers;
  }

  @Test
  void aWaiterIsRejectedInTheTurnInWhichItsLeaderStepsDown() {
    List<Result> waiting = ask(new LockRequest.Renew(new ClaimId(0, 2), 100));
    log.applyAll();
    term = 0;
    replica.endTurn();
    assertEquals(Result.Reason.NOT_LEADER, refusal(waiting));
  }

  @Test
  void aRepeatedRequestDoesNotOutliveItsClaim() {
    List<Result> again = ask(acquire(1));
    ask(new LockRequest.Release(HOLDER));
    log.apply(2);
    assertEquals(LockAnswer.State.GONE, answer(again).state());
  }
}
