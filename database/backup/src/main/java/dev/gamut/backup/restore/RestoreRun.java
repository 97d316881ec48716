package dev.gamut.backup.restore;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.BackupProgressListener;
import dev.gamut.backup.read.FencingTokenPager;
import dev.gamut.backup.repository.BackupChunkReader;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.BaseBackupFallback;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.SavedIndex;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.client.core.index.IndexState;
import dev.gamut.jobs.migration.StagedTable;
import dev.gamut.model.Catalog;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Refusal;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.RestoredTableSwap;
import dev.gamut.wire.RestoreStep;
import dev.gamut.wire.report.NodeReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Restores tables from one backup, atomically:
///
///     prepare   stage a hidden table for each, load it, and build its indexes
///     publish   give all of them their names in one catalog entry
///     finish    remove the markers by which a rerun recognizes the published tables
///
/// All state is in the cluster. A rerun, from any machine, skips what is done, and never writes to
/// a published table.
///
/// Progress is stored in the staged table, and the source in the catalog. Once a partition is
/// opened, it rejects the requests that load it and starts its change feed. A leaderless replica on
/// a node that is down is marked as rebuilding before the load, and is rebuilt after publication.
///
/// A replaced table is locked only while its name changes. A fencing token that it first sees
/// between the transfer of the tokens and that moment belongs to a write that the restore discards,
/// so the restored table does not need it.
public final class RestoreRun {
  private static final Limit ENTRY_BYTES = new Limit("restore.entry-bytes", 256 << 10, 1, 500);
  static final long INDEX_POLL_MILLIS = 100;

  /// The build of a global index may pause this long, while another node takes it over.
  static final long INDEX_STALL_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final RestoreCalls calls;
  private final BackupChunkReader chunks;
  private final String backup;
  private final Map<String, TableBackup> targets;
  private final BackupProgressListener output;
  private final Map<String, TableId> ids = new LinkedHashMap<>();
  private final List<String> notes = new ArrayList<>();
  private long items;

  /// @param backup the id of the backup
  /// @param targets what to restore, by the name that it will have
  public RestoreRun(
      RestoreCalls calls,
      BackupChunkReader chunks,
      String backup,
      Map<String, TableBackup> targets,
      BackupProgressListener output) {
    this.calls = calls;
    this.chunks = chunks;
    this.backup = backup;
    this.targets = targets;
    this.output = output;
  }

  /// Returns the id of the backup from which a table is being restored.
  public static String backupOf(Table unfinished) {
    return backupOf(TableRestore.source(unfinished.spec()));
  }

  private static String backupOf(String source) {
    return source.split("[/@]", -1)[0];
  }

  /// Returns the name that a table which is being restored has in its backup.
  public static String savedNameOf(Table unfinished) {
    String source = TableRestore.source(unfinished.spec());
    return source.substring(source.indexOf('/') + 1);
  }

  /// Returns a restore point with each table built on the base backup that an unfinished restore of
  /// it was reading. A rerun from another base would have to load the table again.
  public static Selection resumed(Selection first, BaseBackupFallback bases, Catalog catalog)
      throws IOException {
    Selection selection = first;
    for (Table table : TableRestore.unfinished(catalog)) {
      Predicate<TableBackup> isSource =
          each -> source(first.id(), each).equals(TableRestore.source(table.spec()));
      TableBackup saved = selection.manifest().table(savedNameOf(table));
      if (saved != null && backupOf(table).equals(first.id()) && !isSource.test(saved)) {
        selection = bases.rebased(selection, saved.name(), isSource);
      }
    }
    return selection;
  }

  private String source(TableBackup saved) {
    return source(backup, saved);
  }

  private static String source(String backup, TableBackup saved) {
    // A restore point can be reached from several base backups, whose progress is not comparable.
    long base = saved.tracking().readMillis();
    return backup
        + (base == 0 ? "" : "@" + base + "+" + saved.tracking().count())
        + "/"
        + saved.name();
  }

  /// Returns whether an earlier run of this restore has published a table, from whichever base.
  public boolean hasPublished(Table table) {
    TableBackup saved = targets.get(table.name());
    return saved != null
        && backupOf(table).equals(backup)
        && savedNameOf(table).equals(saved.name());
  }

  /// Returns the tables that have the names of the targets, and are not from this restore.
  public List<Table> existingTables(Catalog catalog) {
    return targets.keySet().stream()
        .flatMap(name -> Stream.ofNullable(catalog.table(name)))
        .filter(table -> !hasPublished(table))
        .toList();
  }

