package dev.gamut.replication.leaderless.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.replication.leaderless.BeginningTest;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.leaderless.MovingTest;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.state.HybridClock.ClockRejections;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Whose clock is wrong: this one's, or that of whoever does not believe it.
final class ClockRejectionsTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final NodeId C = new NodeId(3);
  private static final NodeId FALLBACK = new NodeId(4);
  private static final Now NOW = at(1_000);

  private final UnresponsiveReplicas presence = new UnresponsiveReplicas();
  private final ClockRejections rejections =
      new ClockRejections(new ReplicaSet(A, List.of(A, B, C), List.of(FALLBACK)), presence);

  private static Now at(long millis) {
    return new Now(millis * 1_000_000, millis);
  }

  @Test
  void oneSlowClockOfThreeStopsNobody() {
    assertFalse(rejections.areTooFew(B, NOW));
    assertFalse(rejections.areTooFew(B, NOW), "however often it says so");
    assertFalse(rejections.areTooFew(FALLBACK, NOW), "a fallback is in no majority");
    assertTrue(rejections.areTooFew(C, NOW));
  }

  @Test
  void whatWasSaidASecondAgoIsOver() {
    assertFalse(rejections.areTooFew(B, NOW));
    assertTrue(rejections.areTooFew(C, at(1_999)));
    assertFalse(rejections.areTooFew(C, at(2_000)));
  }

  @Test
  void whoIsNotReachedDoesNotBelieve() {
    presence.unresponsive(C);
    assertTrue(rejections.areTooFew(B, NOW));
  }

  @Test
  void ofTwoEitherMayBeWrong() {
    assertTrue(
        new ClockRejections(new ReplicaSet(A, List.of(A, B), List.of()), presence)
            .areTooFew(B, NOW));
  }

  @Test
  void aFallbackIsNoMajorityOfHomes() {
    ReplicaSet replicaSet = new ReplicaSet(FALLBACK, List.of(A, B, C), List.of(FALLBACK));
    ClockRejections handoffNodes = new ClockRejections(replicaSet, presence);
    assertFalse(handoffNodes.areTooFew(A, NOW));
    assertTrue(handoffNodes.areTooFew(B, NOW));
  }

  @Test
  void clocksOfAnotherSiteStopNobodyHere() {
    List<NodeId> far = List.of(new NodeId(5), new NodeId(6), new NodeId(7));
    List<NodeId> all = List.of(A, B, C, far.get(0), far.get(1), far.get(2));
    ReplicaSet.Members members =
        new ReplicaSet.Members(all, 3, List.of(), null, null, false, null, List.of());
    ClockRejections ofSites = new ClockRejections(new ReplicaSet(A, members), presence);
    far.forEach(node -> assertFalse(ofSites.areTooFew(node, NOW), "another site stops writes"));
    assertFalse(ofSites.areTooFew(B, NOW));
    assertTrue(ofSites.areTooFew(C, NOW));
  }

  private static void refuses(Leaderless core, NodeId replica) {
    core.step(
        new LeaderlessEvent.Received(replica, new LeaderlessMessage.ClockSkewRejected(7, 4_987)),
        NOW,
        new ArrayList<>());
  }

  @Test
  void aCoordinatorWritesUntilBothOthersRefuse() {
    ReplicaSet.Members members =
        new ReplicaSet.Members(List.of(A, B, C), List.of(), null, null, false, null);
    Leaderless core = MovingTest.core(A, members, 0);
    core.start(Frontier.EMPTY, List.of(), NOW, new ArrayList<>());
    refuses(core, B);
    assertInstanceOf(LeaderlessEffect.Log.class, BeginningTest.put(core).getFirst());
    refuses(core, C);
    assertEquals(LeaderlessEffect.WriteRefused.clockAhead(7), BeginningTest.put(core).getFirst());
  }

  /// Their clocks may all be wrong.
  @Test
  void whatAnotherSiteBelievesStopsNobody() {
    NodeId far = new NodeId(9);
    ReplicaSet.Members members =
        new ReplicaSet.Members(
            List.of(A, B, far, new NodeId(10)), 2, List.of(), null, null, false, null, List.of());
    ClockRejections ofSite = new ClockRejections(new ReplicaSet(A, members), presence);
    presence.unresponsive(B);
    assertFalse(ofSite.areTooFew(far, NOW));
  }
}
