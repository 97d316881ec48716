package dev.gamut.rocksdb;

import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.CompactionJobInfo;
import org.rocksdb.FlushJobInfo;
import org.rocksdb.RocksDB;
import org.rocksdb.Status;
import org.rocksdb.WriteStallInfo;

/// Passes on the events that RocksDB tells from its own threads. It hears only of what happens
/// rarely.
///
/// It does not hear of background errors: the Java binding knows only four of the reasons, and not
/// those of a database without a log, for which it throws in RocksDB's thread. Errors show at the
/// next write or flush.
final class RocksEvents extends AbstractEventListener {
  /// Told on its own loop, because RocksDB's threads must not be kept. What they tell before the
  /// store is there may be dropped: no flush is awaited yet, and an error shows again at the first
  /// write.
  volatile @Nullable RocksStore store;

  RocksEvents() {
    super(
        EnabledEventCallback.ON_FLUSH_BEGIN,
        EnabledEventCallback.ON_FLUSH_COMPLETED,
        EnabledEventCallback.ON_COMPACTION_BEGIN,
        EnabledEventCallback.ON_STALL_CONDITIONS_CHANGED,
        EnabledEventCallback.ON_ERROR_RECOVERY_COMPLETED);
  }

  /// RocksDB's threads look for classes where the program was started from, and nowhere else: under
  /// the class loader of a container every event would be lost, and no flush ever be heard of.
  static void checkReachable() throws StoreUnusableException {
    ClassLoader loader = ClassLoader.getSystemClassLoader();
    try {
      if (Class.forName(FlushJobInfo.class.getName(), false, loader) == FlushJobInfo.class) {
        return;
      }
    } catch (ClassNotFoundException e) {
      // Told below.
    }
    throw new StoreUnusableException(
        "RocksDB was loaded by a separate class loader ("
            + FlushJobInfo.class.getClassLoader()
            + "), where its native threads cannot find it: put it on the application's class path");
  }

  private void tell(Consumer<RocksStore> event) {
    RocksStore receiver = store;
    if (receiver != null) {
      receiver.later(() -> event.accept(receiver));
    }
  }

  /// Runs on RocksDB's thread, because it must finish before the flush does.
  @Override
  public void onFlushBegin(RocksDB database, FlushJobInfo info) {
    RocksStore receiver = store;
    if (receiver != null) {
      receiver.reclaimer().beforeFlush();
    }
  }

  /// Waits while files are dropped. RocksDB has marked the input files, and has released its mutex.
  @Override
  @SuppressWarnings("LockNotBeforeTry") // Nothing runs under the lock.
  public void onCompactionBegin(RocksDB database, CompactionJobInfo info) {
    RocksStore receiver = store;
    if (receiver != null) {
      Lock gate = receiver.reclaimer().compactionGate();
      gate.lock();
      gate.unlock();
    }
    CompactionPriority.applyToCurrentThread();
  }

  /// RocksDB flushes memtables in the order in which they were written and installs the results in
  /// that order, and tells after the manifest that names the new table is on disk.
  @Override
  public void onFlushCompleted(RocksDB database, FlushJobInfo info) {
    long upTo = info.getLargestSeqno();
    tell(receiver -> receiver.onFlushed(upTo));
  }

  @Override
  public void onStallConditionsChanged(WriteStallInfo info) {
    tell(RocksStore::tellWhenWritable);
  }

  /// There is room on the disk again.
  @Override
  public void onErrorRecoveryCompleted(Status status) {
    tell(RocksStore::proceed);
  }
}
