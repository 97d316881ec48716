package dev.gamut.wire.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.wire.frame.HandshakeResponse.Refused;
import dev.gamut.wire.frame.HandshakeResponse.Welcome;
import dev.gamut.wire.frame.Hello.ConnectionRole;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class NodeIdentityTest {
  private static final UUID CLUSTER = new UUID(1, 2);
  private static final UUID OTHER_CLUSTER = new UUID(3, 4);
  private static final NodeIdentity SELF = identity(CLUSTER, 1, new ProtocolVersionRange(2, 4));

  @Test
  void aPeerOfTheSameClusterIsWelcome() {
    NodeIdentity peer = identity(CLUSTER, 2, new ProtocolVersionRange(3, 9));
    Welcome welcome = assertInstanceOf(Welcome.class, SELF.answer(peer.hello(SELF.node())));
    assertEquals(4, welcome.version());
    assertNull(peer.objection(SELF.node(), welcome));
  }

  @Test
  void aPeerMustMeanThisClusterThisNodeAndAKnownVersion() {
    refused(Refused.Reason.WRONG_CLUSTER, identity(OTHER_CLUSTER, 2, SELF.versions()), 1);
    refused(Refused.Reason.WRONG_NODE, identity(CLUSTER, 2, SELF.versions()), 3);
    refused(Refused.Reason.WRONG_VERSION, identity(CLUSTER, 2, new ProtocolVersionRange(5, 6)), 1);
    refused(Refused.Reason.WRONG_VERSION, identity(CLUSTER, 2, new ProtocolVersionRange(1, 1)), 1);
    refused(Refused.Reason.IDENTITY_IN_USE, identity(CLUSTER, 1, SELF.versions()), 1);
  }

  @Test
  void aPeerThatNamesOtherNodesIsRefused() {
    NodeIdentity self = naming(1, List.of(1, 2, 3), List.of());
    assertInstanceOf(Welcome.class, answer(self, naming(2, List.of(3, 1, 2), List.of())));
    Refused refused =
        assertInstanceOf(Refused.class, answer(self, naming(3, List.of(3, 4, 5), List.of())));
    assertEquals(Refused.Reason.OTHER_MEMBERS, refused.reason());
    assertEquals(
        "the configuration of n1 lists the nodes n1 n2 n3, but that of n3 lists n3 n4 n5, so"
            + " each group could form its own majority: set 'nodes' to the same list everywhere"
            + " and start the misconfigured nodes from scratch; add a new node with"
            + " `gamut node add`",
        refused.text());
    assertInstanceOf(Refused.class, answer(self, naming(2, List.of(1, 2), List.of(3))));
    assertInstanceOf(Refused.class, answer(self, naming(2, List.of(1, 2), List.of())));
    assertInstanceOf(Refused.class, answer(self, naming(2, List.of(1, 2, 3, 4), List.of())));
  }

  @Test
  void aPeerOfAnEarlierReleaseNamesNobodyAndIsWelcome() {
    NodeIdentity self = naming(1, List.of(1, 2, 3), List.of());
    assertInstanceOf(Welcome.class, answer(self, identity(CLUSTER, 2, SELF.versions())));
    assertInstanceOf(Welcome.class, answer(identity(CLUSTER, 2, SELF.versions()), self));
  }

  /// Nodes have joined or left, and not everybody knows yet.
  @Test
  void onceNodesHaveJoinedOrLeftWhoKnowsOfThatDecides() {
    NodeIdentity knows = changed(1, 1, 2, 4);
    NodeIdentity behind = naming(2, List.of(1, 2, 3), List.of());
    assertInstanceOf(Welcome.class, answer(knows, behind));
    assertInstanceOf(Welcome.class, answer(behind, knows));
    assertInstanceOf(Welcome.class, answer(changed(3, 1, 2, 3), changed(4, 1, 2, 3, 4)));
    assertInstanceOf(Welcome.class, answer(changed(4, 1, 2, 3, 4), changed(3, 1, 2, 3)));
    NodeIdentity removed = changed(3, 1, 2, 3);
    assertInstanceOf(Refused.class, answer(knows, removed));
    Refused refused = assertInstanceOf(Refused.class, answer(removed, changed(4, 1, 2, 4)));
    assertTrue(refused.text().contains("gamut node add"), refused.text());
  }

  @Test
  void aNodeThatWasRemovedIsToldSo() {
    ClusterMembership now =
        new ClusterMembership(
            List.of(new NodeId(1)), List.of(), ClusterMembership.Standing.CHANGED, 4);
    NodeIdentity self =
        new NodeIdentity(
            CLUSTER, new NodeId(1), 7, SELF.versions(), 4 << 20, "test", () -> now, () -> 0);
    Refused refused =
        assertInstanceOf(Refused.class, answer(self, naming(3, List.of(1, 3), List.of())));
    assertEquals(Refused.Reason.REMOVED, refused.reason());
    refused = assertInstanceOf(Refused.class, answer(self, naming(4, List.of(1, 4), List.of())));
    assertEquals(Refused.Reason.OTHER_MEMBERS, refused.reason(), "it may be about to join");
  }

  @Test
  void aNodeThatBeganAloneAnewIsNotTakenForTheOneThatItWas() {
    NodeIdentity reborn = naming(1, List.of(1), List.of());
    assertInstanceOf(Refused.class, answer(reborn, changed(2, 1, 2)));
    assertInstanceOf(Refused.class, answer(changed(2, 1, 2), reborn));
  }

  private static NodeIdentity changed(int node, Integer... nodes) {
    List<NodeId> all = Stream.of(nodes).map(NodeId::new).toList();
    ClusterMembership membership =
        new ClusterMembership(
            all, List.of(), ClusterMembership.Standing.CHANGED, all.getLast().value() + 1);
    return new NodeIdentity(
        CLUSTER, new NodeId(node), 7, SELF.versions(), 4 << 20, "test", () -> membership, () -> 0);
  }

  private static HandshakeResponse answer(NodeIdentity self, NodeIdentity peer) {
    return self.answer(peer.hello(self.node()));
  }

  private static NodeIdentity naming(int node, List<Integer> voters, List<Integer> others) {
    ClusterMembership membership =
        new ClusterMembership(
            voters.stream().map(NodeId::new).toList(),
            others.stream().map(NodeId::new).toList(),
            node == 1 ? ClusterMembership.Standing.FOUNDED : ClusterMembership.Standing.CONFIGURED);
    return new NodeIdentity(
        CLUSTER, new NodeId(node), 7, SELF.versions(), 4 << 20, "test", () -> membership, () -> 0);
  }

  @Test
  void anotherInstanceOfTheClusterIsRejectedOnceBothAreKnown() throws MalformedException {
    Hello hello = Hello.decode(ofInstance(2, 5).hello(new NodeId(1)).encode());
    Refused refused = assertInstanceOf(Refused.class, ofInstance(1, 6).answer(hello));
    assertEquals(Refused.Reason.WRONG_CLUSTER, refused.reason());
    assertInstanceOf(Welcome.class, ofInstance(1, 5).answer(hello));
    assertInstanceOf(Welcome.class, ofInstance(1, 0).answer(hello));
    assertInstanceOf(Welcome.class, answer(ofInstance(1, 6), ofInstance(2, 0)));
  }

  private static NodeIdentity ofInstance(int node, long instance) {
    return new NodeIdentity(
        CLUSTER,
        new NodeId(node),
        7,
        SELF.versions(),
        4 << 20,
        "test",
        SELF.membership(),
        () -> instance);
  }

  @Test
  void aClientMayLeaveOpenWhomItMeans() {
    assertInstanceOf(Welcome.class, SELF.answer(client(Hello.ANY_CLUSTER, 0)));
    assertInstanceOf(Welcome.class, SELF.answer(client(CLUSTER, 1)));
    assertInstanceOf(Refused.class, SELF.answer(client(OTHER_CLUSTER, 0)));
    assertInstanceOf(Refused.class, SELF.answer(client(CLUSTER, 2)));
  }

  @Test
  void aDiallerObjectsToWhomItDidNotMean() {
    NodeId target = new NodeId(2);
    assertNull(SELF.objection(target, new Welcome(3, CLUSTER, 2, 9, 1, "")));
    assertNotNull(SELF.objection(target, new Welcome(5, CLUSTER, 2, 9, 1, "")));
    assertNotNull(SELF.objection(target, new Welcome(3, OTHER_CLUSTER, 2, 9, 1, "")));
    assertNotNull(SELF.objection(target, new Welcome(3, CLUSTER, 3, 9, 1, "")));
  }

  private static void refused(Refused.Reason reason, NodeIdentity peer, int target) {
    Refused refused = assertInstanceOf(Refused.class, SELF.answer(peer.hello(new NodeId(target))));
    assertEquals(reason, refused.reason());
  }

  private static NodeIdentity identity(UUID cluster, int node, ProtocolVersionRange versions) {
    return new NodeIdentity(cluster, new NodeId(node), 7, versions, 4 << 20, "test");
  }

  private static Hello client(UUID cluster, int target) {
    return new Hello(
        SELF.versions(), ConnectionRole.CLIENT, cluster, 0, 0, target, 1 << 20, "test");
  }
}
