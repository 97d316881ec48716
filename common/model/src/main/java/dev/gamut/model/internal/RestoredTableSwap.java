package dev.gamut.model.internal;

import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.CopyRules;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The record that `restore --replace` has given a name to a restored table. It lets the command
/// recognize a repeat, and undo the replacement. Immutable.
///
/// The restored table stores it in the internal option `swappedIn`, and the previous table in
/// `swappedOut`, as `number,millis,name,kept,source`. It survives renames and migrations.
///
/// @param number the catalog version of the replacement, which all of its tables share
/// @param millis the time of the replacement, in milliseconds since 1970
/// @param kept the name that the previous table received; empty if no table had the name
/// @param source the [dev.gamut.model.TableRestore#source] of the restored table
public record RestoredTableSwap(long number, long millis, String name, String kept, String source) {
  public static final String IN = "swappedIn";
  public static final String OUT = "swappedOut";

  /// Returns the swap that published a table, or null.
  public static @Nullable RestoredTableSwap thatPublished(Table table) {
    return read(table, IN);
  }

  /// Returns the swaps that have published a table and that last replaced it.
  public static Stream<RestoredTableSwap> of(Table table) {
    return Stream.of(IN, OUT).flatMap(option -> Stream.ofNullable(read(table, option)));
  }

  /// Returns the swaps of which a table still exists, ordered by number and name.
  public static Stream<RestoredTableSwap> all(Catalog catalog) {
    return catalog.userTables().stream()
        .flatMap(RestoredTableSwap::of)
        .distinct()
        .sorted(
            Comparator.comparingLong(RestoredTableSwap::number)
                .thenComparing(RestoredTableSwap::name));
  }

  /// Returns the swaps of one replacement.
  public static List<RestoredTableSwap> numbered(Catalog catalog, long number) {
    return all(catalog).filter(swap -> swap.number == number).toList();
  }

  private static @Nullable RestoredTableSwap read(Table table, String option) {
    String value = table.spec().settings().more().get(option);
    if (value == null) {
      return null;
    }
    String[] fields = value.split(",", 5);
    return new RestoredTableSwap(
        Long.parseLong(fields[0]), Long.parseLong(fields[1]), fields[2], fields[3], fields[4]);
  }

  /// Returns the specification of the restored table with this record.
  public TableSpec recordInRestored(TableSpec table) {
    return recordIn(table, IN);
  }

  /// Returns the specification of the previous table with this record.
  public TableSpec recordInPrevious(TableSpec table) {
    return recordIn(table, OUT);
  }

  private TableSpec recordIn(TableSpec table, String option) {
    String value = number + "," + millis + "," + name + "," + kept + "," + source;
    return TableCopy.with(table, option, value);
  }

  /// Returns the target table of a migration with the records of its source table.
  public static TableSpec inherit(TableSpec original, TableSpec target) {
    TableSpec result = target;
    for (String option : List.of(IN, OUT, RestoreUndoMark.OPTION)) {
      result = TableCopy.with(result, option, original.settings().more().getOrDefault(option, ""));
    }
    return result;
  }

  /// Returns whether the previous table has its name again or, if there was none, whether no
  /// restored table has it.
  public boolean isUndone(Catalog catalog) {
    Table current = catalog.table(name);
    return kept.isEmpty()
        ? current == null || thatPublished(current) == null
        : isRecordedIn(current, OUT);
  }

  /// Returns why this swap, which is not undone yet, cannot be undone; null if it can.
  public @Nullable String undoFault(Catalog catalog) {
    Table current = catalog.table(name);
    Table previous = catalog.table(kept);
    if (current != null && !isRecordedIn(current, IN)) {
      return Text.format(
          "table '%s' was replaced or re-created after that restore: undo the later restore, or"
              + " rename the table",
          name);
    }
    if (!kept.isEmpty() && !isRecordedIn(previous, OUT)) {
      return Text.format(
          "the previous table '%s' was dropped or renamed: rename it back, or restore '%s' to a"
              + " time before the replacement",
          kept, name);
    }
    return Stream.concat(Stream.ofNullable(current), Stream.ofNullable(previous))
        .filter(table -> TableCopy.copy(table.spec()) != null)
        .map(table -> CopyRules.isBeingCopied(table.name()))
        .findFirst()
        .orElse(null);
  }

  private boolean isRecordedIn(@Nullable Table table, String option) {
    return table != null && equals(read(table, option));
  }
}
