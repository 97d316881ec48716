package dev.gamut.backup.read;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.BackupPlatform;
import dev.gamut.backup.item.ExportLineWriter;
import dev.gamut.backup.repository.BackedUpPartitions.Known;
import dev.gamut.backup.repository.BackupChangeTracking;
import dev.gamut.backup.repository.BackupRegionSplitter;
import dev.gamut.backup.repository.ChunkWriter;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.backup.repository.Manifest.SavedPartition;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.repository.Manifest.Validity;
import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.NameSuggestions;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.client.snapshot.ClusterSnapshot.ViewLostException;
import dev.gamut.model.Catalog;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TransactionTables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Reads tables from a cluster into backup chunks, and returns the manifest of the backup.
///
///     open       open one snapshot of the consensus, single-leader and local tables; other tables
///                are merged from their replicas ([ClusterSnapshot])
///     save       read a few partitions at a time, and split their items into chunks at keys chosen
///                by hash, so that boundaries are stable between backups ([BackupRegionSplitter])
///     track      for a large table whose changes are tracked, read only those
///                ([IncrementalTableBackup])
///     skip       reuse the chunks of a partition that has not changed ([BackedUpPartitions])
///     retry      read a table again if part of it was lost to a node restart, a replica move or an
///                online migration
///     describe   build the manifest, which [BackupWriter] writes after all chunks
///
/// Transactional tables must come from one snapshot, so they are read again together, except for
/// partitions that have not changed. Whatever the last attempt loses is reported as missing.
///
/// See `docs/internals/formats/backup.md`.
public final class BackupRun {
  /// The heap that a reader needs to compare a region with its earlier version and store it.
  private static final int READER_BYTES = 20 << 20;

  /// The partitions that are read at a time: few, to leave the cluster's capacity to its clients.
  private static final Limit AT_A_TIME = new Limit("backup.readers", 3, 1, 2);

  private static final Limit ATTEMPTS_MAX = new Limit("backup.attempts", 10, 1, 5);
  private static final RarePath VIEW_LOST = new RarePath("backup.view-lost");
  private static final RarePath UNKNOWN_PARTITION = new RarePath("backup.unknown-partition");

  private final ClusterClient client;
  private final BackupPlatform platform;
  private final ChunkWriter chunks;
  private final AtomicLong items = new AtomicLong();
  private final IncrementalTableBackup incremental;
  private final LongSupplier clock;

  /// When each table's last item was determined, by its id.
  private final Map<Integer, Long> readUntil = new TreeMap<>();

  /// Every table that an attempt has selected, by name.
  private final Map<String, Table> selected = new LinkedHashMap<>();

  /// The tables that need no further attempt.
  private final Map<TableId, TableContents> saved = new HashMap<>();

  /// The transactional tables of the snapshot in use; null before the first.
  private @Nullable List<TableId> snapshotTables;

  private long snapshotMillis;

  /// Tells the readers of an attempt that has ended to stop.
  private volatile boolean isAbandoned;

  private record TableContents(
      List<Region> regions,
      List<SavedPartition> partitions,
      List<String> reasons,
      FencingTokens fences,
      BackupChangeTracking tracking) {}

  /// @param loss why the part was not read to its end; null if it was
  /// @param validity null if no later backup can reuse the regions
  private record SavedPart(
      List<Region> regions, @Nullable String loss, @Nullable Validity validity) {}

  /// @param clock for [#readUntil]
  public BackupRun(
      ClusterClient client,
      BackupPlatform platform,
      ChunkWriter chunks,
      IncrementalTableBackup incremental,
      LongSupplier clock) {
    this.incremental = incremental;
    this.clock = clock;
    this.client = client;
    this.platform = platform;
    this.chunks = chunks;
  }

  /// Returns the number of items read so far. May be called from any thread.
  public long items() {
    return items.get();
  }

  /// See [Manifest.ArchiveLink#readUntil].
  Map<Integer, Long> readUntil() {
    return readUntil;
  }

