package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Version;
import dev.gamut.client.ChangeConsumer;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.Snapshot;
import dev.gamut.client.Table;
import dev.gamut.client.Transaction;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.TableSpec;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Interrupts every waiting method of the Java client, and ends its client or transaction.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class BlockingCallsTest {
  private static final List<Method> ALL = ClientCalls.methods();
  private static final List<Method> BLOCKING =
      ALL.stream().filter(method -> !ClientCalls.isAsync(method)).toList();

  private final EmbeddedCluster cluster = start();
  private final StallingClient client = new StallingClient(cluster);
  private final Snapshot snapshot = client.gamut.snapshot(ClientCalls.TABLE);
  private final ClientCalls calls = new ClientCalls(client.gamut, snapshot);
  private final List<String> wrong = new ArrayList<>();

  private static EmbeddedCluster start() {
    EmbeddedCluster cluster = Gamut.embedded();
    Gamut gamut = cluster.client();
    Table table =
        gamut.createTable(
            TableSpec.consensus(ClientCalls.TABLE)
                .withPartitions(2)
                .withChanges(Duration.ofHours(1)));
    table.createIndex("by-n", "n");
    table.as(Integer.class).put("other", 2);
    Table indexed = gamut.createTable(TableSpec.consensus(ClientCalls.INDEXED).withPartitions(1));
    indexed.createIndex("by-n", "n");
    List.of("a", "b").forEach(key -> assertTrue(indexed.putJson(key, "{\"n\":1}").isApplied()));
    gamut.createTable(TableSpec.leaderless("tags").addWins().withPartitions(1));
    gamut.lock("lock").acquire().close();
    return cluster;
  }

  @AfterEach
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void stop() {
    snapshot.close();
    client.close();
    cluster.close();
  }

  private void expect(Method method, String pattern, String outcome) {
    if (!outcome.matches(pattern)) {
      wrong.add(method.toString().replaceAll("\\b[a-z]+\\.", "") + ": " + outcome);
    }
  }

  /// Scans are explained from the cached catalog, so there is no wait to end.
  private static List<Method> waiting(List<Method> methods) {
    return methods.stream().filter(method -> !method.getName().equals("explain")).toList();
  }

  private static String interrupted(Method method) {
    boolean returns =
        method.getDeclaringClass() == ChangeConsumer.class && method.getName().equals("run");
    return (returns ? "returned" : "InterruptedCallException") + ", interrupted";
  }

  @Test
  void anInterruptedThreadStartsNoCall() {
    assertTrue(BLOCKING.size() > 120, "found only " + BLOCKING);
    for (Method method : BLOCKING) {
      Thread.currentThread().interrupt();
      expect(method, interrupted(method), BlockedCall.outcomeOf(() -> calls.call(method)));
    }
    assertEquals(List.of(), wrong);
    assertEquals(List.of(), client.gamut.locks());
  }

  @Test
  void anInterruptEndsEveryWaitAndLeavesNothingLocked() {
    client.stall();
    for (Method method : waiting(BLOCKING)) {
      expect(method, interrupted(method), BlockedCall.start(() -> calls.call(method)).interrupt());
    }
    assertEquals(List.of(), wrong);
    client.resume();
    client.close();
    // An interrupted call can still create an index, whose build a node runs under its own lock.
    String buildLock = GlobalIndex.lockOf("");
    assertEquals(
        List.of(),
        cluster.client().locks().stream()
            .filter(lock -> !lock.name().startsWith(buildLock))
            .toList());
  }

  @Test
  void closingTheClientEndsEveryWaitAndRejectsEveryCall() {
    endClient(client::close, "(Closed|Unknown)\\w+", "Closed\\w+");
    assertEquals(List.of(), wrong);
  }

  private void endClient(Runnable end, String during, String after) {
    client.stall();
    Map<Method, BlockedCall> started = new LinkedHashMap<>();
    waiting(ALL)
        .forEach(method -> started.put(method, BlockedCall.start(() -> calls.call(method))));
    // If starting the calls took seconds, this one has already reported the node as unresponsive.
    started
        .entrySet()
        .removeIf(
            each -> each.getKey().getName().equals("status") && each.getValue().ended().isDone());
    end.run();
    started.forEach((method, call) -> expect(method, during, call.outcome()));
    ALL.forEach(
        method -> expect(method, after, BlockedCall.start(() -> calls.call(method)).outcome()));
  }

  @Test
  void aBrokenClientEndsEveryWaitAndRejectsEveryCall() {
    endClient(client::breakLoop, "Broken\\w+", "Broken\\w+");
    assertEquals(List.of(), wrong);
  }

  @Test
  void theClientsOwnThreadCannotBlock() {
    for (Method method : BLOCKING) {
      client.onOwnThread(
          () ->
              expect(
                  method,
                  "IllegalStateException",
                  BlockedCall.outcomeOf(() -> calls.call(method))));
    }
    assertEquals(List.of(), wrong);
    assertEquals(List.of(), client.gamut.locks());
  }

  @Test
  void aCanceledFutureSendsNoFurtherWrite() {
    Table table = cluster.client().table(ClientCalls.TABLE);
    Version before = table.get("k").version();
    // Without a response, a new client has no client ID and cannot send its writes.
    try (StallingClient late = new StallingClient(cluster)) {
      late.stall();
      calls.redirectAsync(late.gamut);
      for (Method method : ALL.stream().filter(ClientCalls::isAsync).toList()) {
        var _ = ((CompletableFuture<?>) calls.start(method)).cancel(false);
      }
      Table lateTable = late.gamut.table(ClientCalls.TABLE);
      assertEquals(
          "InterruptedCallException, interrupted",
          BlockedCall.start(() -> lateTable.put("k", "2")).interrupt());
      late.resume();
      assertEquals(3, lateTable.as(Integer.class).update("other", 0, n -> n + 1));
      assertEquals(before, lateTable.get("k").version());
    }
  }

  @Test
  void aTransactionCannotBeUsedHoweverItEnded() {
    List<Runnable> endings =
        List.of(
            () -> {},
            () -> Integer.parseInt("fails"),
            () -> client.gamut.table("missing").get("k"));
    for (Runnable ending : endings) {
      Map<Method, Runnable> escaped = new LinkedHashMap<>();
      Consumer<Transaction> body =
          transaction -> {
            ALL.stream()
                .filter(ClientCalls::isOfTransaction)
                .forEach(method -> escaped.put(method, calls.bind(method, transaction)));
            ending.run();
          };
      var _ = BlockedCall.outcomeOf(() -> client.gamut.transaction(body));
      assertFalse(escaped.isEmpty());
      escaped.forEach(
          (method, call) -> expect(method, "IllegalStateException", BlockedCall.outcomeOf(call)));
    }
    assertEquals(List.of(), wrong);
  }
}
