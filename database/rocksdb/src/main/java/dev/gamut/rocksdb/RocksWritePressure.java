package dev.gamut.rocksdb;

import static dev.gamut.rocksdb.RocksTuning.BASE_LEVEL_MEMTABLES;
import static dev.gamut.rocksdb.RocksTuning.LEVELS;
import static dev.gamut.rocksdb.RocksTuning.LEVEL_0_FILES_STOP;

import java.util.function.LongSupplier;
import org.rocksdb.RocksDB;

/// Measures how close RocksDB is to a write stall; see [dev.gamut.storage.Store#pressure]. The
/// pressure is the highest of five terms:
///
///     level 0     the number of files, up to the one at which RocksDB stops writes
///     debt        the data that the next compaction of level 0 must rewrite beyond the usual
///     pending     the compaction work in all levels, from half of what stops writes
///     memtables   the unflushed data, up to the capacity of all memtables
///     stall       the duration of a stall, whatever its cause
///
/// Without the debt term, RocksDB would compact level 0 again and again while the base level grows
/// without bound. Each such compaction rewrites the whole base level, so each takes longer.
///
/// Used on the loop.
final class RocksWritePressure {
  /// Above the compaction trigger, so that a store that keeps up has no pressure.
  private static final int LEVEL_0_FILES_ONSET = 16;

  /// Debt and full memtables slow writes down, but do not make the store count as stalled.
  private static final double SLOWDOWN_MAX = 0.6;

  private static final double MEMTABLES_ONSET = 1.5;

  /// A burst of requested flushes stops writes for a moment, which is no reason to reject any.
  private static final double STALL_NANOS_MAX = 500e6;

  private final RocksDB database;
  private final double memtableBytes;
  private final double pendingBytesStop;
  private final LongSupplier monotonicNanos;
  private boolean wasStopped;
  private long stoppedNanos;

  /// @param pendingBytesStop the estimate of pending compaction at which RocksDB stops writes
  RocksWritePressure(
      RocksDB database, long memtableBytes, long pendingBytesStop, LongSupplier monotonicNanos) {
    this.database = database;
    this.memtableBytes = (double) memtableBytes;
    this.pendingBytesStop = (double) pendingBytesStop;
    this.monotonicNanos = monotonicNanos;
  }

  double measure() {
    return Math.clamp(Math.max(ofLevels(), Math.max(ofMemtables(), ofStall())), 0, 1);
  }

  private double ofLevels() {
    long files = RocksProperties.spelled(database, "rocksdb.num-files-at-level0");
    long pending = RocksProperties.number(database, "rocksdb.estimate-pending-compaction-bytes");
    if (pending == 0) {
      return ofLevelZero((double) files);
    }
    long[] levelBytes = RocksProperties.levelBytes(database);
    int base = (int) RocksProperties.number(database, "rocksdb.base-level");
    double baseMemtables = base > 0 && base < LEVELS - 1 ? levelBytes[base] / memtableBytes : 0;
    double ofPending = SLOWDOWN_MAX * Math.min(1, 2 * pending / pendingBytesStop - 1);
    return Math.max(ofPending, ofLevels(files, levelBytes[0] / memtableBytes, baseMemtables));
  }

  /// Returns the pressure for the given sizes of level 0 and the base level, in memtables.
  static double ofLevels(long files, double levelZero, double base) {
    double debt = levelZero + Math.max(0, base - BASE_LEVEL_MEMTABLES);
    return Math.max(ofLevelZero((double) files), Math.min(SLOWDOWN_MAX, ofLevelZero(debt)));
  }

  private static double ofLevelZero(double files) {
    return (files - LEVEL_0_FILES_ONSET) / (LEVEL_0_FILES_STOP - LEVEL_0_FILES_ONSET);
  }

  private double ofMemtables() {
    if (RocksProperties.number(database, "rocksdb.num-immutable-mem-table") == 0) {
      return 0;
    }
    long bytes = RocksProperties.number(database, "rocksdb.cur-size-all-mem-tables");
    double excess = bytes / memtableBytes - MEMTABLES_ONSET;
    return SLOWDOWN_MAX * Math.min(1, excess / (RocksConfig.WRITE_BUFFERS - MEMTABLES_ONSET));
  }

  private double ofStall() {
    boolean isStopped = RocksProperties.number(database, "rocksdb.is-write-stopped") != 0;
    long now = monotonicNanos.getAsLong();
    if (!isStopped || !wasStopped) {
      stoppedNanos = now;
    }
    wasStopped = isStopped;
    return (now - stoppedNanos) / STALL_NANOS_MAX;
  }
}
