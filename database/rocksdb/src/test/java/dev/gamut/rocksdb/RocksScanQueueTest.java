package dev.gamut.rocksdb;

import static dev.gamut.rocksdb.RocksSubject.key;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.storage.BufferingStore;
import dev.gamut.storage.Store;
import dev.gamut.storage.Store.Batch;
import dev.gamut.storage.Store.Entry;
import dev.gamut.storage.Store.Page;
import dev.gamut.storage.Store.Range;
import dev.gamut.storage.TestLoop;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads that leave the loop: scans behind tombstones, and their effect on other reads.
final class RocksScanQueueTest {
  private static final int SLICE = RocksScanResources.SKIPPED_ENTRIES_MAX;
  private static final int KEYS = 4 * SLICE + 10;
  private static final List<Bytes> ALL_KEYS =
      IntStream.range(0, KEYS).mapToObj(RocksSubject::key).toList();
  private static final Range ALL = new Range(Bytes.EMPTY, null, KEYS, 1 << 30);
  private static final Bytes VALUE = Bytes.utf8("value");

  private final TestLoop loop = new TestLoop();
  private final RocksSubject subject;
  private final List<String> events = new ArrayList<>();

  /// Waits for a number of slices.
  private final class Impatient implements Store.Caller {
    private int slices;

    Impatient(int slices) {
      this.slices = slices;
    }

    @Override
    public boolean isWaiting() {
      return slices-- > 0;
    }

    @Override
    public void dropped() {
      events.add("dropped");
    }
  }

  RocksScanQueueTest(@TempDir Path parent) {
    subject = new RocksSubject(parent, loop);
  }

  @AfterEach
  void finish() {
    subject.close();
  }

  /// Returns a store with a tombstone for every key that is not live. Its view keeps them from
  /// being compacted, and is closed by [RocksStore#end].
  private RocksStore withTombstones(List<Integer> live) throws Exception {
    RocksStore store = subject.open(RocksConfig.small());
    var _ = store.view();
    Batch batch = new Batch();
    ALL_KEYS.forEach(batch::delete);
    live.forEach(number -> batch.put(key(number), VALUE));
    store.write(batch);
    return store;
  }

  private List<Bytes> keysOf(List<Page> pages) {
    loop.runUntil(() -> !pages.isEmpty());
    assertNull(pages.getFirst().next());
    return pages.getFirst().entries().stream().map(Entry::key).toList();
  }

  @Test
  void aPageIsCompleteWhereverItsSlicesEnd() throws Exception {
    for (int offset = -2; offset <= 3; offset++) {
      List<Integer> live = List.of(SLICE + offset, 2 * SLICE + 2 * offset, KEYS - 1);
      RocksStore store = withTombstones(live);
      List<Page> pages = new ArrayList<>();
      store.scan(ALL, pages::add);
      assertEquals(live.stream().map(RocksSubject::key).toList(), keysOf(pages));
      store.end();
    }
  }

  @Test
  void aViewSkipsLaterKeysAndVersionsInSlices() throws Exception {
    RocksStore store = subject.open(RocksConfig.small());
    List<Bytes> live = List.of(key(SLICE - 1), key(SLICE), key(3 * SLICE));
    live.forEach(key -> store.write(new Batch().put(key, VALUE)));
    Store.View view = store.view();
    Batch later = new Batch();
    ALL_KEYS.forEach(key -> later.put(key, VALUE).delete(key(SLICE)));
    store.write(later);
    List<Page> pages = new ArrayList<>();
    view.scan(ALL, pages::add);
    assertEquals(live, keysOf(pages));
    store.end();
  }

  @Test
  void aDescendingScanSkipsTombstonesAndLaterKeysInSlices() throws Exception {
    List<Integer> live = List.of(3, SLICE - 1, SLICE, 2 * SLICE + 9, 3 * SLICE + 9);
    RocksStore store = withTombstones(live);
    List<Bytes> expected = live.reversed().stream().map(RocksSubject::key).toList();
    for (Range range :
        List.of(
            new Range(Bytes.EMPTY, null, KEYS, 1 << 30, true),
            new Range(key(3), key(KEYS), KEYS, 1 << 30, true))) {
      List<Page> pages = new ArrayList<>();
      store.scan(range, pages::add);
      assertEquals(expected, keysOf(pages));
    }
    Store.View view = store.view();
    Batch later = new Batch();
    ALL_KEYS.forEach(key -> later.put(key, VALUE).delete(key(SLICE)));
    store.write(later);
    List<Page> pages = new ArrayList<>();
    view.scan(new Range(Bytes.EMPTY, key(3 * SLICE + 9), KEYS, 1 << 30, true), pages::add);
    assertEquals(expected.subList(1, 5), keysOf(pages));
    store.end();
  }

