package dev.gamut.rocksdb;

import dev.gamut.base.Bytes;
import dev.gamut.rocksdb.RepairLostKeys.Span;
import dev.gamut.storage.Store.Batch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.SstFileWriter;

/// A new store that is filled with what another one holds, in the order of keys: whole tables are
/// written beside it and taken in, which needs no compaction.
final class StoreCopy implements AutoCloseable {
  private static final long TABLE_BYTES = 64 << 20;
  private static final long READ_AHEAD_BYTES = 2 << 20;

  private final RocksTuning tuning;
  private final RocksDB database;
  private final String table;

  StoreCopy(Path path, RocksConfig config) throws IOException {
    tuning = new RocksTuning(config, new RocksEvents());
    table = path.resolve("copied.sst").toString();
    try {
      database = RocksDB.open(tuning.options, path.toString());
    } catch (RocksDBException e) {
      tuning.close();
      throw failure(e);
    }
  }

  private static IOException failure(RocksDBException e) {
    return new StoreUnusableException("a damaged store cannot be copied: " + e.getMessage(), e);
  }

  /// Copies the keys in [from, to), to the last one when `to` is null. Ranges must rise.
  ///
  /// @throws RocksDBException when the source cannot be read
  void copy(RocksDB source, Bytes from, @Nullable Bytes to) throws IOException, RocksDBException {
    try (Slice end = new Slice(to == null ? new byte[0] : to.toByteArray());
        ReadOptions options = new ReadOptions()) {
      options.setFillCache(false).setReadaheadSize(READ_AHEAD_BYTES);
      if (to != null) {
        options.setIterateUpperBound(end);
      }
      try (RocksIterator iterator = source.newIterator(options)) {
        iterator.seek(from.toByteArray());
        while (iterator.isValid()) {
          copyTable(iterator);
        }
        iterator.status();
      }
    }
  }

  private void copyTable(RocksIterator iterator) throws IOException {
    try (EnvOptions environment = new EnvOptions();
        SstFileWriter writer = new SstFileWriter(environment, tuning.options)) {
      writer.open(table);
      for (long bytes = 0; iterator.isValid() && bytes < TABLE_BYTES; iterator.next()) {
        byte[] key = iterator.key();
        byte[] value = iterator.value();
        writer.put(key, value);
        bytes += key.length + value.length;
      }
      writer.finish();
    } catch (RocksDBException e) {
      throw failure(e);
    }
    try (IngestExternalFileOptions ingest = new IngestExternalFileOptions()) {
      database.ingestExternalFile(List.of(table), ingest.setMoveFiles(true));
    } catch (RocksDBException e) {
      throw failure(e);
    }
  }

  /// Notes what is lost, and returns when everything survives a crash.
  void finish(List<Span> lost) throws IOException {
    if (!lost.isEmpty()) {
      Batch batch = new Batch().addAll(lost.stream().map(Span::put).toList());
      try (FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
        tuning.batch.write(database, tuning.write, batch);
        database.flush(flush);
      } catch (RocksDBException e) {
        throw failure(e);
      }
    }
  }

  @Override
  public void close() {
    database.close();
    tuning.close();
  }
}
