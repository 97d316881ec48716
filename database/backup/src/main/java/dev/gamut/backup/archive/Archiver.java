package dev.gamut.backup.archive;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.read.BackupSnapshotDescriber;
import dev.gamut.backup.read.ChangeCapture;
import dev.gamut.backup.read.ChangeCaptureResult;
import dev.gamut.backup.read.FencingTokenPager;
import dev.gamut.backup.repository.BackupChangeTracking;
import dev.gamut.backup.repository.ChangeChunkWriter;
import dev.gamut.backup.repository.ClusterLineage;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.repository.RestorePoint;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.client.snapshot.MergedReplicaScans;
import dev.gamut.model.Catalog;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Adds restore points to the continuous archive of a cluster. It uses no threads, and takes its
/// time and randomness as arguments, so the simulator runs it unchanged.
///
///     snapshot   open views of all consensus, single-leader and local partitions
///     merge      store the changed items of leaderless and multi-leader tables
///     stamp      read the clock: nothing that is stored was written later
///     read       store the changed items of the views
///     commit     write the point, with the catalog and the positions that the next one starts from
///
/// All state is in the last point, so another node can continue from the repository. If a point
/// fails, the next one contains its changes too.
///
/// Each point specifies its predecessor, and a restore follows these links. A point that a paused
/// node writes after it has lost the lock is valid on its own, and no later point depends on it.
public final class Archiver {
  /// A node that is slower is taken to be down for one point.
  private static final long STATUS_NANOS = 2_000_000_000L;

  private static final int REASONS_MAX = 3;

  private final ClusterClient calls;
  private final String archive;
  private final LongSupplier clock;
  private final LongSupplier random;
  private final int pageCount;
  private volatile @Nullable RestorePoint last;

  /// The tables of the last point that lack a position in some partition.
  private Set<Integer> untracked = Set.of();

  /// The catalog of the last point that this instance has taken.
  private @Nullable Catalog lastCatalog;

  // Guarded by this.
  private long lastMillis;

  /// @param archive the name of the cluster's archive
  /// @param last the point to continue from; null to start anew
  /// @param clock returns milliseconds since 1970
  /// @param pageCount see [ChangeCapture#pageCount]
  public Archiver(
      ClusterClient calls,
      String archive,
      @Nullable RestorePoint last,
      LongSupplier clock,
      LongSupplier random,
      int pageCount) {
    this.calls = calls;
    this.archive = archive;
    this.last = last;
    this.clock = clock;
    this.random = random;
    this.pageCount = pageCount;
    this.lastMillis = last == null ? 0 : last.millis();
  }

  /// Returns a time that is later than all earlier results and restore points. Thread-safe.
  public synchronized long millis() {
    lastMillis = Math.max(lastMillis + 1, clock.getAsLong());
    return lastMillis;
  }

  /// Makes later times follow one that another node has recorded. Thread-safe.
  public synchronized void advanceTo(long millis) {
    lastMillis = Math.max(lastMillis, millis);
  }

  /// Returns the last point, or null if there is none. Thread-safe.
  public @Nullable RestorePoint last() {
    return last;
  }

  /// Makes the next point independent of all earlier ones. It needs a new base backup.
  public void startOver() {
    last = null;
  }

  /// Returns whether the next point can have all changes of a table of the last one.
  public boolean isTracked(TableBackup table) {
    return !untracked.contains(table.tracking().table());
  }

  /// Takes and stores a point.
  ///
  /// @param beforeCommit throws if the point must not be stored any more
  public RestorePoint takePoint(BackupStorage storage, Runnable beforeCommit)
      throws IOException, InterruptedException {
    long started = millis();
    Reply.Views snapshot =
        calls.ask(
            new BackupCall.OpenViews(null, random.getAsLong() | 1, calls.timeoutNanos()),
            Reply.Views.class);
    Map<Integer, Long> since = new TreeMap<>();
    Set<Integer> lacking = new TreeSet<>();
    Manifest manifest;
    try {
      BackupSnapshotDescriber.requireNoRestore(snapshot.catalog());
      if (!ClusterLineage.of(snapshot.catalog()).archive().equals(archive)) {
        throw BackupException.refused(
            "the instance id of the cluster has changed",
            "Do not change the flags gamut.instance.*.");
      }
      String prefix = RepositoryLayout.archived(archive, started);
      manifest =
          capture(
              snapshot,
              new ChangeChunkWriter(bytes -> write(storage, prefix, bytes)),
              since,
              lacking);
    } finally {
      Reply _ = calls.ask(new BackupCall.CloseViews(snapshot.views(), calls.timeoutNanos()));
    }
    beforeCommit.run();
    RestorePoint point = RestorePoint.write(storage, manifest, started, last, since);
    last = point;
    lastCatalog = snapshot.catalog();
    untracked = lacking;
    return point;
  }

