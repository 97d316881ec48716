package dev.gamut.node.request;

import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.TableState;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// Maps each partition that a migration has replaced since this node started to the table that has
/// its items now. The catalog no longer lists such a partition, but a snapshot may still read it,
/// and is then authorized by the privileges on that table. Immutable.
///
/// @param successors the table that now has the items of each partition
public record MigratedPartitions(Map<PartitionId, TableId> successors) {
  public static final MigratedPartitions NONE = new MigratedPartitions(Map.of());

  /// Returns this mapping, updated for the migrations and drops between two versions of the
  /// catalog.
  public MigratedPartitions follow(Catalog before, Catalog after) {
    Map<TableId, TableId> current = new HashMap<>();
    for (Table table : after.tables().values()) {
      current.putIfAbsent(table.id(), table.id());
      TableId replaced = TableState.of(table).predecessor();
      if (replaced != null) {
        current.put(replaced, table.id());
      }
    }
    Map<PartitionId, TableId> next = new TreeMap<>(successors);
    for (Table table : before.tables().values()) {
      if (!current.getOrDefault(table.id(), table.id()).equals(table.id())) {
        table.partitions().forEach(partition -> next.putIfAbsent(partition.id(), table.id()));
      }
    }
    next.values().retainAll(current.keySet());
    next.replaceAll((_, table) -> current.getOrDefault(table, table));
    return new MigratedPartitions(next);
  }
}
