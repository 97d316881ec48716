package dev.gamut.model;

import dev.gamut.base.NodeId;
import java.util.ArrayList;
import java.util.List;

/// Locates the reports of values that a table has lost: in failovers if it is single-leader, or to
/// concurrent writes if it is leaderless or multi-leader.
///
/// A conversion leaves the reports where they are. The replaced table stays in the catalog until
/// they expire ([Cutover#keepReportsMillis]), so a former leader can still add to them, and readers
/// follow the chain of replaced tables.
public final class LossReports {
  private LossReports() {}

  /// Returns whether a table keeps reports of either kind.
  public static boolean areKeptBy(TableSpec table) {
    return table.strategy().ordersWrites()
        ? table.acknowledgement().canLose()
        : table.quorums().conflict().hasLedger();
  }

  /// Returns whether a member is a given former leader and can still report its writes. A node that
  /// was removed or declared lost never will, so nothing waits for it.
  public static boolean canReport(Member member, NodeId formerLeader) {
    return member.id().equals(formerLeader) && member.state() != Member.State.LOST;
  }

  /// Returns the table and its predecessors that report failover losses, newest first.
  public static List<Table> ofFailovers(Catalog catalog, Table table) {
    return sources(catalog, table).stream().filter(LossReports::isOrdered).toList();
  }

  /// Returns the table and its predecessors that keep a conflict log, newest first.
  public static List<Table> ofConflicts(Catalog catalog, Table table) {
    return sources(catalog, table).stream().filter(each -> !isOrdered(each)).toList();
  }

  /// Returns one of those two lists: the one with the newest table.
  public static List<Table> ofNewestKind(Catalog catalog, Table table) {
    List<Table> all = sources(catalog, table);
    return all.stream().filter(each -> isOrdered(each) == isOrdered(all.getFirst())).toList();
  }

  /// Returns the table and its predecessors that keep reports of either kind, newest first.
  public static List<Table> sources(Catalog catalog, Table newest) {
    List<Table> tables = new ArrayList<>();
    for (Table table = newest; table != null; table = catalog.replacedBy(table.id())) {
      if (areKeptBy(table.spec())) {
        tables.add(table);
      }
    }
    return tables;
  }

  private static boolean isOrdered(Table table) {
    return table.spec().strategy().ordersWrites();
  }
}
