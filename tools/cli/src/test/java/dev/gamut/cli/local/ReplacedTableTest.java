package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.lock.LockView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Three processes of which one copies a table that callers use, and is killed at that.
@ExtendWith(PreparedNodes.class)
@Tag("slow")
final class ReplacedTableTest {
  private static final String TABLE = "stock";
  private static final int CALLERS = 6;
  private static final int PAGES = 10;
  private static final int PAGE_COUNT = 1_000;
  private static final String VALUE = "x".repeat(500);
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /// Leaves the processor to the nodes.
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

  private final AtomicBoolean ended = new AtomicBoolean();

  /// Adds 1 to a counter of its own again and again.
  private final class Caller {
    private final String key;
    private final Thread thread;
    private long done;
    private long unknown;
    private long longestNanos;

    Caller(Table table, int number) {
      this.key = "counter" + number;
      this.thread = Thread.ofVirtual().start(() -> work(table));
    }

    private void work(Table table) {
      while (!ended.get()) {
        long begun = System.nanoTime();
        try {
          table.counter(key).add(1);
          done++;
        } catch (GamutException.UnknownOutcomeException _) {
          unknown++;
        }
        longestNanos = Math.max(longestNanos, System.nanoTime() - begun);
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }

    /// Each addition has counted once, and one without an answer once or not at all.
    void judge(Table table) throws InterruptedException {
      thread.join();
      long sum = table.counter(key).get();
      assertTrue(
          sum >= done && sum <= done + unknown,
          () -> key + " is " + sum + " after " + done + " additions and " + unknown + " unknown");
    }
  }

  @Test
  void nothingIsLostWhenTheNodeThatCopiesATableIsKilled(@TempDir Path folder) throws Exception {
    try (ScratchCluster scratch = ScratchCluster.start(folder.resolve("cluster"))) {
      Trials.tellingOfNodes(scratch, () -> replace(scratch));
    }
  }

  private void replace(ScratchCluster scratch) throws IOException, InterruptedException {
    String[] addresses =
        scratch.cluster().nodes().stream()
            .map(node -> node.member().frameAddress())
            .toArray(String[]::new);
    try (Gamut gamut = Gamut.connect(ClientOptions.of(addresses).withDeadline(PATIENCE))) {
      Table table = gamut.openTable(TableSpec.consensus(TABLE).withPartitions(2));
      for (int page = 0; page < PAGES; page++) {
        fill(table, page);
      }
      List<Caller> callers = new ArrayList<>();
      for (int i = 0; i < CALLERS; i++) {
        callers.add(new Caller(table, i));
      }
      TableSpec wanted = TableSpec.singleLeader(TABLE).withPartitions(5);
      assertFalse(table.convert(_ -> wanted, Duration.ZERO));
      LocalNode copying = copying(scratch.cluster(), gamut);
      scratch.cluster().kill(copying);
      long killed = System.nanoTime();
      while (table.spec().partitionCount() != wanted.partitionCount()) {
        assertTrue(System.nanoTime() - killed < PATIENCE.toNanos(), "the table is not replaced");
        LockSupport.parkNanos(PAUSE_NANOS);
      }
      ended.set(true);
      for (Caller caller : callers) {
        caller.judge(table);
      }
      assertEquals(PAGES * PAGE_COUNT + CALLERS, table.scan().stream().count());
      assertEquals(List.of(TABLE), gamut.tables().stream().map(TableSpec::name).toList());
      System.out.printf(
          Locale.ROOT,
          "replaced %.1f s after %s was killed; the longest write took %.3f s%n",
          (System.nanoTime() - killed) / 1e9,
          copying.name(),
          callers.stream().mapToLong(caller -> caller.longestNanos).max().orElse(0) / 1e9);
    }
  }

  private static void fill(Table table, int page) {
    Map<Key, Value> items = new LinkedHashMap<>();
    for (int i = 0; i < PAGE_COUNT; i++) {
      items.put(Key.of("item" + (page * PAGE_COUNT + i)), Value.text(VALUE));
    }
    table
        .putAll(items, WriteOptions.DEFAULT)
        .forEach(written -> assertTrue(written.get().isApplied()));
  }

  /// Waits until a node copies.
  private static LocalNode copying(LocalCluster cluster, Gamut gamut) {
    long begun = System.nanoTime();
    while (System.nanoTime() - begun < PATIENCE.toNanos()) {
      for (LockView lock : gamut.locks()) {
        if (lock.name().startsWith("copy/") && !lock.holders().isEmpty()) {
          return cluster.node(lock.holders().getFirst().owner().substring("node ".length()));
        }
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    throw new AssertionError("no node copies the table");
  }
}
