package dev.gamut.rocksdb;

import dev.gamut.base.Bytes;
import dev.gamut.rocksdb.RepairLostKeys.Span;
import dev.gamut.storage.Store.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Drops the files that lie inside deleted ranges, such as those of a dropped table, which is much
/// cheaper than compacting them. Thread-safe.
///
/// A file is dropped whatever it contains. That is correct only if the deletion is durable, no view
/// precedes it, nothing was written to the range since, and no dropped file contains a part of the
/// range tombstone, which must continue to hide the keys in the remaining files.
final class DeletedRanges {
  private final RocksDB database;
  private final Lock compactionGate;

  /// Disjoint and in key order. Changed under this object's lock.
  private volatile List<Span> untouched = List.of();

  /// @param compactionGate a lock that every compaction acquires after choosing its files
  DeletedRanges(RocksDB database, Lock compactionGate) {
    this.database = database;
    this.compactionGate = compactionGate;
  }

  /// Before a batch is written, on the thread that writes it. Waits if the files of a range that it
  /// writes to are being deleted.
  void writing(Batch batch) {
    if (!untouched.isEmpty()) {
      batch.changes().forEach(this::touch);
    }
  }

  /// Removes the range to which a change writes, if any. Takes the lock only in that case.
  private void touch(Batch.Change change) {
    Span span = change.value() == null ? null : find(untouched, change.key());
    if (span != null) {
      forget(List.of(span));
    }
  }

  /// A binary search: a dropped table can leave thousands of ranges, and every put looks here.
  private static @Nullable Span find(List<Span> sorted, Bytes key) {
    int low = 0;
    int high = sorted.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      Span span = sorted.get(middle);
      if (key.compareTo(span.from()) < 0) {
        high = middle;
      } else if (key.compareTo(span.to()) >= 0) {
        low = middle + 1;
      } else {
        return span;
      }
    }
    return null;
  }

  /// The batch was written.
  void written(Batch batch) {
    for (Batch.Change change : batch.changes()) {
      Bytes end = change.end();
      if (end != null && change.key().compareTo(end) < 0) {
        add(new Span(change.key().copy(), end.copy()));
      } else {
        touch(change);
      }
    }
  }

  private synchronized void add(Span span) {
    List<Span> all = new ArrayList<>(untouched);
    all.add(span);
    untouched = RepairLostKeys.union(all);
  }

  /// Returns the deleted ranges to which nothing was written since.
  List<Span> untouched() {
    return untouched;
  }

  /// Drops the files of those ranges that are still untouched, and returns their size. Blocks. A
  /// range that overlaps a running compaction is kept, so that the next call examines it again.
  ///
  /// @param due ranges whose deletion precedes every open view
  long dropFiles(List<Span> due) throws RocksDBException {
    long bytes = 0;
    List<SstFile> files = due.isEmpty() ? List.of() : SstFile.list(database);
    if (!droppable(due, files).isEmpty()) {
      try (FlushOptions flush = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
        database.flush(flush);
      }
      long before = RocksProperties.sizeBytes(database);
      // A compaction that began after the listing could move a tombstone into a dropped file.
      compactionGate.lock();
      try {
        files = SstFile.list(database);
        deleteFiles(droppable(due, files));
      } finally {
        compactionGate.unlock();
      }
      bytes = Math.max(0, before - RocksProperties.sizeBytes(database));
    }
    forget(withoutCompaction(due, files));
    return bytes;
  }

  private static List<Span> withoutCompaction(List<Span> spans, List<SstFile> files) {
    List<SstFile> inputs = files.stream().filter(SstFile::isBeingCompacted).toList();
    return spans.stream()
        .filter(span -> inputs.stream().noneMatch(file -> file.overlaps(span)))
        .toList();
  }

  /// RocksDB drops no level-0 files and no inputs of a compaction. A range is not droppable if its
  /// tombstone has reached, or may be about to reach, a file inside it.
  private static List<Span> droppable(List<Span> spans, List<SstFile> files) {
    List<Span> found = new ArrayList<>();
    for (Span span : spans) {
      boolean hasFiles = false;
      boolean isSafe = true;
      for (SstFile file : files) {
        boolean isDropped = file.level() > 0 && file.isInside(span);
        hasFiles |= isDropped && !file.isBeingCompacted();
        if (file.mayHaveRangeDeletions() && file.overlaps(span)) {
          isSafe &= !isDropped && !file.isBeingCompacted();
        }
      }
      if (hasFiles && isSafe) {
        found.add(span);
      }
    }
    return found;
  }

  private synchronized void deleteFiles(List<Span> due) throws RocksDBException {
    List<byte[]> bounds = new ArrayList<>();
    for (Span span : untouched) {
      if (due.contains(span)) {
        bounds.add(span.from().toByteArray());
        bounds.add(span.to().toByteArray());
      }
    }
    if (!bounds.isEmpty()) {
      database.deleteFilesInRanges(database.getDefaultColumnFamily(), bounds, false);
    }
  }

  private synchronized void forget(List<Span> done) {
    untouched = untouched.stream().filter(span -> !done.contains(span)).toList();
  }
}