  private static Manifest.Chunk write(BackupStorage storage, String prefix, byte[] bytes)
      throws IOException {
    Manifest.Chunk chunk = new Manifest.Chunk(storage.digest(bytes), bytes.length, prefix);
    storage.write(chunk.file(), bytes);
    return chunk;
  }

  /// @param since receives [RestorePoint#since]
  /// @param lacking receives the tables that are not tracked
  private Manifest capture(
      Reply.Views snapshot,
      ChangeChunkWriter writer,
      Map<Integer, Long> since,
      Set<Integer> lacking)
      throws IOException, InterruptedException {
    Catalog catalog = snapshot.catalog();
    List<Table> tables = catalog.userTables();
    List<Reply.MemberStatus> members = members(tables);
    Map<Integer, TableBackup> earlier = new HashMap<>();
    RestorePoint previous = last;
    if (previous != null) {
      previous.manifest().tables().forEach(table -> earlier.put(table.tracking().table(), table));
    }
    Function<Table, Map<String, Bytes>> positions =
        table -> {
          TableBackup known = earlier.get(table.id().value());
          return known == null ? Map.of() : known.tracking().positions();
        };
    ChangeCapture capture =
        new ChangeCapture(
            calls, snapshot.views(), MergedReplicaScans.down(members), pageCount, writer::add);
    Map<Boolean, List<Table>> byOrder =
        tables.stream()
            .collect(Collectors.partitioningBy(table -> table.spec().strategy().ordersWrites()));
    Map<TableId, ChangeCaptureResult> captured =
        new HashMap<>(capture.read(byOrder.getOrDefault(false, List.of()), positions));
    Manifest stamped =
        BackupSnapshotDescriber.manifest(
            calls, catalog, this::millis, true, List.of(), otherGaps(snapshot));
    captured.putAll(capture.read(byOrder.getOrDefault(true, List.of()), positions));
    writer.flush();

    List<TableBackup> saved = new ArrayList<>();
    for (Table table : tables) {
      int id = table.id().value();
      ChangeCaptureResult result = requireNonNull(captured.get(table.id()));
      TableBackup known = earlier.get(id);
      since.put(
          id,
          previous == null || known == null || result.isBroken()
              ? stamped.timeMillis()
              : previous.since(known));
      if (!result.isTracked()) {
        lacking.add(id);
      }
      saved.add(
          describe(table, snapshot, result)
              .with(
                  List.of(),
                  List.of(),
                  new BackupChangeTracking(id, result.positions(), 0, writer.of(table))));
    }
    return stamped.with(saved);
  }

  private TableBackup describe(Table table, Reply.Views snapshot, ChangeCaptureResult result)
      throws InterruptedException {
    Catalog catalog = snapshot.catalog();
    List<String> reasons = new ArrayList<>(reasons(table, snapshot, result));
    FencingTokens fences = FencingTokenPager.read(calls, catalog, table, snapshot.views(), reasons);
    return BackupSnapshotDescriber.table(
        table, BackupSnapshotDescriber.indexes(catalog, lastCatalog, table), reasons, fences);
  }

  private List<Reply.MemberStatus> members(List<Table> tables) throws InterruptedException {
    boolean isNeeded = tables.stream().anyMatch(table -> table.spec().strategy().hasQuorums());
    return isNeeded
        ? calls.ask(new Call.GetStatus(STATUS_NANOS), Reply.Statuses.class).members()
        : List.of();
  }

  private static List<String> reasons(
      Table table, Reply.Views snapshot, ChangeCaptureResult captured) {
    List<String> reasons =
        new ArrayList<>(
            snapshot.gaps().stream()
                .filter(gap -> gap.table().id().equals(table.id()))
                .map(gap -> gap.partition() + ": " + gap.reason())
                .toList());
    reasons.addAll(reasons.isEmpty() ? captured.reasons() : List.of());
    return reasons.stream().limit(REASONS_MAX).toList();
  }

  /// Returns the gaps in tables that were created while the snapshot was taken.
  private static List<String> otherGaps(Reply.Views snapshot) {
    Set<TableId> known =
        snapshot.catalog().userTables().stream().map(Table::id).collect(Collectors.toSet());
    return snapshot.gaps().stream()
        .filter(gap -> !known.contains(gap.table().id()))
        .map(gap -> "table " + gap.table().name() + ": " + gap.reason())
        .distinct()
        .toList();
  }
}
