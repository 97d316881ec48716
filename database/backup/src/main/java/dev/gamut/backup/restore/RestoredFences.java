package dev.gamut.backup.restore;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.Lineage;
import dev.gamut.backup.repository.Manifest.SavedFences;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.model.Catalog;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Refusal;
import dev.gamut.model.Table;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.wire.RestoreStep;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// Relates the fencing tokens in a backup to those that the target cluster issues. A table that
/// remembered higher tokens than the cluster issues would reject every lock holder.
public final class RestoredFences {
  private RestoredFences() {}

  static FencingTokens of(TableBackup table) {
    return new FencingTokens(table.fences().floor(), new TreeMap<>(table.fences().tokens()));
  }

  /// Returns the fence against every token of a lost cluster, including those that its backup does
  /// not contain.
  ///
  /// @param catalog of the new cluster, after its tokens were raised
  static FencingTokens ofLostCluster(Catalog catalog) {
    Table locks = catalog.table(LocksTable.NAME);
    long origin =
        locks == null ? catalog.counters().origin() : locks.partitions().getFirst().origin();
    return new FencingTokens(LocksTable.tokensFrom(origin), new TreeMap<>());
  }

  /// Returns the names of the tables that have had fenced writes.
  public static List<String> fencedTables(Collection<TableBackup> tables) {
    return tables.stream()
        .filter(table -> !table.fences().tokens().isEmpty())
        .map(TableBackup::name)
        .toList();
  }

  /// Returns a token above all that the backed-up cluster can have issued.
  static long firstNewToken(Collection<TableBackup> tables) {
    return Math.max(System.currentTimeMillis(), highest(tables) + 1);
  }

  private static long highest(Collection<TableBackup> tables) {
    return tables.stream()
        .map(TableBackup::fences)
        .flatMapToLong(RestoredFences::tokens)
        .max()
        .orElse(0);
  }

  private static LongStream tokens(SavedFences fences) {
    return LongStream.concat(
        LongStream.of(fences.floor()),
        fences.tokens().values().stream().mapToLong(Long::longValue));
  }

  /// Returns whether the cluster issues tokens above those of the tables. An unrelated cluster is
  /// made to do so only if it has never had a lock, because that would end its locks.
  public static boolean makeComparable(
      RestoreCalls calls, Selection backup, Collection<TableBackup> tables)
      throws InterruptedException {
    Catalog catalog = calls.catalog();
    long highest = highest(tables);
    if (highest == 0 || Lineage.of(catalog).descendsFrom(backup.id(), backup.manifest())) {
      return true;
    }
    Table locks = catalog.table(LocksTable.NAME);
    if (locks != null) {
      return LocksTable.tokensFrom(locks.partitions().getFirst().origin()) >= highest;
    }
    try {
      calls.take(new RestoreStep.RaiseTokens(firstNewToken(tables)));
      return true;
    } catch (BackupException failure) {
      if (failure.refusal() == Refusal.FORBIDDEN) {
        return false;
      }
      throw failure;
    }
  }
}
