package dev.gamut.node.strategy.transaction;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;

/// Delays the writes to a partition from a snapshot's first request until the partition's view is
/// open, so that views that are opened at different times are consistent.
///
/// A snapshot pauses all of its partitions before it opens any view, so each write in a view
/// arrived before the last pause started. The writes that precede such a write had been
/// acknowledged by then, so they are in their partitions' views too.
///
/// A write waits only for the pauses that started before it arrived, so overlapping snapshots
/// cannot starve it. Admission control bounds the waiting writes.
final class WritePause {
  /// For each snapshot that pauses writes, by snapshot ID, how many writes had arrived when its
  /// pause started. Later writes are delayed.
  private final Map<Long, Long> pauses = new TreeMap<>();

  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private long arrived;

  /// Starts to delay writes for a snapshot. Returns the number of writes that have arrived so far,
  /// to pass to [#hasAdmittedSince].
  long start(long snapshotId) {
    pauses.put(snapshotId, arrived);
    return arrived;
  }

  /// Runs a write now or, if snapshots are delaying writes, once those that are delaying them at
  /// this moment have opened their views.
  void admit(Runnable write) {
    arrived++;
    if (pauses.isEmpty() && waiting.isEmpty()) {
      write.run();
    } else {
      waiting.add(write);
    }
  }

  /// Returns whether any write that arrived after a pause started has since been run. `mark` is the
  /// value that `start` returned for that pause.
  boolean hasAdmittedSince(long mark) {
    return admitted() > mark;
  }

  private long admitted() {
    return arrived - waiting.size();
  }

  void end(long snapshotId) {
    pauses.remove(snapshotId);
    while (!waiting.isEmpty() && pauses.values().stream().allMatch(first -> admitted() < first)) {
      waiting.remove().run();
    }
  }
}
