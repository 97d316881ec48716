package dev.gamut.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.JsonFields;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// `gamut status` shows the leaders that are away from home. Node `nI` is in site `sI`, and n2
/// leads a partition with replicas on n1 and n2.
final class AwayLeadersTest {
  private static final PartitionId PARTITION = new PartitionId(1);
  private static final TableId TABLE = new TableId(1);
  private static final NodeId LEADER = new NodeId(2);

  private final Map<String, Long> figures = new TreeMap<>();
  private int silent;
  private String mode = "serving";

  @Test
  void aLeaderAtHomeOrWithoutAHomeIsNotReported() {
    assertEquals(Map.of(), fields("s2"));
    assertEquals(Map.of(), fields("none"));
  }

  @Test
  void theTextTheJsonAndTheConsoleHaveTheCause() {
    silent = 1;
    Table table = table("s1");
    assertTrue(
        TableHealth.of(table, facts(table), List.of())
            .troubles()
            .contains("1 of 1 leader is away from home site s1: n1 does not respond"));
    Map<String, Object> leader =
        JsonFields.of(
            "partition", PARTITION.value(), "leader", "n2", "cause", "n1 does not respond");
    assertEquals(Map.of("awayFromHome", List.of(leader)), fields("s1"));
  }

  @Test
  void eachCauseIsDistinguished() {
    assertEquals("the site has no nodes", cause("s9"));
    assertEquals("a replica has yet to move there", cause("s3"));
    silent = 3;
    assertEquals("no node of the site responds", cause("s3"));
    assertEquals("waiting until n1 has been stable long enough to take over", cause("s1"));
    mode = "recovering";
    assertEquals("n1 is recovering", cause("s1"));
    figures.put(NodeStatus.linkDownFigure(new NodeId(1)), 1L);
    assertEquals("n1 has no connection to n2", cause("s1"));
    figures.put(NodeStatus.chosenLeaderFigure(PARTITION), 1L);
    assertEquals(
        "n2 was chosen with `gamut failover`; fail over to the home site to undo that",
        cause("s1"));
  }

  private String cause(String home) {
    Table table = table(home);
    return AwayLeaders.of(table, facts(table)).getFirst().cause();
  }

  private Map<String, Object> fields(String home) {
    Map<String, Object> fields = new TreeMap<>();
    Table table = table(home);
    AwayLeaders.put(table, facts(table), fields);
    return fields;
  }

  private static Table table(String home) {
    List<NodeId> replicas = List.of(new NodeId(1), LEADER);
    return new Table(
        TABLE,
        TableSpec.consensus("t").withPartitions(1).withReplicas(2).withHome(home),
        List.of(new PartitionDescriptor(PARTITION, TABLE, 1, 1, Bytes.EMPTY, null, replicas)));
  }

  private ObservedCluster facts(Table table) {
    List<Reply.MemberStatus> told = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      NodeId id = new NodeId(i);
      String role = id.equals(LEADER) ? "leader" : "follower";
      NodeStatus.ReplicaStatus replica =
          new NodeStatus.ReplicaStatus(
              PARTITION, table.id(), role, 1, LEADER, 9, 9, 9, 0, List.of(), 0, 0);
      NodeStatus status =
          new NodeStatus(id, mode, 1, 1, i < 3 ? List.of(replica) : List.of(), figures);
      told.add(
          new Reply.MemberStatus(
              new Member(id, id + ":1", "", "s" + i), i == silent ? null : status, ""));
    }
    Catalog catalog =
        Catalog.first(new UUID(1, 2), told.stream().map(Reply.MemberStatus::member).toList());
    return new ObservedCluster(catalog, List.of(), told);
  }
}
