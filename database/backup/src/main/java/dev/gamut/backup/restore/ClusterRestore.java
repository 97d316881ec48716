package dev.gamut.backup.restore;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.ClusterLineage;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Catalog;
import dev.gamut.model.Flag;
import dev.gamut.model.FollowedTables;
import dev.gamut.model.Member;
import dev.gamut.model.Refusal;
import dev.gamut.model.Right;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableRestore;
import dev.gamut.model.User;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.SetUser;
import dev.gamut.wire.RestoreStep;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Restores a whole backup into an empty cluster: the tables and flags first, and the users last,
/// so that no application can connect before its data is there.
public final class ClusterRestore {
  /// More than a cluster can have created between its last backup and its loss.
  private static final int TABLES_SINCE_MAX = 100_000;

  private static final long CLIENTS_SINCE_MAX = 1_000_000_000;

  private final RestoreCalls calls;
  private final RestoreRun run;
  private final Manifest manifest;
  private final Flag marker;
  private final Flag lineage;

  /// @param run of all tables of the backup
  public ClusterRestore(RestoreCalls calls, RestoreRun run, String backup, Manifest manifest) {
    this.calls = calls;
    this.run = run;
    this.manifest = manifest;
    this.marker = new Flag(TableRestore.CLUSTER_FLAG, Flag.ALL, Json.write(backup), 0);
    this.lineage = ClusterLineage.flagAfterRestoring(backup, manifest);
  }

  /// Fails if the cluster has tables, unless an earlier run of this restore has published its own.
  public void requireEmpty(Catalog catalog) throws InterruptedException {
    List<String> names = catalog.userTables().stream().map(Table::name).toList();
    if (!names.isEmpty() && !isPublished(catalog) && !hasOnlyEmptyConsumers(catalog)) {
      if (has(catalog, lineage)) {
        throw BackupException.refused(
            "the cluster has already been restored from this backup",
            "To roll tables back to it again, list them by name and add --replace.");
      }
      throw BackupException.refused(
          "the cluster has tables: " + String.join(", ", names),
          "Drop them, start an empty cluster, or restore tables by name.");
    }
  }

  /// The marker is removed before the tables are marked as finished, and the lineage set before it.
  private boolean isPublished(Catalog catalog) {
    return catalog.userTables().stream().anyMatch(run::hasPublished)
        && (isMarked(catalog) || has(catalog, lineage));
  }

  /// A consumer that starts before the restore creates the table for its positions.
  private boolean hasOnlyEmptyConsumers(Catalog catalog) throws InterruptedException {
    List<Table> tables = catalog.userTables();
    if (tables.size() != 1 || !FollowedTables.isOfConsumers(tables.getFirst().spec())) {
      return false;
    }
    ReadTerms terms = ReadTerms.within(calls.timeoutNanos());
    Bytes resume = null;
    do {
      Call scan =
          new Call.Scan(
              FollowedTables.CONSUMERS, new ScanRange.All(), new PageRequest(1, 1, resume), terms);
      Reply reply = calls.ask(scan);
      if (!(reply instanceof Reply.Page page)) {
        throw BackupException.of(reply);
      }
      if (!page.rows().isEmpty()) {
        return false;
      }
      resume = page.resume();
    } while (resume != null);
    return true;
  }

  public void restore() throws IOException, InterruptedException {
    Catalog catalog = calls.catalog();
    if (isPublished(catalog)) {
      run.continueAfterPublication(catalog);
    } else {
      if (!isMarked(catalog)) {
        begin(catalog);
      }
      publish();
    }
    Catalog published = calls.catalog();
    if (isMarked(published)) {
      calls.change(new CatalogChange.SetFlag(lineage));
      restoreLockOptions(published);
      restoreUsers();
      calls.change(new CatalogChange.RemoveFlag(marker.name()));
    } else if (!has(published, lineage)) {
      throw abandoned();
    }
    run.finish();
  }

  private void publish() throws IOException, InterruptedException {
    run.prepare();
    run.restoreFences(RestoredFences.ofLostCluster(calls.catalog()));
    restoreFlags();
    Catalog catalog = calls.catalog();
    // While it is staged, the name cannot be created again.
    if (TableRestore.stagedFor(catalog, FollowedTables.CONSUMERS) != null
        && hasOnlyEmptyConsumers(catalog)) {
      calls.change(new CatalogChange.DropTable(FollowedTables.CONSUMERS));
    }
    run.publish(false);
  }

