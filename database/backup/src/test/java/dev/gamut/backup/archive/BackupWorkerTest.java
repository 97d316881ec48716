package dev.gamut.backup.archive;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.read.BackupJob;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.Priority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupWorkerTest {
  @TempDir private Path repository;

  private final BackupMemoryEstimate memory = new BackupMemoryEstimate(95);

  private BackupWorker workerWithoutMemory() throws IOException {
    Files.createDirectory(repository.resolve(RepositoryLayout.MANIFESTS));
    memory.requireForReading(10, 0);
    var schedule = new BackupSchedule(1, repository.toString(), 10_000, 0, true, "");
    return new BackupWorker(new UnconnectedHost(), schedule, memory, "");
  }

  private IOException tooManyChunks() {
    return assertThrows(IOException.class, () -> memory.requireForNewChunks(1));
  }

  /// Ends the pause as a new table would, and returns whether a backup ran.
  private static boolean backsUpAgain(BackupWorker worker) {
    worker.endPause();
    worker.backUp(BackupJob.Owner.NONE, false);
    boolean hasStarted = worker.isBusy();
    while (hasStarted && !worker.hasEnded()) {
      Thread.onSpinWait();
    }
    return hasStarted;
  }

  @Test
  void rejectionsBeforeTheReadPassTheScheduleToAnotherNode() throws IOException {
    try (BackupWorker worker = workerWithoutMemory()) {
      for (int i = 0; i < 4; i++) {
        assertFalse(worker.isFailing());
        assertTrue(backsUpAgain(worker));
        assertTrue(worker.error().contains("MiB of heap"), worker.error());
      }
      assertTrue(worker.isFailing());
    }
  }

  @Test
  void aBackupWithTooManyNewChunksIsNotRepeatedForANewTable() throws IOException {
    try (BackupWorker worker = workerWithoutMemory()) {
      worker.backupFailed(tooManyChunks(), false);
      assertTrue(worker.error().contains("gamut backup schedule set"), worker.error());
      assertFalse(backsUpAgain(worker));
    }
  }

  @Test
  void aBackupThatCountedItsChunksTwiceIsRepeated() throws IOException {
    try (BackupWorker worker = workerWithoutMemory()) {
      worker.backupFailed(tooManyChunks(), true);
      assertTrue(backsUpAgain(worker));
    }
  }

  private static final class UnconnectedHost implements BackupScheduleHost {
    @Override
    public String name() {
      return "n1";
    }

    @Override
    @SuppressWarnings("NullAway") // The backup is rejected before it uses the connection.
    public ClusterClient connect(Priority priority) {
      return null;
    }

    @Override
    public boolean isCurrent() {
      return true;
    }

    @Override
    public long millis() {
      return 0;
    }

    @Override
    public void info(String line) {}

    @Override
    public void warn(String line) {}
  }
}
