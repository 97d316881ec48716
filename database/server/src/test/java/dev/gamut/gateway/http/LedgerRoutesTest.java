package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.model.ConflictPolicy;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Lost writes over HTTP. Two sites wrote the same keys while they were cut off from each other.
/// When a write is restored is tested with `LostWrite`.
@Timeout(value = 180, unit = TimeUnit.SECONDS)
final class LedgerRoutesTest {
  private static final String SESSIONS = "/v1/tables/sessions";
  private static final String DELETED = "/v1/tables/deleted";
  private static final String MIGRATED = "/v1/tables/migrated";
  private static final String MARKUP = "<img src=x onerror=alert(1)> & \"é\"/";

  /// As they stand in a path, the first lost first. More than the routes ask for at once.
  private static final List<String> KEYS =
      List.of(
          url(MARKUP) + "?sort=a%22",
          "_wA?encoding=base64url",
          "u1",
          "k3",
          "k4",
          "k5",
          "k6",
          "k7",
          "k8",
          "k9",
          "k10",
          "k11",
          "k12",
          "k13",
          "k14",
          "k15",
          "k16",
          "k17");

  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static EmbeddedCluster cluster;

  @BeforeAll
  static void loseWrites() throws Exception {
    cluster =
        Gamut.embedded(EmbeddedConfig.inMemory().withNodes(2).withSites("eu", "us").withHttp());
    for (String table :
        new String[] {
          "{'name': 'sessions', 'strategy': 'multi-leader', 'conflict': 'last-writer-wins',"
              + " 'partitions': 1}",
          "{'name': 'bags', 'strategy': 'leaderless', 'conflict': 'siblings'}",
          "{'name': 'orders'}",
          "{'name': 'deleted', 'strategy': 'multi-leader', 'conflict': 'last-writer-wins'}",
          "{'name': 'migrated', 'strategy': 'multi-leader', 'conflict': 'last-writer-wins',"
              + " 'partitions': 1}",
          "{'name': 'logins', 'strategy': 'single-leader', 'acknowledge': 'async'}",
          "{'name': 'bookings', 'strategy': 'single-leader'}",
        }) {
      json(200, send(0, "post", "/v1/tables", table.replace('\'', '"')));
    }
    for (int node = 0; node < 2; node++) {
      json(404, send(node, "get", SESSIONS + "/items/none", ""));
    }
    cluster.cut("eu", "us");
    for (int node = 0; node < 2; node++) {
      json(200, send(node, "put", MIGRATED + "/items/k", node == 0 ? "eu" : "us"));
      for (String key : KEYS) {
        json(200, send(node, "put", SESSIONS + "/items/" + key, node == 0 ? "<b>eu</b>" : "us"));
      }
    }
    for (String key : List.of("once", "twice")) {
      json(200, send(0, "put", DELETED + "/items/" + key, "lost"));
      LockSupport.parkNanos(5_000_000);
      json(200, send(1, "delete", DELETED + "/items/" + key, ""));
    }
    cluster.heal("eu", "us");
    // Once the winners are here too.
    while (json(200, send(0, "get", SESSIONS + "/conflicts", "")).findValues("winner").size()
        < KEYS.size()) {
      LockSupport.parkNanos(20_000_000);
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static HttpResponse<String> send(int node, String method, String path, String body)
      throws Exception {
    return CLIENT.send(
        HttpRequest.newBuilder(URI.create("http://" + cluster.httpAddresses().get(node) + path))
            .method(method.toUpperCase(Locale.ROOT), BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.ofString());
  }

  private static JsonNode json(int status, HttpResponse<String> answer) {
    assertEquals(status, answer.statusCode(), answer.uri() + " " + answer.body());
    return JsonResponses.JSON.readTree(answer.body());
  }

  private static JsonNode get(int status, String path) throws Exception {
    return json(status, send(0, "get", path, ""));
  }

  private static JsonNode restore(int status, String body) throws Exception {
    return json(status, send(0, "post", SESSIONS + "/conflicts/restore", body));
  }

  private static String url(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /// The body that restores what a list has shown.
  private static String body(JsonNode lost, boolean isOverwriting) {
    ObjectNode body = JsonResponses.JSON.createObjectNode();
    for (String name : new String[] {"key", "keyBase64", "sort", "version"}) {
      if (lost.has(name)) {
        body.set(name, lost.get(name));
      }
    }
    return (isOverwriting ? body.put("overwrite", true) : body).toString();
  }

  @Test
  void aValueThatLostIsListedAndPutBackOnce() throws Exception {
    String list = SESSIONS + "/conflicts?key=" + url(MARKUP) + "&sort=a%22";
    JsonNode found = get(200, list);
    assertEquals(1, found.get("values").size(), found.toString());
    assertEquals("[]", found.get("missing").toString());
    JsonNode lost = found.at("/values/0");
    assertEquals(MARKUP, lost.get("key").stringValue());
    assertEquals("a\"", lost.get("sort").stringValue());
    assertEquals("<b>eu</b>", lost.get("text").stringValue());
    assertEquals("us", lost.at("/winner/text").stringValue());
    assertEquals(lost.get("wonBy"), lost.at("/winner/version"));
    assertFalse(lost.get("restored").booleanValue());

    JsonNode done = restore(200, body(lost, false));
    HttpResponse<String> now = send(0, "get", SESSIONS + "/items/" + KEYS.getFirst(), "");
    assertEquals("<b>eu</b>", now.body());
    assertEquals(
        '"' + done.get("version").stringValue() + '"', now.headers().firstValue("etag").orElse(""));
    assertFalse(restore(200, body(lost, false)).has("version"));
    JsonNode after = get(200, list).at("/values/0");
    assertTrue(after.get("restored").booleanValue());
    assertFalse(after.has("winner"));
  }

  @Test
  void whatWasWrittenSinceStaysUnlessItIsToBeOverwritten() throws Exception {
    JsonNode lost = get(200, SESSIONS + "/conflicts?key=u1").at("/values/0");
    JsonNode third = json(200, send(0, "put", SESSIONS + "/items/u1", "third"));
    JsonNode refused = restore(412, body(lost, false));
    assertEquals("condition_not_met", refused.get("code").stringValue());
    assertEquals(third.get("version"), refused.get("currentVersion"));
    restore(200, body(lost, true));
    assertEquals("<b>eu</b>", send(0, "get", SESSIONS + "/items/u1", "").body());
  }

  @Test
  void aKeyThatWasDeletedSinceStaysDeletedUnlessItIsToBeOverwritten() throws Exception {
    JsonNode lost = get(200, SESSIONS + "/conflicts?key=k5").at("/values/0");
    json(200, send(0, "delete", SESSIONS + "/items/k5", ""));
    assertEquals("condition_not_met", restore(412, body(lost, false)).get("code").stringValue());
    restore(200, body(lost, true));
  }

  @Test
  void keysNeedNotBeText() throws Exception {
    JsonNode found = get(200, SESSIONS + "/conflicts?key=_wA&encoding=base64url");
    assertEquals("/wA=", found.at("/values/0/keyBase64").stringValue());
    restore(200, body(found.at("/values/0"), false));
  }

  @Test
  void theLatestComeFirstUpToALimit() throws Exception {
    JsonNode one = get(200, SESSIONS + "/conflicts?limit=1");
    assertEquals("k17", one.at("/values/0/key").stringValue());
    assertEquals(1, one.get("values").size());
    assertTrue(one.get("hasMore").booleanValue());
    JsonNode all = get(200, SESSIONS + "/conflicts");
    assertEquals(KEYS.size(), all.get("values").size());
    assertEquals(MARKUP, all.at("/values/17/key").stringValue());
    assertFalse(all.get("hasMore").booleanValue());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "orders/conflicts   | its writes are totally ordered",
        "orders/losses      | is consensus: only single-leader tables lose writes",
        "logins/conflicts   | writes lost in a failover are listed in /losses",
        "sessions/losses    | values replaced by concurrent writes are listed in /conflicts",
        "bags/conflicts     | table 'bags'",
        "bookings/losses    | a failover loses no writes",
        "sessions/conflicts?limit=0    | limit is 0, but must be from 1 to 1000",
        "sessions/conflicts?limit=1001 | limit is 1001",
        "sessions/conflicts?sort=a     | sort requires the parameter key",
      })
  void tablesThatHaveNoSuchLedgerSaySo(String path, String reason) throws Exception {
    JsonNode refused = get(400, "/v1/tables/" + path);
    assertTrue(refused.get("reason").stringValue().contains(reason), refused.toString());
    if (!path.contains("?")) {
      String body = "{\"key\": \"k\", \"version\": \"19f0c2a86e3d0000-7-2a\"}";
      json(400, send(0, "post", "/v1/tables/" + path + "/restore", body));
    }
  }

  @Test
  void aTableThatLostNothingSaysSo() throws Exception {
    String losses = "/v1/tables/logins/losses";
    json(200, send(0, "put", "/v1/tables/logins/items/k", "v"));
    assertEquals(
        "{\"writes\":[],\"mayBeLost\":[],\"missing\":[],\"hasMore\":false,\"dropped\":[]}",
        get(200, losses).toString());
    String body = "{\"key\": \"k\", \"version\": \"19f0c2a86e3d0000-7-2a\"}";
    JsonNode none = json(404, send(0, "post", losses + "/restore", body));
    assertEquals("not_found", none.get("code").stringValue());
    json(400, send(0, "post", losses + "/restore", "{\"key\": \"k\"}"));
    json(400, send(0, "post", losses + "/restore", body.replace("version", "versoin")));
    get(404, "/v1/tables/nothing/losses");
  }

  @Test
  void itemsSayWhenTheyExpire() throws Exception {
    long before = System.currentTimeMillis();
    String items = "/v1/tables/orders/items";
    json(200, send(0, "put", items + "/short?ttl=1h", "v"));
    json(200, send(0, "put", items + "/long", "v"));
    HttpResponse<String> read = send(0, "get", items + "/short", "");
    String expires = read.headers().firstValue("gamut-expires").orElse("");
    long lives = Instant.parse(expires).toEpochMilli() - before;
    assertTrue(lives >= 3_600_000 && lives < 3_700_000, expires);
    assertTrue(send(0, "get", items + "/long", "").headers().firstValue("gamut-expires").isEmpty());
    List<JsonNode> shown = get(200, items).findValues("expires");
    assertEquals(List.of(expires), shown.stream().map(JsonNode::stringValue).toList());
  }

  @Test
  void aValueThatLostToADeleteIsRestoredUnlessTheKeyWasWrittenAgain() throws Exception {
    while (get(200, DELETED + "/conflicts").get("values").size() < 2) {
      LockSupport.parkNanos(20_000_000);
    }
    json(200, send(0, "put", DELETED + "/items/twice", "later"));
    json(200, send(0, "delete", DELETED + "/items/twice", ""));
    for (JsonNode lost : get(200, DELETED + "/conflicts").get("values")) {
      assertEquals(
          lost.get("key").stringValue().equals("once") ? 200 : 412,
          send(0, "post", DELETED + "/conflicts/restore", body(lost, false)).statusCode());
    }
  }

  @Test
  void aWinnerThatHasSiblingsAfterAMigrationIsListed() throws Exception {
    while (get(200, MIGRATED + "/conflicts").findValues("winner").isEmpty()) {
      LockSupport.parkNanos(20_000_000);
    }
    try (Gamut gamut = Gamut.connect(cluster.addresses().getFirst())) {
      gamut
          .table("migrated")
          .convert(
              spec -> spec.with(spec.quorums().with(ConflictPolicy.SIBLINGS)),
              Duration.ofMinutes(1));
    }
    json(200, send(0, "put", MIGRATED + "/items/k", "later"));
    get(300, MIGRATED + "/items/k");
    JsonNode lost = get(200, MIGRATED + "/conflicts").at("/values/0");
    assertEquals("us", lost.at("/winner/text").stringValue());
    json(412, send(0, "post", MIGRATED + "/conflicts/restore", body(lost, false)));
    json(200, send(0, "post", MIGRATED + "/conflicts/restore", body(lost, true)));
    assertEquals("eu", send(0, "get", MIGRATED + "/items/k", "").body());
  }
}
