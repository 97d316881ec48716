package dev.gamut.node.catalog;

import dev.gamut.base.ClusterVersion;
import dev.gamut.model.Catalog;
import dev.gamut.model.FollowedTables;
import dev.gamut.model.Member;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import dev.gamut.model.lock.LocksTable;
import java.util.function.IntUnaryOperator;

/// Adjusts the replica counts of the system tables (locks, change feed consumers and global
/// indexes) to the size of the cluster. [Rebalancing] then adds or removes the replicas.
final class SystemTableReplication {
  private static final int FAULT_TOLERANT_COUNT = 3;

  private SystemTableReplication() {}

  /// Returns whether a table's replica count follows the size of the cluster.
  static boolean isAutomatic(Catalog catalog, Table table) {
    TableSpec spec = table.spec();
    TableState state = TableState.of(spec);
    return catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        && catalog.isInPlace(table)
        && !state.isMigrating()
        && (table.name().equals(LocksTable.NAME)
            || state.isGlobalIndex()
            || FollowedTables.isOfConsumers(TableCopy.forNew(spec)));
  }

  /// Raises the replica counts of the system tables to three once that many nodes are active, so
  /// that they tolerate a failure.
  static Catalog raise(Catalog catalog, long version) {
    long active =
        catalog.members().stream().filter(member -> member.state() == Member.State.ACTIVE).count();
    return active < FAULT_TOLERANT_COUNT
        ? catalog
        : adjust(catalog, version, count -> Math.max(count, FAULT_TOLERANT_COUNT));
  }

  /// Lowers the replica counts of the system tables to the number of nodes that are not leaving.
  static Catalog lower(Catalog catalog, long version) {
    return adjust(catalog, version, count -> Math.clamp(catalog.replicaNodes().size(), 1, count));
  }

  private static Catalog adjust(Catalog catalog, long version, IntUnaryOperator rule) {
    Catalog next = catalog;
    for (Table table : catalog.tables().values()) {
      TableSpec spec = table.spec();
      int count =
          isAutomatic(catalog, table) ? rule.applyAsInt(spec.replicaCount()) : spec.replicaCount();
      if (count != spec.replicaCount()) {
        next = next.with(version, table.with(spec.withReplicas(count)), next.counters());
      }
    }
    return next;
  }
}
