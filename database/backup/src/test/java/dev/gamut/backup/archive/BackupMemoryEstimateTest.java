package dev.gamut.backup.archive;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.repository.TestRepository;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Text;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

final class BackupMemoryEstimateTest {
  private final BackupMemoryEstimate memory = new BackupMemoryEstimate(1 << 20);
  private final TestRepository repository = new TestRepository();
  private final BackupStorage storage = repository.backups.storage();

  private static void assertRejected(String work, Executable check) {
    String message = String.valueOf(assertThrows(IOException.class, check).getMessage());
    assertTrue(message.startsWith(work + " needs at least 2 MiB of heap"), message);
  }

  private void storeChunks(int count) {
    for (int i = 0; i < count; i++) {
      repository.files.put(RepositoryLayout.chunk(Text.format("%064x", i)), new byte[1]);
    }
  }

  @Test
  void growingManifestsStopBackupsBeforeTheyStopReading() throws IOException {
    memory.requireForReading(100_000, 0);
    memory.requireForBackup(storage);
    memory.requireForReading(110_000, 0);
    assertRejected("a backup", () -> memory.requireForBackup(storage));
    assertRejected("reading the repository", () -> memory.requireForReading(120_000, 0));
  }

  @Test
  void manyChunksStopPruningBeforeTheyStopBackups() throws IOException {
    storeChunks(1_000);
    memory.requireForPrune(storage);
    storeChunks(2_000);
    assertRejected("pruning", () -> memory.requireForPrune(storage));
    memory.requireForBackup(storage);
    storeChunks(5_000);
    assertRejected("a backup", () -> memory.requireForBackup(storage));
  }

  @Test
  void newChunksAddToThePreviousManifest() throws IOException {
    memory.requireForNewChunks(300);
    memory.requireForReading(60_000, 0);
    memory.requireForBackup(storage);
    memory.requireForNewChunks(100);
    assertRejected("a backup", () -> memory.requireForNewChunks(300));
  }

  @Test
  void outlinesReduceTheMemoryForOtherWork() throws IOException {
    memory.requireForNewChunks(400);
    memory.requireForReading(0, 1_000);
    assertRejected("a backup", () -> memory.requireForNewChunks(400));
    assertRejected("pruning", () -> memory.requireForPrune(storage));
    assertRejected("reading the repository", () -> memory.requireForReading(0, 2_000));
  }
}
