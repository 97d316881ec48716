package dev.gamut.model.internal;

import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/// Determines what a table needs before it can lose its name by a drop, rename or restore.
public final class NameChangePrerequisites {
  private NameChangePrerequisites() {}

  /// Returns whether a table is locked while its name changes. A node that is cut off at that
  /// moment stops serving the table, so tables that remain available in isolation are not locked.
  public static boolean isLockable(TableSpec table) {
    return table.strategy().ordersWrites()
        || !(table.strategy().isOfSites()
            || table.quorums().sloppy()
            || smallestQuorum(table) == 1);
  }

  /// Returns whether the given nodes alone could form a read or write quorum of any partition, with
  /// the current settings or with earlier ones that they may still have.
  public static boolean canFormQuorum(Table table, Collection<NodeId> nodes) {
    return table.partitions().stream().anyMatch(each -> canFormQuorum(table.spec(), each, nodes));
  }

  private static boolean canFormQuorum(
      TableSpec table, PartitionDescriptor partition, Collection<NodeId> nodes) {
    List<NodeId> present = partition.participants().stream().filter(nodes::contains).toList();
    if (!partition.isLeaderless()) {
      return present.size() > partition.replicas().size() / 2;
    }
    List<List<NodeId>> sites = present.stream().map(node -> partition.siteOf(node, table)).toList();
    GuaranteedCopies state = GuaranteedCopies.of(table);
    int quorum =
        state.isSynchronized(partition.id())
            ? servingQuorum(table)
            : Math.min(servingQuorum(table), state.formerQuorum());
    return sites.stream().anyMatch(site -> Collections.frequency(sites, site) >= quorum);
  }

  /// Returns the fewest nodes that can serve a leaderless or multi-leader table.
  static int servingQuorum(TableSpec table) {
    // A regular scan reads just enough replicas to overlap W, which can be fewer than R.
    return table.quorums().sloppy()
        ? smallestQuorum(table)
        : Math.min(smallestQuorum(table), GuaranteedCopies.regularReaders(table));
  }

  /// Conditional writes need a majority, whatever R and W are.
  private static int smallestQuorum(TableSpec table) {
    Quorums quorums = table.quorums();
    int majority = table.replicaCount() / 2 + 1;
    return quorums.conditionalOnly()
        ? majority
        : Math.min(majority, Math.min(quorums.read(), quorums.write()));
  }
}
