package dev.gamut.backup.repository;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.BackupManifestStore.Saved;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.ParallelStorageRequests;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Defect;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The continuous archive of one cluster: its restore points, and the base backups that they build
/// on.
///
/// A table at a point is a base backup of the table plus the changes of all points after the one
/// that the base follows. Changes that the base already contains are harmless, because each is the
/// whole item and later ones replace it. The base must have been read before the point started, and
/// no change of the table may have been lost in between.
///
/// @param bases the oldest first; outlines are sufficient
public record Archive(BackupManifestStore backups, ClusterLineage lineage, List<Saved> bases) {
  private static final Limit POINTS_READ_AHEAD = new Limit("restore.read-ahead-points", 256, 1, 3);
  private static final int DAMAGED_POINTS_MAX = 3;

  /// Searched for the last point, before everything since the last base backup.
  private static final Limit RECENT_MILLIS = new Limit("restore.recent-millis", 600_000, 1, 5_000);

  /// Returns the archives on which the given backups build, the most recently used last.
  public static List<Archive> of(BackupManifestStore backups, List<Saved> all) {
    Map<String, List<Saved>> byArchive = new LinkedHashMap<>();
    for (Saved each : all) {
      if (each.manifest().link() != null) {
        String name = each.manifest().lineage().archive();
        List<Saved> bases = requireNonNullElseGet(byArchive.remove(name), ArrayList::new);
        bases.add(each);
        byArchive.put(name, bases);
      }
    }
    return byArchive.values().stream()
        .map(bases -> new Archive(backups, bases.getLast().manifest().lineage(), bases))
        .toList();
  }

  public String name() {
    return lineage.archive();
  }

  /// Returns the id of the point that a base backup follows.
  public static String follows(Saved base) {
    return requireNonNull(base.manifest().link()).follows();
  }

  /// Visits the files from one time up to, but excluding, another, in any order.
  void scan(long fromMillis, long toMillis, BackupStorage.Visitor visitor) throws IOException {
    String from = RepositoryLayout.archived(name(), Math.max(0, fromMillis));
    String to =
        toMillis == Long.MAX_VALUE
            ? BackupStorage.LAST
            : RepositoryLayout.archived(name(), toMillis);
    backups.storage().scan(RepositoryLayout.archive(name()), from, to, visitor);
  }

  /// Returns the files from one time up to, but excluding, another, in order.
  public List<BackupStorage.Stored> files(long fromMillis, long toMillis) throws IOException {
    List<BackupStorage.Stored> files = new ArrayList<>();
    scan(fromMillis, toMillis, files::add);
    files.sort(Comparator.comparing(BackupStorage.Stored::name));
    return files;
  }

  /// Summarizes the files from one time up to, but excluding, another, in constant memory.
  ArchiveFileTotals extent(long fromMillis, long toMillis) throws IOException {
    ArchiveFileTotals extent = new ArchiveFileTotals();
    scan(fromMillis, toMillis, extent::add);
    return extent;
  }

  /// Returns the ids of the points from one time up to, but excluding, another, in order.
  public List<String> ids(long fromMillis, long toMillis) throws IOException {
    return files(fromMillis, toMillis).stream()
        .map(file -> RepositoryLayout.pointId(file.name()))
        .filter(Objects::nonNull)
        .toList();
  }

  public boolean has(String id) throws IOException {
    long millis = RepositoryLayout.millis(id);
    return ids(millis, millis + 1).contains(id);
  }

  /// Returns the id of the last point before a time, or null if none follows a base backup.
  public @Nullable String lastBefore(long toMillis) throws IOException {
    long recent = Math.min(toMillis, backups.storage().platform().millis()) - RECENT_MILLIS.get();
    String last = bases.isEmpty() ? "" : extent(recent, toMillis).lastPoint();
    for (int i = bases.size() - 1; i >= 0 && last.isEmpty(); i--) {
      long from = RepositoryLayout.millis(follows(bases.get(i)));
      last = from < toMillis ? extent(from, toMillis).lastPoint() : last;
    }
    return last.isEmpty() ? null : last;
  }

  /// Returns the id of the last point, or an empty string, whose time is 0, if there is none.
  String end() throws IOException {
    return requireNonNullElse(lastBefore(Long.MAX_VALUE), "");
  }

