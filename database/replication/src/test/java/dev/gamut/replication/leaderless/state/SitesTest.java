package dev.gamut.replication.leaderless.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.replication.leaderless.state.ReplicaSet.Members;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Who counts for whom where two sites have replicas: A, B and C in one, D, E and F in the other.
final class SitesTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final NodeId C = new NodeId(3);
  private static final NodeId D = new NodeId(4);
  private static final NodeId E = new NodeId(5);
  private static final NodeId F = new NodeId(6);
  private static final NodeId NEW = new NodeId(7);
  private static final List<NodeId> ALL = List.of(A, B, C, D, E, F);

  private static Members members(List<NodeId> rebuilding) {
    return new Members(ALL, 3, List.of(), null, null, false, null, rebuilding);
  }

  @Test
  void quorumsAreCountedInOneSite() {
    ReplicaSet ofA = new ReplicaSet(A, members(List.of()));
    assertEquals(3, ofA.count());
    assertFalse(ofA.isQuorum(List.of(A, D, E, F), 2, false));
    assertTrue(ofA.isQuorum(List.of(A, C, D), 2, false));
    assertEquals(List.of(A, C), ofA.counted(List.of(A, C, D), false));
    assertEquals(List.of(B, C), ofA.nearOthers());
    assertEquals(List.of(B, C, D, E, F), ofA.others(), "all get each write");
    assertTrue(new ReplicaSet(E, members(List.of())).isQuorum(List.of(D, E), 2, false));
  }

  @Test
  void whatNeverCameToASiteMayHaveComeToAnother() {
    ReplicaSet ofA = new ReplicaSet(A, members(List.of()));
    assertFalse(ofA.isQuorumElsewhere(List.of(A, B, C, D), 2));
    assertTrue(ofA.isQuorumElsewhere(List.of(D, F), 2));
  }

  @Test
  void aReplicaMovesWithinItsSiteAndTheOtherDoesNotNotice() {
    Members joining = new Members(ALL, 3, List.of(), NEW, E, false, null, List.of());
    ReplicaSet ofD = new ReplicaSet(D, joining);
    assertFalse(ofD.isQuorum(List.of(D, E), 2, false), "none of those that will be");
    assertTrue(ofD.isQuorum(List.of(D, F), 2, false));
    assertTrue(ofD.isQuorum(List.of(D, E, NEW), 2, false));
    ReplicaSet ofA = new ReplicaSet(A, joining);
    assertFalse(ofA.isJoint());
    assertTrue(ofA.isFar(NEW));
    assertEquals(List.of(D, E, F), new ReplicaSet(NEW, joining).sourceReplicas());
  }

  /// The place of the one that leaves shows whose site it was in.
  @Test
  void whoLeavesHandsOverToItsOwnSite() {
    List<NodeId> after = List.of(A, B, C, D, NEW, F);
    Members leaving = new Members(after, 3, List.of(), null, NEW, false, E, List.of());
    assertEquals(List.of(D, NEW, F), new ReplicaSet(E, leaving).sourceReplicas());
  }

  @Test
  void whatASiteHasLostTheOtherHas() {
    assertEquals(
        List.of(A, C), new ReplicaSet(B, members(List.of(B))).sourceReplicas(), "the near ones");
    assertEquals(List.of(D, E, F), new ReplicaSet(B, members(List.of(A, B, C))).sourceReplicas());
  }
}
