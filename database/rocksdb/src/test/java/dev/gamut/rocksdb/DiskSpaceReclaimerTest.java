package dev.gamut.rocksdb;

import static dev.gamut.rocksdb.RocksSubject.noise;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.rocksdb.RepairLostKeys.Span;
import dev.gamut.rocksdb.RocksDeletedSpans.Region;
import dev.gamut.storage.Store;
import dev.gamut.storage.Store.Batch;
import dev.gamut.storage.Store.Page;
import dev.gamut.storage.Store.Range;
import dev.gamut.storage.TestLoop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The disk space of deleted keys.
final class DiskSpaceReclaimerTest {
  private static final RocksConfig CONFIG = RocksConfig.small().withWriteBufferBytes(8 << 20);
  private static final int KEYS = 4_000;
  private static final int VALUE_SIZE = 1_000;
  private static final long MEBIBYTE = 1 << 20;

  private final TestLoop loop = new TestLoop();
  private final RandomSource entropy = RandomSource.seeded(1);
  private final RocksSubject subject;

  DiskSpaceReclaimerTest(@TempDir Path parent) {
    subject = new RocksSubject(parent, loop);
  }

  @AfterEach
  void finish() {
    subject.close();
  }

  private static Bytes key(int table, int number) {
    return Bytes.utf8(Text.format("table%d/%06d", table, number));
  }

  private void fill(RocksStore store, int table, int count, int valueSize) throws Exception {
    Batch batch = new Batch();
    for (int i = 0; i < count; i++) {
      batch.put(key(table, i), noise(entropy, valueSize));
    }
    assertTrue(store.write(batch) > 0);
    store.database().compactRange();
  }

  private static void delete(RocksStore store, int table, int from, int to, int step) {
    Batch batch = new Batch();
    for (int i = from; i < to; i += step) {
      batch.delete(key(table, i));
    }
    assertTrue(store.write(batch) > 0);
  }

  private void settle(RocksStore store) {
    loop.runPosted();
    loop.runUntil(store.reclaimer()::isSettled);
  }

  private void flush(Store store) {
    boolean[] flushed = {false};
    store.flush(() -> flushed[0] = true);
    // Without timers, so that no round starts.
    while (!flushed[0]) {
      Thread.onSpinWait();
      loop.runPosted();
    }
  }

  private static StoreMetrics metrics(RocksStore store) {
    return requireNonNull(store.metrics());
  }

  private int count(Store store, int table) {
    List<Page> pages = new ArrayList<>();
    store.scan(new Range(key(table, 0), key(table + 1, 0), 1 << 20, 1 << 30), pages::add);
    loop.runUntil(() -> !pages.isEmpty());
    return pages.getFirst().entries().size();
  }

  @Test
  void anIdleStoreReturnsTheSpaceOfDeletedKeys() throws Exception {
    try (RocksStore store = subject.open(CONFIG)) {
      fill(store, 1, KEYS, VALUE_SIZE);
      delete(store, 1, 0, KEYS, 2);
      settle(store);
      assertTrue(metrics(store).liveBytes() < 2.2 * MEBIBYTE);
      assertTrue(metrics(store).reclaimed().bytes() > 1.8 * MEBIBYTE);
      assertEquals(KEYS / 2, count(store, 1));
    }
  }

  @Test
  void aFewLargeValuesAreReclaimedAmongManySmallOnes() throws Exception {
    try (RocksStore store = subject.open(CONFIG)) {
      fill(store, 1, 5_000, 10);
      fill(store, 3, 5_000, 10);
      store.write(new Batch().put(key(1, 0), Bytes.EMPTY).put(key(3, 0), Bytes.EMPTY));
      fill(store, 2, 6, 500_000);
      delete(store, 2, 0, 6, 1);
      settle(store);
      assertTrue(metrics(store).liveBytes() < MEBIBYTE / 2);
    }
  }

  @Test
  void flushedDeletesAreReclaimedAfterACrash() throws Exception {
    RocksStore first = subject.open(CONFIG);
    fill(first, 1, KEYS, VALUE_SIZE);
    fill(first, 2, KEYS, VALUE_SIZE);
    delete(first, 1, 0, KEYS, 1);
    first.write(new Batch().deleteRange(key(2, 0), key(2, KEYS)));
    flush(first);
    subject.crash(first);
    try (RocksStore store = subject.open(CONFIG)) {
      assertTrue(metrics(store).liveBytes() > 7 * MEBIBYTE);
      settle(store);
      assertEquals(0, metrics(store).liveBytes());
    }
    assertEquals(List.of(), new RocksDeletedSpansFile(subject.directory()).load());
  }