  @Test
  void aShortScanOvertakesOneBehindManyTombstones() throws Exception {
    RocksStore store = withTombstones(List.of(KEYS - 1));
    store.scan(ALL, _ -> events.add("long"));
    store.scan(new Range(key(KEYS - SLICE / 2), null, 1, 100), _ -> events.add("short"));
    loop.runUntil(() -> events.size() == 2);
    assertEquals(List.of("short", "long"), events);
    store.end();
  }

  @Test
  void anAbandonedScanStopsAfterItsSlice() throws Exception {
    RocksStore store = withTombstones(List.of());
    store.scan(ALL, new Impatient(2), _ -> events.add("page"));
    loop.runUntil(() -> !events.isEmpty());
    assertEquals(List.of("dropped"), events);
    assertEquals(new StoreMetrics.ReadQueue(0, 0, 1), requireNonNull(store.metrics()).scans());
    store.end();
  }

  @Test
  void anAbandonedScanOfBufferedWritesClosesItsView() throws Exception {
    BufferingStore store = new BufferingStore(subject.open(), 1_000, 0);
    store.write(new Batch().put(key(0), Bytes.wrap(new byte[500])));
    store.scan(ALL, new Impatient(0), _ -> events.add("page"));
    loop.runUntil(() -> !events.isEmpty());
    assertEquals(List.of("dropped"), events);
    store.close();
  }

  /// Returns a store with 4 MB in files and nothing in its block cache.
  private RocksStore cold() throws Exception {
    try (RocksStore store = subject.open(RocksConfig.small())) {
      RandomSource entropy = RandomSource.seeded(1);
      Batch batch = new Batch().put(key(KEYS), Bytes.EMPTY);
      ALL_KEYS.subList(0, 4_000).forEach(key -> batch.put(key, RocksSubject.noise(entropy, 1_000)));
      store.write(batch);
      store.database().compactRange();
    }
    return subject.open(RocksConfig.small());
  }

  @Test
  void getsFromDiskDoNotWaitForTheScanThread() throws Exception {
    Semaphore blocked = new Semaphore(0);
    try (RocksStore store = cold()) {
      subject.scanner.submit(
          () -> {
            blocked.acquire();
            return true;
          },
          loop,
          _ -> {});
      List<Integer> sizes = new ArrayList<>();
      // Enough misses for the reader to expect them.
      for (int i = 0; i < 200; i++) {
        store.get(key(20 * i), value -> sizes.add(requireNonNull(value).length()));
      }
      loop.runUntil(() -> sizes.size() == 200);
      assertEquals(List.of(1_000), sizes.stream().distinct().toList());
      store.get(key(KEYS), value -> events.add("empty " + Bytes.EMPTY.equals(value)));
      loop.runUntil(() -> events.size() == 1);
      store.get(key(5_000), value -> events.add("missing " + (value == null)));
      loop.runUntil(() -> events.size() == 2);
      store.get(key(10), new Impatient(0), _ -> events.add("value"));
      loop.runUntil(() -> events.size() == 3);
      assertEquals(List.of("empty true", "missing true", "dropped"), events);
    } finally {
      blocked.release();
    }
  }

  /// The callers leave at the first answer, so only values that were already read are delivered.
  @Test
  void concurrentGetsOfLargeValuesAreNotAllInMemoryAtOnce() throws Exception {
    List<Bytes> keys = ALL_KEYS.subList(0, 40);
    try (RocksStore store = subject.open(RocksConfig.small())) {
      Batch batch = new Batch();
      keys.forEach(key -> batch.put(key, Bytes.wrap(new byte[512 << 10])));
      store.write(batch);
      store.database().compactRange();
    }
    try (RocksStore store = subject.open(RocksConfig.small())) {
      Store.Caller untilFirstAnswer =
          new Store.Caller() {
            @Override
            public boolean isWaiting() {
              return events.isEmpty();
            }

            @Override
            public void dropped() {
              events.add("dropped");
            }
          };
      keys.forEach(key -> store.get(key, untilFirstAnswer, _ -> events.add("value")));
      loop.runUntil(() -> events.size() == keys.size());
      assertEquals(4, Collections.frequency(events, "value"), "1 MiB for each of two threads");

      List<Bytes> answered = new ArrayList<>();
      keys.forEach(key -> store.get(key, _ -> answered.add(key)));
      loop.runUntil(() -> answered.size() == keys.size());
      assertEquals(keys, answered.stream().sorted().toList());
      assertEquals(0, requireNonNull(store.metrics()).gets().queued());
    }
  }

  @Test
  void aLongScanDoesNotFillTheBlockCache() throws Exception {
    try (RocksStore store = cold()) {
      long before = requireNonNull(store.metrics()).cacheBytes();
      Bytes from = Bytes.EMPTY;
      while (from != null) {
        List<Page> pages = new ArrayList<>();
        store.scan(new Range(from, null, 100, 1 << 20), pages::add);
        loop.runUntil(() -> !pages.isEmpty());
        from = pages.getFirst().next();
      }
      assertTrue(
          requireNonNull(store.metrics()).cacheBytes() - before < 2 * LongScanDetector.BYTES_MIN);
    }
  }
}
