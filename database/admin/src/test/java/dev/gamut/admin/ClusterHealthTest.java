package dev.gamut.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.admin.ObservedCluster.NodeReach;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Reply;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.BackupState;
import dev.gamut.model.BackupStatus;
import dev.gamut.model.Catalog;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.StuckTransactionLock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ClusterHealthTest {
  private static final Instant NOW = Instant.parse("2027-01-01T12:00:00Z");

  private static NodeReach node(int id, NodeReach.State state, long silentSeconds) {
    Instant since = silentSeconds < 0 ? null : NOW.minusSeconds(silentSeconds);
    return new NodeReach(new NodeId(id), "host" + id + ":7400", state, since);
  }

  private static NodeReach up(int id) {
    return node(id, NodeReach.State.ANSWERS, -1);
  }

  private static String health(String mode, NodeReach... nodes) {
    return health(mode, Map.of(), nodes);
  }

  private static String health(String mode, Map<String, Long> figures, NodeReach... nodes) {
    List<Member> members = new ArrayList<>();
    List<Reply.MemberStatus> told = new ArrayList<>();
    for (NodeReach node : nodes) {
      Member member = new Member(node.id(), node.address(), "");
      members.add(member);
      NodeStatus status =
          node.answers() ? new NodeStatus(node.id(), mode, 1, 1, List.of(), figures) : null;
      told.add(new Reply.MemberStatus(member, status, ""));
    }
    Catalog catalog = Catalog.first(new UUID(1, 1), members);
    ClusterHealth health = ClusterHealth.of(new ObservedCluster(catalog, List.of(nodes), told), "");
    return (health.toText(NOW) + "\n" + HealthRemedy.toText(health.remedies())).strip();
  }

  private static String health(@Nullable Catalog catalog, NodeReach... nodes) {
    ObservedCluster facts = new ObservedCluster(catalog, List.of(nodes), List.of());
    return ClusterHealth.of(facts, "").toText(NOW);
  }

  @Test
  void aClusterWhoseNodesAllServeIsHealthy() {
    assertEquals("healthy: 3 nodes are serving", health("serving", up(1), up(2), up(3)));
  }

  @Test
  void aClusterIsNotHealthyWhileNobodyKnowsItsTables() {
    ObservedCluster facts = new ObservedCluster(null, List.of(up(1), up(2), up(3)), List.of());
    String health = ClusterHealth.of(facts, "").toText(NOW);
    assertTrue(health.startsWith("degraded: no node has returned the list of tables"), health);
  }

  @Test
  void withoutACatalogAMajorityOfNodesMustRespond() {
    NodeReach stopped = node(3, NodeReach.State.STOPPED, -1);
    assertEquals("degraded: n3 is stopped", health((Catalog) null, up(1), up(2), stopped));
    assertEquals(
        "unavailable: 1 of 3 nodes responds, and no node has returned the list of tables",
        health((Catalog) null, up(1), node(2, NodeReach.State.STOPPED, -1), stopped));
  }

  @Test
  void aRejectedReleaseIsReportedWithItsRemedy() {
    String figure = ClusterVersion.V0_5.rejectionFigure(new NodeId(2));
    assertEquals(
        "degraded: n2 runs a release before 0.5.0 and is rejected: install 0.5.0 on every node"
            + " first, or stop all nodes and upgrade them together",
        health("serving", Map.of(figure, 1L), up(1), up(2)));
  }

  @Test
  void oneMissingNodeOfThreeDegradesIt() {
    assertEquals(
        "degraded for 1m5s: n2 is stopped\nStart it: gamut local start n2",
        health("serving", up(1), node(2, NodeReach.State.STOPPED, 65), up(3)));
  }

  @Test
  void aNodeThatStartsIsWaitedFor() {
    assertEquals(
        "degraded: n2 is starting\nWait for n2",
        health("serving", up(1), node(2, NodeReach.State.STARTING, -1), up(3)));
  }

  @Test
  void itIsUnavailableWhenTheSecondNodeIsMissing() {
    assertEquals(
        "unavailable: 1 of 3 nodes responds, and the catalog needs 2\n"
            + "n3 is paused: gamut local resume n3",
        health(
            "serving",
            up(1),
            node(2, NodeReach.State.STOPPED, 65),
            node(3, NodeReach.State.PAUSED, 5)));
  }

  @Test
  void nodesOfOtherFoldersAreStartedThere() {
    assertEquals(
        """
        degraded for 5s: n3 is stopped, n5 does not respond
        Start it: gamut local start n3
        Start it: n5 at host5:7400\
        """,
        health(
            "serving",
            up(1),
            up(2),
            node(3, NodeReach.State.STOPPED, 5),
            up(4),
            node(5, NodeReach.State.UNREACHED, -1)));
  }

  @Test
  void whatNodesSayOfThemselvesDegradesItToo() {
    assertEquals("degraded: n1 is read-only, disk full", health("read-only, disk full", up(1)));
  }

  @Test
  void aNodeWhoseReplicasTrailTheirLeadersDegradesIt() {
    assertEquals(
        "degraded: n1 is behind on 2 replicas",
        health("serving", Map.of(NodeStatus.REPLICAS_BEHIND, 2L), up(1)));
  }

  @Test
  void keysThatStayLockedAreNamedWithWhoeverDecides() {
    Map<String, Long> figures = new TreeMap<>();
    new StuckTransactionLock(new PartitionId(4), new PartitionId(7), 999).putInto(figures);
    assertEquals("healthy: 1 node is serving", health("serving", figures, up(1)));
    new StuckTransactionLock(new PartitionId(4), new PartitionId(7), 65_000).putInto(figures);
    String locks = "transactions coordinated by p7 hold locks on keys of p4, for 1m5s";
    assertEquals("degraded: " + locks, health("serving", figures, up(1)));
    assertEquals(
        "degraded for 5s: n2 is stopped; " + locks + "\nStart it: gamut local start n2",
        health("serving", figures, up(1), node(2, NodeReach.State.STOPPED, 5), up(3)));
  }

  @Test
  void aLostNodeIsNotToBeStartedAndMattersUntilOthersHaveItsReplicas() {
    List<Member> members = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      members.add(new Member(new NodeId(id), "host" + id + ":7400", ""));
    }
    members.set(2, members.get(2).with(Member.State.LOST));
    Catalog without = Catalog.first(new UUID(1, 1), members);
    assertEquals("healthy: 2 nodes are serving", health(without, up(1), up(2)));
    PartitionDescriptor partition =
        new PartitionDescriptor(
            new PartitionId(1),
            new TableId(1),
            1,
            1,
            Bytes.EMPTY,
            null,
            List.of(new NodeId(1), new NodeId(2), new NodeId(3)),
            new PartitionDescriptor.Peers(List.of(), List.of(1L, 2L, 3L)));
    Table table =
        new Table(
            new TableId(1),
            TableSpec.leaderless("t").withPartitions(1).withReplicas(3),
            List.of(partition));
    assertEquals(
        "degraded: n3 is lost, and other nodes have yet to rebuild 1 replica",
        health(without.with(1, table, without.counters()), up(1), up(2)));
  }

  /// Returns the health of three nodes with one table, whose replicas have the given roles. An
  /// empty role stands for a stopped node, and `catalog` for one that is recovering the catalog.
  private static String healthWithRoles(TableSpec spec, String... roles) {
    List<NodeReach> nodes = new ArrayList<>();
    List<Reply.MemberStatus> told = new ArrayList<>();
    PartitionId partition = new PartitionId(1);
    TableId tableId = new TableId(1);
    for (String role : roles) {
      int id = nodes.size() + 1;
      NodeReach node = role.isEmpty() ? node(id, NodeReach.State.STOPPED, -1) : up(id);
      boolean hasReplica = !role.equals("catalog");
      var replica =
          new NodeStatus.ReplicaStatus(
              hasReplica ? partition : PartitionId.CATALOG,
              tableId,
              hasReplica ? role : "recovering",
              0,
              null,
              0,
              0,
              0,
              0,
              List.of(),
              0,
              0);
      NodeStatus status =
          node.answers()
              ? new NodeStatus(node.id(), "serving", 1, 1, List.of(replica), Map.of())
              : null;
      nodes.add(node);
      told.add(new Reply.MemberStatus(new Member(node.id(), node.address(), ""), status, ""));
    }
    var descriptor =
        new PartitionDescriptor(
            partition,
            tableId,
            1,
            1,
            Bytes.EMPTY,
            null,
            nodes.stream().map(NodeReach::id).toList(),
            new PartitionDescriptor.Peers(List.of(), List.of(1L, 2L, 3L)));
    Table table = new Table(tableId, spec.withPartitions(1).withReplicas(3), List.of(descriptor));
    Catalog empty =
        Catalog.first(new UUID(1, 1), told.stream().map(Reply.MemberStatus::member).toList());
    Catalog catalog = empty.with(1, table, empty.counters());
    return ClusterHealth.of(new ObservedCluster(catalog, nodes, told), "").toText(NOW);
  }

  @Test
  void aReplicaThatHasLostDataDoesNotCountTowardAQuorum() {
    String shortage = "unavailable: partition p1 of t has 1 usable replica and needs 2: ";
    for (String role : List.of("suspect", "damaged", "rebuilding")) {
      assertEquals(
          shortage + "the replica on n1 is " + role + "; n3 is stopped",
          healthWithRoles(TableSpec.leaderless("t"), role, "home", ""));
    }
    assertEquals(
        shortage + "the replica on n1 is suspect, the replica on n2 is damaged",
        healthWithRoles(TableSpec.leaderless("t"), "suspect", "damaged", "home"));
    assertEquals(
        shortage + "the replica on n1 is recovering; n3 is stopped",
        healthWithRoles(TableSpec.consensus("t"), "recovering", "pre_candidate", ""));
  }

  @Test
  void aNodeThatRecoversTheCatalogDoesNotCountTowardAQuorum() {
    assertEquals(
        "unavailable: partition p1 of t has 1 usable replica and needs 2: the replica on n1 is"
            + " recovering; n3 is stopped",
        healthWithRoles(TableSpec.leaderless("t"), "catalog", "home", ""));
  }

  private static TableSpec withQuorums(int read, int write) {
    return TableSpec.leaderless("t").with(new Quorums(read, write, false, ConflictPolicy.SIBLINGS));
  }

  @Test
  void aTableNeedsBothItsReadAndItsWriteQuorum() {
    assertEquals(
        "unavailable: 2 of 3 nodes respond, and table t needs 3",
        healthWithRoles(withQuorums(3, 1), "home", "home", ""));
    assertEquals(
        "unavailable: partition p1 of t has 2 usable replicas and needs 3: the replica on n1 is"
            + " damaged",
        healthWithRoles(withQuorums(1, 3), "damaged", "home", "home"));
    assertEquals(
        "degraded: 1 of 1 partitions of t with a replica that is catching up after journal damage",
        healthWithRoles(withQuorums(1, 3), "suspect", "home", "home"));
  }

  @Test
  void aPartitionWithAQuorumOfUsableReplicasIsAvailable() {
    assertEquals(
        "degraded: 1 of 1 partitions of t with a lost replica",
        healthWithRoles(TableSpec.leaderless("t"), "damaged", "home", "home"));
    assertEquals(
        "degraded: 1 of 1 partitions of t with a replica that is being rebuilt",
        healthWithRoles(TableSpec.leaderless("t"), "rebuilding", "rebuilding", "home"));
  }

  @Test
  void timesAreShort() {
    assertEquals("59s", ClusterHealth.length(Duration.ofSeconds(59)));
    assertEquals("2h1m", ClusterHealth.length(Duration.ofSeconds(7_265)));
    assertEquals("3d2h", ClusterHealth.length(Duration.ofHours(74)));
  }

  private static String backupHealth(long backupAgeMillis, long pointAgeMillis, String error) {
    long now = NOW.toEpochMilli();
    var status =
        new BackupStatus("n1", true, now - backupAgeMillis, now - pointAgeMillis, 0, 0, error);
    var state = new BackupState(new BackupSchedule(1, "/b", 60_000, 0, true, ""), 1, status, false);
    return health("serving", BackupHealth.figures(state, null, NOW), up(1));
  }

  @Test
  void aFailingOrLaggingBackupScheduleDegradesTheCluster() {
    assertEquals("healthy: 1 node is serving", backupHealth(60_000, 10_000, ""));
    assertEquals(
        "degraded: the backup schedule is failing\nShow the error: gamut backup schedule show",
        backupHealth(0, 0, "/b is full"));
    assertTrue(
        backupHealth(0, 31_000, "").startsWith("degraded: the backup schedule has no recent"));
    assertTrue(backupHealth(200_000, 0, "").startsWith("degraded: a scheduled backup is overdue"));
  }

  @Test
  void onlyALocalClusterGetsTheCommandsOfALocalCluster() {
    List<NodeReach> down =
        List.of(node(2, NodeReach.State.STOPPED, 1), node(3, NodeReach.State.SILENT, 1));
    assertEquals(
        "Start it: n2 at host2:7400\nn3 is running but does not respond; check its log",
        HealthRemedy.toText(
            HealthRemedy.of(down, 2, SuggestedCommandSuffix.ofServers("host1:7400"))));
  }
}
