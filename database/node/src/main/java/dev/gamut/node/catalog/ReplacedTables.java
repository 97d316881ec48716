package dev.gamut.node.catalog;

import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.LossSafety;
import dev.gamut.model.Member;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import java.util.List;
import java.util.TreeMap;

/// Finds the replaced tables that must be dropped so that a node can leave. They hold only a change
/// feed and loss reports, which are no reason to keep a node in the cluster.
public final class ReplacedTables {
  private ReplacedTables() {}

  /// Returns the replaced tables that cannot do without a node, and their predecessors, which are
  /// reachable only through them. Returns none if another table prevents the change anyway.
  ///
  /// @param state that the node is to get
  public static List<Table> blocking(Catalog catalog, NodeId node, Member.State state) {
    Member known = catalog.member(node);
    if (known == null || known.with(state).takesReplicas()) {
      return List.of();
    }
    TreeMap<String, Table> blocking = new TreeMap<>();
    for (Table table : catalog.tables().values()) {
      if (ClusterMembers.wrong(catalog, table, known.with(state)) == null
          && (state != Member.State.LOST
              || LossSafety.withoutMajority(catalog, table, node) == null)) {
        continue;
      }
      if (!TableCopy.isReplaced(table.spec())) {
        return List.of();
      }
      for (Table old = table; old != null; old = catalog.replacedBy(old.id())) {
        blocking.put(old.name(), old);
      }
    }
    return List.copyOf(blocking.values());
  }
}
