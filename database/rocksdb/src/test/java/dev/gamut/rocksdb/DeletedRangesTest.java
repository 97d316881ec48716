package dev.gamut.rocksdb;

import static dev.gamut.rocksdb.RocksSubject.key;
import static dev.gamut.rocksdb.RocksSubject.noise;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.rocksdb.RepairLostKeys.Span;
import dev.gamut.storage.Store;
import dev.gamut.storage.Store.Batch;
import dev.gamut.storage.Store.Page;
import dev.gamut.storage.Store.Range;
import dev.gamut.storage.TestLoop;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactionOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.TableProperties;

/// The disk that deleted ranges took.
final class DeletedRangesTest {
  private static final int KEYS = 4_000;
  private static final long VALUE_SIZE = 1_000;
  private static final Batch DELETION = new Batch().deleteRange(key(100), key(KEYS));

  private final TestLoop loop = new TestLoop();
  private final RocksSubject subject;

  DeletedRangesTest(@TempDir Path parent) {
    subject = new RocksSubject(parent, loop);
  }

  @AfterEach
  void finish() {
    subject.close();
  }

  private <T extends @Nullable Object> T await(Consumer<Consumer<T>> question) {
    List<T> answers = new ArrayList<>();
    question.accept(answers::add);
    loop.runUntil(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  private @Nullable Bytes get(Store store, int number) {
    return this.<@Nullable Bytes>await(answer -> store.get(key(number), answer));
  }

  private RocksStore fill() throws Exception {
    RocksStore store = subject.open(RocksConfig.small().withWriteBufferBytes(5 << 20));
    write(store, 0);
    return store;
  }

  /// Into tables of the last level, without a turn of the loop.
  private static void write(RocksStore store, int from) throws Exception {
    RandomSource entropy = RandomSource.seeded(1);
    for (int i = from; i < KEYS; i++) {
      assertTrue(store.write(new Batch().put(key(i), noise(entropy, (int) VALUE_SIZE))) > 0);
    }
    store.database().compactRange();
  }

  private static long tableBytes(RocksStore store) {
    return RocksProperties.number(store.database(), "rocksdb.total-sst-files-size");
  }

  @Test
  void theDiskOfADeletedRangeIsFreeThoughNothingElseIsWritten() throws Exception {
    try (RocksStore store = fill()) {
      assertTrue(tableBytes(store) > KEYS * VALUE_SIZE);
      store.write(DELETION);
      loop.runUntil(() -> tableBytes(store) < 300 * VALUE_SIZE);
      assertNotNull(get(store, 99));
      assertNull(get(store, 100));
    }
  }

  /// On a full disk, compaction cannot catch up until the files are dropped.
  @Test
  void filesAreDroppedWhileCompactionIsBehind() throws Exception {
    try (RocksStore store = fill();
        FlushOptions flush = new FlushOptions()) {
      store
          .database()
          .setOptions(MutableColumnFamilyOptions.builder().setDisableAutoCompactions(true).build());
      while (store.pressure() == 0) {
        store.write(new Batch().put(key(2 * KEYS), Bytes.EMPTY));
        store.database().flush(flush);
      }
      store.write(new Batch().deleteRange(Bytes.utf8("key"), key(KEYS)));
      loop.runUntil(() -> tableBytes(store) < 300 * VALUE_SIZE);
      assertTrue(store.pressure() > 0);
    }
  }

  @Test
  void aRangeThatIsBeingCompactedIsExaminedAgain() throws Exception {
    try (RocksStore store = fill()) {
      RocksDB database = store.database();
      DeletedRanges ranges = new DeletedRanges(database, new ReentrantLock());
      Batch all = new Batch().deleteRange(key(0), key(2 * KEYS));
      store.write(all);
      ranges.written(all);
      ReentrantLock gate = store.reclaimer().compactionGate();
      FutureTask<Boolean> compaction = compaction(database);
      gate.lock();
      try {
        Thread.ofPlatform().start(compaction);
        while (!gate.hasQueuedThreads() && !compaction.isDone()) {
          Thread.onSpinWait();
        }
        assertEquals(0, ranges.dropFiles(ranges.untouched()));
        assertEquals(1, ranges.untouched().size());
      } finally {
        gate.unlock();
        assertTrue(compaction.get(1, TimeUnit.MINUTES));
      }
      ranges.dropFiles(ranges.untouched());
      assertEquals(List.of(), ranges.untouched());
    }
  }

  private static FutureTask<Boolean> compaction(RocksDB database) {
    return new FutureTask<>(
        () -> {
          database.compactRange();
          return true;
        });
  }

  @Test
  void whatIsWrittenThereAfterTheDeletionStays() throws Exception {
    try (RocksStore store = fill()) {
      int half = KEYS / 2;
      store.write(new Batch().deleteRange(key(half), key(KEYS)));
      write(store, half);
      store.write(new Batch().deleteRange(key(0), key(half)));
      loop.runUntil(() -> tableBytes(store) < (half + 200) * VALUE_SIZE);
      for (int i = 0; i < KEYS; i++) {
        assertEquals(i >= half, get(store, i) != null, "key " + i);
      }
    }
  }

  /// The compaction moves a tombstone into a file inside the range. Dropping that file would expose
  /// the deleted keys in a file that extends beyond the range.
  @Test
  void aCompactionWhileTheFilesAreListedRestoresNoKeys() throws Exception {
    try (RocksStore store = fill()) {
      RocksDB database = store.database();
      database.setOptions(
          MutableColumnFamilyOptions.builder().setDisableAutoCompactions(true).build());
      DeletedRanges ranges =
          new DeletedRanges(compactingDuringSecondListing(database), new ReentrantLock());
      Batch upper = new Batch().deleteRange(key(200), key(2 * KEYS));
      Batch lower = new Batch().deleteRange(key(100), key(200));
      store.write(new Batch().put(key(KEYS + 1), Bytes.EMPTY));
      flushInto(database, 6);
      store.write(upper);
      flushInto(database, 5);
      store.write(lower);
      List.of(upper, lower).forEach(ranges::written);
      ranges.dropFiles(ranges.untouched());
      assertNull(database.get(key(150).toByteArray()));
      assertTrue(SstFile.list(database).stream().anyMatch(file -> file.level() == 4));
    }
  }

  @Test
  void noCompactionRunsBetweenTheListingAndTheDrop() throws Exception {
    try (RocksStore store = fill()) {
      RocksDB database = store.database();
      ReentrantLock gate = store.reclaimer().compactionGate();
      FutureTask<Boolean> compaction = compaction(database);
      RocksDB racing =
          new RocksDB(database.getNativeHandle()) {
            @Override
            public ColumnFamilyHandle getDefaultColumnFamily() {
              return database.getDefaultColumnFamily();
            }

            @Override
            public void deleteFilesInRanges(
                ColumnFamilyHandle family, List<byte[]> bounds, boolean includeEnd)
                throws RocksDBException {
              Thread.ofPlatform().start(compaction);
              while (!gate.hasQueuedThreads() && !compaction.isDone()) {
                Thread.onSpinWait();
              }
              assertFalse(compaction.isDone(), "a compaction ran after the listing");
              database.deleteFilesInRanges(family, bounds, includeEnd);
            }
          };
      DeletedRanges ranges = new DeletedRanges(racing, gate);
      Batch all = new Batch().deleteRange(key(0), key(2 * KEYS));
      store.write(all);
      ranges.written(all);
      ranges.dropFiles(ranges.untouched());
      assertTrue(compaction.get(1, TimeUnit.MINUTES));
      assertNull(database.get(key(150).toByteArray()));
    }
  }

  private static RocksDB compactingDuringSecondListing(RocksDB database) {
    return new RocksDB(database.getNativeHandle()) {
      private int listings;

      @Override
      public ColumnFamilyHandle getDefaultColumnFamily() {
        return database.getDefaultColumnFamily();
      }

      @Override
      public Map<String, TableProperties> getPropertiesOfAllTables() throws RocksDBException {
        Map<String, TableProperties> properties = database.getPropertiesOfAllTables();
        if (++listings == 2) {
          flushInto(database, 4);
        }
        return properties;
      }
    };
  }

  private static void flushInto(RocksDB database, int level) throws RocksDBException {
    try (FlushOptions flush = new FlushOptions();
        CompactionOptions options = new CompactionOptions()) {
      database.flush(flush);
      var files = database.getColumnFamilyMetaData().levels().getFirst().files();
      database.compactFiles(options, List.of(files.getFirst().fileName()), level, 0, null);
    }
  }

  @Test
  void aWriteTouchesOnlyTheRangeThatContainsItsKey() throws Exception {
    try (RocksStore store = subject.open(RocksConfig.small())) {
      for (int written = 0; written < 18; written++) {
        DeletedRanges ranges = new DeletedRanges(store.database(), new ReentrantLock());
        List<Span> expected = new ArrayList<>();
        for (int from = 1; from < 16; from += 3) {
          ranges.written(new Batch().deleteRange(key(from), key(from + 2)));
          if (written < from || written >= from + 2) {
            expected.add(new Span(key(from), key(from + 2)));
          }
        }
        ranges.writing(new Batch().put(key(written), Bytes.EMPTY));
        assertEquals(expected, ranges.untouched());
      }
    }
  }

  @Test
  void aViewFromBeforeTheDeletionKeepsIt() throws Exception {
    try (RocksStore store = fill()) {
      Store.View view = store.view();
      store.write(DELETION);
      Range all = new Range(Bytes.EMPTY, null, KEYS + 1, 1 << 30);
      long later = loop.monotonicNanos() + 60_000_000_000L;
      loop.runUntil(() -> loop.monotonicNanos() > later);
      assertEquals(KEYS, this.<Page>await(answer -> view.scan(all, answer)).entries().size());
      view.close();
      loop.runUntil(() -> tableBytes(store) < 300 * VALUE_SIZE);
    }
  }
}
