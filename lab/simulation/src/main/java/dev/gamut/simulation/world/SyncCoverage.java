package dev.gamut.simulation.world;

import dev.gamut.base.Invariant;
import java.util.Set;
import java.util.TreeSet;

/// Checks that a job which syncs a file also syncs every other file that its thread has written.
/// The journal acknowledges all earlier writes after such a job. A file that it skips would
/// otherwise be noticed only if the power failed before the file's entries were compacted.
final class SyncCoverage {
  private final Set<String> unsynced = new TreeSet<>();
  private boolean hasSynced;

  void written(String file) {
    unsynced.add(file);
  }

  void syncing(String file) {
    unsynced.remove(file);
    hasSynced = true;
  }

  void closed(String file) {
    unsynced.remove(file);
  }

  /// After a failed sync or job, nothing is acknowledged.
  void reset() {
    unsynced.clear();
    hasSynced = false;
  }

  void jobEnded() {
    Invariant.check(
        !hasSynced || unsynced.isEmpty(),
        "sync precondition: a job syncs some files, but not %s",
        unsynced);
    hasSynced = false;
  }
}
