package dev.gamut.model.lock;

import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableOption;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.SystemTables;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The table that holds the locks of a cluster. It is made when the first of them is asked for, has
/// one partition, so that one log counts all fencing tokens, and stays.
public final class LocksTable {
  /// No other table can have such a name.
  public static final String NAME = SystemTables.LOCKS;

  /// Origins from this one on are granted only after a restore, which uses the time of day.
  private static final long RESTORED_ORIGIN_MIN = 1_000_000_000_000L;

  private static final List<TableOption<String>> OPTIONS =
      List.of(TableOptions.HOME, TableOptions.READS);

  private LocksTable() {}

  /// Returns the number above which the fencing tokens of a partition with this origin lie. A
  /// restore raises the origins, so that new tokens exceed those of the cluster that was backed up,
  /// whose lock holders may still be running.
  public static long tokensFrom(long origin) {
    return origin >= RESTORED_ORIGIN_MIN ? origin : 0;
  }

  /// Returns the lowest origin whose fencing tokens are all above `token`.
  public static long originFor(long token) {
    return Math.max(token, RESTORED_ORIGIN_MIN);
  }

  public static TableSpec spec() {
    return new TableSpec(
        NAME, StrategyKind.CONSENSUS, PartitionBy.HASH, 1, 0, List.of(), Quorums.NONE);
  }

  /// Returns whether an alteration creates this table if no lock has been requested yet.
  public static boolean isCreatedBy(TableAlteration change) {
    return OPTIONS.stream().anyMatch(option -> change.options().containsKey(option.name()));
  }

  /// Returns the home site and the read mode of this table by option name, if they are set.
  public static Map<String, String> options(Catalog catalog) {
    Table table = catalog.table(NAME);
    Map<String, String> options = new TreeMap<>();
    for (TableOption<String> option : OPTIONS) {
      String value = table == null ? null : option.of(table.spec());
      if (value != null) {
        options.put(option.name(), value);
      }
    }
    return options;
  }

  public static boolean isIt(
      String name, StrategyKind strategy, PartitionBy partitionBy, int partitionCount) {
    return SystemTables.isLocksTable(name, strategy, partitionBy, partitionCount);
  }
}