  /// @param names the tables; empty for the whole cluster, with flags and users
  /// @param progress receives a line for each further attempt or warning
  public Manifest run(List<String> names, Consumer<String> progress)
      throws IOException, InterruptedException {
    Catalog first = client.catalog();
    BackupSnapshotDescriber.requireNoRestore(first);
    List<Table> all = ClusterSnapshot.all(first);
    List<String> wanted = names.isEmpty() ? null : List.copyOf(new LinkedHashSet<>(names));
    List<String> known = all.stream().map(Table::name).toList();
    for (String name : wanted == null ? known : wanted) {
      if (!known.contains(name)) {
        throw BackupException.refused(
            "there is no table " + name + NameSuggestions.hint(name, known),
            "`gamut table list` shows them.");
      }
      selected.put(name, requireNonNull(first.table(name)));
    }
    for (int attempt = 1; ; attempt++) {
      try (ClusterSnapshot reader = ClusterSnapshot.forBackup(client)) {
        reader.openNamed(wanted);
        BackupSnapshotDescriber.requireNoRestore(reader.catalog());
        List<Table> tables = ClusterSnapshot.selected(reader.catalog(), wanted);
        tables.forEach(table -> selected.put(table.name(), table));
        String loss = read(reader, unsaved(reader, tables), ATTEMPTS_MAX.isReachedBy(attempt));
        if (loss == null) {
          warnOfFailovers(tables, progress);
          return manifest(reader, first, tables, names.isEmpty());
        }
        progress.accept(loss + "; reading the affected tables again");
      }
    }
  }

  /// The backup is complete without the writes that a failover has removed from its table.
  private void warnOfFailovers(List<Table> tables, Consumer<String> progress)
      throws InterruptedException {
    List<Reply.MemberStatus> members =
        tables.stream().anyMatch(ClusterSnapshot::isAsynchronous)
            ? client.responsiveMembers()
            : List.of();
    for (Table table : tables) {
      ClusterSnapshot.failovers(table, members)
          .forEach(loss -> progress.accept("warning: table " + table.name() + ": " + loss));
    }
  }

  private static boolean isTransactional(Table table) {
    return TransactionTables.fault(table.spec()) == null;
  }

  /// Returns the tables that this attempt reads, those with a snapshot first: a restart ends it.
  private List<Table> unsaved(ClusterSnapshot reader, List<Table> tables) {
    List<TableId> transactional =
        tables.stream().filter(BackupRun::isTransactional).map(Table::id).toList();
    if (!transactional.equals(snapshotTables)
        || !transactional.stream().allMatch(saved::containsKey)) {
      transactional.forEach(saved::remove);
      snapshotTables = transactional;
      snapshotMillis = reader.snapshotMillis();
    }
    return tables.stream()
        .filter(table -> !saved.containsKey(table.id()))
        .sorted(
            Comparator.comparing((Table table) -> !isTransactional(table))
                .thenComparing(table -> table.spec().strategy().hasQuorums()))
        .toList();
  }

  /// Saves tables, and returns why another attempt is needed, or null.
  private @Nullable String read(ClusterSnapshot reader, List<Table> tables, boolean isLast)
      throws IOException, InterruptedException {
    ExecutorService readers =
        platform.newThreads(
            "backup-reader", platform.fittingHeap(READER_BYTES, AT_A_TIME.getInt()));
    Map<Table, List<Future<SavedPart>>> parts = new LinkedHashMap<>();
    Map<Table, BackupChangeTracking> trackings = new HashMap<>();
    long openedMillis = clock.getAsLong();
    try {
      for (Table table : tables) {
        IncrementalTableBackup.Outcome tracked =
            incremental.read(reader, table, items::incrementAndGet);
        TableBackup base = tracked.base();
        if (base != null) {
          List<String> reasons = new ArrayList<>();
          FencingTokens fences = fences(reader, table, reasons);
          finish(
              table,
              new TableContents(
                  base.regions(), base.partitions(), reasons, fences, tracked.tracking()),
              openedMillis);
          continue;
        }
        trackings.put(table, tracked.tracking());
        parts.put(
            table,
            reader.parts(table).stream()
                .map(part -> readers.submit(() -> save(reader, table, part)))
                .toList());
      }
      return collect(reader, parts, trackings, isLast, openedMillis);
    } finally {
      // An interrupt could close a file that another reader is writing.
      parts.values().forEach(futures -> futures.forEach(future -> future.cancel(false)));
      isAbandoned = true;
      readers.close();
      isAbandoned = false;
    }
  }

  private @Nullable String collect(
      ClusterSnapshot reader,
      Map<Table, List<Future<SavedPart>>> parts,
      Map<Table, BackupChangeTracking> trackings,
      boolean isLast,
      long openedMillis)
      throws IOException, InterruptedException {
    String firstLoss = null;
    for (Map.Entry<Table, List<Future<SavedPart>>> each : parts.entrySet()) {
      Table table = each.getKey();
      List<Region> regions = new ArrayList<>();
      List<SavedPartition> partitions = new ArrayList<>();
      List<String> reasons = new ArrayList<>();
      for (Future<SavedPart> future : each.getValue()) {
        SavedPart part = join(future);
        int start = regions.size();
        regions.addAll(part.regions());
        if (part.validity() != null) {
          partitions.add(new SavedPartition(part.validity(), start, regions.size()));
        }
        if (part.loss() != null) {
          reasons.add(part.loss());
          if (!isLast && isTransactional(table)) {
            return part.loss();
          }
        }
      }
      if (reasons.isEmpty() || isLast) {
        reasons.addAll(reader.missing(table.name()));
        FencingTokens fences = fences(reader, table, reasons);
        finish(
            table,
            new TableContents(
                regions, partitions, reasons, fences, requireNonNull(trackings.get(table))),
            openedMillis);
      } else if (firstLoss == null) {
        firstLoss = reasons.getFirst();
      }
    }
    return firstLoss;
  }

