package dev.gamut.rocksdb;

import dev.gamut.io.Loop;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// Starts flushes and tracks which writes are durable. A batch has the RocksDB sequence number of
/// its last change, and is durable once RocksDB reports a flush of that sequence number or a later
/// one. Used on the loop.
final class RocksFlushTracker {
  private static final long ERROR_POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Waiter(long sequence, Runnable task) {}

  private final RocksDB database;
  private final FlushOptions options;
  private final StoreHealth health;
  private final StalledWrites stalled;
  private final StoreLoop tasks;
  private final ArrayDeque<Waiter> waiting = new ArrayDeque<>();
  private Loop.@Nullable Timer timer;
  private long writtenSequence;
  private long requestedSequence;
  private long flushedSequence;
  private long count;
  private boolean deferred;

  RocksFlushTracker(
      RocksDB database,
      FlushOptions options,
      StoreHealth health,
      StalledWrites stalled,
      StoreLoop tasks) {
    this.database = database;
    this.options = options;
    this.health = health;
    this.stalled = stalled;
    this.tasks = tasks;
    writtenSequence = database.getLatestSequenceNumber();
    flushedSequence = writtenSequence;
  }

  /// Records a write, and returns the highest sequence number written.
  long written(long sequence) {
    writtenSequence = Math.max(writtenSequence, sequence);
    return writtenSequence;
  }

  long flushedSequence() {
    return flushedSequence;
  }

  /// Returns the number of flushes since the store was opened.
  long count() {
    return count;
  }

  void flush() {
    requestedSequence = writtenSequence;
    startRequested();
  }

  /// Each flush seals a memtable, however small, and RocksDB stops writes when all are sealed. A
  /// request therefore waits for the flush in progress.
  private void startRequested() {
    if (flushedSequence >= requestedSequence) {
      return;
    }
    if (health.isStoppedByFullDisk()) {
      flushAfterStall();
      return;
    }
    if (RocksProperties.number(database, "rocksdb.num-immutable-mem-table") > 0) {
      return;
    }
    try {
      database.flush(options);
    } catch (RocksDBException e) {
      if (RocksErrors.has(e, Status.Code.TryAgain)) {
        flushAfterStall();
      } else {
        health.failed(e, "flush");
      }
    }
  }

  /// RocksDB starts no requested flush while writes are stopped. After a full disk, a request would
  /// also prevent recovery: RocksDB recovers only when no flush is scheduled, and waits a second
  /// after each one that fails.
  private void flushAfterStall() {
    if (!deferred) {
      deferred = true;
      stalled.onWritable(
          () -> {
            deferred = false;
            startRequested();
          });
    }
  }

  void flush(Runnable task) {
    flush();
    if (flushedSequence >= writtenSequence) {
      tasks.later(task);
    } else {
      waiting.add(new Waiter(writtenSequence, task));
      pollForErrors();
    }
  }

  /// While a flush is awaited, periodically checks whether an error has stopped it.
  private void pollForErrors() {
    if (timer == null && !waiting.isEmpty() && !health.isFailed()) {
      timer =
          tasks.scheduleIn(
              ERROR_POLL_NANOS,
              () -> {
                timer = null;
                health.checkBackgroundErrors();
                pollForErrors();
              });
    }
  }

  void completed(long upTo) {
    count++;
    flushedSequence = Math.max(flushedSequence, upTo);
    while (!waiting.isEmpty() && waiting.element().sequence() <= flushedSequence) {
      tasks.later(waiting.remove().task());
    }
    startRequested();
  }

  /// Restarts a requested flush after RocksDB has recovered from an error.
  void resume() {
    startRequested();
    pollForErrors();
  }

  void cancelTimer() {
    if (timer != null) {
      timer.cancel();
    }
  }
}
