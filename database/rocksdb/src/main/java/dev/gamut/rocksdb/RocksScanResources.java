package dev.gamut.rocksdb;

import dev.gamut.base.Bytes;
import dev.gamut.io.Clock;
import dev.gamut.rocksdb.RepairLostKeys.Span;
import dev.gamut.storage.Store.Page;
import dev.gamut.storage.Store.Range;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/// The native resources of one page that is being read on the scan thread.
final class RocksScanResources implements TimeSlicedPageRead {
  /// Tombstones and old versions that one slice skips in a row: a few milliseconds of work.
  static final int SKIPPED_ENTRIES_MAX = 10_000;

  private final ReadOptions options = new ReadOptions();
  private final @Nullable Slice start;
  private final @Nullable Slice end;
  private final RocksIterator iterator;
  private final RocksPageCursor cursor;
  private @Nullable Span skipped;

  /// @param snapshot null for the latest state
  RocksScanResources(
      RocksDB database, Range range, @Nullable Snapshot snapshot, boolean fillCache, Clock clock) {
    options.setSnapshot(snapshot).setFillCache(fillCache);
    options.setMaxSkippableInternalKeys(SKIPPED_ENTRIES_MAX);
    Bytes to = range.to();
    end = to == null ? null : new Slice(to.toByteArray());
    if (end != null) {
      options.setIterateUpperBound(end);
    }
    start = range.isDescending() ? new Slice(range.from().toByteArray()) : null;
    if (start != null) {
      options.setIterateLowerBound(start);
    }
    iterator = database.newIterator(options);
    cursor = new RocksPageCursor(iterator, range, clock);
  }

  @Override
  public @Nullable Page advance(long untilNanos) throws RocksDBException {
    skipped = null;
    try {
      return cursor.advance(untilNanos);
    } catch (RocksDBException e) {
      if (!RocksErrors.isIncomplete(e)) {
        throw e;
      }
      skipped = cursor.resumeAfterSkipLimit();
      return null;
    }
  }

  /// Returns the span without live keys in which the last slice reached its limit, if it did.
  @Nullable Span skipped() {
    return skipped;
  }

  @Override
  public void close() {
    iterator.close();
    options.close();
    if (start != null) {
      start.close();
    }
    if (end != null) {
      end.close();
    }
  }
}
