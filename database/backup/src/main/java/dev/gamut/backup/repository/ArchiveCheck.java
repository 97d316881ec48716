package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.storage.ParallelStorageRequests;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Buggify.Limit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;

/// Verifies the restore points of an archive, and the chunks of their changes.
public final class ArchiveCheck {
  private static final Limit BATCH = new Limit("backup.check-batch", 256, 1, 4);

  private ArchiveCheck() {}

  /// @param faults for display
  public record Result(int points, List<String> faults) {}

  /// Verifies the points after a base backup.
  ///
  /// @param progress receives the number of points that have been verified
  public static Result after(Archive archive, BackupManifestStore.Saved base, IntConsumer progress)
      throws IOException {
    long from = RepositoryLayout.millis(Archive.follows(base));
    List<String> ids = archive.ids(from + 1, Long.MAX_VALUE);
    Set<String> existing = Set.copyOf(ids);
    List<String> faults = new ArrayList<>();
    if (!archive.has(Archive.follows(base))) {
      faults.add(RepositoryLayout.point(archive.name(), Archive.follows(base)) + " is missing");
    }
    for (int start = 0; start < ids.size(); start += BATCH.getInt()) {
      progress.accept(start);
      ParallelStorageRequests.map(
              archive.backups().storage(),
              ids.subList(start, start + BATCH.cap(ids.size() - start)),
              id -> faults(archive, id, from, existing))
          .forEach(faults::addAll);
    }
    return new Result(ids.size(), faults);
  }

  private static List<String> faults(
      Archive archive, String id, long fromMillis, Set<String> existing) throws IOException {
    List<String> faults = new ArrayList<>();
    try {
      RestorePoint point = archive.read(id);
      if (RepositoryLayout.millis(point.previous()) > fromMillis
          && !existing.contains(point.previous())) {
        faults.add(RepositoryLayout.point(archive.name(), point.previous()) + " is missing");
      }
      BackupChunkReader chunks = new BackupChunkReader(archive.backups().storage());
      for (Manifest.Chunk chunk : point.manifest().chunks()) {
        if (!chunks.isIntact(chunk)) {
          faults.add(chunk.file() + " is missing or damaged");
        }
      }
    } catch (BackupException damaged) {
      faults.add(damaged.text());
    }
    return faults;
  }
}
