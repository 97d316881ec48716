package dev.gamut.node.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Member;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.SiteFailureTolerance;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// No site gets half of the catalog's voters or of a partition's replicas. Each letter of a
/// parameter is the site of one node, in the order of joining.
final class SiteToleranceTest extends RebalancingScenario {
  @ParameterizedTest
  @ValueSource(strings = {"abc", "aabc", "aaabc", "aaaaaabc", "aaabbbccc", "aaaabbc", "abcd"})
  void newTablesAndTheCatalogSurviveAnySite(String sites) {
    found(sites);
    upgrade();
    createTables();
    assertTolerant();
    assertEquals(List.of(), Rebalancing.next(catalog));
  }

  @ParameterizedTest
  @ValueSource(strings = {"aaabc", "aaaaaabc", "aaaabbc"})
  void existingTablesAreSpreadAfterTheUpgrade(String sites) {
    found(sites);
    createTables();
    assertEquals(List.of(), Rebalancing.next(catalog));
    upgrade();
    settle();
    assertTolerant();
  }

  @Test
  void tablesAreSpreadWhenTheThirdSiteJoins() {
    found("aaaa");
    upgrade();
    createTables();
    for (String site : List.of("b", "c")) {
      assertNull(make(CatalogChange.AddMember.to(catalog, site + ":1", "", site)));
      settle();
    }
    assertTolerant();
  }

  @ParameterizedTest
  @CsvSource({"false, b, c", "true, b, c", "false, a, a"})
  void systemTablesFollowTheSizeOfTheCluster(boolean isUpgradedLast, String second, String third) {
    found("a");
    if (!isUpgradedLast) {
      upgrade();
    }
    for (TableSpec table :
        List.of(
            TableSpec.consensus("consumers"),
            LocksTable.spec(),
            TableSpec.consensus("t").withChanges(Duration.ofHours(1)))) {
      assertNull(make(new CatalogChange.CreateTable(table.withPartitions(1).withReplicas(1))));
    }
    assertNull(make(new CatalogChange.CreateIndex("t", IndexSpec.global("names", "name"))));
    for (String site : List.of(second, third)) {
      assertNull(make(CatalogChange.AddMember.to(catalog, catalog.nextNode() + ":1", "", site)));
      settle();
    }
    assertSystemReplicas(3, new CatalogChange.RaiseClusterVersion(1, ClusterVersion.V0_6));
    assertSystemReplicas(2, setState(3, Member.State.DRAINING));
    assertSystemReplicas(3, setState(3, Member.State.JOINING));
    assertSystemReplicas(2, setState(3, Member.State.DRAINING));
    assertSystemReplicas(1, setState(1, Member.State.DRAINING));
    assertSystemReplicas(1, new CatalogChange.RemoveMember(new NodeId(1)));
    assertSystemReplicas(1, new CatalogChange.RemoveMember(new NodeId(3)));
    assertRefused("only 0 nodes remain", make(setState(2, Member.State.DRAINING)));
  }

  private static CatalogChange setState(int node, Member.State state) {
    return new CatalogChange.SetMemberState(new NodeId(node), state);
  }

  private void assertSystemReplicas(int count, CatalogChange change) {
    assertNull(make(change));
    settle();
    assertEquals(
        List.of(count, count, 1, count),
        catalog.tables().values().stream()
            .map(table -> table.partitions().getFirst().replicas().size())
            .toList());
  }

  @Test
  void everyJoinOrderOfUpToSixNodesIsTolerantWherePossible() {
    checkExtensions("a", 1);
  }

  private void checkExtensions(String sites, int siteCount) {
    if (siteCount >= 3) {
      found(sites);
      upgrade();
      assertTrue(SiteFailureTolerance.isAchievable(catalog, 3), sites);
      for (int count = 3; count <= 5; count++) {
        if (SiteFailureTolerance.isAchievable(catalog, count)) {
          assertNull(
              make(
                  new CatalogChange.CreateTable(
                      TableSpec.consensus("t" + count).withPartitions(8).withReplicas(count))));
        }
      }
      assertTolerant();
    }
    for (int site = 0; site <= siteCount && sites.length() < 6; site++) {
      checkExtensions(sites + (char) ('a' + site), Math.max(siteCount, site + 1));
    }
  }

  @Test
  void aDrainNeverCrowdsASite() {
    found("aabbcc");
    upgrade();
    createTables();
    NodeId drained = new NodeId(1);
    assertNull(make(new CatalogChange.SetMemberState(drained, Member.State.DRAINING)));
    for (int round = 0; round < 32; round++) {
      Rebalancing.next(catalog).forEach(change -> assertNull(make(change)));
      arrive();
      assertTolerant();
    }
    assertEquals(0, replicasOf(drained));
  }

  private void found(String sites) {
    catalog =
        Catalog.first(
            new UUID(1, 2),
            IntStream.rangeClosed(1, sites.length())
                .mapToObj(
                    i -> new Member(new NodeId(i), "n" + i + ":1", "", sites.substring(i - 1, i)))
                .toList());
  }

  private void upgrade() {
    catalog = catalog.withClusterVersion(++version, ClusterVersion.V0_6);
  }

  private void createTables() {
    create("a", StrategyKind.CONSENSUS, 16);
    create("b", StrategyKind.LEADERLESS, 16);
  }

  private void assertTolerant() {
    assertTolerant(SiteFailureTolerance.catalogVoters(catalog));
    catalog.partitions().values().forEach(partition -> assertTolerant(partition.replicas()));
  }

  private void assertTolerant(List<NodeId> group) {
    for (List<NodeId> site : Member.sites(catalog.members()).values()) {
      assertTrue(
          2 * group.stream().filter(site::contains).count() < group.size(), group + " in " + site);
    }
  }
}
