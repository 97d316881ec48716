package dev.gamut.server.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.NodeId;
import dev.gamut.iosystem.network.UninitializedPort.Probe;
import dev.gamut.iosystem.network.UninitializedPort.State;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.wire.frame.ClusterMembership;
import dev.gamut.wire.frame.ClusterMembership.Standing;
import dev.gamut.wire.frame.Hello;
import dev.gamut.wire.frame.ProtocolVersionRange;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ClusterBootstrapDecisionTest {
  private static final List<String> SEEDS = List.of("a:1", "b:1", "c:1");
  private static final UUID CLUSTER = new UUID(1, 42);
  private static final Hello PROBE =
      new Hello(
          ProtocolVersionRange.OURS,
          Hello.ConnectionRole.CLIENT,
          Hello.ANY_CLUSTER,
          0,
          0,
          0,
          1024,
          "");

  private final Map<String, ClusterBootstrapDecision> nodes = new TreeMap<>();

  private ClusterBootstrapDecision start(String self, List<String> seeds, boolean isNewCluster) {
    ClusterBootstrapDecision node =
        new ClusterBootstrapDecision(self, 8000 + self.charAt(0), seeds, isNewCluster, false);
    nodes.put(self, node);
    return node;
  }

  private void startAll() {
    SEEDS.forEach(seed -> start(seed, SEEDS, false));
  }

  private ClusterBootstrapDecision node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private Map<String, Probe> probes(String from) {
    Map<String, Probe> probes = new TreeMap<>();
    nodes.forEach(
        (name, node) ->
            probes.put(
                name,
                new Probe(
                    name.equals(from) ? State.SELF : State.UNINITIALIZED, node.called(PROBE))));
    return probes;
  }

  private @Nullable DiscoveryResult afterQuietPeriod(String name) {
    assertNull(node(name).decide(probes(name), 0));
    assertNull(node(name).decide(probes(name), ClusterBootstrapDecision.QUIET_NANOS - 1));
    return node(name).decide(probes(name), ClusterBootstrapDecision.QUIET_NANOS);
  }

  private static Hello peer(int from, int to, Standing standing) {
    List<NodeId> ids = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
    ClusterMembership members = new ClusterMembership(ids, List.of(), standing);
    return new Hello(
        ProtocolVersionRange.OURS,
        Hello.ConnectionRole.PEER,
        CLUSTER,
        from,
        7,
        to,
        1024,
        "",
        members,
        "",
        0);
  }

  @Test
  void onlyTheFirstSeedChoosesAClusterId() {
    startAll();
    assertNull(afterQuietPeriod("b:1"));
    assertEquals(new NodeId(1), Objects.requireNonNull(afterQuietPeriod("a:1")).node());
  }

  @Test
  void theOthersAdoptOnlyAnInvitationFromASeedForTheirOwnPosition() {
    startAll();
    assertNull(afterQuietPeriod("b:1"));
    var _ = node("b:1").called(peer(1, 3, Standing.CONFIGURED));
    Map<String, Probe> founder = Map.of("a:1", new Probe(State.MEMBER, "", CLUSTER));
    assertNull(node("b:1").decide(founder, 0));
    var _ = node("b:1").called(peer(1, 2, Standing.CONFIGURED));
    assertNull(node("b:1").decide(Map.of("a:1", new Probe(State.MEMBER, "", new UUID(1, 43))), 1));
    DiscoveryResult adopted = Objects.requireNonNull(node("b:1").decide(founder, 2));
    assertEquals(42, adopted.cluster());
    assertEquals(new NodeId(2), adopted.node());
    assertEquals(
        List.of("a:8097", "b:8098", "c:8099"),
        adopted.members().stream().map(MemberAddress::httpAddress).toList());
  }

  @Test
  void aSurvivingMemberPreventsASecondCluster() {
    startAll();
    var _ = node("c:1").called(peer(4, 3, Standing.CHANGED));
    assertNull(afterQuietPeriod("a:1"), "identity in a second cluster");
  }

  @Test
  void aSeedThatWasAMemberPreventsAClusterEvenAfterItIsWiped() {
    startAll();
    assertNull(node("a:1").decide(Map.of("b:1", new Probe(State.MEMBER, "")), 0));
    assertNull(afterQuietPeriod("a:1"));
  }

  @Test
  void aMissingSeedOrADifferentListPreventsACluster() {
    startAll();
    nodes.remove("c:1");
    assertNull(afterQuietPeriod("a:1"));
    var _ = start("c:1", List.of("b:1", "c:1", "d:1"), false);
    assertNull(afterQuietPeriod("a:1"));
  }

  @Test
  void aRemovedSeedPreventsACluster() {
    startAll();
    nodes.put("c:1", new ClusterBootstrapDecision("c:1", 2, SEEDS, false, true));
    assertNull(afterQuietPeriod("a:1"));
  }

  @Test
  void fewerThanThreeSeedsNeedTheOperator() {
    var _ = start("a:1", List.of("a:1"), false);
    assertNull(afterQuietPeriod("a:1"));
    var _ = start("a:1", List.of("a:1"), true);
    assertNotNull(afterQuietPeriod("a:1"));
  }
}
