package dev.gamut.replication.leaderless;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.merkle.MerkleBuckets;
import dev.gamut.replication.leaderless.merkle.MerkleTree;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.RetryLookupResponse;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessInitialState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import dev.gamut.replication.leaderless.state.ReplicaSet.Members;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A replica takes the place of another: what counts as a quorum meanwhile, and when the one that
/// joins has all and the one that leaves may go.
public final class MovingTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId C = new NodeId(2);
  private static final NodeId D = new NodeId(3);
  private static final NodeId B = new NodeId(4);
  private static final Now NOW = new Now(1_000_000_000L, 1_000);
  private static final Bytes PLACE = Bytes.utf8("k");

  static final Members BEFORE = new Members(List.of(A, C, D), List.of(), null, null, false, null);
  static final Members JOINING = new Members(List.of(A, C, D), List.of(), B, A, false, null);
  private static final Members LOST = new Members(List.of(A, C, D), List.of(), B, A, true, null);
  static final Members LEAVING = new Members(List.of(B, C, D), List.of(), null, null, false, A);

  public static Leaderless core(NodeId self, Members members, long lastSequence) {
    return new Leaderless(
        new LeaderlessInitialState(
            new ReplicaSet(self, members),
            LeaderlessConfig.defaults(),
            new MergeRules(ConflictPolicy.SIBLINGS, 64, true),
            DotSequences.after(self.value(), lastSequence),
            HybridTime.ofMillis(900),
            true,
            Long.MIN_VALUE,
            100,
            new MerkleTree(new MerkleBuckets(PartitionBy.RANGE, Bytes.EMPTY, null))));
  }

  @Test
  void aQuorumIsOneBeforeAndAfter() {
    ReplicaSet replicaSet = new ReplicaSet(C, JOINING);
    assertTrue(replicaSet.isQuorum(List.of(C, D), 2, false), "both are in both");
    assertFalse(replicaSet.isQuorum(List.of(A, C), 2, false), "only one of them stays");
    assertFalse(replicaSet.isQuorum(List.of(B, C), 2, false), "only one of them was there");
    assertTrue(replicaSet.isQuorum(List.of(A, B, C), 2, false));
    replicaSet.reconfigure(LEAVING);
    assertTrue(replicaSet.isQuorum(List.of(B, C), 2, false));
    assertFalse(replicaSet.isQuorum(List.of(A, C), 2, false), "who leaves does not count");
    assertEquals(List.of(C), replicaSet.counted(List.of(A, C), false));
  }

  @Test
  void aReplicaThatHasYetToBeCopiedNeedsNoJointQuorum() {
    ReplicaSet replicaSet = new ReplicaSet(C, JOINING, () -> true);
    assertTrue(replicaSet.isQuorum(List.of(A, C), 2, false));
    assertFalse(replicaSet.isQuorum(List.of(A, D), 2, false), "B may have copied both already");
    assertFalse(replicaSet.isQuorum(List.of(B, C), 2, false));
  }

  private static final Members REBUILDING =
      new Members(List.of(A, C, D), List.of(), null, null, false, null, List.of(A));

  /// What A and C acknowledged before A lost it, a read must not miss: {A, D} is no quorum.
  private static void countsNobodyWhoIsRebuilt() {
    ReplicaSet replicaSet = new ReplicaSet(C, REBUILDING);
    assertTrue(replicaSet.isQuorum(List.of(C, D), 2, false));
    assertFalse(replicaSet.isQuorum(List.of(A, C), 2, false), "A is being rebuilt");
    assertFalse(replicaSet.isQuorum(List.of(A, D), 2, false));
    assertFalse(replicaSet.isQuorum(List.of(C, D), 3, false), "as many as ever are needed");
    assertTrue(
        replicaSet.isQuorum(List.of(A, C, D), 3, false), "C and D have all that A will have");
    assertEquals(List.of(C), replicaSet.counted(List.of(A, C), false));
  }

  @Test
  void aRebuildingReplicaCountsOnlyWithItsSourcesAndIsSentEverything() {
    countsNobodyWhoIsRebuilt();
    ReplicaSet replicaSet = new ReplicaSet(C, REBUILDING);
    assertEquals(List.of(A, D), replicaSet.others());
    assertEquals(List.of(D), replicaSet.othersThatCount());
    assertEquals(List.of(C, D), replicaSet.sourceReplicas());
    assertEquals(3, replicaSet.count(), "a retry is looked up at as many");
    replicaSet.reconfigure(BEFORE);
    assertTrue(replicaSet.isQuorum(List.of(A, D), 2, false));
  }

  private static void tells(Leaderless core, NodeId from, Frontier seen) {
    receives(core, from, new LeaderlessMessage.FrontierUpdate(seen, HybridTime.ZERO));
  }

  private static List<LeaderlessEffect> receives(
      Leaderless core, NodeId from, LeaderlessMessage message) {
    List<LeaderlessEffect> effects = new ArrayList<>();
    core.step(new LeaderlessEvent.Received(from, message), NOW, effects);
    return effects;
  }

  private static List<LeaderlessEffect> hasSeen(Leaderless core, Frontier seen) {
    List<LeaderlessEffect> effects = new ArrayList<>();
    core.step(
        new LeaderlessEvent.Applied(
            new LeaderlessContinuation.Housekeeping(), null, seen, Frontier.EMPTY),
        NOW,
        effects);
    return effects;
  }

  @Test
  void whoJoinsMustHaveWhatEveryHomeHadWhenItWasFirstHeard() {
    Leaderless core = core(B, JOINING, 0);
    core.start(Frontier.EMPTY, List.of(), NOW, new ArrayList<>());
    tells(core, A, Frontier.ofRange(1, 1, 3));
    tells(core, C, Frontier.ofRange(1, 1, 2));
    hasSeen(core, Frontier.ofRange(1, 1, 3));
    assertFalse(core.antiEntropy().isCaughtUp(), "one home was not heard yet");
    tells(core, D, Frontier.ofRange(3, 1, 1));
    assertFalse(core.antiEntropy().isCaughtUp());
    hasSeen(core, Frontier.ofRange(1, 1, 3).join(Frontier.ofRange(3, 1, 1)));
    assertTrue(core.antiEntropy().isCaughtUp());
    tells(core, D, Frontier.ofRange(3, 1, 9));
    assertTrue(core.antiEntropy().isCaughtUp(), "whoever wrote since has counted this one");
  }

  @Test
  void aLostHomeIsNotWaitedFor() {
    Leaderless core = core(B, LOST, 0);
    core.start(Frontier.EMPTY, List.of(), NOW, new ArrayList<>());
    tells(core, C, Frontier.EMPTY);
    assertFalse(core.antiEntropy().isCaughtUp());
    tells(core, D, Frontier.EMPTY);
    assertTrue(core.antiEntropy().isCaughtUp());
  }

  /// A may have applied the write just before B replaced it. If B denied the write, its retry would
  /// be applied a second time.
  @Test
  void aSuccessorDoesNotDenyWritesThatItsPredecessorMayHaveApplied() {
    assertDetected(
        Defect.DENY_WRITES_OF_PREDECESSOR,
        "expected: <NOT_REMEMBERED> but was: <NEVER_CAME>",
        () -> {
          Leaderless core = core(B, JOINING, 0);
          core.start(Frontier.EMPTY, List.of(), NOW, new ArrayList<>());
          core.reconfigure(LEAVING, NOW, new ArrayList<>());
          assertEquals(RetryLookupResponse.Kind.NOT_REMEMBERED, lookUpRetry(core));
        });
  }

  private static RetryLookupResponse.Kind lookUpRetry(Leaderless core) {
    var request = new LeaderlessMessage.RetryLookupRequest(9, PLACE, new WriteName(7, 1), 1_000);
    for (LeaderlessEffect effect : receives(core, C, request)) {
      if (effect instanceof LeaderlessEffect.Send(_, RetryLookupResponse response)) {
        return response.kind();
      }
    }
    throw new AssertionError("the lookup got no response");
  }

  @Test
  void whoLeavesGoesWhenEveryHomeHasWhatItHas() {
    Leaderless core = core(A, BEFORE, 2);
    Frontier own = Frontier.ofRange(1, 1, 2);
    core.start(own, List.of(), NOW, new ArrayList<>());
    tells(core, C, own);
    tells(core, D, own);
    core.reconfigure(LEAVING, NOW, new ArrayList<>());
    assertFalse(core.antiEntropy().isHandedOver(), "what they told before was of another epoch");
    tells(core, B, own);
    tells(core, C, own);
    tells(core, D, Frontier.of(new Dot(1, 1)));
    assertFalse(core.antiEntropy().isHandedOver());
    tells(core, D, own);
    assertTrue(core.antiEntropy().isHandedOver());
  }

  @Test
  void whoStopsToStandInForALostHomeDoesNotWaitForIt() {
    Leaderless core =
        core(B, new Members(List.of(A, C, D), List.of(B), null, null, false, null), 0);
    Frontier own = Frontier.ofRange(4, 1, 2);
    core.start(own, List.of(), NOW, new ArrayList<>());
    Members retiring = new Members(List.of(A, C, D), List.of(), null, A, true, B);
    core.reconfigure(retiring, NOW, new ArrayList<>());
    tells(core, C, own);
    assertFalse(core.antiEntropy().isHandedOver());
    tells(core, D, own);
    assertTrue(core.antiEntropy().isHandedOver());
  }

  @Test
  void tombstonesAreRetainedWhileAHandoffNodeRetires() {
    assertTrue(collectsTombstones(BEFORE));
    assertFalse(collectsTombstones(new Members(List.of(A, C, D), List.of(), null, null, false, B)));
  }

  private static boolean collectsTombstones(Members members) {
    Leaderless core = core(C, members, 0);
    Frontier seen = Frontier.ofRange(1, 1, 2);
    core.start(seen, List.of(), NOW, new ArrayList<>());
    List<LeaderlessEffect> effects = new ArrayList<>();
    for (NodeId peer : List.of(B, A, D)) {
      effects.addAll(
          receives(core, peer, new LeaderlessMessage.FrontierUpdate(seen, HybridTime.ZERO)));
    }
    return effects.stream().anyMatch(LeaderlessEffect.TombstonesCollectable.class::isInstance);
  }

  @Test
  void whoIsHeardFirstInAnEpochIsToldAgain() {
    Leaderless core = core(C, BEFORE, 0);
    core.start(Frontier.EMPTY, List.of(), NOW, new ArrayList<>());
    core.reconfigure(JOINING, NOW, new ArrayList<>());
    LeaderlessMessage.FrontierUpdate nothing =
        new LeaderlessMessage.FrontierUpdate(Frontier.EMPTY, HybridTime.ZERO);
    LeaderlessEffect told =
        new LeaderlessEffect.Send(
            B, new LeaderlessMessage.FrontierUpdate(Frontier.EMPTY, HybridTime.ofMillis(900)));
    assertTrue(
        receives(core, B, nothing).contains(told),
        "what it was told before it had entered is dropped");
    assertFalse(receives(core, B, nothing).contains(told));
  }

  private static long begun(List<LeaderlessEffect> effects) {
    for (LeaderlessEffect effect : effects) {
      if (effect
          instanceof
          LeaderlessEffect.Send(NodeId to, LeaderlessMessage.WriteRequest(long id, Write _))) {
        return to.value() > 0 ? id : 0;
      }
    }
    throw new AssertionError("nothing is stored: " + effects);
  }

  private static boolean isWritten(List<LeaderlessEffect> effects) {
    return effects.stream().anyMatch(effect -> effect instanceof LeaderlessEffect.Written);
  }

  private void writeInMove() {
    Leaderless core = core(C, BEFORE, 0);
    core.start(Frontier.EMPTY, List.of(), NOW, new ArrayList<>());
    List<LeaderlessEffect> effects = new ArrayList<>();
    LeaderlessEvent.Put put =
        new LeaderlessEvent.Put(
            7, PLACE, Value.bytes(PLACE), WriteName.NONE, null, 2, 2_000_000_000L);
    core.step(put, NOW, effects);
    LeaderlessLogRecord.CoordinatedWrite mint = null;
    for (LeaderlessEffect effect : effects) {
      if (effect
          instanceof
          LeaderlessEffect.Log(
              LeaderlessLogRecord.CoordinatedWrite logged,
              LeaderlessContinuation _)) {
        mint = logged;
      }
    }
    assertTrue(mint != null, "a dot is given");
    Item.Sibling sibling = mint.sibling();
    Write write = new Write(PLACE, sibling, Frontier.EMPTY);
    effects.clear();
    core.step(
        new LeaderlessEvent.Applied(
            new LeaderlessContinuation.Write(put, mint.dot()),
            write,
            Frontier.of(mint.dot()),
            Frontier.EMPTY),
        NOW,
        effects);
    long id = begun(effects);
    effects.clear();
    core.reconfigure(JOINING, NOW, effects);
    assertEquals(
        List.of(A, D, B),
        effects.stream()
            .filter(LeaderlessEffect.Send.class::isInstance)
            .map(LeaderlessEffect.Send.class::cast)
            .filter(send -> send.message() instanceof LeaderlessMessage.WriteRequest)
            .map(LeaderlessEffect.Send::to)
            .toList(),
        "it goes to all again, and to the one that joins");
    assertFalse(
        isWritten(receives(core, A, new LeaderlessMessage.WriteResponse(id))),
        "who stays has it alone");
    assertTrue(isWritten(receives(core, B, new LeaderlessMessage.WriteResponse(id))));
  }

  @Test
  void aWriteUnderWayCountsBoth() {
    writeInMove();
  }

  @Test
  void toCountTheOldHomesAloneIsFound() {
    assertDetected(Defect.COUNT_QUORUM_ONCE_IN_MOVE, "who stays has it alone", this::writeInMove);
  }

  @Test
  void whatHomesToldInAnOlderEpochMakesNothingCommon() {
    Leaderless core = core(C, BEFORE, 0);
    Frontier seen = Frontier.of(new Dot(1, 1));
    core.start(seen, List.of(), NOW, new ArrayList<>());
    tells(core, A, seen);
    List<LeaderlessEffect> effects = new ArrayList<>();
    core.reconfigure(JOINING, NOW, effects);
    effects.addAll(receives(core, D, new LeaderlessMessage.FrontierUpdate(seen, HybridTime.ZERO)));
    effects.addAll(receives(core, A, new LeaderlessMessage.FrontierUpdate(seen, HybridTime.ZERO)));
    assertFalse(effects.stream().anyMatch(effect -> effect instanceof LeaderlessEffect.SeenByAll));
    effects.addAll(receives(core, B, new LeaderlessMessage.FrontierUpdate(seen, HybridTime.ZERO)));
    assertTrue(
        effects.stream().anyMatch(effect -> effect instanceof LeaderlessEffect.SeenByAll),
        "who joins has seen it as well");
  }

  @Test
  void aDotThatIsSeenIsNotGivenAgain() {
    // What it was given to may be known from others alone: the entry that gave it can be gone.
    Leaderless core = core(A, BEFORE, 0);
    core.start(Frontier.ofRange(1, 1, 5), List.of(), NOW, new ArrayList<>());
    assertEquals(new Dot(1, 6), requireNonNull(core.assignVersion(HybridTime.ZERO, NOW)).dot());
  }
}
