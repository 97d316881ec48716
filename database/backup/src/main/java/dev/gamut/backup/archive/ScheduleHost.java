package dev.gamut.backup.archive;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.ClusterClient;
import dev.gamut.model.Priority;

/// The node that runs a backup schedule. Thread-safe.
public interface ScheduleHost {
  /// Returns the node's name.
  String name();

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
