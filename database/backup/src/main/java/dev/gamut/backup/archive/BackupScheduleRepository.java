package dev.gamut.backup.archive;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.Archive;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.BackupManifestStore.Saved;
import dev.gamut.backup.repository.ClusterLineage;
import dev.gamut.backup.storage.BackupStorage.Access;
import dev.gamut.backup.storage.RepositoryKeyRing;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.model.BackupSchedule;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The repository of a schedule, as the node that runs it knows it. Used by one thread.
final class BackupScheduleRepository implements AutoCloseable {

  private final BackupScheduleHost host;
  private final BackupSchedule schedule;
  private final Map<String, Saved> outlines = new TreeMap<>();
  private final BackupMemoryEstimate memory = new BackupMemoryEstimate();
  private BackupManifestStore backups;
  private List<String> keyFiles = List.of();

  /// @param isEstablished whether the schedule has already stored a backup
  BackupScheduleRepository(BackupScheduleHost host, BackupSchedule schedule, boolean isEstablished)
      throws IOException {
    this.host = host;
    this.schedule = schedule;
    this.backups = host.openRepository(schedule, Access.ARCHIVE, isEstablished);
  }

  BackupManifestStore backups() {
    return backups;
  }

  BackupMemoryEstimate memory() {
    return memory;
  }

  /// Notices the backups that were added or deleted.
  void refresh() throws IOException {
    Map<String, Long> sizes = backups.manifestSizes();
    outlines.keySet().retainAll(sizes.keySet());
    long largest = sizes.values().stream().reduce(0L, Math::max);
    long tables = outlines.values().stream().mapToLong(BackupScheduleRepository::weight).sum();
    memory.requireForReading(largest, tables);
    for (String id : sizes.keySet()) {
      if (outlines.containsKey(id)) {
        continue;
      }
      try {
        Saved outline = new Saved(id, backups.read(id).outline());
        outlines.put(id, outline);
        tables += weight(outline);
      } catch (InterruptedIOException | ClosedByInterruptException stopped) {
        throw stopped;
      } catch (BackupException | IOException _) {
        // Nothing builds on a damaged, unreadable or just pruned backup.
      }
      memory.requireForReading(largest, tables);
    }
  }

  /// An outline without its tables is about as large as one table.
  private static long weight(Saved outline) {
    return 1L + outline.manifest().tables().size();
  }

  /// Switches to the newest data key after a rotation. If that fails, the old one stays in use.
  void refreshKeys() throws IOException {
    List<String> now = RepositoryKeyRing.files(backups.storage());
    if (!now.equals(keyFiles) || (now.isEmpty() && !schedule.keyFile().isEmpty())) {
      BackupManifestStore reopened = host.openRepository(schedule, Access.ARCHIVE, true);
      backups.close();
      backups = reopened;
      keyFiles = now;
    }
  }

  Archive archive(ClusterLineage lineage) {
    return new Archive(
        backups, lineage, own(lineage).filter(each -> each.manifest().link() != null).toList());
  }

  private Stream<Saved> own(ClusterLineage lineage) {
    return outlines.values().stream()
        .filter(each -> each.manifest().lineage().archive().equals(lineage.archive()));
  }

  /// Returns the time of the last complete backup of the kind that the schedule takes, or 0.
  long lastBackupMillis(ClusterLineage lineage) {
    return own(lineage)
        .map(Saved::manifest)
        .filter(
            each ->
                each.isOfCluster()
                    && each.isComplete()
                    && (each.link() != null || !schedule.isContinuous()))
        .reduce(0L, (_, each) -> each.timeMillis(), (_, last) -> last);
  }

  /// Returns whether a backup before a time may have been replaced by another one before it.
  boolean hasExpired(long horizonMillis) {
    return countUntil(horizonMillis) > 1;
  }

  /// Returns whether a prune may have deleted manifests already, and so have left their chunks.
  boolean mayHaveBeenPruned(long horizonMillis) {
    return countUntil(horizonMillis) > 0;
  }

  private long countUntil(long millis) {
    return outlines.values().stream()
        .filter(each -> each.manifest().timeMillis() <= millis)
        .count();
  }

  /// Returns whether the given restore points exist, as far as they follow the last base backup.
  boolean hasPoints(ClusterLineage lineage, List<String> ids) throws IOException {
    Archive archive = archive(lineage);
    String first = archive.bases().isEmpty() ? "" : Archive.follows(archive.bases().getLast());
    List<String> needed = ids.stream().filter(id -> id.compareTo(first) >= 0).toList();
    return needed.isEmpty()
        || archive
            .ids(RepositoryLayout.millis(needed.getFirst()), Long.MAX_VALUE)
            .containsAll(needed);
  }

  @Override
  public void close() throws IOException {
    backups.close();
  }
}
