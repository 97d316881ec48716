package dev.gamut.backup.archive;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.ClusterClient;
import dev.gamut.backup.read.BackupJob;
import dev.gamut.backup.storage.Layout;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.Priority;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupWorkerTest {
  @TempDir private Path repository;

  @Test
  void aBackupThatDoesNotFitInMemoryIsNotRepeatedForANewTable() throws Exception {
    Files.createDirectory(repository.resolve(Layout.MANIFESTS));
    var memory = new ScheduleMemory(95);
    memory.requireForReading(10, 0);
    var schedule = new BackupSchedule(1, repository.toString(), 10_000, 0, true, "");
    BackupJob.Owner owner = BackupJob.Owner.NONE;
    try (var worker = new BackupWorker(new UnconnectedHost(), schedule, memory, "")) {
      worker.backUp(owner, false);
      while (!worker.hasEnded()) {
        Thread.onSpinWait();
      }
      assertTrue(worker.error().contains("MiB of heap"), worker.error());
      worker.endPause();
      worker.backUp(owner, false);
      assertFalse(worker.isBusy());
    }
  }

  private static final class UnconnectedHost implements ScheduleHost {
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
