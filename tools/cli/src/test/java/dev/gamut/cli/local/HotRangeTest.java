package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.cli.Run;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Three processes, and 20 callers whose new keys go to one partition of a range table, until
/// `gamut table alter` has cured that.
///
/// `-Dseconds=15` measures for longer, as for the figures in the manual.
@ExtendWith(PreparedNodes.class)
@Tag("alone")
final class HotRangeTest {
  private static final long MEASURE_NANOS = TimeUnit.SECONDS.toNanos(Long.getLong("seconds", 2));
  private static final int CALLERS = 20;
  private static final String VALUE = "x".repeat(100);

  private final AtomicLong sequence = new AtomicLong();

  /// @param busiest the share of the writes that one partition took
  private record Load(long perSecond, double busiest) {
    @Override
    public String toString() {
      return Text.format("%,d a second, %.0f %% in one partition", perSecond, 100 * busiest);
    }
  }

  @Test
  void theLoadIsSpreadAfterwards(@TempDir Path folder) throws Exception {
    try (ScratchCluster scratch = ScratchCluster.start(folder.resolve("cluster"))) {
      Trials.tellingOfNodes(
          scratch,
          () -> {
            cure(scratch.cluster(), "skewed", this::skewedKey, "--partitions", "6");
            cure(
                scratch.cluster(),
                "sequential",
                this::nextKey,
                "--partition-by",
                "hash",
                "--partitions",
                "6");
          });
    }
  }

  private String nextKey() {
    return Text.format("z%012d", sequence.incrementAndGet());
  }

  /// Nine of ten begin with the same letter.
  private String skewedKey() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    char first = random.nextInt(10) == 0 ? (char) ('a' + random.nextInt(26)) : 'm';
    return first + Long.toHexString(random.nextLong());
  }

  private static void cure(
      LocalCluster cluster, String name, Supplier<String> keys, String... options)
      throws InterruptedException {
    String[] addresses =
        cluster.nodes().stream().map(node -> node.member().frameAddress()).toArray(String[]::new);
    try (Gamut gamut = Gamut.connect(addresses)) {
      Table table = gamut.openTable(TableSpec.consensus(name).byRange("e", "j", "o", "s", "w"));
      AtomicBoolean ended = new AtomicBoolean();
      Queue<String> written = new ConcurrentLinkedQueue<>();
      List<Future<?>> callers = new ArrayList<>();
      try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        for (int i = 0; i < CALLERS; i++) {
          callers.add(threads.submit(() -> write(table, keys, written, ended)));
        }
        try {
          // Until the nodes' code is compiled.
          awaitMeasured();
          Load before = measure(gamut, name, written);
          Run altered =
              Run.gamut(
                  Stream.concat(
                          Stream.of("table", "alter", name, "--server", addresses[0]),
                          Stream.of(options))
                      .toArray(String[]::new));
          assertEquals(0, altered.exit(), altered::err);
          Load after = measure(gamut, name, written);
          System.out.printf(Locale.ROOT, "%s: before %s; after %s%n", name, before, after);
          assertTrue(before.busiest() > 0.85 && after.busiest() < 0.4, before + ", then " + after);
        } finally {
          ended.set(true);
        }
      }
      callers.forEach(Future::resultNow);
    }
  }

  private static void write(
      Table table, Supplier<String> keys, Queue<String> written, AtomicBoolean ended) {
    while (!ended.get()) {
      String key = keys.get();
      assertTrue(table.put(key, VALUE).isApplied());
      written.add(key);
    }
  }

  private static Load measure(Gamut gamut, String name, Queue<String> written)
      throws InterruptedException {
    written.clear();
    awaitMeasured();
    List<String> keys = List.copyOf(written);
    dev.gamut.model.Table table = Objects.requireNonNull(gamut.catalog().table(name));
    int[] counts = new int[table.partitions().size()];
    keys.forEach(
        key -> counts[table.indexOf(Key.of(key).encodedKey(table.spec().partitionBy()))]++);
    double busiest = IntStream.of(counts).max().orElseThrow();
    return new Load(keys.size() * 1_000_000_000L / MEASURE_NANOS, busiest / keys.size());
  }

  private static void awaitMeasured() {
    long end = System.nanoTime() + MEASURE_NANOS;
    while (System.nanoTime() < end) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }
}
