package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Version;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tables that get another strategy or other partitions while they are used.
@GamutCluster(nodes = 3, http = true, shared = true)
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class TableMigrationsTest {
  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int KEYS = 20;

  @Test
  void allItemsAreThereAfterwards(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.consensus("stock").withPartitions(2));
    Map<Key, Value> items = new HashMap<>();
    for (int i = 0; i < 500; i++) {
      items.put(Key.of("k" + i), Value.text("v" + i));
    }
    table.putAll(items, WriteOptions.DEFAULT);
    assertTrue(table.convert(spec -> TableSpec.singleLeader(spec.name()).withPartitions(5), WAIT));
    assertEquals(StrategyKind.SINGLE_LEADER, table.spec().strategy());
    assertEquals(5, table.spec().partitionCount());
    assertEquals("v77", table.get("k77").text().orElse(""));
    assertEquals(500, table.scan().stream().count());
  }

  @Test
  void aProgramThatNamesTheOldStrategyStillOpensItsTable(Gamut gamut) {
    TableSpec first = TableSpec.leaderless("profiles").lastWriterWins().withPartitions(2);
    Table table = gamut.openTable(first);
    Version version = ((WriteResult.Applied) table.put("ann", "before")).version();
    assertTrue(table.convert(spec -> TableSpec.consensus(spec.name()).withPartitions(3), WAIT));
    Table again = gamut.openTable(first);
    assertEquals(StrategyKind.CONSENSUS, again.spec().strategy());
    assertTrue(again.put("ann", "after", WriteOptions.ifVersion(version)).isApplied());
    assertFalse(again.put("ann", "late", WriteOptions.ifVersion(version)).isApplied());
  }

  @Test
  void aCopyWaitsUntilSiblingsAreMerged(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.leaderless("carts").withPartitions(1));
    assertTrue(table.put("ann", "apples").isApplied());
    assertTrue(table.put("ann", "pears").isApplied());
    assertFalse(
        table.convert(
            spec -> TableSpec.consensus(spec.name()).withPartitions(1), Duration.ofSeconds(2)));
    table.merge("ann", (_, _) -> Value.text("both"));
    while (table.spec().strategy() != StrategyKind.CONSENSUS) {
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    assertEquals("both", table.get("ann").text().orElse(""));
  }

  @Test
  void aConversionDoesNotRevertAChangeMadeWhileItWasPlanned(Gamut gamut) {
    TableSpec first = TableSpec.consensus("tokens").withPartitions(1).withTtl(Duration.ofHours(1));
    Table table = gamut.openTable(first);
    UnaryOperator<TableSpec> slowPlan =
        spec -> {
          table.alter(current -> current.withTtl(Duration.ofDays(1)));
          return spec.withPartitions(2);
        };
    assertThrows(GamutException.BadRequestException.class, () -> table.convert(slowPlan, WAIT));
    assertEquals(Duration.ofDays(1).toMillis(), table.spec().ttlMillis());
  }

  @Test
  void countersKeepTheirSums(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.leaderless("likes").counters().withPartitions(1));
    table.counter("post").add(5);
    assertTrue(table.convert(spec -> TableSpec.consensus(spec.name()).withPartitions(1), WAIT));
    table.counter("post").add(2);
    assertTrue(
        table.convert(
            spec -> TableSpec.leaderless(spec.name()).counters().withPartitions(2), WAIT));
    table.counter("post").add(1);
    assertEquals(8, table.counter("post").get());
  }

  /// It runs during the first change, and sleeps through the next two.
  @Test
  void aConsumerHandlesTheChangesOfAKeyInTheirOrder(Gamut gamut) throws InterruptedException {
    Duration kept = Duration.ofHours(1);
    Table table =
        gamut.openTable(TableSpec.consensus("mailed").withPartitions(3).withChanges(kept));
    BlockingQueue<ChangeEvent> handled = new LinkedBlockingQueue<>();
    Map<String, Integer> last = new HashMap<>();
    Runnable consumer = () -> gamut.consumer("mailer").run(table, handled::add);
    Thread running = Thread.ofVirtual().start(consumer);
    writeAll(table, 1);
    assertTrue(table.convert(spec -> spec.withPartitions(5), WAIT));
    writeAll(table, 2);
    awaitAll(handled, last, 2);
    running.interrupt();
    running.join();
    writeAll(table, 3);
    assertTrue(
        table.convert(
            _ ->
                TableSpec.leaderless("mailed").lastWriterWins().withPartitions(2).withChanges(kept),
            WAIT));
    writeAll(table, 4);
    assertTrue(
        table.convert(
            _ -> TableSpec.consensus("mailed").withPartitions(1).withChanges(kept), WAIT));
    writeAll(table, 5);
    running = Thread.ofVirtual().start(consumer);
    awaitAll(handled, last, 5);
    running.interrupt();
    running.join();
  }

  private static void writeAll(Table table, int round) {
    for (int i = 0; i < KEYS; i++) {
      assertTrue(table.put("k" + i, Integer.toString(round)).isApplied());
    }
  }

  /// A change may come again, but none is left out.
  private static void awaitAll(
      BlockingQueue<ChangeEvent> handled, Map<String, Integer> last, int round)
      throws InterruptedException {
    while (last.values().stream().filter(each -> each == round).count() < KEYS) {
      ChangeEvent change = handled.take();
      int number = Integer.parseInt(change.text().orElseThrow());
      int before = last.getOrDefault(change.keyText(), 0);
      assertTrue(number <= before + 1, () -> change.keyText() + ": " + number + " after " + before);
      last.put(change.keyText(), Math.max(before, number));
    }
  }

  @Test
  void anIdleTableWithAGlobalIndexIsConvertedAtOnce(Gamut gamut) {
    Table table =
        gamut.openTable(
            TableSpec.consensus("indexed").withPartitions(2).withChanges(Duration.ofHours(1)));
    table.openIndex(IndexSpec.global("by-n", "n"));
    assertTrue(table.put(Key.of("k"), Value.document("{\"n\": 4}")).isApplied());
    assertTrue(table.convert(spec -> spec.withPartitions(3), Duration.ofSeconds(15)));
  }
}
