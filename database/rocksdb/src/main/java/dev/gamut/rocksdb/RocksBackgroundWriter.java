package dev.gamut.rocksdb;

import dev.gamut.io.Loop;
import dev.gamut.io.Worker;
import dev.gamut.storage.Store.Batch;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/// Writes batches on a worker's thread: to find the places of some thousand keys takes
/// milliseconds, which a loop has not.
final class RocksBackgroundWriter {
  /// The outcome after the store has closed, which is never reported.
  private static final Outcome CLOSED = new Outcome(0, null);

  private final BatchWriter writer;
  private final Worker worker;
  private final Loop loop;
  private final RocksCloseGuard access;

  /// The sequence of the last change in the database, or why nothing was written.
  record Outcome(long sequence, @Nullable RocksDBException failure) {}

  RocksBackgroundWriter(BatchWriter writer, Worker worker, Loop loop, RocksCloseGuard access) {
    this.access = access;
    this.writer = writer;
    this.worker = worker;
    this.loop = loop;
  }

  /// From the loop, and answers there; with null when the worker has too much to do.
  void write(Supplier<Batch> batch, Consumer<@Nullable Outcome> written) {
    worker.submit(
        () -> access.use(() -> write(batch.get()), CLOSED),
        loop,
        result -> written.accept(outcomeOf(result)));
  }

  private static @Nullable Outcome outcomeOf(Worker.Result<Outcome> result) {
    Exception failure = result.failure();
    if (failure != null && !(failure instanceof RejectedExecutionException)) {
      throw new IllegalStateException("a batch could not be made", failure);
    }
    return result.value();
  }

  private Outcome write(Batch batch) {
    try {
      return new Outcome(writer.write(batch), null);
    } catch (RocksDBException e) {
      return new Outcome(0, e);
    }
  }

  /// Writes batches to RocksDB, and notes what follows from them. On the loop or beside it, but
  /// never on two threads at a time.
  record BatchWriter(
      RocksDB database,
      WriteOptions options,
      RocksBatchWriter nativeBatch,
      RepairLostKeys lost,
      DiskSpaceReclaimer reclaimer) {
    /// Returns the sequence of the last change in the database.
    long write(Batch batch) throws RocksDBException {
      Batch whole = lost.with(batch);
      if (!RocksBatchWriter.changesNothing(whole)) {
        reclaimer.writing(batch);
        nativeBatch.write(database, options, whole);
        lost.written(batch);
        reclaimer.written(batch, database.getLatestSequenceNumber());
      }
      return database.getLatestSequenceNumber();
    }
  }
}
