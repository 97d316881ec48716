package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.ChangeEvent;
import dev.gamut.client.Changes;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.TableSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Real processes are killed, frozen and wiped while programs write and others follow the changes:
/// who keeps a position sees each change once and in order, and consumers miss none.
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@ExtendWith(PreparedNodes.class)
@Tag("slow")
final class FollowedChangesTest {
  private static final int WRITERS = 50;
  private static final int WRITES_OF_EACH = 1_000;
  private static final int CHANGES = WRITERS * WRITES_OF_EACH;

  /// After so many changes a reader stops, and another one goes on.
  private static final int TURN = 7_000;

  private static final long PATIENCE_SECONDS = 120;

  private final Semaphore written = new Semaphore(0);

  /// Changes that no consumer has had yet.
  private final CountDownLatch missed = new CountDownLatch(CHANGES);

  /// What consumers had of each key.
  private final Map<String, List<Integer>> handled = new ConcurrentHashMap<>();

  @Test
  void noChangeIsMissedWhileNodesFail(@TempDir Path folder) throws Exception {
    try (ScratchCluster scratch = ScratchCluster.start(folder.resolve("cluster"))) {
      Trials.tellingOfNodes(scratch, () -> follow(scratch.cluster()));
    }
  }

  private static Gamut connect(LocalCluster cluster) {
    String[] addresses =
        cluster.nodes().stream().map(node -> node.member().frameAddress()).toArray(String[]::new);
    return Gamut.connect(ClientOptions.of(addresses).withDeadline(Duration.ofSeconds(60)));
  }

  private void follow(LocalCluster cluster) throws Exception {
    try (Gamut gamut = connect(cluster);
        Gamut other = connect(cluster)) {
      Table table =
          gamut.openTable(
              TableSpec.consensus("orders").withPartitions(4).withChanges(Duration.ofDays(1)));
      List<Thread> consumers = new ArrayList<>();
      for (Gamut program : List.of(gamut, other)) {
        consumers.add(
            Thread.ofVirtual()
                .start(() -> program.consumer("mailer").run(program.table("orders"), this::take)));
      }
      List<Thread> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        String key = "k" + i;
        writers.add(Thread.ofVirtual().start(() -> write(table, key)));
      }
      FollowedCarts carts = new FollowedCarts(gamut, other);
      Thread faults = Thread.ofVirtual().unstarted(() -> fail(cluster));
      faults.start();
      readAll(gamut, other);
      for (Thread writer : writers) {
        writer.join();
      }
      faults.join();
      carts.end();
      missed.await();
      consumers.forEach(Thread::interrupt);
      handled.forEach(FollowedChangesTest::requireAll);
      int all = handled.values().stream().mapToInt(List::size).sum();
      System.out.println(CHANGES + " changes, and " + (all - CHANGES) + " of them again");
    }
  }

  private void write(Table table, String key) {
    for (int i = 0; i < WRITES_OF_EACH; i++) {
      table.put(key, String.valueOf(i));
      written.release();
    }
  }

  private void take(ChangeEvent change) {
    int number = Integer.parseInt(change.text().orElseThrow());
    List<Integer> before = handled.computeIfAbsent(change.keyText(), _ -> new ArrayList<>());
    if (!before.contains(number)) {
      missed.countDown();
    }
    before.add(number);
  }

  /// Each change comes once, and behind it the next one of its key.
  private static void readAll(Gamut... programs) {
    Map<String, Integer> next = new HashMap<>();
    String position = ChangePosition.START.toString();
    for (int turn = 0, read = 0; read < CHANGES; turn++) {
      Table table = programs[turn % programs.length].table("orders");
      try (Changes changes = table.changes(ChangePosition.parse(position))) {
        for (int i = 0; i < TURN && read < CHANGES; i++, read++) {
          ChangeEvent change = changes.next();
          int expected = next.merge(change.keyText(), 1, Integer::sum) - 1;
          assertEquals(String.valueOf(expected), change.text().orElse(""), change.keyText());
          position = change.position().toString();
        }
      }
    }
  }

  /// Whoever took over may begin some changes back, and then comes all that followed.
  private static void requireAll(String key, List<Integer> handled) {
    int last = -1;
    for (int each : handled) {
      assertTrue(each <= last + 1, () -> key + " lacks what came before " + each);
      last = each;
    }
    assertEquals(WRITES_OF_EACH - 1, last, key);
  }

  private void fail(LocalCluster cluster) {
    try {
      LocalNode killed = cluster.nodes().get(0);
      written.acquire(5_000);
      cluster.kill(killed);
      written.acquire(7_500);
      cluster.start(killed);
      cluster.awaitServing(cluster.nodes(), PATIENCE_SECONDS);

      LocalNode frozen = cluster.nodes().get(1);
      written.acquire(12_500);
      cluster.pause(frozen);
      written.acquire(6_000);
      cluster.resume(frozen);
      cluster.awaitServing(cluster.nodes(), PATIENCE_SECONDS);

      LocalNode wiped = cluster.nodes().get(2);
      written.acquire(6_000);
      cluster.kill(wiped);
      Folders.delete(wiped.data());
      written.acquire(6_000);
      cluster.start(wiped);
      cluster.awaitServing(cluster.nodes(), PATIENCE_SECONDS);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
