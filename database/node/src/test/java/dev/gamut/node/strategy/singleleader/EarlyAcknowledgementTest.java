package dev.gamut.node.strategy.singleleader;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.node.Requests;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.node.statemachine.SingleLeaderStateMachine;
import dev.gamut.node.statemachine.TableStateMachine;
import dev.gamut.node.strategy.Asked;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.storage.MemoryStore;
import dev.gamut.wire.FindLatestWrite;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// An `async` leader answers writes before they are applied. Whatever it said must hold then.
final class EarlyAcknowledgementTest {
  private static final int UNFINISHED_MAX = 4;
  private static final HybridTime NEVER = OperationId.expiry(1, 3_600_000);
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private final SingleLeaderStateMachine machine =
      new SingleLeaderStateMachine(
          store,
          DESCRIPTOR,
          new TableStateMachine(
              store,
              DESCRIPTOR,
              new LocalIndexes(DESCRIPTOR, List.of(), 0),
              ReplicaLimits.DEFAULT.withUnfinishedWrites(UNFINISHED_MAX)),
          Acknowledgement.ASYNC);
  private final ToyLog log = new ToyLog(DESCRIPTOR, machine, store, loop);
  private final SingleLeaderReplica replica =
      new SingleLeaderReplica(
          new LoneReplicaHost(new NodeId(1), loop, store), log, log.view(), machine);

  private static OperationId id(long client, long sequence) {
    return new OperationId(client, sequence, 1, NEVER);
  }

  private static Asked put(OperationId id, String value) {
    Bytes encodedKey = Key.of("key").encodedKey(PartitionBy.RANGE);
    Operation put = new Operation.Put(encodedKey, new Condition.Always(), Value.text(value));
    return new Asked(Requests.to(DESCRIPTOR.id()).named(id).asks(put), new ArrayList<>());
  }

  /// Sends a write, which is durable a moment later.
  private List<Result> write(OperationId id) {
    return write(id, "value");
  }

  private List<Result> write(OperationId id, String value) {
    Asked call = put(id, value);
    replica.handle(call);
    replica.endTurn();
    loop.settle();
    return call.answers();
  }

  private static boolean isApplied(List<Result> answers) {
    return !answers.isEmpty()
        && answers.getFirst() instanceof Result.Written(Outcome outcome)
        && outcome instanceof Outcome.Applied;
  }

  private static Result unknown(Outcome.Cause cause) {
    return new Result.Written(new Outcome.Unknown(cause));
  }

  private void lead() {
    log.lead();
    log.apply();
  }

  @Test
  void aWriteIsAcknowledgedOnceItIsDurableHere() {
    lead();
    assertTrue(isApplied(write(id(9, 1))));
  }

  @Test
  void anAcknowledgedWriteIsAtRiskUntilItIsCommitted() {
    lead();
    assertFalse(replica.hasWritesAtRisk());
    assertTrue(isApplied(write(id(9, 1))));
    assertTrue(replica.hasWritesAtRisk());
    log.apply();
    assertFalse(replica.hasWritesAtRisk());
  }

  @Test
  void aWriteStaysAtRiskAfterAStepDownUntilALaterTermDecidesIt() {
    lead();
    assertTrue(isApplied(write(id(9, 1))));
    assertTrue(isApplied(write(id(9, 2))));
    log.stepDown();
    replica.runMaintenance();
    assertTrue(replica.hasWritesAtRisk());
    log.follow();
    log.apply();
    assertFalse(replica.hasWritesAtRisk());
  }

  @Test
  void lossLookupsWaitUntilAcknowledgedWritesAreApplied() {
    assertLossLookupsWaitFor(log::apply);
  }

  @Test
  void lossLookupsStopWaitingWhenTheLeaderStepsDown() {
    assertLossLookupsWaitFor(log::stepDown);
  }

