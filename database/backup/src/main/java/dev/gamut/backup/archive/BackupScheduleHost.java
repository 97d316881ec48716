package dev.gamut.backup.archive;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.BackupPlatform;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.storage.BackupStorage.Access;
import dev.gamut.backup.storage.DirectoryBackupStorage;
import dev.gamut.backup.storage.RepositorySecret;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.Priority;
import java.io.IOException;
import java.nio.file.Path;

/// The node that runs a backup schedule. Thread-safe.
public interface BackupScheduleHost {
  /// Returns the node's name.
  String name();

  default BackupPlatform platform() {
    return BackupPlatform.SYSTEM;
  }

  /// Opens the repository of a schedule. Reads the key file each time, so that it can be replaced
  /// without a restart.
  ///
  /// @param mustExist prevents a new repository below an empty mount point, which would be lost
  ///   with the node
  default BackupManifestStore openRepository(
      BackupSchedule schedule, Access access, boolean mustExist) throws IOException {
    if (mustExist && !BackupManifestStore.isS3(schedule.location())) {
      DirectoryBackupStorage.requireRepository(Path.of(schedule.location()));
    }
    RepositorySecret secret =
        schedule.keyFile().isEmpty() ? null : RepositorySecret.ofFile(Path.of(schedule.keyFile()));
    return BackupManifestStore.open(schedule.location(), access, secret, _ -> {});
  }

  /// Opens a connection with all privileges. The caller closes it.
  ClusterClient connect(Priority priority);

  /// Returns whether the node still holds the lock, and the schedule has not been replaced.
  boolean isCurrent();

  /// Returns milliseconds since 1970 by the clocks of most nodes, even if this node's is wrong.
  long millis();

  /// Logs a [dev.gamut.base.LogLine].
  void info(String line);

  /// Logs a [dev.gamut.base.LogLine] about a failure.
  void warn(String line);

  default void requireCurrent() {
    if (!isCurrent()) {
      throw BackupException.unavailable("this node no longer runs the backup schedule", "");
    }
  }
}
