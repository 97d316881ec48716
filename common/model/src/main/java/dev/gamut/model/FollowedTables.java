package dev.gamut.model;

import dev.gamut.base.Text;
import org.jspecify.annotations.Nullable;

/// Which tables keep their changes for those who follow them.
public final class FollowedTables {
  /// The table in which consumers keep how far they are.
  public static final String CONSUMERS = "consumers";

  private FollowedTables() {}

  /// Whether this is the table of consumers as they make it themselves.
  public static boolean isOfConsumers(TableSpec table) {
    return table.name().equals(CONSUMERS)
        && table.settings().equals(TableSettings.NONE)
        && table.strategy() == StrategyKind.CONSENSUS
        && table.partitionBy() == PartitionBy.HASH;
  }

  /// Returns whether a table's change feed, if it has one, stores only the new values.
  public static boolean omitsOldValues(TableSpec table) {
    return TableOptions.CHANGE_VALUES.of(table) != null;
  }

  /// Returns why a table cannot have the definition while it has asynchronous global indexes, which
  /// follow its feed and find their outdated entries by the old values; null if it can.
  static @Nullable String globalIndexFault(String table, TableSpec wanted) {
    if (wanted.changesMillis() > 0 && !omitsOldValues(wanted)) {
      return null;
    }
    return Text.format(
        "the global indexes of '%s' require %s: drop them first",
        table, wanted.changesMillis() == 0 ? "its change feed" : "old values in its change feed");
  }

  /// Why there are no changes of a table, in words; null when it keeps them.
  public static @Nullable String fault(TableSpec table) {
    return table.changesMillis() > 0
        ? null
        : Text.format(
            "table %s has no change feed: enable one with `gamut table alter %s --changes"
                + " 1d`, which retains changes for a day",
            table.name(), table.name());
  }
}
