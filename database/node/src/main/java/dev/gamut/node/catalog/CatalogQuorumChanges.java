package dev.gamut.node.catalog;

import dev.gamut.base.ClusterVersion;
import dev.gamut.model.AlterationRules;
import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.wire.CatalogChange;

/// Applies the catalog changes that track in which partitions of a leaderless table a write may
/// have fewer copies than the write quorum W ([GuaranteedCopies]).
final class CatalogQuorumChanges {
  private CatalogQuorumChanges() {}

  /// Returns a table after an alteration. If that changes the quorums, the table also records that
  /// earlier writes may have too few copies.
  static Table alter(Catalog catalog, long version, Table table, TableAlteration change) {
    Table altered = AlterationRules.apply(catalog, table, change);
    return catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        ? GuaranteedCopies.afterAlteration(table, altered, version)
        : altered;
  }

  /// Applies a step of a change to a leaderless table's quorums: records that a partition's
  /// replicas have all writes from before the change, or that a lower write quorum is forced.
  /// Returns the same catalog if the step is outdated.
  static Catalog apply(Catalog catalog, long version, CatalogChange.QuorumStep step) {
    return switch (step) {
      case CatalogChange.Synchronized report -> synchronize(catalog, version, report);
      case CatalogChange.ForceWriteQuorum force -> force(catalog, version, force);
    };
  }

  private static Catalog synchronize(
      Catalog catalog, long version, CatalogChange.Synchronized report) {
    PartitionDescriptor partition = catalog.partitions().get(report.partition());
    Table table = partition == null ? null : catalog.table(partition.table());
    if (partition == null || table == null || partition.epoch() != report.epoch()) {
      return catalog;
    }
    GuaranteedCopies state = GuaranteedCopies.of(table.spec());
    return state.since() != report.since() || state.isSynchronized(partition.id())
        ? catalog
        : catalog.with(
            version,
            table.with(GuaranteedCopies.afterSync(table.spec(), partition.id())),
            catalog.counters());
  }

  private static Catalog force(
      Catalog catalog, long version, CatalogChange.ForceWriteQuorum force) {
    Table table = catalog.table(force.table());
    return table == null || GuaranteedCopies.of(table.spec()).since() != force.since()
        ? catalog
        : catalog.with(
            version, table.with(GuaranteedCopies.forced(table.spec())), catalog.counters());
  }
}
