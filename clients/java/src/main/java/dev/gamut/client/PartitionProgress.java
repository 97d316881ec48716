package dev.gamut.client;

import dev.gamut.model.ChangePosition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/// How far a consumer has handled the changes of one partition, and how much of that is saved. The
/// partition's thread advances it; any thread may save it.
final class PartitionProgress {
  private static final long SAVE_INTERVAL_NANOS = 500_000_000L;

  private final Scheduler scheduler;
  private final Predicate<ChangePosition> store;

  /// Keeps an older position from overwriting a newer one.
  private final ReentrantLock saving = new ReentrantLock();

  private volatile ChangePosition handled;
  private volatile ChangePosition saved;
  private volatile long savedNanos;

  /// @param store writes a position, and returns whether the write was applied
  PartitionProgress(Scheduler scheduler, ChangePosition start, Predicate<ChangePosition> store) {
    this.scheduler = scheduler;
    this.store = store;
    savedNanos = scheduler.nanoTime();
    handled = start;
    saved = start;
  }

  /// Returns whether the position is still `start` or `now`, whose meaning changes with time.
  boolean isSymbolic() {
    return saved.kind() != ChangePosition.Kind.OF_TABLE;
  }

  void advanceTo(ChangePosition position) {
    handled = position;
  }

  boolean isSaveDue() {
    return scheduler.nanoTime() - savedNanos > SAVE_INTERVAL_NANOS;
  }

  /// Saves the position if it has changed.
  ///
  /// @return false if the write was not applied, or another thread is saving
  boolean trySave() {
    if (!saving.tryLock()) {
      return false;
    }
    try {
      ChangePosition position = handled;
      if (position.kind() != ChangePosition.Kind.OF_TABLE || position.equals(saved)) {
        return true;
      }
      if (!store.test(position)) {
        return false;
      }
      saved = position;
      savedNanos = scheduler.nanoTime();
      return true;
    } finally {
      saving.unlock();
    }
  }
}
