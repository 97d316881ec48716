package dev.gamut.node.catalog;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.CopyRules;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableId;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.HomeSite;
import dev.gamut.model.internal.SiteFailureTolerance;
import dev.gamut.model.internal.TableState;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Every partition has a replica in its table's home site. Each letter of a parameter is the site
/// of one node, and `_` is a node without a site.
final class HomePlacementTest extends RebalancingScenario {
  private static final TableSpec TABLE =
      TableSpec.consensus("t").withPartitions(12).withReplicas(3).withChanges(Duration.ofDays(1));

  @ParameterizedTest
  @CsvSource({"abc, 3", "aaabc, 3", "abbbbbbc, 3", "aabbccdd, 3", "aaabbbccc, 5", "aabcde, 1"})
  void newPartitionsAreLedEvenlyAtHomeAndSurviveAnySite(String sites, int replicas) {
    found(sites);
    create(TABLE.withReplicas(replicas).withHome("a"));
    HomeSite home = home();
    for (NodeId node : home.nodes()) {
      assertEquals(
          12 / home.nodes().size(),
          partitions().filter(each -> each.replicas().getFirst().equals(node)).count());
    }
    assertTolerant();
    assertEquals(List.of(), Rebalancing.next(catalog));
  }

  @ParameterizedTest
  @ValueSource(strings = {"aabb", "aa__"})
  void ofTwoSitesTheHomeSiteHasTheMajority(String sites) {
    found(sites);
    create(TABLE.withHome("a"));
    partitions().forEach(each -> assertEquals(2, home().preferredLeaders(each).size()));
  }

  @ParameterizedTest
  @CsvSource({"aabbccdd, 3", "abcde, 3", "aabbcc, 1"})
  void aChangeMovesOnlyTheReplicasThatAreMissingAtHome(String sites, int replicas) {
    found(sites);
    create(TABLE.withReplicas(replicas).withHome("b"));
    assertNull(set("t", "home", "a"));
    long missing = partitions().filter(each -> home().preferredLeaders(each).isEmpty()).count();
    assertTrue(missing > 0);
    settle();
    assertEquals(missing, moves);
    assertAtHome();
    assertTolerant();
  }

  @Test
  void replicasMoveHomeOnlyWhileTheSiteRespondsAndNoOperatorMovesThem() {
    found("abcd");
    create(TABLE.withPartitions(1).withReplicas(1).withHome("b"));
    assertNull(set("t", "home", "a"));
    Set<NodeId> home = Set.copyOf(home().nodes());
    Set<PartitionId> all = catalog.partitions().keySet();
    assertEquals(List.of(), Rebalancing.next(catalog, new Rebalancing.Silence(home, Set.of())));
    assertEquals(
        List.of(), Rebalancing.next(catalog, new Rebalancing.Silence(Set.of(), Set.of(), all)));
    assertEquals(1, Rebalancing.next(catalog).size());
  }

  @Test
  void joinsDrainsAndResizesNeverRemoveTheLastReplicaAtHome() {
    found("aabcde");
    create(TABLE.withHome("a"));
    assertNull(make(CatalogChange.AddMember.to(catalog, "f:1", "", "f")));
    settleAtHome();
    assertNull(make(new CatalogChange.SetMemberState(new NodeId(1), Member.State.DRAINING)));
    settleAtHome();
    assertEquals(0, replicasOf(new NodeId(1)));
    assertNull(alter("t", 5));
    settleAtHome();
    assertNull(set("t", "home", "b"));
    settle();
    assertNull(alter("t", 1));
    settleAtHome();
  }

  @Test
  void aSiteThatLeavesAndReturnsReceivesItsReplicasAgain() {
    found("abcd");
    create(TABLE.withHome("a"));
    NodeId only = new NodeId(1);
    assertNull(make(new CatalogChange.SetMemberState(only, Member.State.DRAINING)));
    settle();
    assertNull(make(new CatalogChange.RemoveMember(only)));
    assertNull(set("t", "ttl", "1h"));
    assertNull(CopyRules.fault(catalog, table("t"), TABLE.withPartitions(2).withHome("a")));
    assertNull(make(CatalogChange.AddMember.to(catalog, "new:1", "", "a")));
    settle();
    assertAtHome();
  }

  @Test
  void anUnknownSiteIsRejectedWithTheKnownOnes() {
    found("abc");
    String message = "unknown home site 'x': the sites are a, b, c";
    assertRefused(message, make(new CatalogChange.CreateTable(TABLE.withHome("x"))));
    create(TABLE);
    assertRefused(message, set("t", "home", "x"));
    assertRefused(message, make(new CatalogChange.MigrateTable(TABLE.withHome("x"))));
    assertRefused(message, set(LocksTable.NAME, "home", "x"));
    found("___");
    assertRefused("no node has a site", make(new CatalogChange.CreateTable(TABLE.withHome("x"))));
  }

  @Test
  void theLockTableGetsItsHomeBeforeTheFirstLock() {
    found("abc");
    assertRefused("does not exist", set(LocksTable.NAME, "ttl", "1h"));
    assertNull(set(LocksTable.NAME, "home", "c"));
    assertEquals(LocksTable.spec().withReplicas(3).withHome("c"), table(LocksTable.NAME).spec());
  }

