package dev.gamut.rocksdb;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Properties;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.WriteOptions;

/// How RocksDB is set up, and every native object that it is set up with. They must outlive the
/// database and are closed in the reverse order of their making.
///
/// - No log of its own: the journal is the log, and what was not flushed is applied from there.
/// - Writes never wait. A write that would have to is refused, and RocksDB never slows writes down
///   before it stops them: the triggers of both are the same. (A refused write would still be
///   charged to its rate limit, so that whoever tries again often enough never gets through.) The
///   node paces writes instead, according to [RocksWritePressure].
/// - One writer, so memtables need no atomic insertion.
/// - Level 0 and the base level are large, so that data passes through fewer levels and is
///   rewritten less often. In return a read checks more filters, and a scan merges more files.
/// - A filter for memtables: a read of a key not written lately is a third cheaper.
/// - Indexes and filters live in the block cache, so that memory stays within its bound.
/// - Every block has a checksum that covers its place too (format 6), checked at every read from
///   disk; a flush or a compaction that meets a bad one stops the store.
///
/// Compaction uses half of the cores, and leaves the rest to the event loops. The first two levels
/// are uncompressed and the others use LZ4; Zstandard is optional and adds 0.3 µs per put.
///
/// These settings are deliberately not used:
///
/// - `paranoid_file_checks` reads every new file an extra time.
/// - The compact-on-deletion collector sees only flushed tombstones, and ignores the size of the
///   deleted values.
/// - Partitioned indexes and filters make a get 15–35% more expensive while the indexes fit in the
///   block cache. They are 2.6 times cheaper once they do not, at an estimated 150 times more data
///   than cache.
/// - Universal compaction writes about a third less, but can double disk use, and reclaiming a
///   deleted range rewrites the whole store.
/// - Blob files write least, but cost as much CPU time for small values, and a scan needs one disk
///   read per item.
final class RocksTuning implements AutoCloseable {
  static final int LEVELS = 7;
  static final int LEVEL_0_FILES_STOP = 64;

  /// The target size of the level into which level 0 is compacted.
  static final int BASE_LEVEL_MEMTABLES = 24;

  private static final int UNCOMPRESSED_LEVELS = 2;
  private static final int LEVEL_0_FILES_COMPACT = 12;
  private static final int LEVEL_SIZE_RATIO = 8;
  private static final long PENDING_COMPACTION_BYTES_STOP = 256L << 30;

  /// A get of a missing key checks the filter of every level-0 file, so false positives add up.
  private static final int FILTER_BITS_PER_KEY = 14;

  /// Compared with 4 KiB, compaction takes a third less CPU time, and indexes are much smaller.
  static final int BLOCK_BYTES = 16 << 10;

  private static final int TABLE_FORMAT = 6;
  private static final long SYNC_STEP_BYTES = 1 << 20;

  /// Reads become slower with every range deletion in a memtable.
  private static final int RANGE_DELETIONS_BEFORE_FLUSH = 256;

  /// Deleted entries that a read of a loop passes over before it is handed to the reader.
  private static final int DELETED_ENTRIES_MAX = 1000;

  private final Deque<AutoCloseable> made = new ArrayDeque<>();

  final Options options;
  final WriteOptions write;
  final RocksBatchWriter batch;
  final FlushOptions flush;

  /// Reads of the loop, from memory alone.
  final ReadOptions inMemory;

  /// Reads of the reader.
  final ReadOptions fromDisk;

  RocksTuning(RocksConfig config, AbstractEventListener listener) {
    options = own(optionsWithInsertHint());
    setUpDatabase(config, own(listener));
    setUpWrites(config);
    setUpLevels(config);
    setUpTables(config);
    write = own(new WriteOptions()).setDisableWAL(true).setNoSlowdown(true);
    batch = own(new RocksBatchWriter());
    flush = own(new FlushOptions()).setWaitForFlush(false).setAllowWriteStall(true);
    inMemory = own(new ReadOptions());
    readInMemory(inMemory);
    fromDisk = own(new ReadOptions());
  }

