package dev.gamut.node.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.PlannedSplit;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// The upgrade gives a partition to the unsplit tables that must be writable without the catalog.
final class PlannedSplitTest extends RebalancingScenario {
  @Test
  void onlyAvailableTablesGetAPartition() {
    catalog = Catalog.first(new UUID(1, 2), List.of(new Member(new NodeId(1), "n1:1", "")));
    for (TableSpec table :
        List.of(TableSpec.consensus("a"), TableSpec.leaderless("b"), TableSpec.local("c"))) {
      assertNull(
          make(new CatalogChange.CreateTable(table.withPartitions(4).byRange().forNodes(1))));
    }
    assertEquals(0, catalog.partitions().size());
    assertNull(make(new CatalogChange.RaiseClusterVersion(1, ClusterVersion.V0_6)));
    assertEquals(2, catalog.partitions().size());
    assertEquals(
        List.of(0, 4, 4),
        catalog.userTables().stream().map(table -> PlannedSplit.partitions(table.spec())).toList());
  }
}
