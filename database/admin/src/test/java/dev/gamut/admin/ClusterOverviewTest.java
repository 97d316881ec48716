package dev.gamut.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.admin.ObservedCluster.NodeReach;
import dev.gamut.base.Bytes;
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
import dev.gamut.wire.StuckTransactionLock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A cluster of three nodes on one machine, of which the third does not run, with as many tables
/// and partitions as a test wants.
final class ClusterOverviewTest {
  private static final List<NodeId> NODES = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

  private static ObservedCluster cluster(int tables, int partitions) {
    List<Member> members =
        NODES.stream().map(id -> new Member(id, "127.0.0.1:" + (7400 + id.value()), "")).toList();
    Catalog catalog = Catalog.first(new UUID(1, 1), members);
    List<NodeStatus.ReplicaStatus> leading = new ArrayList<>();
    List<NodeStatus.ReplicaStatus> following = new ArrayList<>();
    long next = 1;
    for (int t = 1; t <= tables; t++) {
      TableId id = new TableId(t);
      List<PartitionDescriptor> all = new ArrayList<>();
      for (int p = 0; p < partitions; p++) {
        PartitionId partition = new PartitionId(next++);
        Bytes end = p + 1 == partitions ? null : start(p + 1);
        all.add(new PartitionDescriptor(partition, id, 1, 1, start(p), end, NODES));
        leading.add(replica(partition, id, "leader"));
        following.add(replica(partition, id, "follower"));
      }
      TableSpec spec = TableSpec.consensus("table" + t).withPartitions(partitions).withReplicas(3);
      catalog = catalog.with(t, new Table(id, spec, all), catalog.counters());
    }
    Map<String, Long> figures = new TreeMap<>();
    figures.put(NodeStatus.FREE_DISK_BYTES, 7L);
    figures.put(NodeStatus.RESIDENT_MEMORY_BYTES, 5L);
    figures.put(NodeStatus.tableBytesFigure(new TableId(1)), 3L);
    new StuckTransactionLock(new PartitionId(1), new PartitionId(1), 65_000).putInto(figures);
    List<Reply.MemberStatus> told =
        List.of(
            new Reply.MemberStatus(members.get(0), status(1, leading, figures), ""),
            new Reply.MemberStatus(members.get(1), status(2, following, Map.of()), ""),
            new Reply.MemberStatus(members.get(2), null, "127.0.0.1:7403: connection refused"));
    List<NodeReach> nodes =
        told.stream().map(each -> NodeReach.seen(each, Set.of(), null)).toList();
    return ObservedCluster.of(catalog, nodes, told);
  }

  private static Bytes start(int partition) {
    return partition == 0 ? Bytes.EMPTY : Bytes.wrap(new byte[] {(byte) partition, 0});
  }

  private static NodeStatus.ReplicaStatus replica(PartitionId partition, TableId id, String role) {
    return new NodeStatus.ReplicaStatus(partition, id, role, 3, NODES.getFirst(), 9, 9, 9, 0);
  }

  private static NodeStatus status(
      int node, List<NodeStatus.ReplicaStatus> replicas, Map<String, Long> figures) {
    return new NodeStatus(new NodeId(node), "serving", 1, 1, replicas, figures);
  }

  private static String json(ObservedCluster facts) {
    ClusterHealth health = ClusterHealth.of(facts, "");
    Map<String, Object> fields = new ClusterOverview(facts, health, true, Instant.EPOCH).toMap("");
    return new JsonMapper().writeValueAsString(fields);
  }

  @Test
  void sizesAreAbsentUnlessTheNodeReportsThem() {
    JsonNode json = new JsonMapper().readTree(json(cluster(1, 1)));
    assertEquals(List.of("7"), json.findValuesAsString("freeDiskBytes"));
    assertEquals(List.of("5"), json.findValuesAsString("memoryBytes"));
    assertEquals(List.of("3"), json.at("/tables/0/byNode").findValuesAsString("bytes"));
    assertEquals(List.of(), json.findValuesAsString("dataBytes"));
  }

  @Test
  void partitionsAreListedOnlyInASmallCluster() {
    assertTrue(json(cluster(2, 50)).contains("partitionList"));
    assertFalse(json(cluster(2, 51)).contains("partitionList"));
  }

  @Test
  void theAnswerIsSmallWithThousandsOfPartitions() {
    String json = json(cluster(50, 100));
    assertTrue(json.contains("100 of 100 partitions are missing n3"));
    assertTrue(json.length() < 100_000, () -> json.length() + " characters");
  }

  @Test
  void whoMayNotKnowOfATableHearsNothingOfIt() {
    ObservedCluster all = cluster(2, 4);
    assertTrue(ClusterHealth.of(all, "").what().contains("hold locks on keys of table1"));
    ObservedCluster some = all.shownTo("table2"::equals);
    assertEquals("n3 is stopped", ClusterHealth.of(some, "").what());
    assertFalse(json(some).contains("table1"));
    assertTrue(json(some).contains("\"replicas\":4,\"leads\":4"));
  }
}
