package dev.gamut.simulation.invariant;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.TableState;
import dev.gamut.model.lock.LocksTable;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks each committed catalog against its predecessor. A few changes may lie between the two, so
/// each rule applies only to a state that both catalogs show.
final class CatalogTransitions {
  private CatalogTransitions() {}

  static void check(Catalog previous, Catalog next) {
    String fault = CatalogInvariants.fault(next);
    Invariant.check(fault == null, "%s", String.valueOf(fault));
    Invariant.check(
        previous.table(LocksTable.NAME) == null
            || next.table(LocksTable.NAME) != null
            || next.counters().origin() > previous.counters().origin(),
        "catalog: the lock table was dropped or renamed in version %d",
        next.version());
    Map<PartitionId, PartitionDescriptor> before = previous.partitionsWithReplicas();
    for (PartitionDescriptor partition : next.partitions().values()) {
      checkNewReplicas(previous, next, before.get(partition.id()), partition);
    }
    for (Table table : previous.tables().values()) {
      Table later = next.table(table.id());
      if (later != null && isFrozen(table, later)) {
        Invariant.check(
            TableCopy.forNew(table.spec()).equals(TableCopy.forNew(later.spec())),
            "catalog: a table was altered or renamed during its conversion: %s became %s",
            table.spec(),
            later.spec());
      }
    }
  }

  private static void checkNewReplicas(
      Catalog previous,
      Catalog next,
      @Nullable PartitionDescriptor earlier,
      PartitionDescriptor partition) {
    for (NodeId node : partition.participants()) {
      Invariant.check(
          (earlier != null && earlier.participants().contains(node))
              || previous.member(node) == null
              || CatalogInvariants.takesReplicas(previous, node)
              || CatalogInvariants.takesReplicas(next, node),
          "catalog: %s is leaving, but receives a replica of %s",
          node,
          partition);
    }
  }

  /// Returns whether a table is the source or the target of the same conversion in both catalogs.
  private static boolean isFrozen(Table earlier, Table later) {
    TableId copy = TableState.of(earlier).target();
    return (copy != null && copy.equals(TableState.of(later).target()))
        || (TableState.of(earlier).isTarget() && TableState.of(later).isTarget());
  }
}
