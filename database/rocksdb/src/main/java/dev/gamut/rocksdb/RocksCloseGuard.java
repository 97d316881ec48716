package dev.gamut.rocksdb;

import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/// Prevents a store from being closed while a background thread uses its native objects. The loop
/// takes the lock only to close the store.
final class RocksCloseGuard {
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
  private boolean closed;

  /// Returns the result of `job`, or `ifClosed` without running it if the store is closed.
  <T> T use(Supplier<T> job, T ifClosed) {
    lock.readLock().lock();
    try {
      return closed ? ifClosed : job.get();
    } finally {
      lock.readLock().unlock();
    }
  }

  /// Runs `job` unless the store is closed.
  void run(Runnable job) {
    lock.readLock().lock();
    try {
      if (!closed) {
        job.run();
      }
    } finally {
      lock.readLock().unlock();
    }
  }

  /// Waits for the running jobs, rejects all later ones, and runs `release`.
  void close(Runnable release) {
    lock.writeLock().lock();
    try {
      closed = true;
      release.run();
    } finally {
      lock.writeLock().unlock();
    }
  }
}
