package dev.gamut.backup.restore;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.read.InheritedFences;
import dev.gamut.backup.read.Snapshots;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.Lineage;
import dev.gamut.backup.repository.Manifest.SavedFences;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Refusal;
import dev.gamut.model.Table;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.wire.RestoreStep;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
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

  /// Makes a published table reject the tokens that another table rejects. A partition records the
  /// token of a write even if its condition fails, so this sends deletes that can never apply.
  static void transfer(RestoreCalls calls, String from, Table to) throws InterruptedException {
    if (!to.isCut()) {
      return;
    }
    FencingTokens fences = Snapshots.fences(calls.client(), from);
    if (!to.spec().strategy().ordersWrites()) {
      var _ = calls.askAll(InheritedFences.write(calls.client(), to, fences));
      return;
    }
    List<Key> keys = keyOfEachPartition(to);
    Condition never = new Condition.VersionIs(new Version(HybridTime.ofMillis(1), new Dot(1, 1)));
    for (Map.Entry<String, Long> lock : fences.tokens().entrySet()) {
      Condition fenced = new Condition.Fenced(lock.getKey(), lock.getValue(), never);
      var _ =
          calls.askAll(
              keys.stream()
                  .<Call>map(key -> new Call.Delete(to.name(), key, fenced, calls.timeoutNanos()))
                  .toList(),
              failure -> failure.reason() == Failure.Reason.FENCED);
    }
  }

  private static List<Key> keyOfEachPartition(Table table) {
    if (table.spec().partitionBy() == PartitionBy.RANGE) {
      return Stream.concat(Stream.of(Bytes.wrap(new byte[1])), table.spec().splitAt().stream())
          .map(Key::of)
          .toList();
    }
    Map<Integer, Key> keys = new TreeMap<>();
    for (int i = 0; keys.size() < table.partitions().size(); i++) {
      Key key = Key.of("fence-" + i);
      keys.putIfAbsent(table.indexOf(key.place(PartitionBy.HASH)), key);
    }
    return List.copyOf(keys.values());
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
