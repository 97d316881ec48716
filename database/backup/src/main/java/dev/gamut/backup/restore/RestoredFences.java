package dev.gamut.backup.restore;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.read.BackupSnapshotDescriber;
import dev.gamut.backup.read.FencingTokenPager;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.ClusterLineage;
import dev.gamut.backup.repository.Manifest.SavedFences;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.model.Catalog;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Refusal;
import dev.gamut.model.Table;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.wire.RestoreStep;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Relates the fencing tokens in a backup to those that the target cluster issues. A table that
/// remembered higher tokens than the cluster issues would reject every lock holder.
///
/// A write can carry any number as its token. One that no cluster can have issued is *foreign*: it
/// still fences its own lock, but does not raise the tokens that the target cluster issues.
public final class RestoredFences {
  /// Tokens start at the time of a restore in milliseconds, and rise by one with each log entry. A
  /// bound that grows faster than they do is never reached, not even by a cluster that starts just
  /// below it. It excludes timestamps in microseconds, and stays far below 2^53.
  private static final long TOKENS_A_MILLISECOND_MAX = 100;

  private RestoredFences() {}

  /// Returns the tokens in the backup of a table.
  public static FencingTokens of(TableBackup table) {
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

  /// Returns why the tokens of some tables are not restored, or null if they have none.
  public static @Nullable String noteOnOmitted(Collection<TableBackup> tables) {
    List<String> fenced =
        tables.stream()
            .filter(table -> !table.fences().tokens().isEmpty())
            .map(TableBackup::name)
            .toList();
    return fenced.isEmpty()
        ? null
        : Text.format(
            "the fencing tokens of %s cannot be restored: they are from another cluster, and"
                + " this one may issue lower ones",
            String.join(", ", fenced));
  }

  /// Returns a token above all that the backed-up cluster can have issued.
  static long firstNewToken(RestoreCalls calls, Collection<TableBackup> tables) {
    return Math.max(calls.platform().millis(), highest(tables) + 1);
  }

  private static boolean isForeign(long token) {
    return token > TOKENS_A_MILLISECOND_MAX * LocksTable.originFor(System.currentTimeMillis());
  }

  /// Returns a note for the operator if a table has foreign tokens, and otherwise null.
  ///
  /// @param areOmitted whether the table is restored [#withoutForeign]
  public static @Nullable String noteOnForeign(TableBackup table, boolean areOmitted) {
    return table.fences().tokens().entrySet().stream()
        .filter(each -> isForeign(each.getValue()))
        .findFirst()
        .map(
            each ->
                Text.format(
                    "table %s has fencing tokens that no cluster has issued, such as %s:%d; %s",
                    table.name(),
                    Text.visible(each.getKey()),
                    each.getValue(),
                    areOmitted
                        ? "they are omitted"
                        : "it rejects lower tokens of those locks, unless it is restored with"
                            + " --skip-fences"))
        .orElse(null);
  }

  /// Returns tokens without the foreign ones.
  public static FencingTokens withoutForeign(FencingTokens all) {
    SortedMap<String, Long> issued = new TreeMap<>(all.tokens());
    issued.values().removeIf(RestoredFences::isForeign);
    return new FencingTokens(isForeign(all.floor()) ? 0 : all.floor(), issued);
  }

  /// Returns a table without its foreign tokens.
  public static TableBackup withoutForeign(TableBackup table) {
    FencingTokens issued = withoutForeign(of(table));
    return table.with(new SavedFences(issued.floor(), issued.tokens()));
  }

  private static long highest(Collection<TableBackup> tables) {
    return tables.stream()
        .map(TableBackup::fences)
        .flatMapToLong(RestoredFences::tokens)
        .filter(token -> !isForeign(token))
        .max()
        .orElse(0);
  }

  private static LongStream tokens(SavedFences fences) {
    return LongStream.concat(
        LongStream.of(fences.floor()),
        fences.tokens().values().stream().mapToLong(Long::longValue));
  }

  /// Makes a published table reject the tokens that another table rejects.
  static void transfer(RestoreCalls calls, String from, Table to) throws InterruptedException {
    if (to.isCut()) {
      write(calls, to, BackupSnapshotDescriber.fences(calls.client(), from));
    }
  }

  /// Adds tokens to every partition of a table. Requires cluster version 1.
  static void write(RestoreCalls calls, Table table, FencingTokens tokens)
      throws InterruptedException {
    for (List<Call> page : FencingTokenPager.write(calls.client(), table, tokens)) {
      var _ = calls.askAll(page);
    }
  }

  /// Returns whether the cluster issues tokens above those of the tables. An unrelated cluster is
  /// made to do so only if it has never had a lock, because that would end its locks.
  public static boolean makeComparable(
      RestoreCalls calls, Selection backup, Collection<TableBackup> tables)
      throws InterruptedException {
    Catalog catalog = calls.catalog();
    long highest = highest(tables);
    if (highest == 0 || ClusterLineage.of(catalog).descendsFrom(backup.id(), backup.manifest())) {
      return true;
    }
    Table locks = catalog.table(LocksTable.NAME);
    if (locks != null) {
      return LocksTable.tokensFrom(locks.partitions().getFirst().origin()) >= highest;
    }
    try {
      calls.take(new RestoreStep.RaiseTokens(firstNewToken(calls, tables)));
      return true;
    } catch (BackupException failure) {
      if (failure.refusal() == Refusal.FORBIDDEN) {
        return false;
      }
      throw failure;
    }
  }
}
