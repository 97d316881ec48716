package dev.gamut.rocksdb;

/// How a store is, by what RocksDB says of itself.
///
/// @param tableBytes of all table files, those included that only an open view needs
/// @param liveBytes of the tables of the newest version
/// @param memtableBytes written, but not flushed yet or not yet given free
/// @param pendingCompactionBytes that compaction would rewrite to bring all levels into shape
/// @param levelZeroFiles that a read may have to look into, and that stop writes when there are too
///   many
/// @param keysEstimated keys, deleted ones included in part
/// @param flushes memtables written to disk since the start
/// @param writeStopped whether writes wait
public record StoreMetrics(
    long tableBytes,
    long liveBytes,
    long memtableBytes,
    long pendingCompactionBytes,
    long levelZeroFiles,
    long keysEstimated,
    long cacheBytes,
    long cacheBytesMax,
    long runningFlushes,
    long runningCompactions,
    long backgroundErrors,
    long flushes,
    boolean writeStopped,
    ReadQueue gets,
    ReadQueue scans,
    Reclaimed reclaimed) {

  /// Reads of one kind that were not served from memory.
  ///
  /// @param queued waiting or running now
  /// @param dropped because their callers no longer waited
  public record ReadQueue(long queued, long completed, long dropped) {}

  /// The work that was started to free the space of deleted keys.
  public record Reclaimed(long compactions, long bytes) {}
}