  /// Returns whether this restore would load the same data under the same name as an earlier one.
  public boolean repeats(RestoredTableSwap swap) {
    TableBackup saved = targets.get(swap.name());
    return saved != null
        && backupOf(swap.source()).equals(backup)
        && swap.source().endsWith("/" + saved.name());
  }

  /// Continues an earlier run that has published its tables, whatever has become of them since.
  void continueAfterPublication(Catalog catalog) {
    catalog.userTables().stream()
        .filter(this::hasPublished)
        .forEach(table -> ids.put(table.name(), table.id()));
    items = targets.values().stream().mapToLong(TableBackup::items).sum();
    note("the tables were published by an earlier run, and are left unchanged");
  }

  /// Returns what is restored, by the name that it will have.
  public Map<String, TableBackup> targets() {
    return targets;
  }

  public long items() {
    return items;
  }

  /// Returns how the result differs from the backup, and what else the operator has to know.
  public List<String> notes() {
    return notes;
  }

  public void note(String note) {
    notes.add(note);
    output.progress(note);
  }

  /// Prepares all tables that are not published yet. All are staged before any is loaded, so that a
  /// table that the cluster cannot hold is reported at once.
  public void prepare() throws IOException, InterruptedException {
    removeSuperseded();
    int partitionsMax = partitionsMax();
    for (Map.Entry<String, TableBackup> target : targets.entrySet()) {
      ids.put(target.getKey(), stage(target.getKey(), target.getValue(), partitionsMax));
    }
    for (Map.Entry<String, TableBackup> target : targets.entrySet()) {
      TableBackup saved = target.getValue();
      whileStaged(target.getKey(), table -> load(table, saved), () -> items += saved.items());
    }
    for (String name : targets.keySet()) {
      whileStaged(name, this::awaitIndexes, () -> {});
    }
    for (Map.Entry<String, TableBackup> target : targets.entrySet()) {
      whileStaged(
          target.getKey(),
          table -> new StagedIndexBuilds(calls, table, target.getValue()).await(output, this::note),
          () -> {});
    }
    output.endProgress();
  }

  /// Removes the unfinished restores of these tables from other backups.
  private void removeSuperseded() throws InterruptedException {
    Catalog catalog = calls.catalog();
    for (Map.Entry<String, TableBackup> target : targets.entrySet()) {
      String name = target.getKey();
      Table published = catalog.table(name);
      Table other = TableRestore.stagedFor(catalog, name);
      if (other != null
          && (published == null || !hasPublished(published))
          && !TableRestore.source(other.spec()).equals(source(target.getValue()))) {
        note(Text.format("removed the unfinished restore of %s from %s", name, backupOf(other)));
        calls.take(new RestoreStep.End(List.of(other.id())));
      }
    }
  }

  /// The leader of the catalog enforces its own limit, and any node may be the leader.
  private int partitionsMax() throws InterruptedException {
    long replicasMax =
        calls.client().members().stream()
            .map(Reply.MemberStatus::status)
            .filter(Objects::nonNull)
            .map(status -> NodeReport.of(status).replicaLimit())
            .filter(Objects::nonNull)
            .reduce((long) Integer.MAX_VALUE, Math::min);
    Catalog catalog = calls.catalog();
    List<TableSpec> unstaged = new ArrayList<>();
    targets.forEach(
        (name, saved) -> {
          Table table = catalog.table(name);
          if (TableRestore.stagedFor(catalog, name) == null
              && (table == null || !hasPublished(table))) {
            TableSpec spec = TableFit.fit(saved.spec(), catalog.replicaNodes());
            unstaged.add(spec);
            saved.indexes().stream().filter(SavedIndex::isGlobal).forEach(_ -> unstaged.add(spec));
          }
        });
    return TableFit.partitionsMax(unstaged, catalog, replicasMax);
  }

  private TableId stage(String name, TableBackup saved, int partitionsMax)
      throws InterruptedException {
    Catalog catalog = calls.catalog();
    Table published = catalog.table(name);
    if (published != null && hasPublished(published)) {
      note("table " + name + " was published by an earlier run, and is left unchanged");
      return published.id();
    }
    TableSpec spec = saved.spec().named(name);
    if (spec.isCutLater()
        && (saved.items() > 0 || saved.indexes().stream().anyMatch(SavedIndex::isSynchronous))) {
      // Its first write came while nodes of release 0.4.0 were being backed up, or the build of an
      // index needs a partition.
      spec = spec.cutAt(List.of());
    }
    if (TableRestore.stagedFor(catalog, name) == null) {
      TableSpec fitted =
          TableFit.withPartitionsAtMost(TableFit.fit(spec, catalog.replicaNodes()), partitionsMax);
      calls.take(new RestoreStep.Stage(fitted, before(saved, spec, fitted), source(saved)));
    }
    Table staged = find(calls.catalog(), name, saved);
    noteAdaptation(name, spec, staged.spec());
    return staged.id();
  }

