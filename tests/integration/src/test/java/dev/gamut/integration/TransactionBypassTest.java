package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.CallListener;
import dev.gamut.client.CallObserver;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.KeyRange;
import dev.gamut.client.Row;
import dev.gamut.client.Scan;
import dev.gamut.client.Table;
import dev.gamut.client.core.Call;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Calls inside a transaction function that do not go through the transaction.
@Timeout(120)
final class TransactionBypassTest {
  private final EmbeddedCluster cluster = Gamut.embedded();
  private final ClientOptions options =
      ClientOptions.of(cluster.addresses().toArray(String[]::new));
  private final Logger logger = Logger.getLogger(Gamut.class.getName());
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord record) {
          if (record.getMessage().contains("bypasses")) {
            warnings.add(record.getMessage());
          }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void start() {
    cluster.client().createTable(TableSpec.consensus("t").withPartitions(2)).createIndex("n", "n");
    logger.addHandler(handler);
    logger.setUseParentHandlers(false);
  }

  @AfterEach
  void stop() {
    logger.setUseParentHandlers(true);
    logger.removeHandler(handler);
    cluster.close();
  }

  private static CallListener onCall(Consumer<Call> action) {
    return new CallListener() {
      @Override
      public @Nullable CallObserver begin(Call call) {
        action.accept(call);
        return null;
      }

      @Override
      public @Nullable CallObserver beginTransaction() {
        return null;
      }
    };
  }

  /// Each call has its own line, which identifies its call site.
  private static List<Runnable> bypassingCalls(Gamut gamut) {
    Table table = gamut.table("t");
    Scan<Row> lazy = table.scan();
    return List.of(
        () -> table.get("a"),
        () -> assertTrue(table.put("a", "1").isApplied()),
        () -> table.as(Integer.class).update("b", 0, n -> n + 1),
        () -> table.counter("c").add(1),
        () -> table.asSet("d").add("x"),
        () -> lazy.forEach(_ -> {}),
        () -> table.query("n").count(),
        () -> table.async().get("a").join(),
        () -> table.as(Integer.class).async().put("e", 1).join(),
        () -> table.deleteRange(KeyRange.within("d")),
        () -> gamut.readAll(table.item("a")),
        () -> gamut.session().table("t").get("a"),
        () -> gamut.transaction(inner -> inner.in(table).put("f", Value.text("1"))));
  }

  @Test
  void eachCallSiteIsReportedOnce() {
    try (Gamut gamut = Gamut.connect(options)) {
      List<Runnable> calls = bypassingCalls(gamut);
      calls.forEach(Runnable::run);
      assertEquals(List.of(), warnings);
      for (int round = 0; round < 2; round++) {
        gamut.transaction(_ -> calls.forEach(Runnable::run));
        assertEquals(calls.size(), warnings.size(), warnings.toString());
      }
      warnings.forEach(each -> assertTrue(each.contains("(TransactionBypassTest.java:"), each));
    }
  }

  @Test
  void strictModeRejectsEachCallBeforeItIsSent() {
    List<Call> sent = new CopyOnWriteArrayList<>();
    CallListener listener = onCall(sent::add);
    try (Gamut gamut =
        Gamut.connect(options.withStrictTransactions(true).withCallListener(listener))) {
      for (Runnable call : bypassingCalls(gamut)) {
        var thrown =
            assertThrows(IllegalStateException.class, () -> gamut.transaction(_ -> call.run()));
        assertTrue(String.valueOf(thrown.getMessage()).contains("bypasses"), thrown.toString());
      }
      assertEquals(List.of(), sent.stream().filter(Call.OfItems.class::isInstance).toList());
      assertEquals(0, gamut.table("t").scan().count());
    }
  }

  @Test
  void ownReadsOtherThreadsOtherClientsAndListenersAreNotReported() {
    List<Table> audited = new ArrayList<>();
    CallListener auditor =
        onCall(
            call -> {
              if (!(call instanceof Call.Put)) {
                audited.forEach(log -> log.async().put("audit", "1").join());
              }
            });
    try (Gamut gamut =
        Gamut.connect(options.withStrictTransactions(true).withCallListener(auditor))) {
      Table table = gamut.table("t");
      audited.add(table);
      gamut.transaction(
          tx -> {
            assertTrue(tx.in(table).get("a").isEmpty());
            assertEquals(2, tx.in(table).getAll(List.of("b", "c")).size());
            assertEquals(0, tx.in(table).scan(KeyRange.within("d")).count());
            assertEquals(0, tx.in(table).query("n").count());
            assertEquals("t", table.spec().name());
            assertTrue(CompletableFuture.supplyAsync(() -> table.get("audit")).join().isPresent());
            assertTrue(cluster.client().table("t").get("audit").isPresent());
            tx.in(table).put("a", Value.text("1"));
          });
      audited.clear();
      assertTrue(table.get("a").isPresent());
      assertEquals(List.of(), warnings);
    }
  }
}
