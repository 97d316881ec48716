package dev.gamut.replication.leaderless.antientropy;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionBy;
import dev.gamut.replication.leaderless.DotSequences;
import dev.gamut.replication.leaderless.merkle.MerkleBuckets;
import dev.gamut.replication.leaderless.merkle.MerkleTree;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessInitialState;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Whom a replica asks for what it has missed.
final class CatchUpTest {
  private static final NodeId FALLBACK = new NodeId(1);
  private static final NodeId HOME = new NodeId(2);
  private static final NodeId OTHER_HOME = new NodeId(3);
  private static final NodeId SELF = new NodeId(4);
  private static final Frontier ALL = Frontier.ofRange(2, 1, 9);
  private static final Frontier SOME = Frontier.ofRange(2, 1, 5);

  private final LeaderlessConfig config = LeaderlessConfig.defaults();
  private final Map<NodeId, AntiEntropyPeerState> peers = new LinkedHashMap<>();
  private LeaderlessState state = state(List.of());
  private CatchUp catching =
      new CatchUp(state, peers, new CollectedDeleteGuard(state, peers, () -> Frontier.EMPTY));
  private Now now = new Now(1_000_000_000L, 1_000);

  private CatchUpTest() {
    peers.put(FALLBACK, new AntiEntropyPeerState(false));
    peers.put(HOME, new AntiEntropyPeerState(true));
    peers.put(OTHER_HOME, new AntiEntropyPeerState(true));
  }

  private LeaderlessState state(List<NodeId> rebuilding) {
    List<NodeId> replicaSet = List.of(HOME, OTHER_HOME, SELF);
    ReplicaSet.Members members =
        new ReplicaSet.Members(replicaSet, List.of(FALLBACK), null, null, false, null, rebuilding);
    return new LeaderlessState(
        new LeaderlessInitialState(
            new ReplicaSet(SELF, members),
            config,
            new MergeRules(ConflictPolicy.SIBLINGS, 64, true),
            DotSequences.after(4, 0),
            HybridTime.ZERO,
            true,
            Long.MIN_VALUE,
            1,
            new MerkleTree(new MerkleBuckets(PartitionBy.HASH, Bytes.EMPTY, null))));
  }

  private AntiEntropyPeerState peer(NodeId node) {
    return requireNonNull(peers.get(node));
  }

  /// It tells that it has seen something, but does not know which keys that was.
  private void tells(NodeId from, Frontier told, Frontier seenHere) {
    AntiEntropyPeerState peer = peer(from);
    peer.contacted(told, now);
    peer.compare(seenHere, now);
    peer.forgot();
  }

  private List<NodeId> asksForAWalk(Frontier seen) {
    now = new Now(now.monotonicNanos() + config.fetchTimeoutNanos(), now.wallMillis());
    List<LeaderlessEffect> effects = new ArrayList<>();
    state.begin(now, effects);
    catching.beginIfDue(seen, config.exchangeNanos());
    List<NodeId> asked = new ArrayList<>();
    for (LeaderlessEffect effect : effects) {
      if (effect instanceof LeaderlessEffect.Send(NodeId to, LeaderlessMessage.FullSyncRequest _)) {
        asked.add(to);
      }
    }
    return asked;
  }

  @Test
  void aFallbackThatHandedOverIsNotTakenForOneThatHoldsAll() {
    tells(FALLBACK, ALL, Frontier.EMPTY);
    assertEquals(List.of(), asksForAWalk(Frontier.EMPTY), "no home has been heard");
    tells(HOME, SOME, Frontier.EMPTY);
    assertEquals(List.of(HOME), asksForAWalk(Frontier.EMPTY));
    peer(HOME).compare(SOME, now);
    assertEquals(List.of(FALLBACK), asksForAWalk(SOME), "what no home has, it holds");
  }

  /// It was not there when the handoff node forgot.
  @Test
  void aHomeThatHasLostWhatItHadTellsNothingOfWhatAFallbackForgot() {
    state = state(List.of(OTHER_HOME, SELF));
    catching =
        new CatchUp(state, peers, new CollectedDeleteGuard(state, peers, () -> Frontier.EMPTY));
    tells(FALLBACK, ALL, Frontier.EMPTY);
    tells(OTHER_HOME, Frontier.EMPTY, Frontier.EMPTY);
    assertEquals(List.of(), asksForAWalk(Frontier.EMPTY), "no whole home has been heard");
    tells(HOME, ALL, Frontier.EMPTY);
    assertEquals(List.of(HOME), asksForAWalk(Frontier.EMPTY));
  }

  @Test
  void aFullSyncPrefersAHandoffNodeThatHasAllMissingWrites() {
    peers.put(FALLBACK, peers.remove(FALLBACK));
    peer(HOME).contacted(SOME, now);
    tells(HOME, ALL, SOME);
    tells(FALLBACK, ALL, SOME);
    assertEquals(List.of(FALLBACK), asksForAWalk(SOME));
  }

  @Test
  void aFullSyncPrefersTheReplicaThatHasMostMissingWritesByNow() {
    tells(HOME, SOME, Frontier.EMPTY);
    tells(OTHER_HOME, Frontier.ofRange(2, 1, 1), Frontier.EMPTY);
    tells(OTHER_HOME, ALL, Frontier.EMPTY);
    assertEquals(List.of(OTHER_HOME), asksForAWalk(Frontier.EMPTY));
  }

  @Test
  void everyHomeThatIsHeardComesFirst() {
    tells(FALLBACK, ALL, Frontier.EMPTY);
    tells(HOME, SOME, SOME);
    tells(OTHER_HOME, Frontier.ofRange(3, 1, 1), SOME);
    assertEquals(List.of(OTHER_HOME), asksForAWalk(SOME));
  }
}
