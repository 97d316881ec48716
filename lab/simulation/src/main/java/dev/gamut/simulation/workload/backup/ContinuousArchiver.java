package dev.gamut.simulation.workload.backup;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.archive.Archiver;
import dev.gamut.backup.item.ExportLineWriter;
import dev.gamut.backup.read.BackupSnapshotDescriber;
import dev.gamut.backup.repository.Archive;
import dev.gamut.backup.repository.BackupChangeTracking;
import dev.gamut.backup.repository.BackupChunkReader;
import dev.gamut.backup.repository.BackupItemReader;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.BackupRegionSplitter;
import dev.gamut.backup.repository.ChunkWriter;
import dev.gamut.backup.repository.ClusterLineage;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.repository.ManifestCodec;
import dev.gamut.backup.repository.RestorePoint;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import dev.gamut.simulation.workload.KillableClient;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.wire.BackupChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the production [Archiver] against a repository in memory, takes base backups concurrently,
/// and restores every point from that repository.
///
/// A restored table with ordered writes must equal the snapshot from which the point was taken, so
/// transfers balance. A restored leaderless table must contain every write that was acknowledged
/// before the point started. The archiver is sometimes replaced by one that knows only the
/// repository.
public final class ContinuousArchiver extends LogicalProcess {
  private final Supplier<ClientCore> client;
  private final Map<String, Supplier<Consumer<Map<Key, Item>>>> checks;
  private final MemoryRepository storage;
  private final List<BackupManifestStore.Saved> bases = new ArrayList<>();
  private final ClusterClient calls = new SimulatedCalls(false);
  private final ClusterClient archiverCalls = new SimulatedCalls(true);
  private final FullBackupReads reads = new FullBackupReads(calls);

  /// The tables with ordered writes in the last snapshot of the archiver, if they could be read.
  private final Map<Integer, List<Reply.Row>> snapshotRows = new HashMap<>();

  private final List<Pending> pending = new ArrayList<>();

  private Reply.@Nullable Views snapshot;
  private @Nullable Archiver archiver;
  private boolean isBackingUp;

  /// The latest time by which any view has omitted expired items.
  private long viewMillis;

  /// A point that is replayed again after each base backup, which may be usable for it.
  private record Pending(
      RestorePoint point,
      Map<Integer, List<Reply.Row>> expected,
      Map<String, Consumer<Map<Key, Item>>> checks) {}

  /// @param checks by table name: returns the check of a backup that starts now
  public ContinuousArchiver(
      Seat seat, RandomSource entropy, Map<String, Supplier<Consumer<Map<Key, Item>>>> checks) {
    super(seat, entropy);
    this.client = KillableClient.of(seat, "archiver");
    this.checks = checks;
    this.storage = new MemoryRepository(entropy, entropy.chance(0.5) ? 0 : 0.05);
  }

  public void begin() {
    script(
        () -> {
          while (load.isRunning()
              && !(change(new BackupChange.TrackChanges(true)) instanceof Reply.Changed)) {
            sleep(100 * MILLI);
          }
          takeTurns(SECOND / 2, () -> attempt(this::takePoint));
        });
    script(
        () ->
            takeTurns(
                SECOND / 2,
                () -> {
                  isBackingUp = true;
                  attempt(this::backUp);
                  isBackingUp = false;
                }));
  }

  private interface Attempt {
    void run() throws IOException, InterruptedException;
  }

  private static void attempt(Attempt attempt) {
    try {
      attempt.run();
    } catch (IOException | BackupException _) {
      // The next attempt has the same changes.
    } catch (InterruptedException e) {
      throw new IllegalStateException("the simulator interrupts no thread", e);
    }
  }

  private void takePoint() throws IOException, InterruptedException {
    Archiver running = archiver();
    Map<String, Consumer<Map<Key, Item>>> acknowledged = new TreeMap<>();
    checks.forEach((table, check) -> acknowledged.put(table, check.get()));
    RestorePoint point = running.takePoint(storage, () -> {});
    Pending taken = new Pending(point, Map.copyOf(snapshotRows), acknowledged);
    if (!replay(taken)) {
      pending.add(taken);
    }
  }

  private Archiver archiver() throws IOException, InterruptedException {
    Archiver running = archiver;
    if (running != null && (isBackingUp || !entropy.chance(0.1))) {
      return running;
    }
    Archive archive = archive(ClusterLineage.of(calls.catalog()));
    List<String> ids = archive.ids(0, Long.MAX_VALUE);
    Archiver next =
        new Archiver(
            archiverCalls,
            archive.name(),
            ids.isEmpty() ? null : archive.read(ids.getLast()),
            () -> seat.process().clock().wall().latestMillis(),
            entropy::nextLong,
            entropy.chance(0.5) ? 3 : 100);
    next.advanceTo(running == null ? 0 : running.millis());
    archiver = next;
    return next;
  }

  private Archive archive(ClusterLineage lineage) {
    return new Archive(new BackupManifestStore(storage), lineage, bases);
  }

