package dev.gamut.replication.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionBy;
import dev.gamut.replication.leaderless.merkle.MerkleBuckets;
import dev.gamut.replication.leaderless.merkle.MerkleTree;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessInitialState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// When a tombstone may go. It is not enough that every replica has seen it: a write with an
/// earlier stamp, given by a replica that had not, may still be on its way, and would win against
/// nothing.
final class CollectingTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final Now NOW = new Now(1_000_000_000L, 1_000);

  /// A delete of this replica, and a write that the other had given before it saw that.
  private static final Dot TOMBSTONE = new Dot(1, 1);

  private static final Dot LATE = new Dot(2, 1);

  private final Leaderless core =
      new Leaderless(
          new LeaderlessInitialState(
              new ReplicaSet(SELF, List.of(SELF, OTHER), List.of()),
              LeaderlessConfig.defaults(),
              new MergeRules(ConflictPolicy.LAST_WRITER_WINS, 64, true),
              DotSequences.after(1, 1),
              HybridTime.ofMillis(900),
              true,
              Long.MIN_VALUE,
              100,
              tree()));

  private static MerkleTree tree() {
    return new MerkleTree(new MerkleBuckets(PartitionBy.RANGE, Bytes.EMPTY, null));
  }

  private List<Frontier> collectable(LeaderlessEvent event) {
    return collectable(core, event);
  }

  private static List<Frontier> collectable(Leaderless core, LeaderlessEvent event) {
    List<LeaderlessEffect> effects = new ArrayList<>();
    core.step(event, NOW, effects);
    List<Frontier> collectable = new ArrayList<>();
    for (LeaderlessEffect effect : effects) {
      if (effect instanceof LeaderlessEffect.TombstonesCollectable(Frontier frontier)) {
        collectable.add(frontier);
      }
    }
    return collectable;
  }

  private List<Frontier> tells(Frontier seen) {
    return collectable(
        new LeaderlessEvent.Received(
            OTHER, new LeaderlessMessage.FrontierUpdate(seen, HybridTime.ZERO)));
  }

  @Test
  void aTombstoneGoesWhenNothingEarlierCanCome() {
    core.start(Frontier.of(TOMBSTONE), List.of(), NOW, new ArrayList<>());
    assertEquals(List.of(), tells(Frontier.of(LATE)), "the other has not seen the delete");
    Frontier all = Frontier.of(LATE).with(TOMBSTONE);
    assertEquals(List.of(), tells(all), "what it wrote before that is not here");
    core.step(
        new LeaderlessEvent.Applied(
            new LeaderlessContinuation.Housekeeping(), null, all, Frontier.EMPTY),
        NOW,
        new ArrayList<>());
    assertEquals(List.of(all), tells(all), "everything is here");
  }

  private static LeaderlessEvent states(Frontier seen, long floorMillis) {
    return new LeaderlessEvent.Received(
        OTHER, new LeaderlessMessage.FrontierUpdate(seen, HybridTime.ofMillis(floorMillis)));
  }

  /// A replica alone but for a handoff node, which stands in for it and has a slow clock.
  @Test
  void aTombstoneWaitsForWhatAFallbackMayStillStamp() {
    Leaderless replica =
        new Leaderless(
            new LeaderlessInitialState(
                new ReplicaSet(SELF, List.of(SELF), List.of(OTHER)),
                LeaderlessConfig.defaults(),
                new MergeRules(ConflictPolicy.LAST_WRITER_WINS, 64, true),
                DotSequences.after(1, 1),
                HybridTime.ofMillis(900),
                true,
                Long.MIN_VALUE,
                100,
                tree()));
    replica.start(Frontier.EMPTY, List.of(), NOW, new ArrayList<>());
    Frontier all = Frontier.of(TOMBSTONE);
    LeaderlessContinuation nothing = new LeaderlessContinuation.Housekeeping();
    assertEquals(
        List.of(),
        collectable(replica, new LeaderlessEvent.Applied(nothing, null, all, Frontier.EMPTY)),
        "unstated");
    assertEquals(
        List.of(), collectable(replica, states(Frontier.EMPTY, 899)), "it may stamp earlier yet");
    assertEquals(
        List.of(),
        collectable(replica, states(Frontier.of(LATE), 900)),
        "it had written something");
    Frontier both = all.with(LATE);
    assertEquals(
        List.of(both),
        collectable(replica, new LeaderlessEvent.Applied(nothing, null, both, Frontier.EMPTY)),
        "that is here");
  }
}