  private static BackupException abandoned() {
    return BackupException.unavailable(
        "the restore was abandoned, or was superseded by one from another backup", "");
  }

  private boolean isMarked(Catalog catalog) {
    return has(catalog, marker);
  }

  private static boolean has(Catalog catalog, Flag flag) {
    Flag found = catalog.flags().get(flag.name());
    return found != null && found.saysTheSameAs(flag);
  }

  /// Continues above the ids and fencing tokens of the lost cluster, so that its change feed
  /// positions, sessions and lock holders are recognized as outdated.
  private void begin(Catalog catalog) throws InterruptedException {
    List<Table> unfinished = TableRestore.unfinished(catalog);
    // Also fails, before anything is changed, if a node runs a release without atomic restores.
    calls.take(new RestoreStep.End(unfinished.stream().map(Table::id).toList()));
    if (!unfinished.isEmpty()) {
      run.note("removed an unfinished restore from " + RestoreRun.backupOf(unfinished.getFirst()));
    }
    long token = RestoredFences.firstNewToken(calls, manifest.tables());
    Manifest.Numbers last = manifest.numbers();
    calls.change(
        new CatalogChange.CountFrom(
            last.table() + TABLES_SINCE_MAX, token, last.client() + CLIENTS_SINCE_MAX));
    calls.take(new RestoreStep.RaiseTokens(token));
    calls.change(new CatalogChange.SetFlag(marker));
  }

  /// Gives tables that are restored by name ids that the backed-up cluster has not used, so that
  /// its change feed positions are recognized as outdated.
  void avoidTableIds(Catalog catalog) throws InterruptedException {
    int unused = manifest.numbers().table() + TABLES_SINCE_MAX;
    if (catalog.counters().table() >= unused
        || ClusterLineage.of(catalog).continues(manifest.lineage())
        || manifest.tables().stream().allMatch(table -> table.spec().changesMillis() == 0)) {
      return;
    }
    Catalog.Counters last = catalog.counters();
    try {
      calls.change(new CatalogChange.CountFrom(unused, last.origin(), last.client()));
    } catch (BackupException failure) {
      if (failure.refusal() != Refusal.FORBIDDEN) {
        throw failure;
      }
      run.note("the backup is of another cluster: discard the change feed positions saved there");
    }
  }

  /// Keeps the flags that were set since the restore started.
  private void restoreFlags() throws InterruptedException {
    Catalog catalog = calls.catalog();
    Flag started = catalog.flags().get(marker.name());
    if (started == null || !isMarked(catalog)) {
      throw abandoned();
    }
    for (Manifest.SavedFlag saved : manifest.flags()) {
      Flag found = catalog.flags().get(saved.name());
      if (found == null || found.changedMillis() < started.changedMillis()) {
        calls.change(
            new CatalogChange.SetFlag(new Flag(saved.name(), saved.share(), saved.value(), 0)));
      }
    }
  }

  /// Omits a home site that this cluster does not have, as for other tables.
  private void restoreLockOptions(Catalog catalog) throws InterruptedException {
    SortedMap<String, String> options = new TreeMap<>(manifest.lockOptions());
    String home = options.get(TableOptions.HOME.name());
    if (home != null && !Member.sites(catalog.replicaNodes()).containsKey(home)) {
      options.remove(TableOptions.HOME.name());
      run.note("the locks have no home site, because this cluster has no site " + home);
    }
    if (!options.isEmpty()) {
      calls.change(new CatalogChange.AlterTable(LocksTable.NAME, new TableAlteration(options)));
    }
  }

  private void restoreUsers() throws InterruptedException {
    for (Manifest.SavedUser saved : manifest.users()) {
      Map<String, Right> rights = new TreeMap<>();
      saved.rights().forEach((table, right) -> rights.put(table, Right.valueOf(right)));
      Bytes digest = Bytes.wrap(HexFormat.of().parseHex(saved.digest()));
      SetUser create = new SetUser(new User(saved.name(), digest, rights), SetUser.Part.NEW);
      Reply reply = calls.ask(new Call.Change(create, calls.timeoutNanos()));
      if (reply instanceof Reply.Failed(Failure failure)
          && failure.message().contains("there is a user")) {
        run.note("user " + saved.name() + " already exists, and is left unchanged");
      } else if (!(reply instanceof Reply.Changed)) {
        throw BackupException.of(reply);
      }
    }
  }
}
