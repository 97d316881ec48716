package dev.gamut.integration;

import static dev.gamut.integration.HttpCalls.assertError;
import static dev.gamut.integration.HttpCalls.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.api.v1.ReadAllRequest;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.ReadResult;
import dev.gamut.client.Table;
import dev.gamut.client.TableItem;
import dev.gamut.model.Change;
import dev.gamut.model.Key;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import dev.gamut.testkit.NewTable;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests `readAll` through Java, HTTP and gRPC.
@GamutCluster(http = true)
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class ConsistentReadTest extends GrpcTests {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final Gamut client;
  private final Table accounts;
  private final String url;

  ConsistentReadTest(EmbeddedCluster cluster, Gamut client, Table accounts) {
    super(cluster, accounts);
    this.client = client;
    this.accounts = accounts.within(PATIENCE);
    this.url = "http://" + cluster.httpAddresses().getFirst() + "/v1/read-all";
  }

  /// Reads continuously while the writers run, until 40 different states have been checked.
  private void readDuring(
      List<Runnable> writers, List<TableItem> items, Consumer<List<Optional<String>>> check)
      throws Exception {
    AtomicBoolean isDone = new AtomicBoolean();
    List<Future<?>> running = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Runnable writer : writers) {
        running.add(
            threads.submit(
                () -> {
                  while (!isDone.get()) {
                    writer.run();
                  }
                }));
      }
      try {
        Set<Object> states = new HashSet<>();
        while (states.size() < 40 && running.stream().noneMatch(Future::isDone)) {
          List<ReadResult> found = client.readAll(items);
          check.accept(found.stream().map(ReadResult::text).toList());
          states.add(found.stream().map(ReadResult::version).toList());
        }
      } finally {
        isDone.set(true);
      }
    }
    for (Future<?> writer : running) {
      writer.get();
    }
  }

  private Runnable transfer(Table from, String payer, Table to, String payee) {
    return () ->
        client.inTransaction(
            PATIENCE,
            transaction -> {
              transaction.in(from).change(payer, Change.add(-1));
              transaction.in(to).change(payee, Change.add(1));
              return true;
            });
  }

  @Test
  void theSumIsConstantDuringTransfersBetweenHotKeys(
      @NewTable(strategy = StrategyKind.SINGLE_LEADER, partitions = 1) Table savings)
      throws Exception {
    List<TableItem> items =
        List.of(accounts.item("a"), accounts.item("b"), savings.item("a"), savings.item("b"));
    readDuring(
        List.of(
            transfer(accounts, "a", accounts, "b"),
            transfer(accounts, "b", savings, "a"),
            transfer(savings, "a", savings, "b"),
            transfer(savings, "b", accounts, "a"),
            () -> assertTrue(accounts.change("a", Change.add(0)).isDone()),
            () -> assertEquals(4, client.readAll(items.reversed()).size())),
        items,
        found ->
            assertEquals(
                0,
                found.stream().mapToLong(each -> Long.parseLong(each.orElse("0"))).sum(),
                found::toString));
  }

  @Test
  void anItemThatMovesBetweenKeysIsFoundExactlyOnce(Table other) throws Exception {
    Value token = Value.text("token").expiringAfter(Duration.ofHours(1));
    accounts.put(Key.of("k"), token);
    Runnable move =
        () ->
            client.inTransaction(
                PATIENCE,
                transaction -> {
                  boolean isFirst = transaction.in(accounts).get("k").isPresent();
                  transaction.in(isFirst ? accounts : other).delete("k");
                  transaction.in(isFirst ? other : accounts).put("k", token);
                  return true;
                });
    readDuring(
        List.of(move),
        List.of(accounts.item("k"), other.item("k")),
        found -> assertEquals(1, found.stream().filter(Optional::isPresent).count()));
  }

  @Test
  void limitsAndTablesWithoutTransactionsAreRejected(
      @NewTable(strategy = StrategyKind.LEADERLESS) Table carts) {
    var error =
        assertThrows(
            GamutException.BadRequestException.class,
            () -> client.readAll(accounts.item("a"), carts.item("a")));
    assertTrue(String.valueOf(error.getMessage()).contains("is leaderless"), error::toString);

    List<TableItem> many = IntStream.range(0, 501).mapToObj(i -> accounts.item("" + i)).toList();
    assertThrows(GamutException.LimitException.class, () -> client.readAll(many));
    assertEquals(500, client.readAll(many.subList(0, 500)).size());
    IntStream.range(0, 3).forEach(i -> accounts.put("" + i, "x".repeat(1_000_000)));
    assertEquals(2, client.readAll(many.subList(0, 2)).size());
    assertThrows(GamutException.LimitException.class, () -> client.readAll(many.subList(0, 3)));
    assertThrows(
        GamutException.LimitException.class,
        () -> client.readAll(Collections.nCopies(3, many.getFirst())));
  }

  @Test
  void httpAndGrpcReturnTheItemsInRequestOrder() throws Exception {
    accounts.put("a", "1");
    String item = "{\"table\":\"" + table + "\",\"key\":";
    String body = "{\"items\":[" + item + "\"no\"}," + item + "\"a\"}," + item + "\"no\"}]}";
    HttpResponse<String> response = send("POST", url, body, "gamut-session", "new");
    assertTrue(
        response.body().matches("(?s).*found\":false.*found\":true.*\"1\".*found\":false.*"),
        response::body);
    assertError(400, "invalid_request", send("POST", url, "{\"items\":[]}"));

    var request = ReadAllRequest.newBuilder();
    List.of("no", "a").forEach(each -> request.addItemsBuilder().setTable(table).setKey(key(each)));
    var results = gamut.readAll(request.build()).getResultsList();
    assertFalse(results.get(0).hasItem());
    assertEquals(accounts.get("a").version().token(), results.get(1).getItem().getVersion());
  }
}
