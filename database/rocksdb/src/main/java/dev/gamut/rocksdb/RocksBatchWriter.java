package dev.gamut.rocksdb;

import dev.gamut.base.Bytes;
import dev.gamut.storage.Store.Batch;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// Copies batches into native memory and writes each one atomically. The memory is reused, because
/// `malloc` maps new pages for every large allocation, and the page faults cost more than the copy.
final class RocksBatchWriter implements AutoCloseable {
  /// Twice what a node buffers for one batch. Only the pages that have been used are resident.
  static final int REUSED_BYTES = 4 << 20;

  private static final int HEADER_BYTES = 12;

  /// A tag and two lengths.
  private static final int CHANGE_OVERHEAD_BYTES_MAX = 11;

  private final WriteBatch reused = new WriteBatch(REUSED_BYTES);

  static boolean changesNothing(Batch batch) {
    return batch.changes().stream().allMatch(RocksBatchWriter::isEmptyRange);
  }

  /// Empty ranges are not written. RocksDB would give one a sequence number but keep no trace of
  /// it, so no flush would ever report that sequence number.
  private static boolean isEmptyRange(Batch.Change change) {
    Bytes end = change.end();
    return end != null && change.key().compareTo(end) >= 0;
  }

  /// Synchronized because the loop and the writer thread take turns.
  synchronized void write(RocksDB database, WriteOptions options, Batch batch)
      throws RocksDBException {
    long overhead = HEADER_BYTES + (long) CHANGE_OVERHEAD_BYTES_MAX * batch.changes().size();
    int bytes = Math.toIntExact(overhead + batch.sizeBytes());
    if (bytes <= REUSED_BYTES) {
      reused.clear();
      database.write(options, fill(reused, batch));
      return;
    }
    try (WriteBatch large = new WriteBatch(bytes)) {
      database.write(options, fill(large, batch));
    }
  }

  private static WriteBatch fill(WriteBatch target, Batch batch) throws RocksDBException {
    for (Batch.Change change : batch.changes()) {
      byte[] key = change.key().toByteArray();
      Bytes value = change.value();
      Bytes end = change.end();
      if (value != null) {
        target.put(key, value.toByteArray());
      } else if (end == null) {
        target.delete(key);
      } else if (!isEmptyRange(change)) {
        target.deleteRange(key, end.toByteArray());
      }
    }
    return target;
  }

  @Override
  public void close() {
    reused.close();
  }
}
