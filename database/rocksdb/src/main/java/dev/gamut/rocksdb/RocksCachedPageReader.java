package dev.gamut.rocksdb;

import dev.gamut.base.Bytes;
import dev.gamut.io.Clock;
import dev.gamut.storage.Store.Page;
import dev.gamut.storage.Store.Range;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.rocksdb.DirectSlice;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/// Reads pages on the loop, from memory only. RocksDB is given the key at which a scan ends, so
/// that it neither reads a block nor skips tombstones beyond it. One native slice is reused for
/// every range, because allocating one costs as much as a small scan.
final class RocksCachedPageReader implements AutoCloseable {
  /// Longer ends, which no key of ours has, are only compared here.
  private static final int END_LENGTH_MAX = 4096;

  private static final long PAGE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

  private final RocksDB database;
  private final Clock clock;
  private final ReadOptions bounded = new ReadOptions();
  private final ReadOptions boundedBelow = new ReadOptions();
  private final ReadOptions unbounded = new ReadOptions();
  private final ByteBuffer end = ByteBuffer.allocateDirect(END_LENGTH_MAX);
  private final DirectSlice endSlice = new DirectSlice(end, END_LENGTH_MAX);

  RocksCachedPageReader(RocksDB database, Clock clock) {
    this.database = database;
    this.clock = clock;
    RocksTuning.readInMemory(bounded);
    RocksTuning.readInMemory(unbounded);
    RocksTuning.readInMemory(boundedBelow);
    bounded.setIterateUpperBound(endSlice);
    boundedBelow.setIterateLowerBound(endSlice);
  }

  /// Returns the page, or null if it needs the disk or too much of the loop's time.
  @Nullable Page read(Range range) throws RocksDBException {
    try (RocksIterator iterator = database.newIterator(optionsFor(range))) {
      return new RocksPageCursor(iterator, range, clock)
          .advance(clock.monotonicNanos() + PAGE_NANOS_MAX);
    } catch (RocksDBException e) {
      if (RocksErrors.isIncomplete(e)) {
        return null;
      }
      throw e;
    }
  }

  private ReadOptions optionsFor(Range range) {
    Bytes to = range.isDescending() ? range.from() : range.to();
    if (to == null || to.length() > END_LENGTH_MAX) {
      return unbounded;
    }
    end.put(0, to.array(), to.offset(), to.length());
    endSlice.setLength(to.length());
    return range.isDescending() ? boundedBelow : bounded;
  }

  @Override
  public void close() {
    bounded.close();
    boundedBelow.close();
    unbounded.close();
    endSlice.close();
  }
}
