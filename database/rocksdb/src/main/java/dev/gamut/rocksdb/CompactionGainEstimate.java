package dev.gamut.rocksdb;

import dev.gamut.io.Clock;
import dev.gamut.rocksdb.RepairLostKeys.Span;
import dev.gamut.rocksdb.RocksDeletedSpans.Region;
import dev.gamut.storage.Store.Page;
import dev.gamut.storage.Store.Range;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Estimates what a compaction would free and what it would cost. May read from the disk.
final class CompactionGainEstimate {
  private static final long TOMBSTONE_BYTES = 32;
  private static final int PROBE_ENTRIES_MAX = 10_000;
  private static final int PROBE_BYTES_MAX = 4 << 20;
  private static final long PROBE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /// RocksDB's default for `max_compaction_bytes`, as a multiple of the target size of a file.
  private static final int STEP_FILES_MAX = 25;

  private final RocksDB database;
  private final Clock clock;
  private final List<SstFile> files;

  CompactionGainEstimate(RocksDB database, List<SstFile> files, Clock clock) {
    this.database = database;
    this.clock = clock;
    this.files = files;
  }

  /// Returns the live and deleted bytes of a span, in files and memtables.
  long totalBytes(Span span) {
    return RocksProperties.sizeBytes(database, span.from(), span.to());
  }

  /// Multiplies the tombstones that ordinary compactions have left by the mean size of an entry.
  long estimate(Region region) {
    Span span = region.span();
    if (region.isEmptied()) {
      return totalBytes(span);
    }
    List<SstFile> overlapping = files.stream().filter(file -> file.overlaps(span)).toList();
    long tombstones =
        overlapping.stream().mapToLong(SstFile::deletes).sum()
            + RocksProperties.number(database, "rocksdb.num-deletes-active-mem-table")
            + RocksProperties.number(database, "rocksdb.num-deletes-imm-mem-tables");
    // Files that extend beyond the span contain other tables, whose entries have other sizes.
    long entryBytes = meanEntryBytes(files.stream().filter(file -> file.isInside(span)).toList());
    if (entryBytes == 0) {
      entryBytes = meanEntryBytes(overlapping);
    }
    long count = Math.min(region.count(), tombstones);
    return Math.min(totalBytes(span), count * (entryBytes + TOMBSTONE_BYTES));
  }

  private static long meanEntryBytes(List<SstFile> files) {
    long puts = files.stream().mapToLong(SstFile::puts).sum();
    long bytes = files.stream().filter(file -> file.puts() > 0).mapToLong(SstFile::bytes).sum();
    return puts == 0 ? 0 : bytes / puts;
  }

  /// Measures the garbage of a span with little live data, whatever the sizes of its entries.
  /// Returns 0 for any other span.
  long measure(Span span) throws RocksDBException {
    Range range = new Range(span.from(), span.to(), PROBE_ENTRIES_MAX, PROBE_BYTES_MAX);
    try (RocksScanResources scan = new RocksScanResources(database, range, null, false, clock)) {
      Page page = scan.advance(clock.monotonicNanos() + PROBE_NANOS_MAX);
      if (page == null || page.next() != null) {
        return 0;
      }
      return Math.max(0, totalBytes(span) - LongScanDetector.sizeBytes(page));
    }
  }

  /// Returns the size of the files that a compaction of the span reads. Level-0 files usually cover
  /// all keys, so it includes them and the whole level into which they are merged.
  long inputBytes(Span span) {
    long baseLevel = RocksProperties.number(database, "rocksdb.base-level");
    return files.stream()
        .filter(file -> file.level() <= baseLevel || file.overlaps(span))
        .mapToLong(SstFile::bytes)
        .sum();
  }

  /// Returns the most free space that a compaction needs. It replaces its files in steps, but
  /// merges level 0 into the base level in one.
  long stepBytes() {
    long baseLevel = RocksProperties.number(database, "rocksdb.base-level");
    long upperBytes = 0;
    long fileBytesMax = 0;
    for (SstFile file : files) {
      upperBytes += file.level() <= baseLevel ? file.bytes() : 0;
      fileBytesMax = Math.max(fileBytesMax, file.level() > 0 ? file.bytes() : 0);
    }
    return Math.max(upperBytes, STEP_FILES_MAX * fileBytesMax);
  }
}