  /// Notes the options in which a table that was fitted to this cluster differs from its backup.
  public void noteAdaptation(String name, TableSpec saved, TableSpec fitted) {
    List<String> differences = TableFit.differences(saved, fitted);
    if (!differences.isEmpty()) {
      note("table " + name + " is adapted to this cluster: " + String.join(", ", differences));
    }
  }

  private Table find(Catalog catalog, String name, TableBackup saved) {
    Table staged = TableRestore.stagedFor(catalog, name);
    Table table = staged == null ? catalog.table(name) : staged;
    if (table == null || !TableRestore.source(table.spec()).equals(source(saved))) {
      throw removed(name);
    }
    return table;
  }

  /// Returns the migration history. An adapted table counts as migrated, so that applications that
  /// specify its original options can open it.
  private static @Nullable TableSpec before(TableBackup saved, TableSpec spec, TableSpec fitted) {
    Manifest.Migration migration = saved.migration();
    if (migration != null && fitted.strategy() == spec.strategy()) {
      return migration.from();
    }
    return fitted.equals(spec) ? null : spec;
  }

  private interface Step {
    void run(Table staged) throws IOException, InterruptedException;
  }

  /// Runs a step, unless another run of the same restore has published the table or does so now.
  private void whileStaged(String name, Step step, Runnable ifPublished)
      throws IOException, InterruptedException {
    try {
      Table table = current(name);
      if (TableRestore.isStaged(table.spec())) {
        step.run(table);
        return;
      }
    } catch (BackupException failure) {
      if (failure.refusal() == null || isStaged(name, failure)) {
        throw failure;
      }
    }
    ifPublished.run();
  }

  private boolean isStaged(String name, BackupException failure) throws InterruptedException {
    Refusal refusal = failure.refusal();
    boolean mayBeGone = refusal == Refusal.NO_SUCH_TABLE || refusal == Refusal.INVALID_REQUEST;
    return !mayBeGone || TableRestore.isStaged(current(name).spec());
  }

  private Table current(String name) throws InterruptedException {
    Table table = calls.catalog().table(Objects.requireNonNull(ids.get(name)));
    if (table == null) {
      throw removed(name);
    }
    return table;
  }

  private static BackupException removed(String name) {
    return BackupException.unavailable(
        Text.format(
            "the restore of table %s was abandoned, was superseded by one from another backup, or"
                + " lost a replica",
            name),
        "");
  }

  private StagedTable staged(Table table) {
    return new StagedTable(table, ENTRY_BYTES.getInt(), calls.timeoutNanos());
  }

  /// Local indexes are written with the items. A global index is built from the loaded table, so
  /// that it is complete once it reports being built.
  private void load(Table table, TableBackup saved) throws IOException, InterruptedException {
    addIndexes(table, saved, IndexSpec.Scope.LOCAL);
    StagedTable staged = staged(withoutStoppedNodes(table));
    long loaded = new RestoreTableLoader(calls, chunks, saved, staged, output).load();
    new StagedIndexBuilds(calls, table, saved).start();
    addIndexes(table, saved, IndexSpec.Scope.GLOBAL);
    items += loaded;
  }

  /// Each replica of a leaderless table is loaded separately, so those that are down are excluded.
  private Table withoutStoppedNodes(Table table) throws InterruptedException {
    if (table.spec().strategy().ordersWrites()) {
      noteMissingMajority(table);
      return table;
    }
    List<NodeId> stopped = calls.unavailableReplicas(table);
    if (stopped.isEmpty()) {
      return table;
    }
    // A replica that first starts after an exclusion takes itself for damaged.
    var _ = RestoreTableLoader.isOpened(calls, staged(table), stopped);
    String name = TableRestore.target(table.spec());
    for (NodeId node : stopped) {
      try {
        calls.take(new RestoreStep.Exclude(table.id(), node));
      } catch (BackupException failure) {
        throw BackupException.unavailable(failure.text(), remedyForStoppedNodes(name));
      }
      note(Text.format("%s is down: it rebuilds its replicas of %s when it returns", node, name));
    }
    return current(name);
  }

