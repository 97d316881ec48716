package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.RandomSource;
import dev.gamut.cli.Run;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.server.config.SiteLinksFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Six processes in two sites, and a table that goes from one strategy to the next under 20
/// callers.
///
/// It goes from each strategy to each other one, twice: the second time a node is killed at some
/// moment of every change.
@ExtendWith(PreparedNodes.class)
@Tag("alone")
final class EveryStrategyTest {
  private static final String TABLE = "events";
  private static final int CALLERS = 20;
  private static final int MEMORY_MEBIBYTES = 256;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /// Leaves the processor to the nodes.
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /// Leaderless replicas that were started since cannot say that they never had a write.
  private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final List<TableSpec> KINDS =
      List.of(
          TableSpec.consensus(TABLE).withReplicas(3).withPartitions(2),
          TableSpec.leaderless(TABLE).withReplicas(3).lastWriterWins().withPartitions(3),
          TableSpec.multiLeader(TABLE).withReplicas(3).lastWriterWins().withPartitions(2),
          TableSpec.singleLeader(TABLE).withReplicas(3).byRange("c15", "c5").withPartitions(3),
          TableSpec.local(TABLE).withPartitions(2));

  private final AtomicBoolean ended = new AtomicBoolean();
  private final AtomicLong longestNanos = new AtomicLong();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final RandomSource entropy = RandomSource.seeded(1);

  /// Writes one new key after the other, and its last number to a key of its own.
  private final class Caller {
    private final String name;
    private final Thread thread;
    private final Map<String, String> written = new HashMap<>();

    Caller(Table table, int number) {
      this.name = "c" + number;
      this.thread = Thread.ofVirtual().start(() -> work(table));
    }

    private void work(Table table) {
      for (int i = 0; !ended.get(); i++) {
        String key = i % 2 == 0 ? name + "-" + i : name;
        long begun = System.nanoTime();
        try {
          if (table.put(key, Integer.toString(i)).isApplied()) {
            written.put(key, Integer.toString(i));
          } else {
            failures.add(key + " was not written");
          }
        } catch (GamutException e) {
          written.remove(key);
          failures.add(key + ": " + e.getMessage());
        }
        longestNanos.accumulateAndGet(System.nanoTime() - begun, Math::max);
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  @Test
  void nothingFailsAndNothingIsLostWhileATableChangesItsStrategy(@TempDir Path folder)
      throws Exception {
    SiteLinksFile links = new SiteLinksFile(List.of());
    try (ScratchCluster scratch =
        ScratchCluster.start(
            folder.resolve("cluster"), List.of("eu", "us"), links, MEMORY_MEBIBYTES)) {
      Trials.tellingOfNodes(scratch, () -> travel(scratch.cluster()));
    }
  }

  private void travel(LocalCluster cluster) throws IOException, InterruptedException {
    String[] addresses =
        cluster.nodes().stream().map(node -> node.member().frameAddress()).toArray(String[]::new);
    ClientOptions options = ClientOptions.of(addresses).withDeadline(PATIENCE);
    try (Gamut gamut = cluster.connect(options, "eu")) {
      Table table = gamut.openTable(KINDS.getFirst());
      List<Caller> callers =
          IntStream.range(0, CALLERS).mapToObj(i -> new Caller(table, i)).toList();
      // In steps of 1, 2, 3 and 4 each of five is reached from each other one.
      for (boolean kills : List.of(false, true)) {
        for (int step = 1; step < KINDS.size(); step++) {
          for (int i = 1; i <= KINDS.size(); i++) {
            convert(table, KINDS.get(i * step % KINDS.size()), kills ? cluster : null);
          }
        }
      }
      ended.set(true);
      Map<String, String> written = new HashMap<>();
      for (Caller caller : callers) {
        caller.thread.join();
        written.putAll(caller.written);
      }
      assertEquals(List.of(), List.copyOf(failures));
      Map<String, String> found = new HashMap<>();
      table.scan().forEach(row -> found.put(row.keyText(), row.text()));
      assertEquals(written.size(), found.size());
      written.forEach((key, value) -> assertEquals(value, found.get(key), key));
      System.out.printf(Locale.ROOT, "%d items are there%n", found.size());
    }
  }

  /// @param killing whose node is killed meanwhile; null for none
  private void convert(Table table, TableSpec wanted, @Nullable LocalCluster killing)
      throws IOException, InterruptedException {
    StrategyKind from = table.spec().strategy();
    longestNanos.set(0);
    long begun = System.nanoTime();
    assertFalse(table.convert(_ -> wanted, Duration.ZERO));
    if (killing != null) {
      LockSupport.parkNanos(entropy.between(1, REST_NANOS));
      LocalNode node = killing.nodes().get(entropy.below(killing.nodes().size()));
      killing.kill(node);
      Run started = Run.gamut("start", node.name(), "--data", killing.folder().toString());
      assertEquals(0, started.exit(), started::err);
    }
    while (table.spec().strategy() != wanted.strategy()) {
      assertTrue(System.nanoTime() - begun < PATIENCE.toNanos(), "the table is not replaced");
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    long tookNanos = System.nanoTime() - begun;
    LockSupport.parkNanos(killing == null ? REST_NANOS / 4 : REST_NANOS);
    System.out.printf(
        Locale.ROOT,
        "%s to %s%s: %.1f s, the longest write %.3f s%n",
        from.label(),
        wanted.strategy().label(),
        killing == null ? "" : ", a node killed",
        tookNanos / 1e9,
        longestNanos.get() / 1e9);
  }
}
