package dev.gamut.replication.leaderless;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.Version;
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
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessInitialState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Who takes part where others did before learns first how late they have stamped: deletes that are
/// collected by then may be among that.
public final class BeginningTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId C = new NodeId(2);
  private static final NodeId D = new NodeId(3);
  private static final NodeId B = new NodeId(4);
  private static final Now NOW = new Now(1_000_000_000L, 1_000);
  private static final Bytes PLACE = Bytes.utf8("k");

  private static List<LeaderlessEffect> effects(Leaderless core, LeaderlessEvent event) {
    List<LeaderlessEffect> effects = new ArrayList<>();
    core.step(event, NOW, effects);
    return effects;
  }

  /// What it wrote would otherwise be stamped earlier than a delete that it does not know.
  @Test
  void whoJoinsLearnsFirstHowLateOthersStamped() {
    Leaderless core = replica(B, MovingTest.JOINING, true, HybridTime.ofMillis(900));
    core.start(Frontier.EMPTY, List.of(), NOW, new ArrayList<>());
    HybridTime late = HybridTime.ofMillis(1_400);
    List<LeaderlessEffect> effects = new ArrayList<>();
    for (NodeId replica : List.of(A, C, D)) {
      effects = effects(core, told(replica, late));
    }
    LeaderlessEffect.Log stated =
        new LeaderlessEffect.Log(
            new LeaderlessLogRecord.ClockFloor(late), new LeaderlessContinuation.Floor(late));
    assertTrue(effects.contains(stated), "the latest timestamp of the others is logged");
    assertFalse(core.antiEntropy().isCaughtUp(), "a crash may lose it yet");
    core.step(
        new LeaderlessEvent.Applied(stated.purpose(), null, Frontier.EMPTY, Frontier.EMPTY),
        NOW,
        effects);
    assertTrue(core.antiEntropy().isCaughtUp());
    assertTrue(requireNonNull(core.assignVersion(HybridTime.ZERO, NOW)).time().compareTo(late) > 0);
  }

  private static Leaderless replica(
      NodeId self, ReplicaSet.Members members, boolean replica, HybridTime time) {
    return new Leaderless(
        new LeaderlessInitialState(
            new ReplicaSet(self, members),
            LeaderlessConfig.defaults(),
            new MergeRules(ConflictPolicy.LAST_WRITER_WINS, 64, replica),
            DotSequences.after(self.value(), 0),
            time,
            false,
            Long.MIN_VALUE,
            100,
            new MerkleTree(new MerkleBuckets(PartitionBy.RANGE, Bytes.EMPTY, null))));
  }

  private static LeaderlessEvent told(NodeId replica, HybridTime latest) {
    return new LeaderlessEvent.Received(
        replica, new LeaderlessMessage.FrontierUpdate(Frontier.EMPTY, latest));
  }

  private static LeaderlessEvent stores() {
    Version version = new Version(HybridTime.ofMillis(1_000), new Dot(2, 1));
    Item.Sibling sibling = new Item.Sibling(version, Value.bytes(PLACE), WriteName.NONE);
    return new LeaderlessEvent.Received(
        C, new LeaderlessMessage.WriteRequest(7, new Write(PLACE, sibling, Frontier.EMPTY)));
  }

  public static List<LeaderlessEffect> put(Leaderless core) {
    return effects(
        core,
        new LeaderlessEvent.Put(
            7, PLACE, Value.bytes(PLACE), WriteName.NONE, null, 1, 2_000_000_000L));
  }

  private static LeaderlessEffect refused() {
    return new LeaderlessEffect.WriteRefused(7, LeaderlessEffect.Reason.BEGINNING);
  }

  private static List<LeaderlessLogRecord> logged(Leaderless core, LeaderlessEvent event) {
    List<LeaderlessLogRecord> logged = new ArrayList<>();
    for (LeaderlessEffect effect : effects(core, event)) {
      if (effect
          instanceof LeaderlessEffect.Log(LeaderlessLogRecord record, LeaderlessContinuation _)) {
        logged.add(record);
      }
    }
    return logged;
  }

  /// A handoff node that was none before, or was another replica: the replicas have collected
  /// deletes, one of them perhaps not yet. Whatever it took now with an earlier stamp than such a
  /// delete would lose against it there, and stay elsewhere; and merged, both would be gone.
  @Test
  void whoBeginsToStandInIsFirstToldHowLateHomesStamped() {
    List<NodeId> replicaSet = List.of(A, C);
    ReplicaSet.Members members =
        new ReplicaSet.Members(replicaSet, List.of(D), null, null, false, null, List.of(A));
    Leaderless fallback = replica(D, members, false, HybridTime.ZERO);
    fallback.start(Frontier.EMPTY, List.of(), NOW, new ArrayList<>());
    assertEquals(List.of(refused()), put(fallback), "no home was heard");
    HybridTime late = HybridTime.ofMillis(1_400);
    assertEquals(
        List.of(),
        logged(fallback, told(A, HybridTime.ofMillis(900))),
        "who is rebuilt does not know it either");
    assertEquals(List.of(), logged(fallback, stores()), "nothing is taken either");
    assertEquals(
        List.of(new LeaderlessLogRecord.ClockFloor(late)), logged(fallback, told(C, late)));
    assertEquals(List.of(refused()), put(fallback), "a crash may lose that");
    fallback.step(
        new LeaderlessEvent.Applied(
            new LeaderlessContinuation.Floor(late), null, Frontier.EMPTY, Frontier.EMPTY),
        NOW,
        new ArrayList<>());
    LeaderlessLogRecord.CoordinatedWrite mint =
        (LeaderlessLogRecord.CoordinatedWrite)
            ((LeaderlessEffect.Log) put(fallback).getFirst()).record();
    assertTrue(mint.sibling().version().time().compareTo(late) > 0);
    assertEquals(1, logged(fallback, stores()).size());

    Leaderless again = replica(D, members, false, late);
    again.start(Frontier.EMPTY, List.of(), NOW, new ArrayList<>());
    assertEquals(1, logged(again, stores()).size(), "restarted in a minority it stands in");
  }
}
