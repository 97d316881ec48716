package dev.gamut.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// How far the sites of a multi-leader table are behind each other, as `gamut status` shows it.
final class SiteLagTest {
  private static final PartitionId PARTITION = new PartitionId(1);
  private static final List<NodeId> NODES =
      List.of(new NodeId(1), new NodeId(2), new NodeId(3), new NodeId(4));

  /// Nodes 1 and 2 in eu, 3 and 4 in us.
  private static final Table TABLE =
      new Table(
          new TableId(1),
          TableSpec.multiLeader("profiles").withPartitions(1).withReplicas(2),
          List.of(
              new PartitionDescriptor(
                  PARTITION,
                  new TableId(1),
                  1,
                  1,
                  Bytes.EMPTY,
                  null,
                  NODES,
                  new PartitionDescriptor.Peers(List.of(), List.of(1L, 2L, 3L, 4L)))));

  private static NodeStatus.PeerStatus peer(int node, long lacks, long holds) {
    return new NodeStatus.PeerStatus(
        new NodeId(node), lacks, holds, 12_000, 0, NodeStatus.Compared.NEVER);
  }

  private static Reply.MemberStatus told(int node, NodeStatus.PeerStatus... peers) {
    NodeId id = new NodeId(node);
    NodeStatus.ReplicaStatus replica =
        new NodeStatus.ReplicaStatus(
            PARTITION, new TableId(1), "home", 0, null, 9, 9, 9, 0, List.of(peers), 0, 0);
    NodeStatus status = new NodeStatus(id, "normal", 1, 1, List.of(replica), Map.of());
    return new Reply.MemberStatus(member(node), status, "");
  }

  private static Member member(int node) {
    return new Member(new NodeId(node), "n" + node + ":1", "", node < 3 ? "eu" : "us");
  }

  private static List<Reply.MemberStatus> silent(int... nodes) {
    List<Reply.MemberStatus> silent = new ArrayList<>();
    for (int node : nodes) {
      silent.add(new Reply.MemberStatus(member(node), null, "it does not answer"));
    }
    return silent;
  }

  private static List<SiteLag> lags(List<Reply.MemberStatus> told) {
    return SiteLag.of(TABLE, new ObservedCluster(null, List.of(), told));
  }

  @Test
  void aSiteLacksWhatNoneOfItsReplicasHas() {
    List<Reply.MemberStatus> told = new ArrayList<>(silent(2));
    told.add(told(1, peer(2, 0, 0), peer(3, 7, 0), peer(4, 1_005, 0)));
    told.add(told(3, peer(1, 0, 7), peer(2, 0, 7), peer(4, 998, 0)));
    told.add(told(4, peer(1, 0, 1_005), peer(2, 0, 1_005), peer(3, 0, 998)));
    List<SiteLag> lags = lags(told);
    assertEquals(List.of(new SiteLag("eu", "us", 0, 0), new SiteLag("us", "eu", 7, 12_000)), lags);
    assertEquals(
        List.of("  site us is 7 writes behind eu, with a lag of 12.0 s"),
        SiteLag.toLines(lags, true));
  }

  @Test
  void ofASiteThatDoesNotAnswerTheOtherTells() {
    List<Reply.MemberStatus> told = new ArrayList<>(silent(3, 4));
    told.add(told(1, peer(2, 0, 0), peer(3, 5, 2), peer(4, 5, 3)));
    told.add(told(2, peer(1, 0, 0), peer(3, 4, 2), peer(4, 4, 2)));
    assertEquals(
        List.of(new SiteLag("eu", "us", 2, 12_000), new SiteLag("us", "eu", 5, 12_000)),
        lags(told));
  }

  @Test
  void thatNothingIsMissingIsSaidToWhoAsks() {
    List<SiteLag> lags = lags(List.of(told(1, peer(3, 0, 0), peer(4, 0, 0))));
    assertEquals(
        List.of("  every site has all writes of the other sites"), SiteLag.toLines(lags, true));
    assertEquals(List.of(), SiteLag.toLines(lags, false));
  }
}
