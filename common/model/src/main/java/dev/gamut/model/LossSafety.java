package dev.gamut.model;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.internal.SiteFailureTolerance;
import dev.gamut.model.internal.SystemTables;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks whether the replicas of a lost node can be replaced. A Raft group needs a majority to
/// change its membership, so in a group of two, the surviving replica can never replace the other.
public final class LossSafety {

  private LossSafety() {}

  /// Returns the reason why a permanently lost node can never be replaced, with the remedy, or null
  /// if it can be replaced.
  public static @Nullable String problem(Catalog catalog, NodeId lost) {
    List<NodeId> voters = SiteFailureTolerance.catalogVoters(catalog, catalog.replicaNodes());
    if (isStuck(catalog, voters, lost)) {
      return Text.format(
          "the catalog is replicated on %d nodes and needs a majority of them for any"
              + " change: without %s there is no majority. Restart %s if possible; otherwise"
              + " export the tables with `gamut export TABLE --level eventual` and import them"
              + " into a new cluster",
          voters.size(), lost, lost);
    }
    for (Table table : catalog.tables().values()) {
      // A replaced table is dropped instead.
      PartitionDescriptor stuck =
          TableCopy.isReplaced(table.spec()) ? null : withoutMajority(catalog, table, lost);
      if (stuck != null) {
        return text(table, stuck, lost);
      }
    }
    return null;
  }

  /// Returns a partition of a table that has no majority without a node, or null.
  public static @Nullable PartitionDescriptor withoutMajority(
      Catalog catalog, Table table, NodeId lost) {
    return table.partitions().stream()
        .filter(each -> !each.isLeaderless() && isStuck(catalog, each.replicas(), lost))
        .findFirst()
        .orElse(null);
  }

  private static boolean isStuck(Catalog catalog, List<NodeId> voters, NodeId lost) {
    long left = voters.stream().filter(node -> !isGone(catalog, node, lost)).count();
    return voters.contains(lost) && voters.size() > 1 && left <= voters.size() / 2;
  }

  private static boolean isGone(Catalog catalog, NodeId node, NodeId lost) {
    Member member = catalog.member(node);
    return node.equals(lost) || member == null || member.state() == Member.State.LOST;
  }

  private static String text(Table table, PartitionDescriptor partition, NodeId lost) {
    int count = partition.replicas().size();
    String name = table.name();
    return Text.format(
        "%s of table '%s' has %d replicas and needs a majority of them to replace one:"
            + " without %s there is no majority. Restart %s if possible; otherwise %s",
        partition.id(),
        name,
        count,
        lost,
        lost,
        name.equals(SystemTables.LOCKS)
            ? "export the tables with `gamut export`, restore a backup into a new cluster, and"
                + " import them there; see docs/how-to/operate/runbook.md"
            : Text.format(
                "export the remaining data with `gamut export %s --level eventual`, drop"
                    + " the table, and import the data into a new table",
                name));
  }
}
