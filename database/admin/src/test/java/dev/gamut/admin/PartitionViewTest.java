package dev.gamut.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.LossRange;
import dev.gamut.wire.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class PartitionViewTest {
  private static final NodeId NODE = new NodeId(3);
  private static final Table TABLE =
      new Table(
          new TableId(1),
          new TableSpec("cache", StrategyKind.LOCAL, PartitionBy.HASH, 1, 1, List.of()),
          List.of(
              new PartitionDescriptor(
                  new PartitionId(1), new TableId(1), 1, 1, Bytes.EMPTY, null, List.of(NODE))));

  private static PartitionView view(String role) {
    NodeStatus.ReplicaStatus replica =
        new NodeStatus.ReplicaStatus(
            new PartitionId(1), new TableId(1), role, 0, null, 0, 0, 0, 0, List.of(), 0, 0);
    NodeStatus status = new NodeStatus(NODE, "serving", 1, 1, List.of(replica), Map.of());
    Reply.MemberStatus told = new Reply.MemberStatus(new Member(NODE, "n3:1", ""), status, "");
    return PartitionView.of(TABLE, PartitionView.known(List.of(told))).getFirst();
  }

  @Test
  void aPartitionThatItsOnlyNodeHasLostIsShownSo() {
    assertTrue(view("alone").toText().endsWith("leader n3  replicas n3"), view("alone").toText());
    assertTrue(view("damaged").toText().endsWith("replicas n3 has lost its data"));
  }

  @Test
  void aSuspectReplicaIsShownAsCatchingUp() {
    assertTrue(view("suspect").toText().endsWith("n3 is catching up after journal damage"));
  }

  @Test
  void aRoleKeepsItsWordForProgramsAndHasTheManualsBesideIt() {
    assertTrue(view("home").toMap().toString().contains("role=home, roleName=replica"));
    assertTrue(view("fallback").toMap().toString().contains("role=fallback, roleName=handoff"));
    assertTrue(view("leader").toMap().toString().contains("role=leader, roleName=leader"));
  }

  @Test
  void aLeaderSaysHowFarOthersAreBehindAndWhatMayBeLost() {
    PartitionId id = new PartitionId(1);
    NodeId away = new NodeId(4);
    Table table =
        new Table(
            new TableId(1),
            TableSpec.singleLeader("events"),
            List.of(
                new PartitionDescriptor(
                    id, new TableId(1), 1, 1, Bytes.EMPTY, null, List.of(NODE, away))));
    NodeStatus.ReplicaStatus leader =
        new NodeStatus.ReplicaStatus(id, new TableId(1), "leader", 7, NODE, 20, 20, 1_220, 1_200)
            .with(
                List.of(
                    new NodeStatus.PeerStatus(
                        away, 1_200, 0, 34_500, 34_000, NodeStatus.Compared.NEVER)));
    Map<String, Long> figures = new TreeMap<>();
    figures.put(NodeStatus.backlogFigure(id, away), 3L << 19);
    figures.put(NodeStatus.tooFewFigure(id), 1L);
    new LossRange(id, away, false, 1_000, 2_000).putInto(figures);
    NodeStatus status = new NodeStatus(NODE, "normal", 1, 1, List.of(leader), figures);
    Reply.MemberStatus told = new Reply.MemberStatus(new Member(NODE, "n3:1", ""), status, "");
    PartitionView view = PartitionView.of(table, PartitionView.known(List.of(told))).getFirst();
    assertEquals(
        """
        leader n3 in term 7  replicas n3, n4 does not respond and is 1,200 behind (1.5 MiB, \
        34.5 s)
                only 1 of 2 replicas are reachable, fewer than the table requires for a write
                n4 has not returned: writes that it acknowledged as leader after \
        1970-01-01T00:00:01Z may \
        be lost\
        """,
        view.toText().substring(view.toText().indexOf("leader")));
    assertEquals(
        List.of(
            Map.of(
                "node", "n4",
                "after", "1970-01-01T00:00:01Z",
                "until", "1970-01-01T00:00:02Z",
                "gone", false)),
        view.toMap().get("mayBeLost"));
  }
}
