package dev.gamut.node.catalog;

import dev.gamut.model.Catalog;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.SiteTolerance;
import dev.gamut.model.Table;
import dev.gamut.model.lock.LocksTable;

/// Adds replicas to the tables of locks and global indexes, once that lets them survive the failure
/// of a site. Their replica count follows from the size of the cluster when they were created.
final class SystemReplicas {
  private static final int COUNT_MIN = 3;

  private SystemReplicas() {}

  /// Returns the catalog with the higher counts, for which [Rebalancing] then adds the replicas.
  static Catalog raise(Catalog catalog, long version) {
    if (!SiteTolerance.isAchievable(catalog, COUNT_MIN)) {
      return catalog;
    }
    Catalog next = catalog;
    for (Table table : catalog.tables().values()) {
      if ((table.name().equals(LocksTable.NAME) || GlobalIndex.isTable(table.spec()))
          && table.spec().replicaCount() < COUNT_MIN
          && catalog.isInPlace(table)) {
        next =
            next.with(version, table.with(table.spec().withReplicas(COUNT_MIN)), next.counters());
      }
    }
    return next;
  }
}