  /// @throws BackupException if the point is missing or damaged
  public RestorePoint read(String id) throws IOException {
    try {
      return RestorePoint.read(backups.storage(), name(), id);
    } catch (NoSuchFileException _) {
      throw BackupException.refused(
          RepositoryLayout.point(name(), id) + " is missing from " + backups.storage().location(),
          "The restore points from there to the next backup cannot be used. Choose another time.");
    }
  }

  /// Returns the last point before a time, skipping a few damaged ones; null if there is none.
  public @Nullable RestorePoint lastIntactBefore(long toMillis) throws IOException {
    String id = lastBefore(toMillis);
    for (int i = 0; i < DAMAGED_POINTS_MAX && id != null; i++) {
      try {
        return read(id);
      } catch (BackupException _) {
        id = lastBefore(RepositoryLayout.millis(id));
      }
    }
    return null;
  }

  /// Returns the last point of the previous span, or null if it has been pruned or there is none.
  public @Nullable RestorePoint previousSpan(RestorePoint point) throws IOException {
    String id = point.span().previous();
    try {
      return id.isEmpty() ? lastIntactBefore(point.span().fromMillis()) : read(id);
    } catch (BackupException _) {
      return lastIntactBefore(RepositoryLayout.millis(id));
    }
  }

  /// Returns the base backups after which a point has all changes of a table, the oldest first.
  public List<Saved> basesOf(RestorePoint point, TableBackup table) {
    return bases.stream()
        .filter(
            base ->
                RepositoryLayout.millis(follows(base)) >= point.since(table)
                    && in(base.manifest(), table) != null)
        .toList();
  }

  /// Returns the time after which a point must have started to build on a base backup of a table.
  public static long readUntil(Saved base, TableBackup table) {
    return Defect.BASE_NEWER_THAN_POINT.isPlanted()
        ? 0
        : requireNonNull(base.manifest().link())
            .readUntil()
            .getOrDefault(table.tracking().table(), Long.MAX_VALUE);
  }

  private List<Saved> usableBases(RestorePoint point, TableBackup table) {
    return basesOf(point, table).stream()
        .filter(base -> readUntil(base, table) < point.startedMillis())
        .toList();
  }

  public boolean hasBase(RestorePoint point, TableBackup table) {
    return !usableBases(point, table).isEmpty();
  }

  /// Returns whether every table can be restored completely to a point.
  public boolean isComplete(RestorePoint point) {
    return point.manifest().isComplete()
        && point.manifest().tables().stream().allMatch(table -> hasBase(point, table));
  }

  /// Returns the time after which a point that is incomplete for a table may lack changes of it, or
  /// 0 if that is unknown. An unavailable partition is not archived at all.
  long completeUntil(RestorePoint point, TableBackup table) throws IOException {
    List<Saved> usable = usableBases(point, table);
    long base = usable.isEmpty() ? 0 : usable.getLast().manifest().snapshotMillis();
    for (RestorePoint earlier = point;
        earlier != null && earlier.millis() > base;
        earlier = previousSpan(earlier)) {
      TableBackup complete = in(earlier.manifest(), table);
      if (!earlier.since().containsKey(table.tracking().table())
          || (complete != null && hasBase(earlier, complete))) {
        return earlier.millis();
      }
    }
    return base;
  }

  /// Returns the id of the last point up to a time, if a table can be restored completely to it.
  @Nullable String completePoint(long millis, TableBackup table) throws IOException {
    RestorePoint point = lastIntactBefore(millis + 1);
    TableBackup complete = point == null ? null : in(point.manifest(), table);
    return point != null && complete != null && hasBase(point, complete) ? point.id() : null;
  }

  /// Returns the names that a table has in the points after a time, the latest first.
  List<String> namesAfter(long millis, TableBackup table) throws IOException {
    List<String> names = new ArrayList<>();
    for (RestorePoint point = lastIntactBefore(Long.MAX_VALUE);
        point != null && point.millis() > millis;
        point = previousSpan(point)) {
      point.manifest().tables().stream()
          .filter(each -> each.tracking().table() == table.tracking().table())
          .forEach(each -> names.add(each.name()));
    }
    return names;
  }

  /// Returns the complete table in a backup that has the id of the given one, or null.
  static @Nullable TableBackup in(Manifest backup, TableBackup table) {
    return backup.tables().stream()
        .filter(each -> each.tracking().table() == table.tracking().table() && each.isComplete())
        .findFirst()
        .orElse(null);
  }

