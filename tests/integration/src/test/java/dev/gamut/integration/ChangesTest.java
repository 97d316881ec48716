package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.Changes;
import dev.gamut.client.Codec;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Key;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The changes of a table, as programs follow them.
@GamutCluster(nodes = 3, http = true, shared = true)
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class ChangesTest {
  private static final Duration DAY = Duration.ofDays(1);

  private static List<TableSpec> specs(String name) {
    return List.of(
        TableSpec.consensus(name + "-raft").withChanges(DAY),
        TableSpec.singleLeader(name + "-led").with(Acknowledgement.ASYNC).withChanges(DAY),
        TableSpec.local(name + "-local").withChanges(DAY));
  }

  private static List<String> take(Changes changes, int count) {
    List<String> taken = new ArrayList<>();
    while (taken.size() < count) {
      ChangeEvent next = changes.next();
      taken.add(next.keyText() + ": " + before(next) + " > " + next.text().orElse("-"));
    }
    return taken;
  }

  private static String before(ChangeEvent change) {
    return change.before().map(Value::asText).orElse("-");
  }

  @Test
  void everyChangeOfAKeyComesInItsOrder(Gamut gamut) {
    for (TableSpec spec : specs("order")) {
      Table table = gamut.openTable(spec);
      table.put("a", "1");
      table.put("a", "2");
      table.delete("a");
      table.put("a", "3");
      try (Changes changes = table.changes(ChangePosition.START)) {
        assertEquals(List.of("a: - > 1", "a: 1 > 2", "a: 2 > -", "a: - > 3"), take(changes, 4));
        assertTrue(changes.poll(Duration.ZERO).isEmpty());
        table.put("a", "4");
        assertEquals(List.of("a: 3 > 4"), take(changes, 1));
      }
    }
  }

  @Test
  void aReaderGoesOnFromThePositionOfAnother(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.consensus("resumed").withChanges(DAY));
    ChangePosition position;
    try (Changes changes = table.changes(ChangePosition.NOW)) {
      assertTrue(changes.poll(Duration.ZERO).isEmpty());
      for (int i = 0; i < 50; i++) {
        table.put("k" + i, "v");
      }
      assertEquals(20, take(changes, 20).size());
      position = ChangePosition.parse(changes.position().toString());
    }
    try (Changes changes = table.changes(position)) {
      assertEquals(30, take(changes, 30).stream().distinct().count());
      assertTrue(changes.poll(Duration.ZERO).isEmpty());
    }
  }

  @Test
  void whatATransactionWritesAndWhatExpiresAreChanges(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.consensus("moved").withPartitions(1).withChanges(DAY));
    table.put("ann", "5");
    gamut.transaction(
        tx -> {
          tx.in(table.as(Codec.text())).put("ann", "4");
          tx.in(table.as(Codec.text())).put("bob", "1");
        });
    table.put(Key.of("brief"), Value.text("x").expiringAfter(Duration.ofMillis(1)));
    try (Changes changes = table.changes(ChangePosition.START)) {
      assertEquals(
          List.of("ann: - > 5", "ann: 5 > 4", "bob: - > 1", "brief: - > x"), take(changes, 4));
      ChangeEvent gone = changes.next();
      assertEquals("brief", gone.keyText());
      assertTrue(gone.isExpiry());
    }
  }

  @Test
  void aTableSaysThatItKeepsNoChanges(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.consensus("plain"));
    try (Changes changes = table.changes(ChangePosition.START)) {
      GamutException refused =
          assertThrows(GamutException.BadRequestException.class, () -> changes.poll(DAY));
      assertTrue(String.valueOf(refused.getMessage()).contains("--changes 1d"));
    }
    table.alter(spec -> spec.withChanges(DAY));
    try (Changes changes = table.changes(ChangePosition.NOW)) {
      assertTrue(changes.poll(Duration.ZERO).isEmpty());
      table.put("a", "1");
      assertEquals(List.of("a: - > 1"), take(changes, 1));
    }
  }

  @Test
  void fromNowOnBeginsWhenTheReaderIsOpened(Gamut gamut) {
    for (TableSpec spec :
        List.of(
            TableSpec.consensus("now-raft"),
            TableSpec.leaderless("now-quorums"),
            TableSpec.consensus("now-range").byRange())) {
      Table table = gamut.openTable(spec.withChanges(DAY));
      try (Changes changes = table.changes(ChangePosition.NOW)) {
        ChangePosition saved = changes.position();
        table.put("a", "1");
        assertEquals(List.of("a: - > 1"), take(changes, 1));
        try (Changes again = table.changes(saved)) {
          assertEquals(List.of("a: - > 1"), take(again, 1));
        }
      }
    }
  }

  @Test
  void aSubscriberGetsAsManyAsItAsksFor(Gamut gamut) throws InterruptedException {
    Table table = gamut.openTable(TableSpec.consensus("published").withChanges(DAY));
    for (int i = 0; i < 5; i++) {
      table.put("a", "" + i);
    }
    LinkedBlockingQueue<String> got = new LinkedBlockingQueue<>();
    LinkedBlockingQueue<Flow.Subscription> subscriptions = new LinkedBlockingQueue<>();
    table
        .async()
        .changes(ChangePosition.START)
        .subscribe(
            new Flow.Subscriber<>() {
              @Override
              public void onSubscribe(Flow.Subscription subscription) {
                subscriptions.add(subscription);
              }

              @Override
              public void onNext(ChangeEvent change) {
                got.add(change.text().orElse("-"));
              }

              @Override
              public void onError(Throwable failure) {
                got.add(failure.toString());
              }

              @Override
              public void onComplete() {
                got.add("complete");
              }
            });
    Flow.Subscription subscription = subscriptions.take();
    subscription.request(2);
    assertEquals("0", got.take());
    assertEquals("1", got.take());
    assertEquals(null, got.poll(100, TimeUnit.MILLISECONDS));
    subscription.request(1);
    assertEquals("2", got.take());
    subscription.cancel();
  }

  @Test
  void overHttpOnlyACallerThatAllowsItReceivesChangesWithoutOldValues(
      EmbeddedCluster cluster, Gamut gamut) throws Exception {
    TableSpec spec = TableSpec.consensus("lean").withPartitions(1).withChanges(DAY);
    gamut.openTable(TableOptions.CHANGE_VALUES.set(spec, "new")).put("a", "1");
    String url =
        "http://"
            + cluster.httpAddresses().getLast()
            + "/v1/tables/lean/changes?from=start&waitMillis=10000";

    HttpResponse<String> rejected = HttpCalls.get(url);
    HttpCalls.assertError(400, "invalid_request", rejected);
    assertTrue(rejected.body().contains("allowOmittedBefore=true"), rejected::body);
    HttpRequest stream =
        HttpRequest.newBuilder(URI.create(url)).header("accept", "text/event-stream").build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      String events = http.send(stream, HttpResponse.BodyHandlers.ofString()).body();
      assertTrue(events.contains("allowOmittedBefore=true"), events);
    }
    String page = HttpCalls.get(url + "&allowOmittedBefore=true").body();
    assertTrue(page.contains("\"beforeOmitted\":true") && !page.contains("\"before\""), page);
  }

  @Test
  void overHttpTheyAreAPageOrAStreamOfEvents(EmbeddedCluster cluster, Gamut gamut)
      throws Exception {
    Table table =
        gamut.openTable(TableSpec.consensus("streamed").withPartitions(1).withChanges(DAY));
    table.put("a", "1");
    String root = "http://" + cluster.httpAddresses().getLast() + "/v1/tables/streamed/changes";
    HttpResponse<String> page = HttpCalls.get(root + "?from=start");
    assertEquals(200, page.statusCode(), page.body());
    assertTrue(page.body().contains("\"after\":{\"version\""), page.body());
    String position = HttpCalls.field(page, "position");
    HttpResponse<String> wrong = HttpCalls.get(root + "?from=nowhere");
    HttpCalls.assertError(400, "invalid_request", wrong);
    HttpResponse<String> missing =
        HttpCalls.send(
            "GET", root.replace("streamed", "nobody"), "", "accept", "text/event-stream");
    HttpCalls.assertError(404, "no_such_table", missing);
    HttpRequest listening =
        HttpRequest.newBuilder(URI.create(root))
            .headers("accept", "text/event-stream", "last-event-id", position)
            .build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      var answer = client.send(listening, HttpResponse.BodyHandlers.ofInputStream());
      try (BufferedReader lines =
          new BufferedReader(new InputStreamReader(answer.body(), StandardCharsets.UTF_8))) {
        // Where it begins.
        assertTrue(String.valueOf(lines.readLine()).startsWith("id: "));
        assertEquals("", lines.readLine());
        table.put("a", "2");
        table.put(Key.of("b"), Value.document("{\n\n  \"lines\": 3}"));
        assertTrue(String.valueOf(lines.readLine()).startsWith("id: "));
        assertEquals("event: change", lines.readLine());
        String data = String.valueOf(lines.readLine());
        assertTrue(data.contains("\"text\":\"1\"") && data.contains("\"text\":\"2\""), data);
        assertEquals("", lines.readLine());
        assertTrue(String.valueOf(lines.readLine()).startsWith("id: "));
        assertEquals("event: change", lines.readLine());
        assertTrue(String.valueOf(lines.readLine()).startsWith("data: {"));
        assertEquals("data: ", lines.readLine());
        assertTrue(String.valueOf(lines.readLine()).startsWith("data:   \"lines\": 3}"));
      }
      client.shutdownNow();
    }
  }

  /// What it replaces and writes fits into no frame.
  @Test
  void aLargeTransactionComesInPieces(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.consensus("large").withPartitions(1).withChanges(DAY));
    Value large = Value.bytes(Bytes.wrap(new byte[900_000]));
    List<Key> keys = IntStream.range(0, 6).mapToObj(i -> Key.of("k" + i)).toList();
    keys.forEach(key -> table.put(key, large));
    gamut.transaction(transaction -> keys.forEach(key -> transaction.in(table).delete(key)));
    ChangePosition position = ChangePosition.START;
    List<String> seen = new ArrayList<>();
    while (seen.size() < 12) {
      // Another program goes on after each.
      try (Changes changes = table.changes(position)) {
        ChangeEvent next = changes.next();
        seen.add(next.keyText() + (next.value().isPresent() ? " put" : " deleted"));
        position = next.position();
      }
    }
    assertEquals(12, Set.copyOf(seen).size(), seen.toString());
  }
}
