package dev.gamut.rocksdb;

import dev.gamut.base.Bytes;
import java.util.List;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/// Reads the figures that RocksDB has of itself by name.
final class RocksProperties {
  private RocksProperties() {}

  static long number(RocksDB database, String name) {
    try {
      return database.getLongProperty(name);
    } catch (RocksDBException e) {
      throw unknown(name, e);
    }
  }

  /// Some numbers it gives only as text.
  static long spelled(RocksDB database, String name) {
    try {
      return Long.parseLong(database.getProperty(name));
    } catch (RocksDBException | NumberFormatException e) {
      throw unknown(name, e);
    }
  }

  /// Returns the size of each level, rounded to mebibytes.
  static long[] levelBytes(RocksDB database) {
    String name = "rocksdb.levelstats";
    try {
      // Two header lines, and then the level, its files and its size on each line.
      return database
          .getProperty(name)
          .lines()
          .skip(2)
          .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)) << 20)
          .toArray();
    } catch (RocksDBException | NumberFormatException e) {
      throw unknown(name, e);
    }
  }

  private static IllegalStateException unknown(String name, Exception cause) {
    return new IllegalStateException("RocksDB does not know its property " + name, cause);
  }

  /// Of the tables that the newest version needs, and of what is not in a table yet.
  static long sizeBytes(RocksDB database) {
    return number(database, "rocksdb.live-sst-files-size")
        + number(database, "rocksdb.cur-size-all-mem-tables");
  }

  /// The same of the keys in [from, to), by the indexes of the tables.
  static long sizeBytes(RocksDB database, Bytes from, Bytes to) {
    try (Slice start = new Slice(from.toByteArray());
        Slice limit = new Slice(to.toByteArray())) {
      return database
          .getApproximateSizes(
              List.of(new Range(start, limit)),
              SizeApproximationFlag.INCLUDE_FILES,
              SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
    }
  }

  static StoreMetrics metrics(
      RocksDB database, long flushes, RocksReader reads, DiskSpaceReclaimer reclaimer) {
    return new StoreMetrics(
        number(database, "rocksdb.total-sst-files-size"),
        number(database, "rocksdb.live-sst-files-size"),
        number(database, "rocksdb.size-all-mem-tables"),
        number(database, "rocksdb.estimate-pending-compaction-bytes"),
        spelled(database, "rocksdb.num-files-at-level0"),
        number(database, "rocksdb.estimate-num-keys"),
        number(database, "rocksdb.block-cache-usage"),
        number(database, "rocksdb.block-cache-capacity"),
        number(database, "rocksdb.num-running-flushes"),
        number(database, "rocksdb.num-running-compactions"),
        number(database, "rocksdb.background-errors"),
        flushes,
        number(database, "rocksdb.is-write-stopped") != 0,
        reads.gets().metrics(),
        reads.scans().metrics(),
        reclaimer.metrics());
  }
}
