package dev.gamut.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Bytes;
import dev.gamut.storage.Store.Batch;
import dev.gamut.storage.TestLoop;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

final class RocksBatchWriterTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");
  private static final Bytes C = Bytes.utf8("c");

  private final RocksSubject subject;

  RocksBatchWriterTest(@TempDir Path parent) {
    subject = new RocksSubject(parent, new TestLoop());
  }

  @AfterEach
  void finish() {
    subject.close();
  }

  @Test
  void everyChangeIsWrittenOnceWhateverTheSizeOfItsBatch() throws Exception {
    byte[] large = new byte[RocksBatchWriter.REUSED_BYTES];
    large[large.length - 1] = 1;
    try (RocksStore store = subject.open(RocksConfig.small())) {
      long first = store.write(new Batch().put(A, A).put(B, B));
      assertEquals(first + 2, store.write(new Batch().delete(A).put(B, Bytes.wrap(large))));
      assertEquals(first + 3, store.write(new Batch().put(C, Bytes.utf8("xyz").slice(1, 2))));
      assertNull(store.database().get(A.toByteArray()));
      assertArrayEquals(large, store.database().get(B.toByteArray()));
      assertArrayEquals(new byte[] {'y'}, store.database().get(C.toByteArray()));
    }
  }

  @Test
  void aSerializedBatchEqualsOneThatRocksDbBuilds() throws Exception {
    RocksDB.loadLibrary();
    Batch batch =
        new Batch()
            .put(A, Bytes.wrap(new byte[300]))
            .put(B, Bytes.EMPTY)
            .delete(C)
            .deleteRange(B, A)
            .deleteRange(A, C);
    try (WriteBatch built = new WriteBatch()) {
      assertArrayEquals(
          RocksBatchWriter.fill(built, batch).data(), RocksBatchWriter.serialize(batch, 16));
    }
  }

  @Test
  void aRejectedBatchIsNotWrittenWithTheNextOne() throws Exception {
    Bytes padding = Bytes.wrap(new byte[RocksBatchWriter.SERIALIZED_BYTES_MAX]);
    try (RocksStore store = subject.open(RocksConfig.small());
        RocksBatchWriter batch = new RocksBatchWriter();
        WriteOptions valid = new WriteOptions().setDisableWAL(true);
        WriteOptions invalid = new WriteOptions().setDisableWAL(true).setSync(true)) {
      assertThrows(
          RocksDBException.class,
          () -> batch.write(store.database(), invalid, new Batch().put(A, A).put(C, padding)));
      batch.write(store.database(), valid, new Batch().put(B, B).put(C, padding));
      assertNull(store.database().get(A.toByteArray()));
      assertArrayEquals(B.toByteArray(), store.database().get(B.toByteArray()));
    }
  }

  @Test
  void anEmptyRangeTakesNoSequenceNumber() throws Exception {
    try (RocksStore store = subject.open(RocksConfig.small())) {
      long first = store.write(new Batch().put(A, A));
      assertEquals(first, store.write(new Batch().deleteRange(A, A).deleteRange(B, A)));
      assertEquals(first + 1, store.write(new Batch().put(B, B).deleteRange(B, A)));
    }
  }
}
