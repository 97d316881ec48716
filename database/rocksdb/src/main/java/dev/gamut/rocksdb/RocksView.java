package dev.gamut.rocksdb;

import static dev.gamut.base.Invariant.check;

import dev.gamut.base.Bytes;
import dev.gamut.storage.Store.Caller;
import dev.gamut.storage.Store.Page;
import dev.gamut.storage.Store.Range;
import dev.gamut.storage.Store.View;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.Snapshot;

/// A RocksDB snapshot. Its pages do not fill the block cache, because a view reads each block once.
/// Closing the view drops its queued pages, and releases the snapshot after the running ones.
final class RocksView implements View {
  private final RocksDB database;
  private final RocksScanQueue scans;
  private final Consumer<RocksView> onReleased;
  private final Snapshot snapshot;
  private final long sequence;
  private boolean closed;

  /// Accessed on the scan thread, or when the store closes.
  private boolean released;

  RocksView(RocksDB database, RocksScanQueue scans, Consumer<RocksView> onReleased) {
    this.database = database;
    this.scans = scans;
    this.onReleased = onReleased;
    snapshot = database.getSnapshot();
    sequence = snapshot.getSequenceNumber();
  }

  @Override
  public void scan(Range range, Caller caller, Consumer<Page> answer) {
    read(range, null, caller, answer);
  }

  @Override
  public void getAll(List<Bytes> keys, int bytesMax, Consumer<Page> answer) {
    read(new Range(Bytes.EMPTY, null, Integer.MAX_VALUE, bytesMax), keys, Caller.PATIENT, answer);
  }

  private void read(Range range, @Nullable List<Bytes> keys, Caller caller, Consumer<Page> answer) {
    check(!closed, "scan of a closed view");
    Caller whileOpen =
        new Caller() {
          @Override
          public boolean isWaiting() {
            return !closed && caller.isWaiting();
          }

          @Override
          public void dropped() {
            if (!closed) {
              caller.dropped();
            }
          }
        };
    Consumer<Page> answerIfOpen =
        page -> {
          if (!closed) {
            answer.accept(page);
          }
        };
    scans.add(new RocksScanQueue.Request(range, snapshot, false, whileOpen, answerIfOpen, keys));
  }

  @Override
  public void scan(Range range, Consumer<Page> answer) {
    scan(range, Caller.PATIENT, answer);
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      scans.afterRunningSlices(this::release, () -> onReleased.accept(this));
    }
  }

  /// It shows what was written up to this one of RocksDB.
  long sequence() {
    return sequence;
  }

  boolean isClosed() {
    return closed;
  }

  void release() {
    if (!released) {
      released = true;
      database.releaseSnapshot(snapshot);
    }
  }
}
