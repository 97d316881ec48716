package dev.gamut.rocksdb;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.storage.Store.Batch;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// Copies batches into native memory and writes each one atomically.
///
/// A small batch is serialized in Java and passed in one JNI call, at a quarter of the cost of one
/// call per change. That call allocates, however, and a node's `malloc` maps new pages from 128 KiB
/// on. Their page faults would make a full write buffer six times as expensive, so a larger batch
/// is copied change by change into memory that is reused.
final class RocksBatchWriter implements AutoCloseable {
  /// Twice what a node buffers for one batch. Only the pages that have been used are resident.
  static final int REUSED_BYTES = 4 << 20;

  /// Below the `MALLOC_MMAP_THRESHOLD_` of a node.
  static final int SERIALIZED_BYTES_MAX = 120 << 10;

  private static final int HEADER_BYTES = 12;

  // The tags of `db/dbformat.h`. They are also the format of RocksDB's log, and thus stable.
  private static final int DELETION = 0x0;
  private static final int VALUE = 0x1;
  private static final int RANGE_DELETION = 0xF;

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
    if (bytes <= SERIALIZED_BYTES_MAX) {
      try (WriteBatch small = new WriteBatch(serialize(batch, bytes))) {
        database.write(options, small);
      }
      return;
    }
    if (bytes <= REUSED_BYTES) {
      reused.clear();
      database.write(options, fill(reused, batch));
      return;
    }
    try (WriteBatch large = new WriteBatch(bytes)) {
      database.write(options, fill(large, batch));
    }
  }

  /// Returns a batch in RocksDB's format: `sequence i64 · count i32 · (tag u8 · key bytes · value
  /// or end bytes, unless it is a deletion)…`. RocksDB assigns the sequence.
  static byte[] serialize(Batch batch, int capacity) {
    ByteWriter out = new ByteWriter(capacity).i64(0).i32(0);
    int count = 0;
    for (Batch.Change change : batch.changes()) {
      if (isEmptyRange(change)) {
        continue;
      }
      count++;
      Bytes value = change.value();
      Bytes end = change.end();
      if (value != null) {
        out.u8(VALUE).bytes(change.key()).bytes(value);
      } else if (end == null) {
        out.u8(DELETION).bytes(change.key());
      } else {
        out.u8(RANGE_DELETION).bytes(change.key()).bytes(end);
      }
    }
    out.patchI32(Long.BYTES, count);
    return out.take().toByteArray();
  }

  static WriteBatch fill(WriteBatch target, Batch batch) throws RocksDBException {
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
