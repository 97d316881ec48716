package dev.gamut.kafka;

import dev.gamut.client.GamutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/// Passes records from the readers to the task's thread, with a bound on their size. Thread-safe.
///
/// Records that are added together are taken together. Kafka Connect commits a transaction only
/// between polls, so it never commits at a point from which a change feed cannot resume exactly.
final class SourceRecordQueue {
  private static final long BYTES_MAX = 2 << 20;
  private static final int RECORD_OVERHEAD_BYTES = 500;
  private static final Duration POLL_INTERVAL_MAX = Duration.ofMinutes(1);

  private final LongSupplier clockNanos;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private List<SourceRecord> records = new ArrayList<>();
  private long bytes;
  private @Nullable Throwable failure;
  private volatile long polledNanos;

  interface Reader {
    void run() throws InterruptedException;
  }

  SourceRecordQueue(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
    polledNanos = clockNanos.getAsLong();
  }

  /// Returns whether Kafka Connect has stopped polling, as it does when the connector is paused or
  /// Kafka is unavailable. A task is not notified of either.
  boolean isStalled() {
    return clockNanos.getAsLong() - polledNanos > POLL_INTERVAL_MAX.toNanos();
  }

  /// @param valueBytes the size of the values in the records
  void add(List<SourceRecord> group, long valueBytes) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (bytes >= BYTES_MAX) {
        changed.await();
      }
      records.addAll(group);
      bytes += valueBytes + (long) group.size() * RECORD_OVERHEAD_BYTES;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Returns all records, or none after the wait.
  ///
  /// @throws ConnectException if a reader has failed
  List<SourceRecord> take(Duration wait) throws InterruptedException {
    polledNanos = clockNanos.getAsLong();
    lock.lockInterruptibly();
    try {
      for (long nanos = wait.toNanos(); records.isEmpty() && nanos > 0; ) {
        nanos = changed.awaitNanos(nanos);
      }
      if (failure != null) {
        throw new ConnectException(failure.getMessage(), failure);
      }
      List<SourceRecord> taken = records;
      records = new ArrayList<>();
      bytes = 0;
      changed.signalAll();
      return taken;
    } finally {
      lock.unlock();
    }
  }

  /// Runs a reader until it ends or is interrupted. If it fails, the task fails at its next poll.
  void reportFailureOf(Reader reader) {
    try {
      reader.run();
    } catch (InterruptedException | GamutException.InterruptedCallException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /// Makes the task fail at its next poll.
  void fail(Throwable cause) {
    lock.lock();
    try {
      failure = failure == null ? cause : failure;
    } finally {
      lock.unlock();
    }
  }
}
