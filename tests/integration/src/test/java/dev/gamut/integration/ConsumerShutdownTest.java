package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.client.ChangeEvent;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// However a consumer is stopped cleanly, its successor receives no change that it had handled.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("slow")
final class ConsumerShutdownTest {
  private static EmbeddedCluster cluster;

  @BeforeAll
  static void start() {
    cluster = Gamut.embedded(EmbeddedConfig.inMemory());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String address() {
    return cluster.addresses().getFirst();
  }

  private static Table table(String name, String... keys) {
    TableSpec spec = TableSpec.consensus(name).withPartitions(1).withChanges(Duration.ofDays(1));
    Table table = cluster.client().createTable(spec);
    List.of(keys).forEach(key -> table.put(key, "1"));
    return table;
  }

  private static Thread consume(Table table, Consumer<ChangeEvent> handler) {
    return Thread.ofVirtual().start(() -> cluster.client().consumer("c").run(table, handler));
  }

  /// Returns the key of the first change that the next run receives; `end` if there was none left.
  private static String resumesAt(Table table) throws InterruptedException {
    table.put("end", "1");
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    Thread next = consume(table, change -> seen.add(change.keyText()));
    String first = seen.take();
    next.interrupt();
    next.join();
    return first;
  }

  @Test
  void closingTheClientSavesThePosition() throws Exception {
    Table table = table("closed", "a", "b", "c");
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    CompletableFuture<Void> run;
    try (Gamut own = Gamut.connect(address())) {
      run =
          CompletableFuture.runAsync(
              () -> own.consumer("c").run(own.table("closed"), each -> seen.add(each.keyText())),
              Thread::startVirtualThread);
      assertEquals(List.of("a", "b", "c"), List.of(seen.take(), seen.take(), seen.take()));
    }
    Throwable ended = assertThrows(ExecutionException.class, run::get).getCause();
    assertInstanceOf(GamutException.ClosedException.class, ended);
    assertEquals("end", resumesAt(table));
  }

  @Test
  void aStopWhileTheHandlerFailsSavesTheChangesBefore() throws Exception {
    Table table = table("failing", "a", "b", "poison");
    CompletableFuture<Void> failed = new CompletableFuture<>();
    Thread consumer =
        consume(
            table,
            change -> {
              if (change.keyText().equals("poison")) {
                failed.complete(null);
                throw new IllegalStateException("poison");
              }
            });
    failed.get();
    consumer.interrupt();
    consumer.join();
    assertEquals("poison", resumesAt(table));
  }

  @Test
  void aHandlerThatIgnoresTheStopDoesNotCostTheChangesBefore() throws Exception {
    Table table = table("hanging", "a", "b", "hangs");
    CompletableFuture<Void> hangs = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    Consumer<ChangeEvent> handler =
        change -> {
          if (change.keyText().equals("hangs")) {
            hangs.complete(null);
            released.join();
          }
        };
    try (Gamut own = Gamut.connect(address())) {
      var _ =
          CompletableFuture.runAsync(
              () ->
                  own.consumer("c")
                      .withLease(Duration.ofSeconds(3))
                      .run(own.table("hanging"), handler),
              Thread::startVirtualThread);
      hangs.get();
    }
    assertEquals("hangs", resumesAt(table));
    released.complete(null);
  }

  @Test
  void aStopWithinATransactionHandlesTheRestOfIt() throws Exception {
    Table table = table("together");
    List<String> keys = List.of("a", "b", "c");
    cluster.client().transaction(tx -> keys.forEach(key -> tx.in(table).put(key, Value.text("1"))));
    List<String> handled = new CopyOnWriteArrayList<>();
    CompletableFuture<Thread> runner = new CompletableFuture<>();
    runner.complete(
        consume(
            table,
            change -> {
              handled.add(change.keyText());
              if (handled.size() == 1) {
                interruptAndAwaitStop(runner.join());
              }
            }));
    runner.get().join();
    assertEquals(keys, handled.stream().sorted().toList());
    assertEquals("end", resumesAt(table));
  }

  /// Returns when the runner has taken the interrupt and waits for its handlers.
  private static void interruptAndAwaitStop(Thread runner) {
    runner.interrupt();
    while (Stream.of(runner.getStackTrace()).noneMatch(it -> it.getMethodName().equals("close"))) {
      LockSupport.parkNanos(1_000_000);
    }
  }

  @Test
  void sigtermSavesThePositionAndReleasesTheLocks() throws Exception {
    Table table = table("terminated", "a", "b", "c");
    Process application =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Application.class.getName(),
                address())
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output = application.inputReader(StandardCharsets.UTF_8)) {
      assertEquals(1, output.lines().filter("handled c"::equals).limit(1).count());
      // Unlike Process.destroy, this leaves the pipes open.
      application.toHandle().destroy();
      application.waitFor();
    } finally {
      application.destroyForcibly();
    }
    assertEquals(
        0,
        cluster.client().locks().stream().filter(it -> it.name().contains("terminated")).count());
    assertEquals("end", resumesAt(table));
  }

  /// An application without any shutdown handling of its own.
  static final class Application {
    private Application() {}

    @SuppressWarnings("SystemOut")
    static void main(String[] arguments) {
      Gamut gamut = Gamut.connect(arguments[0]);
      gamut
          .consumer("c")
          .run(gamut.table("terminated"), each -> System.out.println("handled " + each.keyText()));
    }
  }
}
