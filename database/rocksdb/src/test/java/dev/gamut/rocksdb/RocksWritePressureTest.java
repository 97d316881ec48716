package dev.gamut.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.storage.Store;
import dev.gamut.storage.Store.Batch;
import dev.gamut.storage.TestLoop;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;

final class RocksWritePressureTest {
  private final TestLoop loop = new TestLoop();
  private final RocksSubject subject;

  RocksWritePressureTest(@TempDir Path parent) {
    subject = new RocksSubject(parent, loop);
  }

  @AfterEach
  void finish() {
    subject.close();
  }

  private static Batch put(int bytes) {
    return new Batch().put(Bytes.utf8("key"), Bytes.utf8("x".repeat(bytes)));
  }

  private void addLevelZeroFiles(Store store, int count) {
    for (int i = 0; i < count; i++) {
      assertTrue(store.write(put(10)) > 0);
      List<Boolean> flushed = new ArrayList<>();
      store.flush(() -> flushed.add(true));
      loop.runUntil(() -> !flushed.isEmpty());
    }
  }

  private static void disableCompaction(RocksStore store) throws Exception {
    store
        .database()
        .setOptions(MutableColumnFamilyOptions.builder().setDisableAutoCompactions(true).build());
  }

  @Test
  void pressureRisesWithTheFilesOfLevelZero() throws Exception {
    try (RocksStore store = subject.open()) {
      disableCompaction(store);
      addLevelZeroFiles(store, 16);
      assertEquals(0, store.pressure());
      addLevelZeroFiles(store, 12);
      assertEquals(0.25, store.pressure());
      assertEquals(RocksTuning.LEVELS, RocksProperties.levelBytes(store.database()).length);
      store.database().compactRange();
      assertEquals(0, store.pressure());
    }
  }

  @Test
  void aStoreThatIsOpenedWithAFullLevelZeroRecovers() throws Exception {
    try (RocksStore store = subject.open()) {
      disableCompaction(store);
      addLevelZeroFiles(store, RocksTuning.LEVEL_0_FILES_STOP + 6);
    }
    try (RocksStore store = subject.open(RocksSubject.TINY.withOpenFiles(64))) {
      List<Long> written = new ArrayList<>();
      store.onWritable(() -> written.add(store.write(put(10))));
      loop.runUntil(() -> !written.isEmpty() && store.pressure() == 0);
      assertTrue(written.getFirst() > 0);
    }
  }

  @Test
  void requestedFlushesDoNotStallWrites() throws Exception {
    try (RocksStore store = subject.open()) {
      List<Integer> flushed = new ArrayList<>();
      store.database().pauseBackgroundWork();
      try {
        for (int i = 0; i < 10; i++) {
          assertTrue(store.write(put(10)) > 0, "write " + i);
          int request = i;
          store.flush(() -> flushed.add(request));
        }
      } finally {
        store.database().continueBackgroundWork();
      }
      loop.runUntil(() -> flushed.size() == 10);
      assertEquals(2, RocksProperties.spelled(store.database(), "rocksdb.num-files-at-level0"));
    }
  }

  @Test
  void anOversizedBaseLevelSlowsWritesButDoesNotStopThem() {
    assertEquals(0, RocksWritePressure.ofLevels(16, 16, RocksTuning.BASE_LEVEL_MEMTABLES));
    assertEquals(0.25, RocksWritePressure.ofLevels(4, 4, RocksTuning.BASE_LEVEL_MEMTABLES + 24));
    assertEquals(0.6, RocksWritePressure.ofLevels(4, 4, 1_000));
    assertEquals(1, RocksWritePressure.ofLevels(RocksTuning.LEVEL_0_FILES_STOP, 1, 0));
  }

  @Test
  void pendingCompactionSlowsWritesBeforeItStopsThem() throws Exception {
    try (RocksStore store = subject.open()) {
      disableCompaction(store);
      addLevelZeroFiles(store, 16);
      RocksDB database = store.database();
      long pending = RocksProperties.number(database, "rocksdb.estimate-pending-compaction-bytes");
      assertEquals(0, new RocksWritePressure(database, 1 << 30, 2 * pending, () -> 0).measure());
      assertEquals(
          0.3, new RocksWritePressure(database, 1 << 30, pending * 4 / 3, () -> 0).measure(), 0.01);
      assertEquals(0.6, new RocksWritePressure(database, 1 << 30, pending, () -> 0).measure());
    }
  }

  @Test
  void aStallReachesFullPressureOnlyIfItLasts() throws Exception {
    try (RocksStore store = subject.open()) {
      subject.beginStall(store);
      for (int tries = 0; store.write(put(20_000)) != Store.STALLED; tries++) {
        assertTrue(tries < 5_000, "the store never stalls");
      }
      assertTrue(store.pressure() > 0, "full memtables cause pressure");
      long[] nowNanos = {0};
      RocksWritePressure pressure =
          new RocksWritePressure(store.database(), 1 << 30, 1 << 30, () -> nowNanos[0]);
      assertEquals(0, pressure.measure());
      nowNanos[0] = 500_000_000;
      assertEquals(1, pressure.measure());
      subject.endStall(store);
    }
  }
}
