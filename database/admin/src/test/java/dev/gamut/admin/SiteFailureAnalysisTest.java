package dev.gamut.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class SiteFailureAnalysisTest {
  /// @param sites one letter for each node
  private static Catalog catalog(String sites) {
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < sites.length(); i++) {
      String site = sites.substring(i, i + 1);
      members.add(
          new Member(new NodeId(i + 1), "host" + i + ":7400", "", site, Member.State.ACTIVE));
    }
    return Catalog.first(new UUID(1, 1), members);
  }

  private static List<String> warnings(Catalog catalog) {
    return SiteFailureAnalysis.warnings(catalog).stream()
        .map(each -> each.split(": ", 2)[0])
        .toList();
  }

  @Test
  void aSiteWithHalfOfTheFirstFiveNodesIsReported() {
    for (String sites : List.of("aabc", "aaabcbc")) {
      assertEquals(
          List.of("a failure of site a would leave the catalog without a majority"),
          warnings(catalog(sites)));
    }
    for (String sites : List.of("abc", "aabbc", "aabbcc", "abcabca", "aab")) {
      assertEquals(List.of(), warnings(catalog(sites)), sites);
    }
  }

  @Test
  void aReplicaCountThatNoPlacementCanSpreadIsReportedWithItsRemedy() {
    TableSpec table = TableSpec.consensus("t");
    assertTrue(
        SiteFailureAnalysis.warnings(catalog("aaabc"), table.withReplicas(5))
            .getFirst()
            .endsWith("nodes to the smaller sites"));
    assertTrue(
        SiteFailureAnalysis.warnings(catalog("aabbcc"), table.withReplicas(4))
            .getFirst()
            .endsWith("add a site"));
    assertEquals(List.of(), SiteFailureAnalysis.warnings(catalog("aabbc"), table.withReplicas(5)));
    assertEquals(List.of(), SiteFailureAnalysis.warnings(catalog("abcd"), table.withReplicas(4)));
  }

  @Test
  void aSiteWithMostReplicasOfAPartitionIsReported() {
    List<NodeId> replicas = List.of(new NodeId(1), new NodeId(3), new NodeId(4));
    PartitionDescriptor partition =
        new PartitionDescriptor(
            new PartitionId(1), new TableId(1), 1, 1, Bytes.EMPTY, null, replicas);
    TableSpec spec = TableSpec.consensus("t").withPartitions(1).withReplicas(3);
    Catalog catalog = catalog("aabbc");
    Table table = new Table(new TableId(1), spec, List.of(partition));
    assertEquals(
        List.of("a failure of site b would leave partitions of 1 table without a majority"),
        warnings(catalog.with(1, table, catalog.counters())));
  }
}