  /// Large batches are sorted, so a memtable finds the position of a key sooner if it searches from
  /// the previous one. RocksDB keeps one such hint per key prefix, here the format byte. The Java
  /// binding has no setter for this option.
  private static Options optionsWithInsertHint() {
    Properties hint = new Properties();
    hint.setProperty("memtable_insert_with_hint_prefix_extractor", "rocksdb.FixedPrefix.1");
    try (DBOptions database = new DBOptions();
        ColumnFamilyOptions family = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(hint)) {
      return new Options(database, requireNonNull(family, "RocksDB rejects the insert hint"));
    }
  }

  static void readInMemory(ReadOptions options) {
    options.setReadTier(ReadTier.BLOCK_CACHE_TIER).setMaxSkippableInternalKeys(DELETED_ENTRIES_MAX);
  }

  private <T extends AutoCloseable> T own(T object) {
    made.push(object);
    return object;
  }

  private void setUpDatabase(RocksConfig config, AbstractEventListener listener) {
    options
        .setCreateIfMissing(true)
        .setParanoidChecks(true)
        .setForceConsistencyChecks(true)
        .setListeners(List.of(listener))
        .setMaxBackgroundJobs(config.backgroundJobs())
        .setMaxSubcompactions(config.compactionThreads())
        .setMaxOpenFiles(config.openFilesMax())
        .setAvoidFlushDuringShutdown(true)
        .setBytesPerSync(SYNC_STEP_BYTES)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0)
        .setSkipStatsUpdateOnDbOpen(true)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(1 << 20)
        .setKeepLogFileNum(2);
  }

  private void setUpWrites(RocksConfig config) {
    options
        .setWriteBufferSize(config.writeBufferBytes())
        .setMaxWriteBufferNumber(RocksConfig.WRITE_BUFFERS)
        .setAllowConcurrentMemtableWrite(false)
        .setMemtableWholeKeyFiltering(true)
        .setMemtablePrefixBloomSizeRatio(0.05)
        .setMemtableMaxRangeDeletions(RANGE_DELETIONS_BEFORE_FLUSH);
  }

  private void setUpLevels(RocksConfig config) {
    List<CompressionType> compression = new ArrayList<>();
    for (int level = 0; level < LEVELS; level++) {
      compression.add(
          level < UNCOMPRESSED_LEVELS
              ? CompressionType.NO_COMPRESSION
              : CompressionType.LZ4_COMPRESSION);
    }
    options
        .setNumLevels(LEVELS)
        .setLevelCompactionDynamicLevelBytes(true)
        .setMaxBytesForLevelBase(BASE_LEVEL_MEMTABLES * config.writeBufferBytes())
        .setMaxBytesForLevelMultiplier(LEVEL_SIZE_RATIO)
        .setTargetFileSizeBase(Math.max(config.writeBufferBytes(), 4 << 20))
        .setLevelZeroFileNumCompactionTrigger(LEVEL_0_FILES_COMPACT)
        .setLevelZeroSlowdownWritesTrigger(LEVEL_0_FILES_STOP)
        .setLevelZeroStopWritesTrigger(LEVEL_0_FILES_STOP)
        .setSoftPendingCompactionBytesLimit(PENDING_COMPACTION_BYTES_STOP)
        .setHardPendingCompactionBytesLimit(PENDING_COMPACTION_BYTES_STOP)
        .setCompressionPerLevel(compression)
        .setBottommostCompressionType(
            switch (config.bottommost()) {
              case LZ4 -> CompressionType.LZ4_COMPRESSION;
              case ZSTD -> CompressionType.ZSTD_COMPRESSION;
            });
  }

  private void setUpTables(RocksConfig config) {
    options.setTableFormatConfig(
        new BlockBasedTableConfig()
            .setBlockCache(own(config.blockCache().lease()).cache)
            .setFilterPolicy(own(new BloomFilter(FILTER_BITS_PER_KEY)))
            .setBlockSize(BLOCK_BYTES)
            .setFormatVersion(TABLE_FORMAT)
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true)
            .setPinTopLevelIndexAndFilter(true));
  }

  @Override
  public void close() {
    try {
      while (!made.isEmpty()) {
        made.pop().close();
      }
    } catch (Exception e) {
      throw new IllegalStateException("a native object could not be closed", e);
    }
  }
}
