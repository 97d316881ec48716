package dev.gamut.backup.archive;

import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Text;
import java.io.IOException;

/// Estimates the heap that the work of a schedule needs, and rejects work that would not fit. A
/// node exits when its heap is exhausted, and its successor would then attempt the same work.
///
/// The factors for manifests and new chunks are rounded up from the smallest heaps in which
/// synthetic manifests of about 10 MB could be read and written. The others are estimates. Reading
/// needs the least, so restore points usually continue when backups no longer fit. Thread-safe.
final class BackupMemoryEstimate {
  private static final int READ_BYTES_PER_MANIFEST_BYTE = 9;
  private static final int BACKUP_BYTES_PER_MANIFEST_BYTE = 10;
  private static final int BYTES_PER_OUTLINED_TABLE = 700;
  private static final int BYTES_PER_NEW_CHUNK = 2_600;
  private static final int BACKUP_BYTES_PER_CHUNK = 220;
  private static final int PRUNE_BYTES_PER_CHUNK = 550;
  private static final String CRON = "or replace the schedule with `gamut backup` from cron";

  private final long budgetBytes;
  private volatile long manifestBytes;
  private volatile long outlineBytes;

  /// What the current backup needs for the previous manifest and the list of existing chunks.
  private volatile long backupBytes;

  /// A backup was rejected after it had started to write chunks.
  static final class TooManyChunksException extends IOException {
    private static final long serialVersionUID = 1;

    TooManyChunksException(String message) {
      super(message);
    }
  }

  /// Allows half of the heap.
  BackupMemoryEstimate() {
    this(Runtime.getRuntime().maxMemory() / 2);
  }

  BackupMemoryEstimate(long budgetBytes) {
    this.budgetBytes = budgetBytes;
  }

  /// Records the contents of the repository, and verifies that another manifest can be read.
  ///
  /// @param largestManifestBytes the file size of the largest manifest
  /// @param outlinedTables the number of tables in all outlines that are in memory
  void requireForReading(long largestManifestBytes, long outlinedTables) throws IOException {
    manifestBytes = largestManifestBytes;
    outlineBytes = outlinedTables * BYTES_PER_OUTLINED_TABLE;
    require("reading the repository", readBytes(), "or delete backups with `gamut backup prune`");
  }

  private long readBytes() {
    return outlineBytes + manifestBytes * READ_BYTES_PER_MANIFEST_BYTE;
  }

  void requireForBackup(BackupStorage storage) throws IOException {
    backupBytes =
        manifestBytes * BACKUP_BYTES_PER_MANIFEST_BYTE
            + countChunks(storage) * BACKUP_BYTES_PER_CHUNK;
    require(
        "a backup",
        outlineBytes + backupBytes,
        "delete backups with `gamut backup prune`, " + CRON);
  }

  /// Adds to the estimate of [#requireForBackup], because no manifest predicts the size of a first
  /// backup, or of new tables.
  void requireForNewChunks(long count) throws IOException {
    long bytes = outlineBytes + backupBytes + count * BYTES_PER_NEW_CHUNK;
    if (bytes > budgetBytes) {
      throw new TooManyChunksException(
          rejection("a backup", bytes, CRON)
              + " To retry now, repeat `gamut backup schedule set`.");
    }
  }

  /// A prune reads outlines of its own.
  void requireForPrune(BackupStorage storage) throws IOException {
    require(
        "pruning",
        readBytes() + outlineBytes + countChunks(storage) * PRUNE_BYTES_PER_CHUNK,
        "or run `gamut backup prune` and shorten --keep");
  }

  private static long countChunks(BackupStorage storage) throws IOException {
    long[] count = {0};
    storage.scan(RepositoryLayout.CHUNKS, "", BackupStorage.LAST, _ -> count[0]++);
    return count[0];
  }

  private void require(String work, long bytes, String alternatives) throws IOException {
    if (bytes > budgetBytes) {
      throw new IOException(rejection(work, bytes, alternatives));
    }
  }

  private String rejection(String work, long bytes, String alternatives) {
    return Text.format(
        "%s needs at least %,d MiB of heap, but this node allows a schedule %,d MiB."
            + " Increase the heap of the nodes (--memory and --loops), %s.",
        work, Math.ceilDiv(bytes, 1 << 20), budgetBytes >> 20, alternatives);
  }
}
