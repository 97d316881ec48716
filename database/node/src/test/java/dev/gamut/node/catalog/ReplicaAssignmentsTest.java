package dev.gamut.node.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PendingReplicas;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ReplicaAssignmentsTest {
  private static final NodeId FIRST = new NodeId(1);
  private static final NodeId FOURTH = new NodeId(4);

  private Catalog catalog =
      Catalog.first(
          new UUID(1, 2),
          List.of(
              new Member(FIRST, "a:1", ""),
              new Member(new NodeId(2), "b:1", ""),
              new Member(new NodeId(3), "c:1", "")));

  private void create(TableSpec table, boolean isSupported) {
    Catalog next = TableFactory.add(catalog, catalog.version() + 1, table.withPartitions(6));
    catalog = ReplicaAssignments.track(catalog, next, isSupported);
  }

  private long origin() {
    return catalog.counters().origin();
  }

  private void accept(long belowOrigin) {
    catalog =
        ReplicaAssignments.accept(catalog, new CatalogChange.AcceptReplicas(FIRST, belowOrigin));
  }

  @Test
  void nothingIsTrackedWhileANodeMayRunAnEarlierRelease() {
    create(TableSpec.local("a"), false);
    accept(origin());
    assertEquals(PendingReplicas.UNTRACKED, catalog.pending());
  }

  /// A leader that has restarted does not know the release of a node that is down.
  @Test
  void trackingContinuesInEarlierCommandFormats() {
    create(TableSpec.consensus("a").forNodes(3), true);
    long origin = origin();
    create(TableSpec.local("b"), false);
    assertEquals(Set.of(origin), Set.copyOf(catalog.pending().fromOrigins().values()));
  }

  @Test
  void tablesWithThreeReplicasNeedNoAcceptance() {
    create(TableSpec.consensus("a").forNodes(3), true);
    create(TableSpec.leaderless("b").forNodes(3), true);
    assertEquals(Map.of(), catalog.pending().fromOrigins());
  }

  @Test
  void aDelayedAcceptanceLeavesLaterReplicasPending() {
    long first = origin();
    create(TableSpec.local("a"), true);
    long second = origin();
    create(TableSpec.local("b"), true);
    assertEquals(first, catalog.pending().fromOrigin(FIRST));
    accept(second);
    assertEquals(second, catalog.pending().fromOrigin(FIRST));
    Catalog before = catalog;
    accept(first);
    assertSame(before, catalog);
    accept(origin());
    assertEquals(Long.MAX_VALUE, catalog.pending().fromOrigin(FIRST));
  }

  @Test
  void everythingIsPendingOnANewNodeUntilItIsRemoved() {
    var add = new CatalogChange.AddMember(FOURTH, "d:1", "", "");
    catalog = ReplicaAssignments.track(catalog, CatalogMemberChanges.add(catalog, 1, add), true);
    assertEquals(Map.of(FOURTH, origin()), catalog.pending().fromOrigins());
    catalog =
        ReplicaAssignments.track(catalog, CatalogMemberChanges.remove(catalog, 2, FOURTH), true);
    assertEquals(Map.of(), catalog.pending().fromOrigins());
  }
}
