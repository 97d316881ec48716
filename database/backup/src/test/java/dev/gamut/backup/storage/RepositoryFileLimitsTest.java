package dev.gamut.backup.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.storage.BackupStorage.Access;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RepositoryFileLimitsTest {
  private static final String ID = "2026-12-26T04-10-42.937Z-68204255740f";
  private static final String KEY = RepositoryLayout.key(new UUID(1, 1));

  @Test
  void anOversizedFileOfAnyKindIsNotRead(@TempDir Path root) throws IOException {
    try (BackupStorage storage = DirectoryBackupStorage.open(root, Access.BACKUP)) {
      for (String name :
          List.of(
              KEY,
              RepositoryLayout.lease("prune", new UUID(1, 1)),
              RepositoryLayout.manifest(ID),
              RepositoryLayout.chunk("0".repeat(64)),
              RepositoryLayout.point("0".repeat(16), ID))) {
        storage.write(name, new byte[1]);
        try (RandomAccessFile sparse = new RandomAccessFile(root.resolve(name).toFile(), "rw")) {
          sparse.setLength(name.equals(KEY) ? 5 << 20 : 2_000 << 20);
        }
        assertEquals(0, storage.read(name).length, name);
      }
      RepositorySecret secret =
          RepositorySecret.ofText("a long enough passphrase", "the passphrase");
      String error =
          assertThrows(BackupException.class, () -> RepositoryKeyRing.unlock(storage, secret))
              .text();
      assertTrue(error.startsWith(KEY + " in " + root + " is damaged"), error);
    }
  }

  @Test
  void aFileThatCouldNotBeReadIsNotWritten(@TempDir Path root) throws IOException {
    try (BackupStorage storage = DirectoryBackupStorage.open(root, Access.BACKUP)) {
      assertThrows(IOException.class, () -> storage.write(KEY, new byte[5 << 20]));
    }
  }

  @Test
  void aFileThatOnlyExceedsTheHeapIsNotReportedAsDamaged() {
    assertThrows(
        IOException.class,
        () -> RepositoryFileLimits.oversized("", RepositoryLayout.manifest(ID), 500 << 20));
  }
}
