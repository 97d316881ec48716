package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import dev.gamut.client.ChangeConsumer;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.HeldLock;
import dev.gamut.client.Table;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.TableSpec;
import dev.gamut.testkit.GamutCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Programs that handle the changes of a table together.
@GamutCluster(nodes = 3, shared = true)
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class ConsumersTest {
  private static final Duration DAY = Duration.ofDays(1);

  private static Thread start(ChangeConsumer consumer, Table table, Consumer<ChangeEvent> handler) {
    return Thread.ofVirtual().start(() -> consumer.run(table, handler));
  }

  private static void end(Thread program) throws InterruptedException {
    program.interrupt();
    program.join();
  }

  @Test
  void consumersShareTheChangesAndTakeOverFromEachOther(Gamut gamut) throws Exception {
    Table table =
        gamut.openTable(TableSpec.consensus("consumed").withPartitions(4).withChanges(DAY));
    Set<String> seen = ConcurrentHashMap.newKeySet();
    List<Thread> programs = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      programs.add(
          Thread.ofVirtual()
              .start(
                  () ->
                      gamut
                          .consumer("mailer")
                          .run(table, change -> seen.add(change.text().orElse("-")))));
    }
    putAndAwait(table, 0, 100, seen);
    programs.getFirst().interrupt();
    programs.getFirst().join();
    putAndAwait(table, 100, 200, seen);
    programs.getLast().interrupt();
    programs.getLast().join();
    // Whoever comes next goes on where they were.
    seen.clear();
    Thread next =
        Thread.ofVirtual()
            .start(
                () ->
                    gamut
                        .consumer("mailer")
                        .run(table, change -> seen.add(change.text().orElse("-"))));
    putAndAwait(table, 200, 210, seen);
    assertEquals(10, seen.size());
    next.interrupt();
    next.join();
  }

  private static void putAndAwait(Table table, int from, int to, Set<String> seen) {
    Set<String> wanted = new TreeSet<>();
    for (int i = from; i < to; i++) {
      table.put("k" + i, "v" + i);
      wanted.add("v" + i);
    }
    Await.until(() -> seen.containsAll(wanted));
  }

  /// Its positions are of the table that is gone.
  @Test
  void aConsumerOfARecreatedTableMustBeRestarted(Gamut gamut) throws InterruptedException {
    ChangeConsumer consumer = gamut.consumer("anew");
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    ChangePosition before = null;
    for (String value : List.of("1", "2")) {
      Table table = gamut.openTable(TableSpec.consensus("anew").withPartitions(1).withChanges(DAY));
      table.put("a", value);
      if (before != null) {
        var gone =
            assertThrows(
                GamutException.ChangesGoneException.class,
                () -> consumer.run(table, _ -> fail("a change was delivered")));
        consumer.restart(table, gone.position());
      }
      Thread program = start(consumer, table, change -> seen.add(change.text().orElse("-")));
      assertEquals(value, seen.take());
      end(program);
      if (before != null) {
        ChangePosition ofDropped = before;
        assertThrows(
            IllegalArgumentException.class,
            () -> consumer.restart(table, ofDropped),
            "another one");
      }
      before = ChangePosition.of(Objects.requireNonNull(gamut.catalog().tables().get("anew")).id());
      gamut.dropTable("anew");
    }
  }

  /// While changes were not kept some are missed, of which only the program knows what to do.
  @Test
  void whoHasMissedChangesIsToldAndGoesOnFromElsewhere(Gamut gamut) throws InterruptedException {
    Table table = gamut.openTable(TableSpec.consensus("gap").withPartitions(1).withChanges(DAY));
    ChangeConsumer consumer = gamut.consumer("gap");
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    table.put("a", "1");
    Thread program = start(consumer, table, change -> seen.add(change.text().orElse("-")));
    assertEquals("1", seen.take());
    end(program);
    table.alter(spec -> spec.withChanges(Duration.ZERO));
    assertThrows(GamutException.class, () -> table.changes(ChangePosition.NOW).close());
    table.put("a", "2");
    table.alter(spec -> spec.withChanges(DAY));
    var gone =
        assertThrows(
            GamutException.ChangesGoneException.class,
            () -> consumer.run(table, _ -> seen.add("?")));
    consumer.restart(table, gone.position());
    program = start(consumer, table, change -> seen.add(change.text().orElse("-")));
    String next = "";
    for (int i = 3; !next.equals("3"); ) {
      table.put("a", String.valueOf(i));
      next = seen.take();
    }
    end(program);
  }

  /// Its service is down for one program, and not for the other.
  @Test
  void aPartitionGoesToAnotherProgramAlsoWhileItsHandlerFails(Gamut gamut) throws Exception {
    Table table = gamut.openTable(TableSpec.consensus("shared").withPartitions(2).withChanges(DAY));
    ChangeConsumer consumer = gamut.consumer("shared");
    Set<Integer> failed = ConcurrentHashMap.newKeySet();
    for (int i = 0; i < 20; i++) {
      table.put("k" + i, "1");
    }
    Thread first =
        start(
            consumer,
            table,
            change -> {
              failed.add(change.lock().name().endsWith("/0") ? 0 : 1);
              throw new IllegalStateException("the service is down");
            });
    Await.equal(2, failed::size);
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    Thread second = start(consumer, table, change -> seen.add(change.keyText()));
    String _ = seen.take();
    end(second);
    end(first);
  }

  /// As after `gamut locks release`, or a pause for longer than the lease.
  @Test
  void whoHasLostTheLockLeavesItsChangeToTheNextHolder(Gamut gamut) throws Exception {
    Table table = gamut.openTable(TableSpec.consensus("lost").withPartitions(1).withChanges(DAY));
    ChangeConsumer consumer = gamut.consumer("lost");
    BlockingQueue<HeldLock> locks = new LinkedBlockingQueue<>();
    AtomicBoolean isDown = new AtomicBoolean(true);
    List<String> done = new CopyOnWriteArrayList<>();
    table.put("a", "1");
    Thread first =
        start(
            consumer,
            table,
            change -> {
              locks.add(change.lock());
              if (isDown.get()) {
                throw new IllegalStateException("the service is down");
              }
              done.add("first: " + change.text().orElse("-"));
            });
    HeldLock lock = locks.take();
    Thread second =
        start(consumer, table, change -> done.add("second: " + change.text().orElse("-")));
    Await.until(() -> isWaitedFor(gamut, lock.name()));
    boolean _ = gamut.release(lock.claim());
    Await.until(() -> done.contains("second: 1") && isWaitedFor(gamut, lock.name()));
    assertFalse(lock.isHeld());
    isDown.set(false);
    table.put("a", "2");
    Await.until(() -> done.size() >= 2);
    assertEquals(List.of("second: 1", "second: 2"), done);
    end(first);
    end(second);
  }

  private static boolean isWaitedFor(Gamut gamut, String lock) {
    return gamut.locks().stream()
        .anyMatch(view -> view.name().equals(lock) && !view.waiters().isEmpty());
  }

  @Test
  void aPositionOfOnePartitionRestartsThatOneAlone(Gamut gamut) throws InterruptedException {
    Table table = gamut.openTable(TableSpec.consensus("again").withPartitions(4).withChanges(DAY));
    ChangeConsumer consumer = gamut.consumer("again");
    BlockingQueue<ChangeEvent> seen = new LinkedBlockingQueue<>();
    for (int i = 0; i < 40; i++) {
      table.put("k" + i, "1");
    }
    Thread program = start(consumer, table, seen::add);
    ChangeEvent first = seen.take();
    Set<String> after = new TreeSet<>();
    for (int i = 1; i < 40; i++) {
      ChangeEvent next = seen.take();
      if (next.lock().name().equals(first.lock().name())) {
        after.add(next.keyText());
      }
    }
    end(program);

    consumer.restart(table, first.position());
    program = start(consumer, table, seen::add);
    Set<String> again = new TreeSet<>();
    while (again.size() < after.size()) {
      again.add(seen.take().keyText());
    }
    assertEquals(after, again);
    for (int i = 40; i < 60; i++) {
      table.put("k" + i, "1");
      assertEquals("k" + i, seen.take().keyText());
    }
    end(program);
  }

  @Test
  void aRangeTableIsWaitedForUntilItHasItems(Gamut gamut) throws InterruptedException {
    Table table = gamut.openTable(TableSpec.consensus("later").byRange().withChanges(DAY));
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    Thread program =
        start(gamut.consumer("later"), table, change -> seen.add(change.text().orElse("-")));
    table.put("a", "1");
    assertEquals("1", seen.take());
    end(program);
  }

  @Test
  void aRestartAtNowSkipsOnlyEarlierChanges(Gamut gamut) throws InterruptedException {
    Table table = gamut.openTable(TableSpec.consensus("skip").withPartitions(2).withChanges(DAY));
    for (int i = 0; i < 10; i++) {
      table.put("k" + i, "earlier");
    }
    expectChangesAfterRestartAtNow(gamut.consumer("skip"), table);
    expectChangesAfterRestartAtNow(gamut.consumer("skip"), table);
  }

  @Test
  void aRestartAtNowAppliesToATableWithoutPartitions(Gamut gamut) throws InterruptedException {
    Table table = openWithoutPartitions(gamut, "unsplit");
    expectChangesAfterRestartAtNow(gamut.consumer("unsplit").from(ChangePosition.NOW), table);
  }

  private static Table openWithoutPartitions(Gamut gamut, String name) {
    Table table =
        gamut.openTable(TableSpec.consensus(name).withPartitions(2).byRange().withChanges(DAY));
    assertFalse(table.lineage().newest().isCut());
    return table;
  }

  private static void expectChangesAfterRestartAtNow(ChangeConsumer consumer, Table table)
      throws InterruptedException {
    consumer.restart(table, ChangePosition.NOW);
    for (int i = 0; i < 10; i++) {
      table.put("k" + i, "later");
    }
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    Thread program = start(consumer, table, change -> seen.add(change.text().orElse("-")));
    try {
      for (int i = 0; i < 10; i++) {
        assertEquals("later", seen.poll(30, TimeUnit.SECONDS));
      }
    } finally {
      end(program);
    }
    table.put("k0", "earlier");
  }

  @Test
  void aConsumerFromNowReceivesTheFirstItemsOfARangeTable(Gamut gamut) throws InterruptedException {
    Table table = openWithoutPartitions(gamut, "first");
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    ChangeConsumer consumer = gamut.consumer("first").from(ChangePosition.NOW);
    Thread program = start(consumer, table, change -> seen.add(change.text().orElse("-")));
    try {
      Await.until(() -> isPolling(program));
      table.put("a", "1");
      assertEquals("1", seen.poll(30, TimeUnit.SECONDS));
    } finally {
      end(program);
    }
  }

  /// Returns whether a consumer has found its table without partitions, and waits for them.
  private static boolean isPolling(Thread program) {
    return Arrays.stream(program.getStackTrace())
        .anyMatch(frame -> frame.getMethodName().equals("sleep"));
  }

  @Test
  void anErrorEndsIt(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.consensus("broken").withPartitions(2).withChanges(DAY));
    table.put("a", "1");
    AssertionError wrong = new AssertionError("wrong");
    assertEquals(
        wrong,
        assertThrows(
            AssertionError.class,
            () ->
                gamut
                    .consumer("broken")
                    .run(
                        table,
                        _ -> {
                          throw wrong;
                        })));
  }
}