  private void backUp() throws IOException, InterruptedException {
    Archiver running = archiver;
    RestorePoint follows = running == null ? null : running.last();
    if (running == null || follows == null) {
      return;
    }
    Archive archive = archive(follows.manifest().lineage());
    if (follows.manifest().tables().stream()
            .noneMatch(table -> archive.basesOf(follows, table).isEmpty())
        && !entropy.chance(0.2)) {
      return;
    }
    Reply.Views views =
        calls.ask(
            new BackupCall.OpenViews(null, entropy.nextLong() | 1, calls.timeoutNanos()),
            Reply.Views.class);
    long openedMillis = running.millis();
    noteExpiry(views);
    ChunkWriter chunks = new ChunkWriter(storage, ChunkWriter.Verify.size, Set.of(), List.of());
    List<TableBackup> tables = new ArrayList<>();
    Map<Integer, Long> readUntil = new TreeMap<>();
    try {
      // Points that are taken meanwhile can build only on the tables with a snapshot.
      sleepUpTo(SECOND / 2);
      for (Table table : views.catalog().userTables()) {
        List<Reply.Row> rows = reads.read(table, views);
        if (rows != null) {
          tables.add(save(table, rows, chunks));
          readUntil.put(
              table.id().value(),
              table.spec().strategy().ordersWrites() ? openedMillis : running.millis());
        }
      }
    } finally {
      Reply _ = calls.ask(new BackupCall.CloseViews(views.views(), calls.timeoutNanos()));
    }
    Manifest manifest =
        BackupSnapshotDescriber.manifest(
                calls, views.catalog(), running::millis, false, tables, List.of())
            .with(new Manifest.ArchiveLink(follows.id(), readUntil));
    byte[] encoded = ManifestCodec.encode(manifest);
    String id = ManifestCodec.id(manifest.timeMillis(), encoded);
    storage.write(RepositoryLayout.manifest(id), encoded);
    bases.add(new BackupManifestStore.Saved(id, manifest));
    pending.removeIf(each -> replay(each) || each.point().millis() < follows.millis());
  }

  private static TableBackup save(Table table, List<Reply.Row> rows, ChunkWriter chunks)
      throws IOException {
    BackupRegionSplitter cutter = new BackupRegionSplitter(chunks, table.name());
    for (Reply.Row row : rows) {
      cutter.add(row.key(), ExportLineWriter.ofBackup(row, false));
    }
    return BackupSnapshotDescriber.table(table, List.of(), List.of(), FencingTokens.NONE)
        .with(
            cutter.finish(),
            List.of(),
            new BackupChangeTracking(table.id().value(), Map.of(), 0, List.of()));
  }

  /// Restores and checks the tables of a point that have a base. Returns whether all have one.
  private boolean replay(Pending taken) {
    RestorePoint point = taken.point();
    Archive archive = archive(point.manifest().lineage());
    try {
      Manifest resolved = archive.resolve(archive.read(point.id()), point.manifest().tableNames());
      Map<String, List<Reply.Row>> restored = new TreeMap<>();
      for (TableBackup table : resolved.tables()) {
        if (table.isComplete()) {
          restored.put(table.name(), restore(table));
        }
      }
      RestorePointChecks.check(point, restored, taken.expected(), taken.checks(), viewMillis);
    } catch (IOException | BackupException e) {
      throw new IllegalStateException("restore point " + point.id() + " cannot be read", e);
    }
    return point.manifest().tables().stream().allMatch(table -> archive.hasBase(point, table));
  }

  private List<Reply.Row> restore(TableBackup table) throws IOException {
    List<Reply.Row> rows = new ArrayList<>();
    try (BackupItemReader items =
        BackupItemReader.open(new BackupChunkReader(storage), table, _ -> {})) {
      for (BackupItemReader.Batch batch = items.next(); batch != null; batch = items.next()) {
        batch.items().forEach(item -> rows.add(item.toRow()));
      }
    }
    return rows;
  }

  private void noteExpiry(Reply.Views views) {
    views.views().forEach(view -> viewMillis = Math.max(viewMillis, view.opened().millis()));
  }

  private final class SimulatedCalls implements ClusterClient {
    /// Whether each snapshot is read completely before it is closed.
    private final boolean isObserved;

    SimulatedCalls(boolean isObserved) {
      this.isObserved = isObserved;
    }

    @Override
    public Reply ask(Call call) throws InterruptedException {
      Reply.Views views = snapshot;
      if (isObserved && views != null && call instanceof BackupCall.CloseViews) {
        snapshotRows.clear();
        noteExpiry(views);
        for (Table table : views.catalog().userTables()) {
          List<Reply.Row> rows =
              table.spec().strategy().ordersWrites() ? reads.read(table, views) : null;
          if (rows != null) {
            snapshotRows.put(table.id().value(), rows);
          }
        }
      }
      Reply reply = await(client.get(), call);
      if (isObserved && reply instanceof Reply.Views opened) {
        snapshot = opened;
      }
      return reply;
    }

    @Override
    public List<Reply> askAll(List<? extends Call> all) {
      return seat.process()
          .steps()
          .awaitAll(
              List.<Call>copyOf(all),
              (Call call, Consumer<Reply> done) -> client.get().submit(call, done));
    }

    @Override
    public List<Reply> askAllDuring(List<? extends Call> all, Work work) throws IOException {
      work.run();
      return askAll(all);
    }

    @Override
    public CompletableFuture<Reply> submit(Call call) {
      CompletableFuture<Reply> reply = new CompletableFuture<>();
      client.get().submit(call, reply::complete);
      return reply;
    }

    @Override
    public RuntimeException failure(Reply reply) {
      return BackupException.of(reply);
    }

    @Override
    public long timeoutNanos() {
      return SECOND;
    }
  }
}
