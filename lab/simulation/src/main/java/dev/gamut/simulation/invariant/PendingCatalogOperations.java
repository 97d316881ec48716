package dev.gamut.simulation.invariant;

import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import java.util.ArrayList;
import java.util.List;

/// Lists the background operations that a catalog shows as incomplete. The description of an
/// operation does not change while it progresses.
public final class PendingCatalogOperations {
  /// The start of the description of every conversion.
  public static final String CONVERSION = "the conversion of table ";

  private PendingCatalogOperations() {}

  /// Returns whether an operation consists of replica moves.
  public static boolean movesReplicas(String operation) {
    return operation.matches("(a replica move|the join|the resize|the removal) of .*");
  }

  static List<String> in(Catalog catalog) {
    List<String> pending = new ArrayList<>();
    catalog.dropped().forEach(table -> pending.add("the drop of table " + name(table)));
    for (Member member : catalog.members()) {
      if (member.state() == Member.State.JOINING) {
        pending.add("the join of " + member.id());
      }
    }
    for (Table table : catalog.tables().values()) {
      Table target = catalog.copyOf(table);
      if (target != null && !mayAwaitConsent(table, target)) {
        pending.add(CONVERSION + name(table));
      }
      if (TableState.of(table).isUnlocking()) {
        pending.add("the unlocking of table " + name(table) + " after an aborted cutover");
      }
      table.partitions().forEach(partition -> addPlacement(catalog, table, partition, pending));
    }
    return pending;
  }

  /// Values that the target cannot store block a conversion until the operator decides.
  private static boolean mayAwaitConsent(Table source, Table target) {
    return new ItemConversion(source.spec(), target.spec()).mayLeaveOver()
        && !TableState.of(source).takesLatest();
  }

  private static void addPlacement(
      Catalog catalog, Table table, PartitionDescriptor partition, List<String> pending) {
    if (partition.peers().move() != null) {
      pending.add("a replica move of " + partition.id());
    }
    for (NodeId node : partition.peers().rebuilding()) {
      pending.add("the rebuild of " + partition.id() + " on " + node);
    }
    TableSpec spec = table.spec();
    boolean hasEnoughNodes = catalog.replicaNodes().size() >= spec.replicaCount();
    if (!hasEnoughNodes || spec.strategy().isOfSites()) {
      return;
    }
    if (partition.replicas().size() != spec.replicaCount()) {
      pending.add("the resize of " + partition.id());
    }
    for (NodeId node : partition.participants()) {
      Member member = catalog.member(node);
      if (member == null || !member.takesReplicas()) {
        pending.add("the removal of " + partition.id() + " from " + node);
      }
    }
  }

  private static String name(Table table) {
    return "'" + table.name() + "' (" + table.id() + ")";
  }
}