  /// Returns the manifest of a backup that is equivalent to a point. A table without a base backup
  /// is missing from it.
  ///
  /// @param names the tables that are needed
  public Manifest resolve(RestorePoint point, Collection<String> names) throws IOException {
    List<TableBackup> wanted =
        point.manifest().tables().stream().filter(table -> names.contains(table.name())).toList();
    Map<Integer, Replay> replays = new LinkedHashMap<>();
    for (TableBackup table : wanted) {
      List<Saved> usable = usableBases(point, table);
      if (!usable.isEmpty()) {
        replays.put(table.tracking().table(), new Replay(table, usable));
      }
    }
    walk(point, replays);
    Map<String, Manifest> read = new HashMap<>();
    List<TableBackup> tables = new ArrayList<>();
    for (TableBackup table : wanted) {
      Replay replay = replays.get(table.tracking().table());
      Saved base = replay == null ? null : replay.base;
      if (replay == null || base == null) {
        tables.add(
            table
                .with(List.of(), List.of(), BackupChangeTracking.NONE)
                .withReasons(List.of("no backup of it had finished")));
        continue;
      }
      if (!read.containsKey(base.id())) {
        read.put(base.id(), backups.read(base.id()));
      }
      TableBackup saved = requireNonNull(in(requireNonNull(read.get(base.id())), table));
      tables.add(
          table.with(
              saved.regions(),
              List.of(),
              saved.tracking().plus(List.copyOf(replay.changes), Map.of())));
    }
    return point.manifest().with(tables);
  }

  /// The search for the base backup of one table, back from a point.
  private static final class Replay {
    final TableBackup table;
    final List<Saved> candidates;
    final ArrayDeque<BackupChangeTracking.Changes> changes = new ArrayDeque<>();
    @Nullable Saved base;

    Replay(TableBackup table, List<Saved> candidates) {
      this.table = table;
      this.candidates = candidates;
    }

    /// Returns whether the point with this id has to be replayed.
    boolean needs(String id) {
      if (base == null) {
        base =
            candidates.reversed().stream()
                .filter(each -> follows(each).equals(id))
                .findFirst()
                .orElse(null);
      }
      return base == null
          && RepositoryLayout.millis(id) > RepositoryLayout.millis(follows(candidates.getFirst()));
    }
  }

  /// Follows the links between points. Time alone is not enough: a node that lost its lock during a
  /// pause may have added a point that its successor does not build on.
  private void walk(RestorePoint from, Map<Integer, Replay> replays) throws IOException {
    long oldest =
        replays.values().stream()
            .mapToLong(replay -> RepositoryLayout.millis(follows(replay.candidates.getLast())))
            .min()
            .orElse(from.millis());
    NavigableSet<String> listed =
        new TreeSet<>(oldest < from.millis() ? ids(oldest + 1, from.millis()) : List.of());
    Map<String, RestorePoint> ahead = new HashMap<>(Map.of(from.id(), from));
    for (String id = from.id(); ; ) {
      String current = id;
      List<Replay> needing =
          replays.values().stream().filter(replay -> replay.needs(current)).toList();
      if (needing.isEmpty()) {
        return;
      }
      if (!ahead.containsKey(id)) {
        ahead =
            readAhead(
                listed.headSet(id, true).reversed().stream()
                    .limit(POINTS_READ_AHEAD.get())
                    .toList());
      }
      RestorePoint point = ahead.containsKey(id) ? requireNonNull(ahead.get(id)) : read(id);
      for (Replay replay : needing) {
        int table = replay.table.tracking().table();
        point.manifest().tables().stream()
            .filter(each -> each.tracking().table() == table)
            .forEach(
                each -> each.tracking().changes().reversed().forEach(replay.changes::addFirst));
      }
      id = point.previous();
    }
  }

  /// Omits the points that cannot be read: they may not be needed.
  private Map<String, RestorePoint> readAhead(List<String> ids) throws IOException {
    Map<String, RestorePoint> points = new HashMap<>();
    ParallelStorageRequests.map(
            backups.storage(),
            ids,
            id -> {
              try {
                return List.of(read(id));
              } catch (BackupException _) {
                return List.<RestorePoint>of();
              }
            })
        .forEach(found -> found.forEach(point -> points.put(point.id(), point)));
    return points;
  }
}
