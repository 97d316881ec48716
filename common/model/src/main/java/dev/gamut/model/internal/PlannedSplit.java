package dev.gamut.model.internal;

import dev.gamut.base.ClusterVersion;
import dev.gamut.model.Catalog;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import java.util.List;

/// The split that the first import makes in a local, leaderless or multi-leader range table.
///
/// Other range tables have no partition until their first write, which needs the catalog's
/// majority. These must be writable without it, so they start with one partition, and the import
/// splits them by a migration.
public final class PlannedSplit {
  /// The internal option that holds the number of partitions.
  public static final String OPTION = "plannedPartitions";

  private PlannedSplit() {}

  /// Returns the definition with which the catalog stores a table.
  public static TableSpec initial(Catalog catalog, TableSpec table) {
    boolean isPlanned =
        table.isCutLater()
            && (table.strategy().hasQuorums() || table.strategy() == StrategyKind.LOCAL)
            && catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6);
    return isPlanned
        ? TableCopy.with(table.cutAt(List.of()), OPTION, table.partitionCount())
        : table;
  }

  /// Returns the number of partitions into which an import may split a table, or 0.
  public static int partitions(TableSpec table) {
    return TableCopy.copy(table) == null ? (int) TableCopy.number(table, OPTION) : 0;
  }
}