  /// Explains the wait for a partition that was placed mostly on nodes that are down.
  private void noteMissingMajority(Table table) throws InterruptedException {
    List<NodeId> stopped =
        calls.client().members().stream()
            .filter(member -> member.status() == null)
            .map(member -> member.member().id())
            .toList();
    for (PartitionDescriptor partition : table.partitions()) {
      List<NodeId> down = partition.replicas().stream().filter(stopped::contains).toList();
      if (2 * down.size() >= partition.replicas().size()) {
        String name = TableRestore.target(table.spec());
        output.progress(
            Text.format(
                "table %s cannot be loaded without the nodes %s. %s",
                name, down, remedyForStoppedNodes(name)));
        return;
      }
    }
  }

  private static String remedyForStoppedNodes(String table) {
    return "Start the nodes that are down. If they are lost, run `gamut restore abandon "
        + table
        + "`, then `gamut node drain NODE --lost --wait 0` for each, and restore again.";
  }

  private void addIndexes(Table table, TableBackup saved, IndexSpec.Scope scope)
      throws InterruptedException {
    for (SavedIndex index : saved.indexes()) {
      if (!index.isSynchronous() && index.isGlobal() == (scope == IndexSpec.Scope.GLOBAL)) {
        IndexSpec spec = new IndexSpec(index.name(), index.fields()).with(scope);
        calls.take(new RestoreStep.AddIndex(table.id(), spec));
      }
    }
  }

  private void awaitIndexes(Table table) throws InterruptedException {
    if (!table.isCut()) {
      return;
    }
    for (Table rows : calls.catalog().indexTables(table)) {
      if (SynchronousIndex.isTable(rows.spec())) {
        continue;
      }
      String index =
          TableRestore.target(table.spec()) + rows.name().substring(table.name().length());
      output.progressInPlace("building the global index " + index);
      Item progress = null;
      long progressedNanos = calls.platform().nanoTime();
      while (!isBuilt(read(rows, IndexRows.STATE))) {
        Item latest = read(rows, IndexRows.PROGRESS);
        if (!Objects.equals(latest, progress)) {
          progress = latest;
          progressedNanos = calls.platform().nanoTime();
        } else if (calls.platform().nanoTime() - progressedNanos > INDEX_STALL_NANOS) {
          throw BackupException.unavailable(
              "the build of the global index " + index + " makes no progress",
              "`gamut status` shows what is unavailable.");
        }
        calls.platform().sleep(INDEX_POLL_MILLIS);
      }
    }
  }

  private @Nullable Item read(Table rows, Key key) throws InterruptedException {
    Call.Get get = new Call.Get(rows.name(), key, ReadTerms.within(calls.timeoutNanos()));
    Reply reply = calls.ask(new TableBoundCall(rows.id(), get));
    if (reply instanceof Reply.Read read) {
      return read.item();
    }
    throw BackupException.of(reply);
  }

  private static boolean isBuilt(@Nullable Item state) {
    try {
      return IndexState.of(state).position() != null;
    } catch (MalformedException e) {
      throw BackupException.refused(
          "the nodes run a later release than this command", "Use that release: " + e.getMessage());
    }
  }

  /// Makes the prepared tables reject the fencing tokens that they rejected when they were saved.
  public void restoreFences() throws IOException, InterruptedException {
    restoreFences(FencingTokens.NONE);
  }

  /// @param others tokens that all of them reject as well
  void restoreFences(FencingTokens others) throws IOException, InterruptedException {
    for (Map.Entry<String, TableBackup> target : targets.entrySet()) {
      fence(target.getKey(), RestoredFences.of(target.getValue()).merge(others));
    }
  }

  /// Makes a prepared table reject older fencing tokens.
  void fence(String name, FencingTokens tokens) throws IOException, InterruptedException {
    whileStaged(
        name,
        table -> {
          if (FencingTokenPager.arePaged(calls.catalog())) {
            RestoredFences.write(calls, table, tokens);
          } else {
            var _ = calls.askAll(staged(table).fence(tokens));
          }
        },
        () -> {});
  }

  /// @param replaces whether existing tables are renamed; otherwise they are an error
  public void publish(boolean replaces) throws InterruptedException {
    List<TableId> tables = List.copyOf(ids.values());
    boolean isRecorded =
        replaces && calls.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6);
    calls.take(
        isRecorded ? new RestoreStep.Swap(tables) : new RestoreStep.Publish(tables, replaces));
    if (replaces && !isRecorded) {
      note(
          "a node runs release 0.5.0, so `gamut restore undo` cannot reverse this"
              + " replacement, and a repeat of it is not rejected");
    }
  }

  public void finish() throws InterruptedException {
    calls.take(new RestoreStep.End(List.copyOf(ids.values())));
  }
}