  @Test
  void indexesFollowTheirTableThroughAlterationsRenamesAndMigrations() {
    found("abc");
    create(TABLE.withHome("a"));
    assertNull(make(new CatalogChange.CreateIndex("t", IndexSpec.global("g", "f"))));
    assertNull(
        make(new CatalogChange.CreateSynchronousIndex("t", IndexSpec.global("u", "f"), true)));
    assertIndexes("t", "a", null);
    assertRefused("home site and read mode of its table", set("t.g", "home", "b"));
    assertNull(set("t", "home", "b"));
    assertNull(set("t", "reads", "lease"));
    assertIndexes("t", "b", "lease");
    migrate(TABLE.withPartitions(2).withHome("c"));
    assertIndexes("t", "c", null);
    assertNull(make(new CatalogChange.RenameTable("t", "r")));
    assertIndexes("r", "c", null);
    assertNull(set("r", "home", "none"));
    assertIndexes("r", null, null);
  }

  @Test
  void indexesFollowTheReplicaCountOfTheirTable() {
    found("aabbccd");
    create(TABLE);
    assertNull(make(new CatalogChange.CreateIndex("t", IndexSpec.global("g", "f"))));
    assertNull(
        make(new CatalogChange.CreateSynchronousIndex("t", IndexSpec.global("u", "f"), true)));
    assertNull(set("t", "replicas", "5"));
    assertEquals(List.of(5, 5), indexReplicas());
    assertNull(set("t.g", "replicas", "7"));
    assertNull(set("t", "replicas", "1"));
    assertEquals(List.of(7, 3), indexReplicas());
    assertNull(set("t", "replicas", "2"));
    assertEquals(List.of(7, 3), indexReplicas());
    migrate(TABLE.withPartitions(2).withReplicas(4));
    assertEquals(List.of(4, 4), indexReplicas());
  }

  private List<Integer> indexReplicas() {
    settle();
    return catalog.indexTables(table("t")).stream()
        .map(rows -> rows.partitions().getFirst().replicas().size())
        .toList();
  }

  @Test
  void aRevertToAStrategyWithoutLeadersRemovesTheirOptions() {
    found("abc");
    create(TableSpec.leaderless("t").forNodes(3));
    migrate(TABLE.withHome("a").withLeaseReads(true));
    TableSpec reverted = requireNonNull(TableState.of(table("t")).revertedSpec());
    assertEquals(Set.of("changes"), reverted.settings().more().keySet());
  }

  private void migrate(TableSpec wanted) {
    TableId id = table("t").id();
    assertNull(make(new CatalogChange.MigrateTable(wanted)));
    assertNull(make(new CatalogChange.AdvanceMigration(id, CatalogChange.MigrationStep.SWITCH, 0)));
    long attempt = version;
    assertNull(
        make(new CatalogChange.AdvanceMigration(id, CatalogChange.MigrationStep.REPLACE, attempt)));
  }

  private void assertIndexes(String table, @Nullable String home, @Nullable String reads) {
    List<Table> indexes = catalog.indexTables(table(table));
    assertEquals(2, indexes.size());
    for (Table rows : indexes) {
      assertEquals(home, TableOptions.HOME.of(rows.spec()), rows.name());
      assertEquals(reads, TableOptions.READS.of(rows.spec()), rows.name());
    }
  }

  private void found(String sites) {
    List<Member> members = new ArrayList<>();
    for (int i = 1; i <= sites.length(); i++) {
      String site = sites.substring(i - 1, i).replace("_", "");
      members.add(new Member(new NodeId(i), "n" + i + ":1", "", site));
    }
    catalog =
        Catalog.first(new UUID(1, 2), members).withClusterVersion(++version, ClusterVersion.V0_6);
  }

  private void create(TableSpec table) {
    assertNull(make(new CatalogChange.CreateTable(table)));
  }

  private Result.@Nullable Refused set(String table, String option, String value) {
    return make(new CatalogChange.AlterTable(table, TableAlteration.parse(Map.of(option, value))));
  }

  private Table table(String name) {
    return requireNonNull(catalog.table(name));
  }

  private HomeSite home() {
    return HomeSite.of(table("t").spec(), catalog.members());
  }

  private Stream<PartitionDescriptor> partitions() {
    return table("t").partitions().stream();
  }

  private void settleAtHome() {
    for (int round = 0; round < 64; round++) {
      Rebalancing.next(catalog).forEach(change -> assertNull(make(change)));
      arrive();
      assertAtHome();
    }
    assertEquals(List.of(), Rebalancing.next(catalog));
  }

  private void assertAtHome() {
    partitions()
        .forEach(
            each ->
                assertTrue(each.replicas().stream().anyMatch(home()::contains), each::toString));
  }

  private void assertTolerant() {
    if (table("t").spec().replicaCount() > 1) {
      partitions()
          .forEach(
              each ->
                  assertEquals(List.of(), SiteFailureTolerance.crowded(catalog, each.replicas())));
    }
  }
}
