package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.model.BackupStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The time ranges to which the tables of an archive can be restored.
public final class RestorableTimeRanges {
  private final Archive archive;
  private final Map<String, List<Window>> byTable = new TreeMap<>();
  private final List<Window> ofCluster = new ArrayList<>();
  private final Map<String, Boolean> existing = new HashMap<>();
  private final Map<Long, Long> firstPoints = new HashMap<>();

  /// The times of the first and the last of consecutive restore points without a gap.
  public record Window(long fromMillis, long toMillis) {}

  private RestorableTimeRanges(Archive archive) {
    this.archive = archive;
  }

  public static RestorableTimeRanges of(Archive archive) throws IOException {
    RestorableTimeRanges windows = new RestorableTimeRanges(archive);

    for (RestorePoint point = archive.lastIntactBefore(Long.MAX_VALUE);
        point != null;
        point = archive.previousSpan(point)) {
      windows.addSpan(point);
    }
    return windows;
  }

  /// Returns the windows of each table name, the oldest first.
  public Map<String, List<Window>> byTable() {
    return byTable;
  }

  /// Returns the windows in which all tables that existed can be restored.
  public List<Window> ofCluster() {
    return ofCluster;
  }

  private void addSpan(RestorePoint last) throws IOException {
    long allFrom = last.manifest().isComplete() ? last.span().fromMillis() : Long.MAX_VALUE;
    for (TableBackup table : last.manifest().tables()) {
      long from = table.isComplete() ? restorableFrom(last, table) : Long.MAX_VALUE;
      allFrom = Math.max(allFrom, from);
      if (from <= last.millis()) {
        prepend(byTable.computeIfAbsent(table.name(), _ -> new ArrayList<>()), from, last.millis());
      }
    }
    if (allFrom <= last.millis()) {
      prepend(ofCluster, allFrom, last.millis());
    }
  }

  private static void prepend(List<Window> windows, long from, long to) {
    boolean joins =
        !windows.isEmpty() && windows.getFirst().fromMillis() - to <= BackupStatus.GAP_MILLIS;
    windows.addFirst(new Window(from, joins ? windows.removeFirst().toMillis() : to));
  }

  /// Returns the time of the first point in a span that has a base backup of a table.
  private long restorableFrom(RestorePoint last, TableBackup table) throws IOException {
    for (BackupManifestStore.Saved base : archive.basesOf(last, table)) {
      long readUntil = Archive.readUntil(base, table);
      if (readUntil < last.startedMillis() && exists(Archive.follows(base))) {
        return Math.max(last.span().fromMillis(), firstPointAfter(readUntil, last));
      }
    }
    return Long.MAX_VALUE;
  }

  /// Pruning an archive starts with the point that a base backup follows.
  private boolean exists(String id) throws IOException {
    Boolean known = existing.get(id);
    if (known == null) {
      known = archive.has(id);
      existing.put(id, known);
    }
    return known;
  }

  /// Returns the time of the first point that started after a time, which is at most `last`.
  private long firstPointAfter(long millis, RestorePoint last) throws IOException {
    Long known = firstPoints.get(millis);
    if (known != null) {
      return known;
    }
    for (long range = BackupStatus.GAP_MILLIS, searched = 0;
        millis + searched <= last.millis();
        searched = range, range *= 4) {
      for (String id : archive.ids(millis + searched, millis + range)) {
        if (startedAfter(id, millis)) {
          firstPoints.put(millis, RepositoryLayout.millis(id));
          return RepositoryLayout.millis(id);
        }
      }
    }
    return last.millis();
  }

  private boolean startedAfter(String id, long millis) throws IOException {
    try {
      return archive.read(id).startedMillis() > millis;
    } catch (BackupException _) {
      return false; // `gamut backup check` reports the damage.
    }
  }
}
