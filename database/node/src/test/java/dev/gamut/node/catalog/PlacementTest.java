package dev.gamut.node.catalog;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Where the replicas of tables lie when nodes have sites.
final class PlacementTest {
  private static final String TABLE = "t";

  /// @param sites of nodes 1, 2 and so on
  private static Catalog cluster(String... sites) {
    List<Member> members = new ArrayList<>();
    for (String site : sites) {
      int id = members.size() + 1;
      members.add(new Member(new NodeId(id), "n" + id + ":1", "", site));
    }
    return Catalog.first(new UUID(1, 2), members);
  }

  private static CatalogChangeResult create(Catalog catalog, TableSpec spec) {
    return alter(catalog, new CatalogChange.CreateTable(spec.forMembers(catalog.members())));
  }

  private static CatalogChangeResult alter(Catalog catalog, CatalogChange change) {
    long index = catalog.version() + 1;
    return CatalogChangeResult.of(
        catalog, new LogEntry(index, 1, HybridTime.ofMillis(index), Bytes.EMPTY), change);
  }

  private static List<PartitionDescriptor> partitions(Catalog catalog, TableSpec spec) {
    Catalog made = requireNonNull(create(catalog, spec).catalog());
    return requireNonNull(made.table(TABLE)).partitions();
  }

  private static String siteOf(Catalog catalog, NodeId node) {
    return catalog.members().get(node.value() - 1).site();
  }

  private static Map<String, Integer> counts(Catalog catalog, List<NodeId> replicas) {
    Map<String, Integer> counts = new HashMap<>();
    replicas.forEach(node -> counts.merge(siteOf(catalog, node), 1, Integer::sum));
    return counts;
  }

  @Test
  void nodesThatTakeNoReplicasAreNotCounted() {
    Catalog catalog = cluster("", "", "");
    List<Member> members = new ArrayList<>(catalog.members());
    members.set(0, members.getFirst().with(Member.State.DRAINING));
    assertEquals(2, TableSpec.consensus(TABLE).forMembers(members).replicaCount());
  }

  @Test
  void aLeaderIsWhereTheMajorityIs() {
    Catalog catalog = cluster("eu", "us", "eu", "us", "eu", "us");
    Map<String, Integer> leading = new HashMap<>();
    for (PartitionDescriptor partition : partitions(catalog, TableSpec.consensus(TABLE))) {
      String site = siteOf(catalog, partition.replicas().getFirst());
      assertEquals(2, counts(catalog, partition.replicas()).get(site), partition.toString());
      leading.merge(site, 1, Integer::sum);
    }
    assertEquals(Map.of("eu", 4, "us", 4), leading, "both sites lead as much");
  }

  @Test
  void oneOfThreeSitesTakesNoMajorityWithIt() {
    Catalog catalog = cluster("a", "a", "b", "b", "c", "c");
    for (int replicas : List.of(3, 5)) {
      for (PartitionDescriptor partition :
          partitions(catalog, TableSpec.consensus(TABLE).withReplicas(replicas))) {
        counts(catalog, partition.replicas())
            .values()
            .forEach(inSite -> assertTrue(inSite <= replicas / 2, partition.toString()));
      }
    }
  }

  /// Nodes of all releases must come to the same.
  @Test
  void withoutSitesReplicasLieWhereTheyAlwaysDid() {
    String expected =
        "[n3, n1, n4] [n2, n5, n3] [n4, n1, n5] [n5, n3, n4]"
            + " [n1, n2, n5] [n1, n2, n4] [n3, n4, n2] [n4, n3, n2]";
    assertEquals(expected, replicas(cluster("", "", "", "", "")));
    assertEquals(expected, replicas(cluster("eu", "eu", "eu", "eu", "eu")), "one site is none");
    assertEquals(expected, replicas(cluster("eu", "", "us", "", "")), "not all have one yet");
  }

  private static String replicas(Catalog catalog) {
    return partitions(catalog, TableSpec.consensus(TABLE)).stream()
        .map(partition -> partition.replicas().toString())
        .collect(Collectors.joining(" "));
  }

