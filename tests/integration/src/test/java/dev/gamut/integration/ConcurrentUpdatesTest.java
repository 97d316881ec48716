package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.ChangeResult;
import dev.gamut.client.Counter;
import dev.gamut.client.Documents;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Row;
import dev.gamut.client.Scan;
import dev.gamut.client.Table;
import dev.gamut.client.core.Call;
import dev.gamut.model.Change;
import dev.gamut.model.Level;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import dev.gamut.testkit.NewTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Several threads change one key: nothing is lost, and nothing is done twice.
@GamutCluster(nodes = 3)
@Timeout(value = 180, unit = TimeUnit.SECONDS)
final class ConcurrentUpdatesTest {
  private static final int EACH = 40;
  private static final Duration PATIENT = Duration.ofSeconds(30);

  @Test
  void noUpdateIsLostUnderConsensus(Table table) throws Exception {
    countTogether(table);
  }

  @Test
  void noUpdateIsLostOnALeaderlessTable(@NewTable(strategy = StrategyKind.LEADERLESS) Table table)
      throws Exception {
    countTogether(table);
  }

  private static void countTogether(Table table) throws Exception {
    Documents<Integer> counts = table.as(Integer.class).within(PATIENT);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> counting = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        counting.add(
            threads.submit(
                () -> {
                  for (int j = 0; j < EACH; j++) {
                    counts.update("visits", 0, count -> count + 1);
                  }
                }));
      }
      for (Future<?> one : counting) {
        one.get();
      }
    }
    assertEquals(3 * EACH, counts.get("visits").orElseThrow());
  }

  /// A thread whose update has an unknown outcome cannot count it; whatever it came to, it is there
  /// once or not at all.
  @Test
  void updatesWhileNodesStopTakeEffectOnceOrAreUnknown(EmbeddedCluster cluster, Table table)
      throws Exception {
    try (Gamut gamut = Gamut.connect(cluster.addresses().toArray(String[]::new));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Documents<Integer> counts =
          gamut.table(table.name()).as(Integer.class).within(Duration.ofMillis(400));
      table.as(Integer.class).within(PATIENT).put("visits", 0);
      List<Future<int[]>> counting = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        counting.add(threads.submit(() -> count(counts)));
      }
      for (int node = 1; node <= 3; node++) {
        cluster.stop(node);
        assertTrue(table.within(PATIENT).put("other", "v").isApplied());
        cluster.start(node);
        assertTrue(table.within(PATIENT).put("other", "v").isApplied());
      }
      assertTrue(table.within(PATIENT).put("end", "now").isApplied());
      int sure = 0;
      int unknown = 0;
      for (Future<int[]> one : counting) {
        sure += one.get()[0];
        unknown += one.get()[1];
      }
      int counted = table.as(Integer.class).within(PATIENT).get("visits").orElseThrow();
      assertTrue(
          sure <= counted && counted <= sure + unknown,
          counted + " of " + sure + " sure and " + unknown + " unknown updates");
    }
  }

  /// Buyers of one article, while each node stops once: what is left and what was sold are all that
  /// there was, and nothing is sold twice.
  @Tag("slow")
  @Test
  void aStockIsSoldOnceWhileNodesStop(
      EmbeddedCluster cluster,
      @NewTable(strategy = StrategyKind.SINGLE_LEADER) Table single,
      Table consensus)
      throws Exception {
    for (Table table : List.of(single, consensus)) {
      table.within(PATIENT).putJson("tv", "{\"count\": 100000}");
      try (Gamut gamut = Gamut.connect(cluster.addresses().toArray(String[]::new));
          ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        Table stock = gamut.table(table.name()).within(Duration.ofMillis(400));
        AtomicBoolean isOver = new AtomicBoolean();
        List<Future<int[]>> buying = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
          buying.add(threads.submit(() -> buy(stock, isOver)));
        }
        for (int node = 1; node <= 3; node++) {
          cluster.stop(node);
          assertTrue(table.within(PATIENT).put("other", "v").isApplied());
          cluster.start(node);
          assertTrue(table.within(PATIENT).put("other", "v").isApplied());
        }
        isOver.set(true);
        int sure = 0;
        int unknown = 0;
        for (Future<int[]> one : buying) {
          sure += one.get()[0];
          unknown += one.get()[1];
        }
        ChangeResult rest = table.within(PATIENT).change("tv", Change.add("count", 0));
        int sold = 100_000 - rest.number("count").intValueExact();
        assertTrue(sure > 0 && sure <= sold && sold <= sure + unknown, sure + " to " + unknown);
      }
    }
  }

  /// Those who count a page's views, while each node stops once.
  @Test
  void whatIsCountedWhileNodesStopCountsOnce(EmbeddedCluster cluster) throws Exception {
    try (Gamut gamut = Gamut.connect(cluster.addresses().toArray(String[]::new));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Table views = gamut.openTable(TableSpec.leaderless("views").counters());
      Counter counter = views.within(Duration.ofSeconds(2)).counter("front page");
      AtomicBoolean isOver = new AtomicBoolean();
      List<Future<int[]>> counting = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        counting.add(threads.submit(() -> count(counter, isOver)));
      }
      try {
        for (int node = 1; node <= 3; node++) {
          cluster.stop(node);
          // An increment that is sent before the client notices the stop has an unknown outcome.
          var _ = gamut.call(new Call.GetStatus(PATIENT.toNanos()));
          views.within(PATIENT).counter("other").add(1);
          cluster.start(node);
          views.within(PATIENT).counter("other").add(1);
        }
      } finally {
        isOver.set(true);
      }
      int sure = 0;
      int unknown = 0;
      for (Future<int[]> one : counting) {
        sure += one.get()[0];
        unknown += one.get()[1];
      }
      long counted = views.within(PATIENT).counter("front page").get();
      assertTrue(
          sure > 0 && sure <= counted && counted <= sure + unknown,
          counted + " of " + sure + " sure and " + unknown + " unknown ones");
    }
  }

  private static int[] count(Counter counter, AtomicBoolean isOver) {
    int[] done = new int[2];
    while (!isOver.get()) {
      try {
        counter.add(1);
        done[0]++;
      } catch (GamutException.UnknownOutcomeException e) {
        done[1]++;
      } catch (GamutException.UnavailableException e) {
        // Certainly not done.
      }
    }
    return done;
  }

  private static int[] buy(Table stock, AtomicBoolean isOver) {
    int[] done = new int[2];
    while (!isOver.get()) {
      try {
        done[0] += stock.change("tv", Change.add("count", -1).atLeast(0)).isDone() ? 1 : 0;
      } catch (GamutException.UnknownOutcomeException e) {
        done[1]++;
      } catch (GamutException.UnavailableException e) {
        // Certainly not done.
      }
    }
    return done;
  }

  @Test
  void aLeaderlessTableRefusesAChangeWithTheWayOut(
      @NewTable(strategy = StrategyKind.LEADERLESS) Table table) {
    GamutException refused =
        assertThrows(GamutException.class, () -> table.change("a", Change.add("n", 1)));
    assertTrue(
        String.valueOf(refused.getMessage()).contains("read the document"), refused::getMessage);
  }

  /// @return how many took effect, and of how many nobody knows
  private static int[] count(Documents<Integer> counts) {
    int[] done = new int[2];
    while (true) {
      try {
        if (counts.table().get("end").isPresent()) {
          return done;
        }
        counts.update("visits", count -> count + 1);
        done[0]++;
      } catch (GamutException.UnknownOutcomeException e) {
        done[1]++;
      } catch (GamutException.UnavailableException e) {
        // Certainly not done.
      }
    }
  }

  @Test
  void manyWhoMergeAtOnceComeToOneValue(@NewTable(strategy = StrategyKind.LEADERLESS) Table table)
      throws Exception {
    for (String thing : List.of("a", "b", "c", "d")) {
      table.put("cart", thing);
    }
    assertEquals(4, table.get("cart").siblings().size());
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<String>> merging = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        merging.add(
            threads.submit(
                () ->
                    table
                        .within(PATIENT)
                        .merge("cart", ConcurrentUpdatesTest::union)
                        .orElseThrow()
                        .asText()));
      }
      for (Future<String> one : merging) {
        assertEquals("a b c d", one.get());
      }
    }
    Scan<Row> regular = table.scan().with(ReadOptions.DEFAULT.at(Level.regular()));
    assertEquals(List.of("a b c d"), regular.stream().map(Row::text).toList());
  }

  private static Value union(Value first, Value second) {
    TreeSet<String> all = new TreeSet<>(List.of(first.asText().split(" ", -1)));
    all.addAll(List.of(second.asText().split(" ", -1)));
    return Value.text(String.join(" ", all));
  }
}
