package dev.gamut.rocksdb;

import dev.gamut.storage.Store.Page;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/// A page that the scan thread reads in time slices.
interface TimeSlicedPageRead extends AutoCloseable {
  /// Reads one slice. Returns the page, or null if another slice is needed.
  @Nullable Page advance(long untilNanos) throws RocksDBException;

  @Override
  void close();
}
