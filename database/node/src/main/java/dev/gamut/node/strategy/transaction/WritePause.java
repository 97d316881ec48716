package dev.gamut.node.strategy.transaction;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;

/// Delays the writes to a partition from a snapshot's hold until its view is open.
///
/// Every hold precedes every view, so each write in any view arrived before the last hold. All
/// writes that precede it were acknowledged by then, and are in their views too.
///
/// A write waits only for the pauses that started before it arrived, so overlapping snapshots
/// cannot starve it. Admission control bounds the waiting writes.
final class WritePause {
  /// For each snapshot that pauses writes, the number of the first write that it delays.
  private final Map<Long, Long> pauses = new TreeMap<>();

  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private long arrived;

  /// Starts a pause, and returns its mark for [#hasAdmittedSince].
  long start(long snapshotId) {
    pauses.put(snapshotId, arrived);
    return arrived;
  }

  /// Runs a write now, or when the current pauses have ended.
  void admit(Runnable write) {
    arrived++;
    if (pauses.isEmpty() && waiting.isEmpty()) {
      write.run();
    } else {
      waiting.add(write);
    }
  }

  /// Returns whether a write has run that arrived after a pause started.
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
