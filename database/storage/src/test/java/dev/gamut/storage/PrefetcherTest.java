package dev.gamut.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.storage.Store.Batch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class PrefetcherTest {
  private static final int BYTES_MAX = 10_000;

  private final ArrayDeque<Consumer<@Nullable Bytes>> inFlight = new ArrayDeque<>();
  private final Prefetcher prefetcher =
      new Prefetcher((_, answer) -> inFlight.add(answer), BYTES_MAX);
  private final List<@Nullable Bytes> answers = new ArrayList<>();

  private static Bytes key(int number) {
    return Bytes.utf8("k" + number);
  }

  private static List<Bytes> keys(int from, int to) {
    return IntStream.range(from, to).mapToObj(PrefetcherTest::key).toList();
  }

  private static Bytes value(int length) {
    return Bytes.wrap(new byte[length]);
  }

  /// Completes reads until none is in flight, and returns their number.
  private int completeReads(int valueLength) {
    int count = 0;
    for (; !inFlight.isEmpty(); count++) {
      assertTrue(inFlight.size() <= Prefetcher.READS_IN_FLIGHT_MAX.getInt());
      inFlight.remove().accept(value(valueLength));
    }
    return count;
  }

  @Test
  void aGetJoinsTheReadInFlight() {
    prefetcher.prefetch(keys(0, 1));
    assertTrue(prefetcher.get(key(0), answers::add));
    assertEquals(1, completeReads(3));
    assertEquals(List.of(value(3)), answers);
  }

  @Test
  void aValueIsRetainedUntilItsLastRequestIsClosed() {
    Store.Prefetch first = prefetcher.prefetch(keys(0, 1));
    Store.Prefetch second = prefetcher.prefetch(keys(0, 1));
    assertEquals(1, completeReads(3));
    first.close();
    first.close();
    assertTrue(prefetcher.get(key(0), answers::add));
    second.close();
    assertFalse(prefetcher.get(key(0), answers::add));
  }

  @Test
  void smallValuesAreAllReadWithinTheLimitOfReads() {
    prefetcher.prefetch(keys(0, 500));
    assertEquals(500, completeReads(10));
  }

  @Test
  void largeValuesStopPrefetchingButNotGets() {
    Store.Prefetch first = prefetcher.prefetch(keys(0, 4));
    prefetcher.prefetch(keys(4, 500));
    assertEquals(4, completeReads(BYTES_MAX / 4));
    assertTrue(prefetcher.get(key(499), answers::add));
    assertEquals(1, completeReads(BYTES_MAX / 4));
    assertEquals(1, answers.size());
    first.close();
    assertTrue(prefetcher.get(key(4), answers::add));
    assertEquals(4, completeReads(BYTES_MAX / 4));
  }

  @Test
  void unexpectedlyLargeValuesAreNotRetained() {
    prefetcher.prefetch(keys(0, 4));
    assertEquals(4, completeReads(BYTES_MAX));
    assertEquals(1, keys(0, 4).stream().filter(key -> prefetcher.get(key, answers::add)).count());
  }

  @Test
  void closedRequestsAreNotRead() {
    Store.Prefetch prefetch = prefetcher.prefetch(keys(0, 500));
    int started = inFlight.size();
    prefetch.close();
    assertEquals(started, completeReads(10));
  }

  @Test
  void aRangeDeletionDiscardsTheResultOfAReadInFlight() {
    prefetcher.prefetch(keys(0, 3));
    prefetcher.invalidate(new Batch.Change(key(1), null, key(2)));
    completeReads(1);
    assertTrue(prefetcher.get(key(0), answers::add));
    assertFalse(prefetcher.get(key(1), answers::add));
    assertTrue(prefetcher.get(key(2), answers::add));
  }

  @Test
  void readsSeeAllEarlierWritesWhateverIsPrefetched() {
    for (long seed = 0; seed < 50; seed++) {
      new RandomRun(seed).run();
    }
  }

  /// Mixes prefetches with buffered writes, large writes, range deletions and stalls.
  private static final class RandomRun {
    private static final int KEYS = 8;

    private final TestLoop loop = new TestLoop();
    private final MemoryStore disk =
        new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
    private final BufferingStore store = new BufferingStore(disk, 200, 400);
    private final TreeMap<Bytes, Bytes> model = new TreeMap<>();
    private final List<Store.Prefetch> open = new ArrayList<>();
    private final long seed;
    private final RandomSource random;

    RandomRun(long seed) {
      this.seed = seed;
      this.random = RandomSource.seeded(seed);
    }

    void run() {
      for (int step = 0; step < 500; step++) {
        int from = random.below(KEYS);
        int to = from + 1 + random.below(KEYS - from);
        switch (random.below(10)) {
          case 0, 1 -> open.add(store.prefetch(keys(from, to)));
          case 2 -> closeOne();
          case 3 -> put(key(from), Bytes.utf8(step + " ".repeat(random.chance(0.2) ? 200 : 0)));
          case 4 -> delete(key(from), key(to));
          case 5 -> disk.readsLate(random.chance(0.8));
          case 6 -> disk.stall(random.chance(0.2));
          case 7 -> loop.runPosted();
          default -> check(key(from));
        }
      }
    }

    private void closeOne() {
      if (!open.isEmpty()) {
        open.remove(random.below(open.size())).close();
      }
    }

    private void put(Bytes key, Bytes value) {
      if (store.write(new Batch().put(key, value)) != Store.STALLED) {
        model.put(key, value);
      }
    }

    private void delete(Bytes from, Bytes to) {
      boolean isRange = random.chance(0.3);
      Batch batch = isRange ? new Batch().deleteRange(from, to) : new Batch().delete(from);
      if (store.write(batch) != Store.STALLED) {
        model.subMap(from, isRange ? to : from.successor()).clear();
      }
    }

    private void check(Bytes key) {
      List<@Nullable Bytes> found = new ArrayList<>();
      store.get(key, found::add);
      loop.runUntil(() -> !found.isEmpty());
      assertEquals(model.get(key), found.getFirst(), "seed " + seed);
    }
  }
}
