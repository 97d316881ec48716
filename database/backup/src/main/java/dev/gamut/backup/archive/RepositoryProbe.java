package dev.gamut.backup.archive;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.BackupStorage.Access;
import dev.gamut.backup.storage.DirectoryBackupStorage;
import dev.gamut.backup.storage.EncryptedStorage;
import dev.gamut.backup.storage.RepositoryKeyRing;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.backup.storage.RepositorySecret;
import dev.gamut.model.BackupSchedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks whether this node can open the existing repository of a schedule. It neither writes nor
/// locks anything, so it cannot disturb a backup or a prune. Used by one thread.
public final class RepositoryProbe {
  private @Nullable RepositorySecret verifiedSecret;
  private List<String> verifiedKeyFiles = List.of();

  /// Why the repository cannot be opened.
  ///
  /// @param isOfKey whether the cause is the key, rather than the location
  /// @param reason the error and its remedy
  public record Failure(boolean isOfKey, String reason) {}

  /// Returns null if the repository can be opened.
  ///
  /// @param hasBackups whether the schedule has stored a backup
  public @Nullable Failure check(BackupSchedule schedule, boolean hasBackups) {
    try (BackupStorage storage = open(schedule.location())) {
      if (hasBackups && storage.list(RepositoryLayout.MANIFESTS).isEmpty()) {
        return new Failure(false, schedule.location() + " does not contain the scheduled backups");
      }
      return unlock(storage, schedule.keyFile());
    } catch (IOException | RuntimeException | LinkageError e) {
      return new Failure(false, BackupScheduleRun.describe(e));
    }
  }

  private static BackupStorage open(String location) throws IOException {
    if (!BackupManifestStore.isS3(location)) {
      DirectoryBackupStorage.requireRepository(Path.of(location));
      if (!Files.isWritable(Path.of(location, RepositoryLayout.MANIFESTS))) {
        throw new IOException(location + " is not writable");
      }
    }
    return BackupManifestStore.openStorage(location, Access.ARCHIVE, _ -> {});
  }

  /// Key derivation is expensive, so a successful one is repeated only after a change.
  private @Nullable Failure unlock(BackupStorage storage, String keyFile) throws IOException {
    try {
      RepositorySecret secret =
          keyFile.isEmpty() ? null : RepositorySecret.ofFile(Path.of(keyFile));
      List<String> keyFiles = RepositoryKeyRing.files(storage);
      if (secret == null
          || !secret.hasValueOf(verifiedSecret)
          || !keyFiles.equals(verifiedKeyFiles)) {
        var _ = EncryptedStorage.open(storage, Access.READ, secret);
        verifiedSecret = secret;
        verifiedKeyFiles = keyFiles;
      }
      return null;
    } catch (BackupException e) {
      return new Failure(true, BackupScheduleRun.describe(e));
    }
  }
}
