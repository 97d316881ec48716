package dev.gamut.backup.read;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.ClusterLineage;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.base.Release;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.model.Catalog;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.model.internal.TableState;
import dev.gamut.model.lock.LocksTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Describes a snapshot of a cluster, for backups and restore points alike.
public final class BackupSnapshotDescriber {
  private BackupSnapshotDescriber() {}

  /// Returns a manifest. For the whole cluster, it also reads the users.
  ///
  /// @param missing what could not be read, apart from the given tables
  public static Manifest manifest(
      ClusterClient calls,
      Catalog catalog,
      LongSupplier millis,
      boolean isOfCluster,
      List<TableBackup> tables,
      List<String> missing)
      throws InterruptedException {
    List<String> allMissing = new ArrayList<>(missing);
    List<Manifest.SavedUser> users = isOfCluster ? users(calls, allMissing) : List.of();
    List<Manifest.SavedFlag> flags =
        catalog.flags().values().stream()
            .map(flag -> new Manifest.SavedFlag(flag.name(), flag.share(), flag.value()))
            .toList();
    return new Manifest(
        ClusterLineage.of(catalog),
        Release.CURRENT.toString(),
        millis.getAsLong(),
        isOfCluster,
        new Manifest.Numbers(catalog.counters().table(), catalog.counters().client()),
        allMissing,
        tables,
        isOfCluster ? flags : List.of(),
        users,
        isOfCluster ? LocksTable.options(catalog) : Map.of(),
        null);
  }

  private static List<Manifest.SavedUser> users(ClusterClient calls, List<String> missing)
      throws InterruptedException {
    Reply reply = calls.ask(new BackupCall.GetUsers(calls.timeoutNanos()));
    if (!(reply instanceof Reply.CatalogIs(Catalog catalog))) {
      missing.add("the users: " + BackupException.of(reply).text());
      return List.of();
    }
    return catalog.users().values().stream().map(BackupSnapshotDescriber::user).toList();
  }

  private static Manifest.SavedUser user(User user) {
    Map<String, String> rights = new TreeMap<>();
    user.rights().forEach((table, right) -> rights.put(table, right.name()));
    return new Manifest.SavedUser(user.name(), user.digest().toHex(), rights);
  }

  /// Returns a table without items.
  public static TableBackup table(
      Table table, List<Manifest.SavedIndex> indexes, List<String> reasons, FencingTokens fences) {
    TableState state = TableState.of(table);
    TableSpec before = state.previousLayout();
    return new TableBackup(
        TableCopy.forNew(table.spec()),
        indexes,
        List.of(),
        reasons,
        before == null ? null : new Manifest.Migration(before, state.cutoverMillis()),
        new Manifest.SavedFences(fences.floor(), fences.tokens()));
  }

  /// Returns the local, global and synchronous indexes of a table.
  ///
  /// @param earlier a catalog from before the snapshot, or null if there is none. An index that has
  ///   become ready since then may have duplicates in the snapshot
  public static List<Manifest.SavedIndex> indexes(
      Catalog catalog, @Nullable Catalog earlier, Table table) {
    List<Manifest.SavedIndex> indexes = new ArrayList<>();
    table.indexes().forEach(local -> indexes.add(index(local)));
    for (Table rows : catalog.indexTables(table)) {
      SynchronousIndex synchronous = SynchronousIndex.of(rows.spec());
      indexes.add(
          synchronous == null
              ? index(requireNonNull(GlobalIndex.of(rows.spec())).index())
              : Manifest.SavedIndex.of(synchronous, earlier != null && isReady(earlier, rows)));
    }
    return indexes;
  }

  private static boolean isReady(Catalog catalog, Table rows) {
    Table known = catalog.table(rows.id());
    SynchronousIndex index = known == null ? null : SynchronousIndex.of(known.spec());
    return index != null && index.state() == SynchronousIndex.State.READY;
  }

  private static Manifest.SavedIndex index(IndexSpec index) {
    return new Manifest.SavedIndex(
        index.name(), index.fields(), index.scope() == IndexSpec.Scope.GLOBAL);
  }

  /// Returns the fencing tokens that a table has accepted so far.
  ///
  /// @throws BackupException if a partition is unavailable
  public static FencingTokens fences(ClusterClient client, String name)
      throws InterruptedException {
    try (ClusterSnapshot reader = ClusterSnapshot.forBackup(client)) {
      reader.openNamed(List.of(name));
      Table table = reader.table(name);
      if (table == null) {
        return FencingTokens.NONE;
      }
      boolean lacksViews =
          !table.spec().strategy().hasQuorums()
              && reader.viewsOf(table).size() < table.partitions().size();
      List<String> missing = new ArrayList<>(lacksViews ? reader.missing() : List.of());
      FencingTokens tokens =
          FencingTokenPager.read(client, reader.catalog(), table, reader.viewsOf(table), missing);
      if (lacksViews || !missing.isEmpty()) {
        throw BackupException.unavailable(
            "the fencing tokens cannot be read: " + String.join("; ", missing),
            "Start the nodes that are down, and try again.");
      }
      return tokens;
    }
  }

  /// Fails while `gamut restore --cluster` is unfinished.
  public static void requireNoRestore(Catalog catalog) {
    if (TableRestore.isRestoringCluster(catalog)) {
      throw BackupException.refused(
          "a restore of this cluster is in progress, so a backup would lack its tables",
          "Wait for `gamut restore --cluster` to finish, or run it again if it was interrupted.");
    }
  }
}
