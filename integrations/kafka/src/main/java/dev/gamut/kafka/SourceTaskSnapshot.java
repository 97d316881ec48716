package dev.gamut.kafka;

import dev.gamut.client.Gamut;
import dev.gamut.client.Snapshot;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The snapshot that the partition readers of one task share. Thread-safe.
final class SourceTaskSnapshot implements AutoCloseable {
  /// Each reader holds a page of up to 1 MiB, so their number bounds the memory of a task.
  private static final int ACTIVE_READERS_MAX = 8;

  private final Semaphore turns = new Semaphore(ACTIVE_READERS_MAX);
  private final Gamut gamut;
  private final String table;

  // A monitor would pin the carrier threads on Java 21.
  private final ReentrantLock lock = new ReentrantLock();
  private int readers;
  private @Nullable Snapshot current;

  /// @param readers how many readers will call [#release]
  SourceTaskSnapshot(Gamut gamut, String table, int readers) {
    this.gamut = gamut;
    this.table = table;
    this.readers = readers;
  }

  /// Waits until fewer than [#ACTIVE_READERS_MAX] others are reading, and then runs a reader.
  void inTurn(SourceRecordQueue.Reader reader) throws InterruptedException {
    turns.acquire();
    try {
      reader.run();
    } finally {
      turns.release();
    }
  }

  /// Returns the current snapshot, or takes a new one.
  Snapshot get() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      current = current == null ? gamut.snapshot(table) : current;
      return current;
    } finally {
      lock.unlock();
    }
  }

  /// Gives up a snapshot that could not be read. Other readers then resume in the next one.
  void discard(@Nullable Snapshot failed) {
    lock.lock();
    try {
      if (current != null && current.equals(failed)) {
        current.close();
        current = null;
      }
    } finally {
      lock.unlock();
    }
  }

  /// Closes the snapshot once no reader needs it.
  void release() {
    lock.lock();
    try {
      if (--readers == 0) {
        discard(current);
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    discardCurrent();
  }

  /// Lets the nodes free the data of the current snapshot. Its readers resume in the next one.
  void discardCurrent() {
    lock.lock();
    try {
      discard(current);
    } finally {
      lock.unlock();
    }
  }
}