  @Test
  void noNodeHoldsMuchMoreThanItsShareHoweverSmallItsSite() {
    for (int replicas : List.of(2, 3, 5)) {
      for (int alone = 1; alone <= 5; alone++) {
        int most = (int) Math.ceil(100 * replicas / 10.0 * 1.25);
        Map<NodeId, Integer> held = new TreeMap<>();
        for (PartitionDescriptor partition : partitions(unequal(alone), hundred(replicas))) {
          partition.replicas().forEach(node -> held.merge(node, 1, Integer::sum));
        }
        assertEquals(100 * replicas, held.values().stream().mapToInt(each -> each).sum());
        assertTrue(Collections.max(held.values()) <= most, alone + " alone: " + held);
      }
    }
  }

  @Test
  void aSmallSiteHasReplicasOfAsManyPartitionsAsItsNodesCanHold() {
    for (int alone = 1; alone <= 5; alone++) {
      Catalog catalog = unequal(alone);
      long inBoth =
          partitions(catalog, hundred(3)).stream()
              .filter(partition -> counts(catalog, partition.replicas()).size() == 2)
              .count();
      assertTrue(inBoth >= Math.min(100, 37 * alone), alone + " alone: " + inBoth);
    }
  }

  /// Ten nodes, of which the first few are in a site of their own.
  private static Catalog unequal(int alone) {
    String[] sites = new String[10];
    Arrays.fill(sites, "eu");
    Arrays.fill(sites, 0, alone, "us");
    return cluster(sites);
  }

  private static TableSpec hundred(int replicas) {
    return TableSpec.consensus(TABLE).withPartitions(100).withReplicas(replicas);
  }

  @Test
  void everySiteHasAllReplicasOfAMultiLeaderTable() {
    Catalog catalog = cluster("us", "eu", "us", "eu", "us", "eu", "us");
    TableSpec spec = TableSpec.multiLeader(TABLE).withReplicas(2);
    for (PartitionDescriptor partition : partitions(catalog, spec)) {
      assertEquals(4, partition.replicas().size());
      assertEquals(4, partition.peers().origins().size());
      List<List<NodeId>> sites = partition.sites(spec);
      assertEquals(Map.of("eu", 2), counts(catalog, sites.get(0)));
      assertEquals(Map.of("us", 2), counts(catalog, sites.get(1)));
    }
  }

  /// Otherwise its partitions would not have as many replicas in each site as quorums count.
  @Test
  void aMultiLeaderTableIsSplitAmongTheSitesThatItWasMadeFor() {
    TableSpec uncut =
        new TableSpec(TABLE, StrategyKind.MULTI_LEADER, PartitionBy.RANGE, 3, 2, List.of());
    CatalogChange moved =
        new CatalogChange.AnnounceMember(new Member(new NodeId(2), "elsewhere:1", "", "us"));
    Catalog made = requireNonNull(create(cluster("eu", "eu", "us", "us"), uncut).catalog());
    Catalog kept = requireNonNull(alter(made, moved).catalog());
    assertEquals(
        new Member(new NodeId(2), "elsewhere:1", "", "eu"), kept.members().get(1), "its address");
    CatalogChange split =
        new CatalogChange.PreSplitTable(
            requireNonNull(kept.table(TABLE)).id(), List.of(Bytes.utf8("f")));
    Catalog cut = requireNonNull(alter(kept, split).catalog());
    Table table = requireNonNull(cut.table(TABLE));
    assertEquals(2, table.partitions().size());
    for (PartitionDescriptor partition : table.partitions()) {
      assertEquals(Map.of("eu", 2, "us", 2), counts(cut, partition.replicas()));
    }
    Catalog dropped = requireNonNull(alter(cut, new CatalogChange.DropTable(TABLE)).catalog());
    Catalog free = requireNonNull(alter(dropped, moved).catalog());
    assertEquals("us", siteOf(free, new NodeId(2)), "once it is dropped");
  }

  @Test
  void aTableThatNoSiteCouldWriteAloneIsRefusedWithTheReason() {
    assertRefused(cluster("", ""), 0, "no site is configured for [n1, n2]");
    assertRefused(cluster("eu", "eu"), 0, "all nodes are in eu");
    assertRefused(
        cluster("eu", "eu", "us"), 2, "2 replicas in each site, because site us has only [n3]");
  }

  private static void assertRefused(Catalog catalog, int replicas, String why) {
    TableSpec spec = TableSpec.multiLeader(TABLE);
    Result.Refused refused =
        requireNonNull(
            create(catalog, replicas == 0 ? spec : spec.withReplicas(replicas)).refused());
    assertTrue(refused.message().contains(why), refused.message());
  }
}
