package dev.gamut.rocksdb;

import dev.gamut.base.Bytes;
import dev.gamut.storage.Store.Page;
import dev.gamut.storage.Store.Range;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Reads of the newest state: tried on the loop with what is in memory; what is not goes to the
/// reader's thread.
final class RocksReader {
  private static final int READ_BUFFER_INITIAL = 4096;

  private final RocksDB database;
  private final RocksTuning tuning;
  private final ReadQueue reads;
  private final BiConsumer<RocksDBException, String> failed;
  private final PageReader pagesInMemory;
  private final PageReader pagesFromDisk;
  private final byte[] readBuffer = new byte[READ_BUFFER_INITIAL];

  /// @param failed hears of a read that failed, and during what
  RocksReader(
      RocksDB database,
      RocksTuning tuning,
      ReadQueue reads,
      BiConsumer<RocksDBException, String> failed) {
    this.database = database;
    this.tuning = tuning;
    this.reads = reads;
    this.failed = failed;
    pagesInMemory = new PageReader(database, RocksTuning::readInMemory);
    pagesFromDisk = new PageReader(database, _ -> {});
  }

  void get(Bytes key, Consumer<@Nullable Bytes> answer) {
    Bytes value;
    try {
      value = get(key);
    } catch (RocksDBException e) {
      if (RocksErrors.isIncomplete(e)) {
        reads.add(() -> getFromDisk(key, answer));
      } else {
        failed.accept(e, "read");
      }
      return;
    }
    answer.accept(value);
  }

  private @Nullable Bytes get(Bytes key) throws RocksDBException {
    byte[] target = readBuffer;
    int size = getInto(target, key);
    while (size > target.length) {
      target = new byte[size];
      size = getInto(target, key);
    }
    if (size == RocksDB.NOT_FOUND) {
      return null;
    }
    boolean isOwn = target.length > readBuffer.length;
    return Bytes.wrap(isOwn && size == target.length ? target : Arrays.copyOf(target, size));
  }

  private int getInto(byte[] target, Bytes key) throws RocksDBException {
    return database.get(
        tuning.inMemory, key.array(), key.offset(), key.length(), target, 0, target.length);
  }

  private Runnable getFromDisk(Bytes key, Consumer<@Nullable Bytes> answer)
      throws RocksDBException {
    byte[] value = database.get(tuning.fromDisk, key.array(), key.offset(), key.length());
    return () -> answer.accept(value == null ? null : Bytes.wrap(value));
  }

  void scan(Range range, Consumer<Page> answer) {
    Page page;
    try {
      page = pagesInMemory.read(range, null);
    } catch (RocksDBException e) {
      if (RocksErrors.isIncomplete(e)) {
        reads.add(() -> pagesFromDisk.read(range, null, answer));
      } else {
        failed.accept(e, "scan");
      }
      return;
    }
    answer.accept(page);
  }

  void close() {
    pagesInMemory.close();
    pagesFromDisk.close();
  }
}