  @Test
  void aViewDelaysReclamationUntilItIsClosed() throws Exception {
    try (RocksStore store = subject.open(CONFIG)) {
      fill(store, 1, KEYS, VALUE_SIZE);
      Store.View view = store.view();
      delete(store, 1, 0, KEYS, 1);
      long later = loop.monotonicNanos() + TimeUnit.SECONDS.toNanos(30);
      loop.runUntil(() -> loop.monotonicNanos() > later);
      assertEquals(0, metrics(store).reclaimed().compactions());
      view.close();
      settle(store);
      assertEquals(0, metrics(store).liveBytes());
    }
  }

  @Test
  void sparseDeletesDoNotRewriteATable() throws Exception {
    try (RocksStore store = subject.open(CONFIG)) {
      fill(store, 1, 6 * KEYS, VALUE_SIZE);
      delete(store, 1, 0, 6 * KEYS, 20);
      settle(store);
      assertEquals(0, metrics(store).reclaimed().compactions());
      delete(store, 1, 1, 6 * KEYS, 10);
      settle(store);
      assertEquals(1, metrics(store).reclaimed().compactions());
    }
  }

  /// Every round finds 1.2 MB more garbage in a small table, whose compaction rewrites 12 MB.
  @Test
  void steadyDeletesRewriteNoMoreThanTheirGarbageJustifies() throws Exception {
    int rounds = 12;
    try (RocksStore store = subject.open(CONFIG)) {
      fill(store, 1, 3 * KEYS, VALUE_SIZE);
      for (int round = 0; round < rounds; round++) {
        fill(store, 2, 1_200, VALUE_SIZE);
        delete(store, 2, 0, 1_200, 1);
        long before = store.reclaimer().rounds();
        loop.runUntil(() -> store.reclaimer().rounds() > before);
      }
      assertEquals(0, metrics(store).reclaimed().compactions());
      settle(store);
      assertEquals(1, metrics(store).reclaimed().compactions());
    }
  }

  @Test
  void repeatedCostlyCompactionsOfAnIdleStoreBackOff() throws Exception {
    try (RocksStore store = subject.open(CONFIG)) {
      fill(store, 1, 4 * KEYS, VALUE_SIZE);
      List<Long> seconds = new ArrayList<>();
      for (int burst = 0; burst < 3; burst++) {
        long start = loop.monotonicNanos();
        fill(store, 2, 12, 100_000);
        delete(store, 2, 0, 12, 1);
        settle(store);
        seconds.add(TimeUnit.NANOSECONDS.toSeconds(loop.monotonicNanos() - start));
      }
      assertEquals(3, metrics(store).reclaimed().compactions());
      assertTrue(seconds.get(1) >= 30 && seconds.get(2) >= 60, seconds.toString());
    }
  }

  @Test
  void aScanThatSkipsUnrecordedTombstonesGetsThemCompacted() throws Exception {
    try (RocksStore store = subject.open(CONFIG)) {
      fill(store, 1, 35_000, 100);
      delete(store, 1, 0, 34_000, 1);
      flush(store);
    }
    Files.writeString(subject.directory().resolve(RocksDeletedSpansFile.NAME), "damaged");
    try (RocksStore store = subject.open(CONFIG)) {
      settle(store);
      assertEquals(0, metrics(store).reclaimed().compactions());
      assertEquals(1_000, count(store, 1));
      settle(store);
      assertTrue(metrics(store).liveBytes() < MEBIBYTE);
    }
  }

  @Test
  void theFileHasItsDocumentedFormatAndTruncationsAreRejected() throws Exception {
    List<Region> regions =
        List.of(
            new Region(new Span(Bytes.utf8("a"), Bytes.utf8("b")), 3),
            new Region(new Span(Bytes.utf8("c"), Bytes.utf8("d")), Region.ALL));
    Bytes file = RocksDeletedSpansFile.encode(regions);
    assertEquals(
        "0102016101620301630164ffffffffffffffff7f", HexFormat.of().formatHex(file.toByteArray()));
    assertEquals(regions, RocksDeletedSpansFile.decode(file));
    for (int length = 0; length < file.length(); length++) {
      Bytes truncated = file.slice(0, length);
      assertThrows(MalformedException.class, () -> RocksDeletedSpansFile.decode(truncated));
    }
  }
}