  private void assertLossLookupsWaitFor(Runnable event) {
    lead();
    assertTrue(isApplied(write(id(9, 1))));
    Bytes key = Key.of("key").encodedKey(PartitionBy.RANGE);
    List<Operation> lookups =
        List.of(
            new FindLatestWrite(DESCRIPTOR.id(), key),
            new Operation.GetConflicts(DESCRIPTOR.id(), key, Long.MAX_VALUE, 1, 1_000));
    List<Result> responses = new ArrayList<>();
    for (Operation lookup : lookups) {
      replica.readLostWrites(
          new Asked(Requests.to(DESCRIPTOR.id()).asks(lookup), responses), store);
    }
    loop.settle();
    assertEquals(List.of(), responses);

    event.run();
    replica.endTurn();
    loop.settle();
    assertEquals(lookups.size(), responses.size());
  }

  @Test
  void beyondWhatIsRememberedOfAClientWritesAreRefusedAtOnce() {
    lead();
    for (int sequence = 1; sequence <= UNFINISHED_MAX; sequence++) {
      assertTrue(isApplied(write(id(9, sequence))), "write " + sequence);
    }
    List<Result> refused = List.of(unknown(Outcome.Cause.TOO_MANY_UNFINISHED));
    assertEquals(refused, write(id(9, UNFINISHED_MAX + 1)));
    log.apply();
    assertEquals(refused, write(id(9, UNFINISHED_MAX + 1)));
    assertTrue(isApplied(write(id(10, 1))), "another client");
  }

  @Test
  void aWriteWhoseClientExpiresByAnotherOneBeforeItIsRefused() {
    lead();
    OperationId old = new OperationId(9, 1, 1, OperationId.expiry(1, 10_000));
    log.timeMillis = 100_000;
    assertTrue(isApplied(write(new OperationId(10, 1, 1, OperationId.expiry(90_000, 10_000)))));
    assertEquals(List.of(unknown(Outcome.Cause.EXPIRED)), write(old));
  }

  @Test
  void anotherWriteWithTheIdOfOneThatIsNotAppliedWaitsAndIsRefused() {
    lead();
    assertTrue(isApplied(write(id(9, 1))));
    List<Result> other = write(id(9, 1), "another");
    assertEquals(List.of(), other);
    log.apply();
    assertEquals(List.of(Result.Refused.idReused(id(9, 1))), other);
  }

  /// The same write may be among them.
  @Test
  void nothingIsAcknowledgedEarlyBeforeWhatOtherLeadersLeftIsApplied() {
    log.lead();
    List<Result> write = write(id(9, 1));
    assertEquals(List.of(), write);
    log.apply();
    assertTrue(isApplied(write));
  }

  /// A former leader had it, so that it is noted as lost and must not take effect.
  @Test
  void nothingIsAcknowledgedEarlyBehindANoteOfWhatWasLost() {
    lead();
    log.note(put(id(9, 1), "value").request());
    List<Result> write = write(id(9, 1));
    assertEquals(List.of(), write);
    log.apply();
    assertEquals(List.of(unknown(Outcome.Cause.LEADER_CHANGED)), write);
    assertTrue(isApplied(write(id(9, 2))));
  }

  /// Callers that number their writes as they like.
  private void run(long seed) {
    RandomSource entropy = RandomSource.seeded(seed);
    lead();
    for (int step = 0; step < 200; step++) {
      log.timeMillis += entropy.between(0, 3_000);
      if (entropy.chance(0.2)) {
        log.apply();
      }
      if (entropy.chance(0.02)) {
        log.lead();
      }
      long sequence = entropy.between(1, 30);
      long granted = Math.max(1, log.timeMillis - entropy.between(0, 20_000));
      OperationId id =
          new OperationId(
              entropy.between(1, 3),
              sequence,
              Math.max(1, sequence - entropy.between(0, 8)),
              OperationId.expiry(granted, 10_000));
      if (entropy.chance(0.05)) {
        log.note(put(id, "value").request());
      } else {
        write(id, entropy.chance(0.1) ? "another" : "value");
      }
    }
    log.apply();
  }

  @Test
  void whatWasAcknowledgedTakesEffectWithThatVersionWhateverCallersCallTheirWrites() {
    for (long seed = 1; seed <= 50; seed++) {
      new EarlyAcknowledgementTest().run(seed);
    }
  }

  @Test
  void acknowledgingARejectedWriteIsDetected() {
    assertDetected(
        Defect.ACKNOWLEDGE_WHAT_IS_REFUSED,
        "what its caller was told",
        5,
        seed -> new EarlyAcknowledgementTest().run(seed));
  }
}
