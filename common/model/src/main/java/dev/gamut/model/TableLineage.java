package dev.gamut.model;

import dev.gamut.base.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The successive tables that have had one name, oldest first. Each table except the last was
/// replaced by the next in an online migration, and retains only its change feed. See [TableCopy].
///
/// The ids increase, because a target table is created after its source.
public record TableLineage(List<Table> tables) {
  public TableLineage {
    tables = List.copyOf(tables);
  }

  public static TableLineage of(Catalog catalog, Table newest) {
    List<Table> tables = new ArrayList<>();
    Table at = newest;
    do {
      tables.add(at);
      at = catalog.replacedBy(at.id());
    } while (at != null && at.spec().changesMillis() > 0);
    return new TableLineage(tables.reversed());
  }

  public Table oldest() {
    return tables.getFirst();
  }

  public Table newest() {
    return tables.getLast();
  }

  /// Returns the table to which a position belongs, or null if it is none of these.
  public @Nullable Table at(ChangePosition position) {
    return switch (position.kind()) {
      case START -> oldest();
      case NOW -> newest();
      case OF_TABLE ->
          tables.stream()
              .filter(table -> table.id().equals(position.table()))
              .findFirst()
              .orElse(null);
    };
  }

  /// Returns the error message for a consumer that resumes from a position that [#isGone].
  public static String gone(String table) {
    return Text.format(
        "table %s was altered, replaced, restored or re-created after this position and no longer"
            + " retains the earlier changes; the oldest available position is %s",
        table, ChangePosition.START);
  }

  /// Returns whether a position belongs to a replaced table whose changes are no longer retained. A
  /// consumer that resumes from it has missed changes.
  public boolean isBehind(ChangePosition position) {
    if (position.kind() != ChangePosition.Kind.OF_TABLE || at(position) != null) {
      return false;
    }
    // After a rename, the table that had the name before can have any id.
    if (tables.stream().anyMatch(table -> NameGeneration.of(table.spec()) != 0)) {
      return true;
    }
    TableId before = TableCopy.replaced(oldest().spec());
    return before != null
        && TableRestore.restoredMillis(oldest().spec()) == 0
        && position.table().compareTo(before) <= 0;
  }

  /// Returns whether a reader cannot continue from a position, because its table has lost the name
  /// or no longer exists. A position of an unrelated table that exists is the caller's error.
  public boolean isGone(ChangePosition position, Catalog catalog) {
    if (at(position) != null) {
      return false;
    }
    Table owner = catalog.table(position.table());
    return owner == null
        || !catalog.isInPlace(owner)
        || FormerNames.leftMillis(owner.spec(), newest().name()) != 0
        || catalog.history().events().stream()
            .anyMatch(
                event -> event.table().equals(owner.id()) && event.name().equals(newest().name()))
        // The backup can be from a cluster in which the id belonged to another table.
        || TableRestore.restoredMillis(oldest().spec()) != 0
        || isBehind(position);
  }

  /// Returns the saved position that determines in which table a consumer continues, or null if it
  /// has read none. If [#at] finds no table for the result, the consumer has missed changes.
  ///
  /// Consumers of release 0.5.0 continued in a re-created or restored table without removing their
  /// earlier positions, so those count only if there are no others.
  ///
  /// @param noted the table that the consumer has recorded as its current one; null for none
  /// @param saved the positions of its partitions
  public @Nullable ChangePosition resumeAt(
      @Nullable ChangePosition noted, Collection<ChangePosition> saved) {
    if (noted != null && recognizes(noted)) {
      return noted;
    }
    return saved.stream()
        .filter(each -> each.kind() == ChangePosition.Kind.OF_TABLE)
        .min(
            Comparator.comparing((ChangePosition each) -> !recognizes(each))
                .thenComparing(each -> !isBehind(each))
                .thenComparing(ChangePosition::table))
        .orElse(noted);
  }

  /// Returns whether a position is of one of these tables, or of one that they have replaced.
  public boolean recognizes(ChangePosition position) {
    return at(position) != null || isBehind(position);
  }

  /// Returns whether another table may have had the name of this one before it.
  public static boolean hasPredecessor(TableSpec table) {
    return TableCopy.replaced(table) != null || NameGeneration.of(table) != 0;
  }
}
