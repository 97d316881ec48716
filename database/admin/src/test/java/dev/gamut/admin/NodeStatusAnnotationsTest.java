package dev.gamut.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.NodeId;
import dev.gamut.base.Release;
import dev.gamut.base.Text;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.wire.NodeStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class NodeStatusAnnotationsTest {
  private static Reply.MemberStatus node(int id, Member.State state, Map<String, Long> figures) {
    Member member = new Member(new NodeId(id), "host" + id + ":7400", "").with(state);
    NodeStatus status = new NodeStatus(member.id(), "serving", 1, 1, List.of(), figures);
    return new Reply.MemberStatus(member, status, "");
  }

  private static Map<String, Long> release(int minor) {
    return Map.of(NodeStatus.RELEASE, Release.of(1, minor, 0).number());
  }

  private static NodeStatusAnnotations notes(Reply.MemberStatus... told) {
    List<Reply.MemberStatus> members = List.of(told);
    Catalog catalog =
        Catalog.first(new UUID(1, 1), members.stream().map(Reply.MemberStatus::member).toList());
    return new NodeStatusAnnotations(new ObservedCluster(catalog, List.of(), members));
  }

  @Test
  void aNodeThatReceivesReplicasShowsItsProgress() {
    Map<String, Long> figures =
        Map.of(
            NodeStatus.TRANSFERS_RUNNING, 2L,
            NodeStatus.TRANSFERS_RUNNING_BYTES, 3L << 20,
            NodeStatus.TRANSFERS_WAITING, 5L);
    assertEquals(
        List.of("receiving 2 replicas (" + Text.size(3 << 20) + " so far; 5 more waiting)"),
        notes(node(1, Member.State.ACTIVE, figures)).activity(new NodeId(1)));
  }

  @Test
  void nothingIsSaidOfANodeLikeAllOthers() {
    NodeStatusAnnotations notes =
        notes(node(1, Member.State.ACTIVE, release(2)), node(2, Member.State.ACTIVE, release(2)));
    assertEquals("", notes.toText(new NodeId(1)));
    Map<String, Object> fields = new LinkedHashMap<>();
    notes.put(new NodeId(1), fields);
    assertEquals(
        Map.of(
            "membership",
            "active",
            "release",
            "1.2.0",
            "hasEarlierRelease",
            false,
            "avoidedBy",
            List.of()),
        fields);
  }

  @Test
  void nodesThatAreLeftToUpgradeAreNamedWithTheirRelease() {
    NodeStatusAnnotations notes =
        notes(
            node(1, Member.State.ACTIVE, Map.of()),
            node(2, Member.State.ACTIVE, release(2)),
            node(3, Member.State.ACTIVE, release(10)));
    assertEquals(", earlier release", notes.toText(new NodeId(1)));
    assertEquals(", release 1.2.0", notes.toText(new NodeId(2)));
    assertEquals("", notes.toText(new NodeId(3)));
  }

  @Test
  void whoJoinsOrLeavesAndWhoIsAvoidedIsSaidTogether() {
    NodeStatusAnnotations notes =
        notes(
            node(1, Member.State.ACTIVE, Map.of("breaker_open_n2", 1L)),
            node(2, Member.State.DRAINING, Map.of()),
            node(3, Member.State.JOINING, Map.of("breaker_open_n2", 1L)));
    assertEquals(List.of("draining", "avoided by n1, n3"), notes.of(new NodeId(2)));
    assertEquals(", draining", notes.toText(new NodeId(2)));
    assertEquals(List.of("avoided by n1, n3"), notes.activity(new NodeId(2)));
    assertEquals(", joining", notes.toText(new NodeId(3)));
    assertEquals(", no member", notes.toText(new NodeId(4)));
  }
}
