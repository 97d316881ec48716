package dev.gamut.model;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.model.internal.HomeSite;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Validates an alteration that needs no copy. The catalog and `--dry-run` share these rules.
public final class AlterationRules {
  private AlterationRules() {}

  /// Returns the altered table.
  ///
  /// @throws IllegalArgumentException if the alteration is not possible, with the reason
  public static Table apply(Catalog catalog, Table table, TableAlteration change) {
    Invariant.require(
        !GlobalIndex.isTable(table.spec()) || change.options().keySet().equals(Set.of("replicas")),
        "'%s' is an index: only its number of replicas can be changed. It has the home site and"
            + " read mode of its table",
        table.name());
    TableSpec changed = change.of(table.spec());
    boolean isMore = changed.replicaCount() > table.spec().replicaCount();
    String tooMany = isMore ? PlacementRules.tooMany(catalog, changed) : null;
    if (tooMany != null) {
      throw new IllegalArgumentException(tooMany);
    }
    String fault =
        hasAsynchronousIndex(catalog, table)
            ? FollowedTables.globalIndexFault(table.name(), changed)
            : null;
    if (fault == null) {
      fault = synchronousIndexFault(catalog, table, changed);
    }
    if (fault == null) {
      fault = HomeSite.fault(catalog, changed, table.spec());
    }
    if (fault != null) {
      throw new IllegalArgumentException(fault);
    }
    return table.with(changed);
  }

  static boolean hasAsynchronousIndex(Catalog catalog, Table table) {
    return catalog.indexTables(table).stream()
        .anyMatch(rows -> !SynchronousIndex.isTable(rows.spec()));
  }

  /// Returns why a table with another definition could not maintain its synchronous indexes, or
  /// null.
  static @Nullable String synchronousIndexFault(Catalog catalog, Table table, TableSpec wanted) {
    List<Table> indexes = SynchronousIndex.tablesOf(catalog, table);
    String fault = indexes.isEmpty() ? null : SynchronousIndex.fault(wanted);
    return fault == null
        ? null
        : Text.format(
            "%s: drop the index '%s' of table '%s' first",
            fault,
            requireNonNull(GlobalIndex.indexIn(indexes.getFirst().spec())).name(),
            table.name());
  }
}
