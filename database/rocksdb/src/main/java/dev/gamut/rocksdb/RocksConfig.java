package dev.gamut.rocksdb;

import static dev.gamut.base.Invariant.require;

/// Settings of the store for the machine that it runs on. Memory in all: the block cache, three
/// write buffers, and some hundred bytes for every open file.
///
/// @param blockCache blocks, indexes and filters in memory, shared by all stores with this
///   configuration. A read that finds its block here returns immediately; one that does not costs a
///   hand-over to a reader thread.
/// @param writeBufferBytes what gathers in memory before it is flushed by itself. Larger buffers
///   write less to disk in all, but pin more of the journal and make the first flush after a stall
///   longer; and four times as much of the disk is kept in reserve.
/// @param cores the processors that the node may use, from which the number of concurrent flushes
///   and compactions is derived. RocksDB's threads are shared by all stores of a process.
/// @param openFilesMax table files kept open; -1 for all, which saves a look-up a read.
/// @param bottommost how the last level, which holds most of the data, is compressed
public record RocksConfig(
    BlockCache blockCache,
    long writeBufferBytes,
    int cores,
    int openFilesMax,
    Compression bottommost) {

  /// LZ4 costs next to nothing; Zstandard saves about a third of the disk more and makes every
  /// compaction into the last level two to three times as dear.
  public enum Compression {
    LZ4,
    ZSTD
  }

  /// One buffer that is written, one that is flushed, and one in reserve. With more than three
  /// RocksDB would slow writes down before it stops them, which a loop cannot wait for.
  static final int WRITE_BUFFERS = 3;

  private static final long WRITE_BUFFER_MIN = 64 << 10;
  private static final long WRITE_BUFFER_MAX = 1L << 30;

  public RocksConfig {
    require(
        writeBufferBytes >= WRITE_BUFFER_MIN && writeBufferBytes <= WRITE_BUFFER_MAX,
        "write buffer not in [64 KiB, 1 GiB]: %d",
        writeBufferBytes);
    require(cores >= 1, "cores not positive: %d", cores);
    require(
        openFilesMax == -1 || openFilesMax >= 64,
        "open files neither -1 nor 64 or more: %d",
        openFilesMax);
  }

  /// For a machine of two cores and some GiB.
  public static RocksConfig small() {
    return new RocksConfig(new BlockCache(128L << 20), 32L << 20, 2, -1, Compression.LZ4);
  }

  /// Returns the number of compaction threads: half the cores, so that the loops keep the rest. A
  /// compaction of level 0 is split among as many threads.
  public int compactionThreads() {
    return Math.max(1, cores / 2);
  }

  /// Returns the number of concurrent flushes and compactions. RocksDB uses a quarter of them, and
  /// at least one, for flushes.
  public int backgroundJobs() {
    return compactionThreads() + Math.max(1, compactionThreads() / 3);
  }

  /// The bytes that are kept on the disk for when it is full: every memtable can be flushed into
  /// it, and there is still as much room as RocksDB wants to see before it goes on.
  public long reserveBytes() {
    return (WRITE_BUFFERS + 1) * writeBufferBytes;
  }

  public RocksConfig withWriteBufferBytes(long bytes) {
    return new RocksConfig(blockCache, bytes, cores, openFilesMax, bottommost);
  }

  public RocksConfig withCores(int count) {
    return new RocksConfig(blockCache, writeBufferBytes, count, openFilesMax, bottommost);
  }

  public RocksConfig withOpenFiles(int max) {
    return new RocksConfig(blockCache, writeBufferBytes, cores, max, bottommost);
  }

  public RocksConfig withBlockCacheBytes(long bytes) {
    return new RocksConfig(
        new BlockCache(bytes), writeBufferBytes, cores, openFilesMax, bottommost);
  }
}
