package dev.gamut.rocksdb;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;

/// Runs a store's tasks on its event loop, and discards them once the store is closed.
final class StoreLoop {
  private final Loop loop;
  private final Clock clock;
  private boolean closed;

  StoreLoop(Loop loop, Clock clock) {
    this.loop = loop;
    this.clock = clock;
  }

  /// Runs the task in a later turn. May be called from any thread.
  void later(Runnable task) {
    loop.post(() -> runIfOpen(task));
  }

  @CanIgnoreReturnValue
  Loop.Timer scheduleIn(long nanos, Runnable task) {
    return loop.schedule(clock.monotonicNanos() + nanos, () -> runIfOpen(task));
  }

  private void runIfOpen(Runnable task) {
    if (!closed) {
      task.run();
    }
  }

  boolean isClosed() {
    return closed;
  }

  void close() {
    closed = true;
  }
}
