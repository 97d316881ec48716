package dev.gamut.rocksdb;

import dev.gamut.io.Loop;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;

/// The tasks that wait for the end of a write stall. They run when RocksDB reports the end of the
/// stall; it is also polled in case that report is missed. Used on the loop.
final class StalledWrites {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final RocksDB database;
  private final StoreHealth health;
  private final StoreLoop tasks;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private Loop.@Nullable Timer timer;

  StalledWrites(RocksDB database, StoreHealth health, StoreLoop tasks) {
    this.database = database;
    this.health = health;
    this.tasks = tasks;
  }

  void onWritable(Runnable task) {
    waiting.add(task);
    resumeIfWritable();
  }

  /// Schedules the waiting tasks if RocksDB accepts writes, and otherwise polls again later.
  void resumeIfWritable() {
    cancelTimer();
    if (waiting.isEmpty()) {
      return;
    }
    health.checkBackgroundErrors();
    if (health.isFailed()) {
      return;
    }
    if (RocksProperties.number(database, "rocksdb.is-write-stopped") != 0
        || health.isStoppedByFullDisk()) {
      timer = tasks.scheduleIn(POLL_NANOS, this::resumeIfWritable);
      return;
    }
    while (!waiting.isEmpty()) {
      tasks.later(waiting.remove());
    }
  }

  void cancelTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}