  private FencingTokens fences(ClusterSnapshot reader, Table table, List<String> reasons)
      throws InterruptedException {
    return FencingTokenPager.read(client, reader.catalog(), table, reader.viewsOf(table), reasons);
  }

  /// A table without a snapshot may contain any write made while it was read.
  private void finish(Table table, TableContents contents, long openedMillis) {
    saved.put(table.id(), contents);
    readUntil.put(
        table.id().value(),
        table.spec().strategy().ordersWrites() ? openedMillis : clock.getAsLong());
  }

  private SavedPart save(ClusterSnapshot reader, Table table, ClusterSnapshot.Part part)
      throws IOException, InterruptedException {
    ClusterSnapshot.Contents contents = part.contents();
    Known known = contents == null ? null : chunks.partitions().find(table.spec(), contents);
    if (known != null && chunks.areIntact(known.regions()) && !UNKNOWN_PARTITION.isTaken()) {
      return new SavedPart(known.regions(), null, known.validity());
    }
    BackupRegionSplitter cutter = new BackupRegionSplitter(chunks, table.name());
    boolean expires = table.spec().ttlMillis() > 0;
    long[] firstDeadline = {Long.MAX_VALUE};
    try {
      if (VIEW_LOST.isTaken()) {
        throw new ViewLostException("a view of table " + table.name() + " was lost");
      }
      part.read(
          row -> {
            if (isAbandoned) {
              throw new CancellationException();
            }
            try {
              cutter.add(row.key(), ExportLineWriter.ofBackup(row, expires));
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
            firstDeadline[0] = Math.min(firstDeadline[0], row.item().deadlineMillis());
            long _ = items.incrementAndGet();
          });
    } catch (ViewLostException lost) {
      return new SavedPart(cutter.finish(), String.valueOf(lost.getMessage()), null);
    }
    List<Region> regions = cutter.finish();
    // Reading stops early, without an exception, if the table is dropped or renamed.
    if (contents == null || reader.missing(table.name()).contains(ClusterSnapshot.DROPPED)) {
      return new SavedPart(regions, null, null);
    }
    Validity validity = new Validity(contents.state(), contents.millis(), firstDeadline[0]);
    chunks.partitions().add(table.spec(), validity, regions);
    return new SavedPart(regions, null, validity);
  }

  private Manifest manifest(
      ClusterSnapshot reader, Catalog first, List<Table> tables, boolean isOfCluster)
      throws InterruptedException {
    Catalog catalog = reader.catalog();
    List<TableBackup> backups = new ArrayList<>();
    for (Table table : tables) {
      backups.add(
          backup(
              table,
              BackupSnapshotDescriber.indexes(catalog, first, table),
              requireNonNull(saved.get(table.id()))));
    }
    for (Table earlier : selected.values()) {
      boolean isRenamed =
          isOfCluster && tables.stream().anyMatch(each -> each.id().equals(earlier.id()));
      if (catalog.table(earlier.name()) == null && !isRenamed) {
        List<String> reasons = List.of(ClusterSnapshot.DROPPED);
        backups.add(
            backup(
                earlier,
                BackupSnapshotDescriber.indexes(first, first, earlier),
                new TableContents(
                    List.of(), List.of(), reasons, FencingTokens.NONE, BackupChangeTracking.NONE)));
      }
    }
    List<String> missing = new ArrayList<>();
    for (String name : reader.incomplete()) {
      if (!selected.containsKey(name)) {
        reader.missing(name).forEach(reason -> missing.add("table " + name + ": " + reason));
      }
    }
    return BackupSnapshotDescriber.manifest(
        client, catalog, () -> snapshotMillis, isOfCluster, backups, missing);
  }

  private static TableBackup backup(
      Table table, List<Manifest.SavedIndex> indexes, TableContents contents) {
    return BackupSnapshotDescriber.table(table, indexes, contents.reasons(), contents.fences())
        .with(contents.regions(), contents.partitions(), contents.tracking());
  }

  private static <T> T join(Future<T> part) throws IOException, InterruptedException {
    try {
      return part.get();
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException broken -> throw broken;
        case UncheckedIOException broken -> throw broken.getCause();
        case BackupException failure -> throw failure;
        case null, default -> throw new IllegalStateException("a reader broke", e.getCause());
      }
    }
  }
}
