package dev.gamut.model.internal;

import dev.gamut.model.PartitionBy;
import dev.gamut.model.StrategyKind;

/// Identifies the tables that a cluster creates for its own use.
public final class SystemTables {
  /// The name of the table that stores the locks. It is not a valid name for any other table.
  public static final String LOCKS = "gamut.locks";

  private SystemTables() {}

  /// Returns whether a table has the name and the layout of the table that stores the locks.
  public static boolean isLocksTable(
      String name, StrategyKind strategy, PartitionBy partitionBy, int partitionCount) {
    return name.equals(LOCKS)
        && strategy == StrategyKind.CONSENSUS
        && partitionBy == PartitionBy.HASH
        && partitionCount == 1;
  }
}
