package dev.gamut.node.strategy.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.node.Requests;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.EarlierCommands;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.RetryMatcher;
import dev.gamut.node.statemachine.TableStateMachine;
import dev.gamut.node.statemachine.TransactionLocks;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.node.strategy.replica.CrossPartitionSender;
import dev.gamut.node.strategy.replica.LoggedCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A home whose log and whose participants do what the test says.
final class TransactionCoordinatorTest {
  private static final PartitionId OTHER = new PartitionId(6);
  private static final PartitionDescriptor HOME =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));
  private static final Result APPLIED =
      new Result.Written(
          new Outcome.Applied(new Version(HybridTime.ofMillis(5), new Dot(HOME.origin(), 5))));

  private static final Outcome.Aborted SILENT =
      Outcome.Aborted.unavailable(1, "its partition p6 did not respond in time");

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private final LoneReplicaHost host = new LoneReplicaHost(new NodeId(1), loop, store);
  private final List<NodeCall> log = new ArrayList<>();
  private final List<TransactionRequest> asked = new ArrayList<>();
  private Consumer<Result> respond = _ -> {};
  private @Nullable Result whenPrepared;
  private List<Integer> fingerprints = List.of();
  private final TableStateMachine machine =
      new TableStateMachine(store, HOME, new LocalIndexes(HOME, List.of(), 0));
  private boolean isOutdated;
  private int earlierChecksum;
  private TransactionCoordinator coordinator = coordinator();

  private TransactionCoordinator coordinator() {
    host.others = new Participants();
    return new TransactionCoordinator(
        host,
        HOME,
        machine.transactions(),
        new LockQueue(machine.transactions().locks(), loop::monotonicNanos),
        () -> 1,
        log::add);
  }

  /// One participant, which has all steps of another table.
  private final class Participants implements CrossPartitionSender {
    @Override
    public void send(
        PartitionId partition,
        OperationId operation,
        TransactionRequest request,
        long timeoutNanos,
        Consumer<Result> done) {
      asked.add(request);
      respond = done;
      if (whenPrepared != null) {
        done.accept(whenPrepared);
      }
    }

    @Override
    public void get(
        PartitionId partition,
        Bytes encodedKey,
        long timeoutNanos,
        BiConsumer<Result, @Nullable Receipt> done) {
      throw new AssertionError("unexpected read of " + partition);
    }

    @Override
    public void locate(TransactionRequest.Submitted transaction, Consumer<Located> done) {
      TreeMap<PartitionId, List<Step>> parts = new TreeMap<>();
      parts.put(HOME.id(), List.of(transaction.steps().getFirst()));
      parts.put(OTHER, List.of(transaction.steps().getLast()));
      done.accept(new Located(parts, fingerprints, Set.of(), isOutdated, null));
    }
  }

  private static Step step(int number, TableId table) {
    return step(number, table, "a");
  }

  private static Step step(int number, TableId table, String key) {
    Bytes encodedKey = Key.of(key).encodedKey(PartitionBy.RANGE);
    var put = new Operation.Put(encodedKey, new Condition.Always(), Value.text("new"));
    return new Step(number, table, encodedKey, put.condition(), put);
  }

  private Caller commit() {
    return commit(Long.MAX_VALUE, step(1, new TableId(4)));
  }

  private Caller commit(long deadlineNanos, Step remote) {
    var commit = new TransactionRequest.Commit(List.of(step(0, HOME.table()), remote));
    earlierChecksum = commit.checksum();
    return send(commit, deadlineNanos);
  }

  private static TransactionRequest requestOf(NodeCall call) {
    return ((Operation.OfTransaction) call.request().operation()).request();
  }

  /// Why the home's log is asked to decide against the transaction.
  private Outcome.Aborted aborted() {
    return assertInstanceOf(TransactionRequest.Abort.class, requestOf(log.getLast())).why();
  }

  /// Commits a transaction whose checksum depends on the command format.
  private Caller commitUpdate() {
    Bytes key = Key.of("b").encodedKey(PartitionBy.RANGE);
    Condition always = new Condition.Always();
    var update = new Operation.Update(key, always, Change.add(1), 1_000);
    return commit(Long.MAX_VALUE, new Step(1, new TableId(4), key, always, update));
  }

  /// Returns a decision as a leader that used command format 1 would have logged it.
  private Operation earlierDecision(NodeCall call) {
    var of = (TransactionRequest.Decide) requestOf(call);
    return new Operation.OfTransaction(
        new TransactionRequest.Decide(of.steps(), of.others(), earlierChecksum, of.fingerprints()));
  }

  /// Applies the log entry at an index, counted from 1, and responds to whoever proposed it.
  private void apply(int index, boolean isEarlierFormat) {
    NodeCall call = log.get(index - 1);
    Request request = call.request();
    Operation operation = isEarlierFormat ? earlierDecision(call) : request.operation();
    Command command = new Command(HOME.epoch(), request.envelope().operation(), operation);
    Bytes payload = (isEarlierFormat ? EarlierCommands.inFormat1(command) : command).encode();
    LogEntry entry = new LogEntry(index, 1, HybridTime.ofMillis(index), payload);
    machine.apply(entry, new Store.Batch(), result -> call.answer(result, null));
    coordinator.applied();
  }

  @Test
  void aRetryThatOvertakesTheDecisionOfAFormerLeaderIsNotRejected() {
    whenPrepared = APPLIED;
    Caller original = commitUpdate();
    coordinator = coordinator();
    Caller retry = commitUpdate();

    apply(1, true);
    apply(2, false);
    assertEquals(List.of(TransactionCoordinator.LEADER_CHANGED), retry.answers());

    Caller last = commitUpdate();
    apply(log.size(), false);
    assertInstanceOf(Result.Written.class, original.answers().getFirst());
    assertEquals(original.answers(), last.answers());
  }

  @Test
  void aRetryIsRecognizedAfterTheCommandFormatHasBecomeKnown() {
    whenPrepared = APPLIED;
    commitUpdate();
    Operation decision = earlierDecision(log.getLast());
    apply(1, true);

    commitUpdate();

    assertEquals(2, log.size());
    assertEquals(decision, log.getLast().request().operation());
  }

  @Test
  void aRetryIsNotTrackedAfterItsCommitRecordIsDeleted() {
    whenPrepared = APPLIED;
    commit();
    apply(1, false);
    respond.accept(new Result.Missing());
    commit();
    loop.pass(101_000_000);
    assertInstanceOf(TransactionRequest.Forget.class, requestOf(log.get(2)));
    apply(2, false);
    apply(3, false);
    coordinator.runMaintenance();
    respond.accept(new Result.Missing());
    loop.pass(101_000_000);
    assertEquals(3, log.size());
  }

  @Test
  void aParticipantThatNeverAnswersIsNotWaitedFor() {
    Caller caller = commit();
    loop.pass(2_999_000_000L);
    assertEquals(List.of(), log);
    loop.pass(2_000_000);
    assertEquals(SILENT, aborted());
    log.getLast().answer(new Result.Written(Outcome.Aborted.COLLISION), null);
    assertEquals(List.of(new Result.Written(Outcome.Aborted.COLLISION)), caller.answers());
    assertEquals(1, log.size());
    assertInstanceOf(TransactionRequest.Finish.class, asked.getLast());
  }

  @Test
  void onlyTheFirstTransactionOfAnOutageWaitsForAnElection() {
    whenPrepared =
        ReplicaErrorResponses.notLeader(new NodeId(2)); // A redirect is not reported as the cause.
    commit();
    loop.pass(3_001_000_000L);
    log.removeLast().answer(new Result.Written(SILENT), null);
    commit();
    loop.pass(701_000_000);
    assertEquals(SILENT, aborted());
  }

  @Test
  void aCallerWithLittleTimeHearsWithinItThatNothingCameOfIt() {
    commit(loop.monotonicNanos() + 200_000_000, step(1, new TableId(4)));
    loop.pass(101_000_000);
    assertEquals(SILENT, aborted());
  }

  @Test
  void aReplacedParticipantIsNotWaitedFor() {
    whenPrepared = ReplicaErrorResponses.REPLACED;
    assertEquals(List.of(Result.Refused.ALTERED), commit().answers());
    isOutdated = true;
    assertEquals(List.of(Result.Refused.ALTERED), commit().answers());
    assertEquals(List.of(), log);
    commit();
    assertEquals(
        Outcome.Aborted.unavailable(1, ReplicaErrorResponses.REPLACED.message()), aborted());
  }

  @Test
  void aHomeThatIsReplacedBeforeTheTransactionAsksForItsTurnIsNotWaitedFor() {
    coordinator.queue.locking(
        new TransactionRequest.TransactionId(0, 1, 0),
        LockQueue.keys(List.of(step(0, HOME.table()))));
    coordinator.queue.tableReplaced();
    assertEquals(List.of(Result.Refused.ALTERED), commit().answers());
    assertEquals(List.of(), log);
  }

  @Test
  void aRestartWaitsForItsReleasesForALimitedTime() {
    whenPrepared = APPLIED;
    Caller caller = commit();
    whenPrepared = null;
    log.removeLast().answer(TransactionLocks.IN_CUTOVER, null);
    assertInstanceOf(TransactionRequest.Release.class, asked.getLast());
    assertEquals(List.of(), caller.answers());
    loop.pass(coordinator.log.timeoutNanos() + 1);
    assertEquals(List.of(TransactionLocks.IN_CUTOVER), caller.answers());
    assertEquals(List.of(), log);
  }

  @Test
  void anAttemptFromBeforeTheUpgradeCannotRestart() {
    host.clusterVersion = ClusterVersion.V0_5;
    whenPrepared = APPLIED;
    commit();
    log.getLast().answer(TransactionLocks.IN_CUTOVER, null);
    assertTrue(aborted().isUnavailable());
  }

  @Test
  void closingRejectsTransactionsWithoutADecision() {
    Caller undecided = commit();
    coordinator.close();
    assertInstanceOf(Result.Refused.class, undecided.answers().getFirst());
    assertInstanceOf(Result.Refused.class, commit().answers().getFirst());
    assertEquals(List.of(), log);
  }

  @Test
  void closingAfterADecisionWasProposedIsAnUnknownOutcome() {
    whenPrepared = APPLIED;
    Caller caller = commit();
    coordinator.close();
    log.getLast().answer(TransactionCoordinator.LEADER_CHANGED, null);
    assertEquals(List.of(TransactionCoordinator.LEADER_CHANGED), caller.answers());
  }

  @Test
  void aParticipantsOwnReasonReachesTheCaller() {
    whenPrepared = Result.Refused.forNow(Result.Reason.OVERLOADED, "the disk is full");
    commit();
    loop.pass(3_001_000_000L);
    assertEquals(Outcome.Aborted.unavailable(1, "the disk is full"), aborted());
  }

  @Test
  void afterACollisionTransactionsTakeTheirTurnsBeforeTheyLockAnything() {
    whenPrepared = LockQueue.COLLISION;
    commit();
    assertEquals(Outcome.Aborted.COLLISION, aborted());
    log.getLast().answer(LockQueue.COLLISION, null);
    asked.clear();
    whenPrepared = null;
    commit();
    assertInstanceOf(TransactionRequest.AwaitTurn.class, asked.getLast());
    assertEquals(1, asked.size());
  }

  @Test
  void aCollisionDoesNotSlowDownTransactionsWithOtherKeys() {
    whenPrepared = LockQueue.COLLISION;
    commit();
    log.getLast().answer(LockQueue.COLLISION, null);
    whenPrepared = null;
    TransactionRequest other =
        new TransactionRequest.Commit(
            List.of(step(0, HOME.table(), "b"), step(1, new TableId(4), "c")));
    Request request =
        Requests.to(HOME.id())
            .named(Requests.name(9, 3, 3))
            .asks(new Operation.OfTransaction(other));
    coordinator.handle(new Caller(request, Long.MAX_VALUE), other);
    assertInstanceOf(TransactionRequest.Prepare.class, asked.getLast());
  }

  @Test
  void whatTheHomeHasNoRoomToRememberIsDecidedAgainstForGood() {
    whenPrepared = APPLIED;
    Caller caller = commit();
    log.getLast()
        .answer(new Result.Written(new Outcome.Unknown(Outcome.Cause.TOO_MANY_UNFINISHED)), null);
    assertEquals(1, asked.size(), "nobody is told to forget it yet");
    Outcome.Aborted why = aborted();
    log.getLast().answer(new Result.Written(why), null);
    assertEquals(List.of(new Result.Written(why)), caller.answers());
    assertInstanceOf(TransactionRequest.Finish.class, asked.getLast());
  }

  @Test
  void aParticipantWithoutRoomForTheOutcomeIsNotCalledACollision() {
    whenPrepared = new Result.Written(new Outcome.Unknown(Outcome.Cause.TOO_MANY_UNFINISHED));
    commit();
    assertEquals("its client has too many unfinished writes", aborted().why());
  }

  @Test
  void aParticipantThatRejectsTheOperationIdAsksForAnotherOne() {
    whenPrepared = new Result.Written(new Outcome.Unknown(Outcome.Cause.FORGOTTEN));
    commit();
    assertTrue(aborted().isUnavailable());
  }

  /// The log answers with a stored outcome, and has no commit record for this transaction.
  @Test
  void participantsAreNotCommittedByTheOutcomeOfAnotherTransaction() {
    whenPrepared = APPLIED;
    commit();
    log.getLast().answer(APPLIED, null);
    assertFalse(assertInstanceOf(TransactionRequest.Finish.class, asked.getLast()).isCommitted());
  }

  @Test
  void aNewLeaderWaitsForDistantRetriesBeforeItPresumesAnAbort() {
    host.roundTripNanos = 800_000_000;
    TransactionRequest question = new TransactionRequest.Abort(77, Outcome.Aborted.COLLISION);
    send(question);
    assertEquals(List.of(), log);

    loop.pass(1_200_000_000 + 4 * host.roundTripNanos);
    send(question);
    assertEquals(Outcome.Aborted.COLLISION, aborted());
  }

  @Test
  void aParticipantThatAsksIsNotToldTheOutcomeOfAnotherTransaction() {
    send(new TransactionRequest.Abort(77, Outcome.Aborted.COLLISION));
    loop.pass(1_200_000_000);
    Caller participant = send(new TransactionRequest.Abort(77, Outcome.Aborted.COLLISION));
    log.getLast().answer(APPLIED, null);
    assertAborted(participant);
  }

  /// The earlier attempt had another home, which may have rolled it back.
  @Test
  void aPrepareFromBeforeAConversionDoesNotCountAsPrepared() {
    List<Step> steps = List.of(step(1, HOME.table()));
    Caller home = send(new TransactionRequest.Prepare(OTHER, 77, steps, List.of(55), 0));
    log.getLast().answer(APPLIED, null);
    assertAborted(home);
  }

  @Test
  void everyStepCarriesTheFingerprintsOfConvertedTables() {
    fingerprints = List.of(55, 56);
    whenPrepared = APPLIED;
    commit();
    assertEquals(fingerprints, asked.getFirst().fingerprints());
    assertEquals(fingerprints, requestOf(log.getLast()).fingerprints());
    log.getLast().answer(Result.Refused.forNow(Result.Reason.OVERLOADED, "busy"), null);
    assertEquals(2, log.size());
    assertEquals(fingerprints, requestOf(log.getLast()).fingerprints());
  }

  /// Prepares a transaction with the checksum 77, and returns the request that its home receives
  /// when the locks stay.
  private TransactionRequest orphanedAbort(List<Integer> sent) {
    send(new TransactionRequest.Prepare(OTHER, 77, List.of(step(1, HOME.table())), sent, 0));
    apply(1, false);
    loop.pass(1_000_000);
    OrphanedTransactionLocks locks =
        new OrphanedTransactionLocks(new Participants(), machine.transactions(), coordinator.log);
    locks.resolveOverdue(0);
    locks.resolveOverdue(1_000_000_000);
    return asked.getLast();
  }

  /// A conversion changes the checksum of a retry, but not its fingerprints.
  @Test
  void anAbortThatAParticipantRequestedMatchesARetryAfterAConversion() {
    Operation abort = new Operation.OfTransaction(orphanedAbort(List.of(55, 56)));
    OperationId id = Requests.name(9, 2, 2);
    TableStateMachine home =
        new TableStateMachine(store, HOME, new LocalIndexes(HOME, List.of(), 0));
    Bytes payload = new Command(HOME.epoch(), id, abort).encode();
    home.apply(new LogEntry(1, 1, HybridTime.ofMillis(1), payload), new Store.Batch(), _ -> {});

    RetryMatcher retries = home.transactions().retries();
    assertFalse(retries.isReused(id, decision(77, List.of(55, 56))), "the same attempt");
    assertFalse(retries.isReused(id, decision(88, List.of(55, 56))), "a retry");
    assertFalse(retries.isReused(id, decision(88, List.of(54, 55))), "a retry with another TTL");
    assertTrue(retries.isReused(id, decision(99, List.of(66))), "another transaction");
  }

  private static Operation decision(int checksum, List<Integer> sent) {
    return new Operation.OfTransaction(
        new TransactionRequest.Decide(List.of(), List.of(OTHER), checksum, sent));
  }

  /// Release 0.4.0 cannot read fingerprints.
  @Test
  void aParticipantSendsNoFingerprintsIfItReceivedNone() {
    assertEquals(
        new TransactionRequest.Abort(77, Outcome.Aborted.COLLISION), orphanedAbort(List.of()));
  }

  private Caller send(TransactionRequest step) {
    return send(step, Long.MAX_VALUE);
  }

  private Caller send(TransactionRequest step, long deadlineNanos) {
    Operation operation = new Operation.OfTransaction(step);
    Request request = Requests.to(HOME.id()).named(Requests.name(9, 2, 2)).asks(operation);
    Caller caller = new Caller(request, deadlineNanos);
    coordinator.handle(caller, step);
    return caller;
  }

  private static void assertAborted(Caller caller) {
    Result.Written answer = assertInstanceOf(Result.Written.class, caller.answers().getFirst());
    assertInstanceOf(Outcome.Aborted.class, answer.outcome(), "the transaction is aborted");
  }

  @Test
  void whoeverAsksAgainMeanwhileHearsWhereInTheLogTheAnswerComesFrom() {
    whenPrepared = APPLIED;
    Caller first = commit();
    Caller before = commit();
    ((LoggedCall) log.getLast()).appended(5, 1, HybridTime.ofMillis(5));
    Caller after = commit();
    log.getLast().answer(APPLIED, null);
    assertEquals(1, log.size());
    for (Caller each : List.of(first, before, after)) {
      assertEquals(List.of(APPLIED), each.answers());
      assertEquals(List.of(5L), each.places());
    }
  }
}
