package dev.gamut.client;

import static java.util.Objects.requireNonNullElse;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Key;
import java.util.LinkedHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// How far a consumer has handled the changes of one partition, and how much of that is saved. The
/// partition's thread advances it; any thread may save it.
final class ConsumerPartitionProgress {
  private static final Limit SAVE_INTERVAL_NANOS =
      new Limit("client.consumer-save-nanos", 500_000_000L, 20_000_000, 100_000_000);
  private static final int DEFERRED_COUNT_MAX = 10_000;

  private final BlockingApiScheduler scheduler;
  private final Predicate<ChangePosition> store;

  /// Keeps an older position from overwriting a newer one.
  private final ReentrantLock saving = new ReentrantLock();

  /// For each key with unhandled siblings, the position before them, oldest first.
  private final LinkedHashMap<Key, ChangePosition> deferred = new LinkedHashMap<>();

  /// The position before the first change that did not fit into [#deferred].
  private @Nullable ChangePosition overflow;

  private volatile ChangePosition handled;
  private volatile ChangePosition saved;
  private volatile long savedNanos;

  /// @param store writes a position, and returns whether the write was applied
  ConsumerPartitionProgress(
      BlockingApiScheduler scheduler, ChangePosition start, Predicate<ChangePosition> store) {
    this.scheduler = scheduler;
    this.store = store;
    savedNanos = scheduler.nanoTime();
    handled = start;
    saved = start;
  }

  /// Returns whether the position before a change must be saved before the change is handled. The
  /// meaning of `start` and `now` changes with time.
  boolean mustSave() {
    return saved.kind() != ChangePosition.Kind.OF_TABLE;
  }

  /// Advances the position, but not beyond a deferred change.
  void advanceTo(ChangePosition position) {
    handled =
        deferred.isEmpty()
            ? requireNonNullElse(overflow, position)
            : deferred.firstEntry().getValue();
  }

  /// Keeps a change that the handler could not process for the partition's next owner.
  void defer(Key key, ChangePosition before) {
    resolve(key);
    if (overflow == null && deferred.size() < DEFERRED_COUNT_MAX) {
      deferred.put(key, before);
    } else if (overflow == null) {
      overflow = before;
    }
  }

  /// Records that a later change of a key has replaced its deferred one.
  void resolve(Key key) {
    deferred.remove(key);
  }

  boolean isSaveDue() {
    return SAVE_INTERVAL_NANOS.isExceededBy(scheduler.nanoTime() - savedNanos);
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
