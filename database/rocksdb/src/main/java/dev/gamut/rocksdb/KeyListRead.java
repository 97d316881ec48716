package dev.gamut.rocksdb;

import dev.gamut.base.Bytes;
import dev.gamut.io.Clock;
import dev.gamut.storage.ScanPageBuilder;
import dev.gamut.storage.Store.Page;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/// Reads a list of keys from a snapshot, on the scan thread.
final class KeyListRead implements TimeSlicedPageRead {
  private final ReadOptions options = new ReadOptions();
  private final RocksDB database;
  private final List<Bytes> keys;
  private final ScanPageBuilder page;
  private final Clock clock;
  private int next;

  KeyListRead(RocksDB database, List<Bytes> keys, int bytesMax, Snapshot snapshot, Clock clock) {
    options.setSnapshot(snapshot).setFillCache(false);
    this.database = database;
    this.keys = keys;
    this.page = new ScanPageBuilder(bytesMax);
    this.clock = clock;
  }

  @Override
  public @Nullable Page advance(long untilNanos) throws RocksDBException {
    while (next < keys.size()) {
      Bytes key = keys.get(next++);
      byte[] value = database.get(options, key.array(), key.offset(), key.length());
      if (value != null) {
        if (!page.fits(key.length() + value.length)) {
          return page.upTo(key);
        }
        page.add(key, Bytes.wrap(value));
      }
      if (clock.monotonicNanos() - untilNanos > 0) {
        return null;
      }
    }
    return page.last();
  }

  @Override
  public void close() {
    options.close();
  }
}
