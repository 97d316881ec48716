package dev.gamut.integration;

import static dev.gamut.integration.HttpCalls.assertError;
import static dev.gamut.integration.HttpCalls.field;
import static dev.gamut.integration.HttpCalls.get;
import static dev.gamut.integration.HttpCalls.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import dev.gamut.testkit.NewTable;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Text is UTF-8 and a document is JSON, or the request is refused with the reason; what is stored
/// is what was sent.
@GamutCluster(http = true)
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class HttpTextTest {
  private static final String[] JSON = {"content-type", "application/json"};

  private final Table client;
  private final String table;
  private final String items;

  HttpTextTest(EmbeddedCluster cluster, @NewTable(partitionBy = PartitionBy.RANGE) Table table) {
    this.client = table;
    this.table = "http://" + cluster.httpAddresses().getFirst() + "/v1/tables/" + table.name();
    this.items = this.table + "/items";
  }

  private static void assertRefused(String reason, HttpResponse<String> answer) {
    assertError(400, "invalid_request", answer);
    assertTrue(answer.body().contains(reason), answer.body());
  }

  @Test
  void differentKeysStayDifferent() throws Exception {
    String[] keys = {"order", "order;line=1", "order;line=2", ";", "a//b", "a+b", "a b", "Z\u00fc"};
    for (String key : keys) {
      String path = Key.of(key).partitionKey().toHex().replaceAll("(..)", "%$1");
      assertEquals(200, send("PUT", items + "/" + path, key).statusCode(), key);
      assertEquals(key, client.get(key).text().orElse(""));
    }
    assertEquals("order;line=1", get(items + "/order;line=1").body(), "as it may stand in a path");
    assertEquals(200, send("DELETE", items + "/order;line=9", "").statusCode());
    assertEquals("order", get(items + "/order").body());
    assertEquals(200, send("PUT", items + "/order?sort=1;2", "sorted").statusCode());
    assertEquals("sorted", get(items + "/order?sort=1%3B2").body());
    assertEquals(404, get(items + "/order?sort=1").statusCode());
  }

  @Test
  void textThatIsNotUtf8IsRefused() throws Exception {
    assertRefused("0xfc", send("PUT", items + "/Z%FCrich", "one"));
    assertRefused("base64url", send("DELETE", items + "/Z%F6rich", ""));
    assertRefused("sort is not valid UTF-8", get(items + "/k?sort=%F6"));
    assertRefused("prefix is not valid UTF-8", get(items + "?prefix=Z%FC"));
    for (String item :
        new String[] {"\"key\":\"a\\ud83d\",\"text\":\"x\"", "\"text\":\"x\\ud83d\""}) {
      String batch = "{\"items\":[{" + item + "}]}";
      assertRefused("unpaired surrogate", send("POST", table + "/batch/put", batch));
    }
    byte[] latin1 = "{\"keys\":[\"Zürich\"]}".getBytes(StandardCharsets.ISO_8859_1);
    assertRefused("invalid UTF-8 byte 0xfc", send("POST", table + "/batch/get", latin1));
    assertThrows(IllegalArgumentException.class, () -> client.put("a\ud83d", "x"));
    assertThrows(IllegalArgumentException.class, () -> client.put("a", "x\ud83d"));
    assertFalse(get(items).body().contains("a?"));
  }

  @Test
  void whatIsNoJsonDocumentIsRefusedOnEveryWay() throws Exception {
    byte[] utf16 = "{\"id\":\"a\"}".getBytes(StandardCharsets.UTF_16LE);
    assertRefused("UTF-16", send("PUT", items + "/bad", utf16, JSON));
    assertRefused("byte-order mark", send("PUT", items + "/bad", "\ufeff{\"id\":\"a\"}", JSON));
    assertRefused("at byte 0", send("PUT", items + "/bad", "hello {", JSON));
    Value hello = Value.document("hello {");
    var refused =
        assertThrows(
            GamutException.BadRequestException.class, () -> client.put(Key.of("bad"), hello));
    assertTrue(String.valueOf(refused.getMessage()).contains("not a JSON document"));
    assertEquals(404, get(items + "/bad").statusCode());
  }

  @Test
  void aBatchStoresDocumentsAsTheyAreSent() throws Exception {
    String document = "{ \"n\": [1.0, 1e400, 12345678901234567890], \"n\": \"\\u00fc\" }";
    String put = "{\"items\": [{\"key\": \"sent\", \"document\": " + document + "}]}";
    assertEquals(200, send("POST", table + "/batch/put", put).statusCode());
    assertEquals(document, get(items + "/sent").body());
    String deep = "[".repeat(33) + "]".repeat(33);
    String tooDeep = "{\"items\": [{\"key\": \"deep\", \"document\": " + deep + "}]}";
    assertRefused("limit of 32 levels", send("POST", table + "/batch/put", tooDeep));
  }

  @Test
  void compareAndSetComparesDocumentsAsJson() throws Exception {
    assertEquals(200, send("PUT", items + "/alice", "{\"apples\": 3}", JSON).statusCode());
    String swap =
        "{\"expected\": {\"document\": {\"apples\":3.0}}, \"value\": {\"document\": {\"apples\":"
            + " 2}}}";
    assertEquals(200, send("POST", items + "/alice/compare-and-set", swap).statusCode());
    assertEquals("{\"apples\": 2}", get(items + "/alice").body());
    assertEquals(412, send("POST", items + "/alice/compare-and-set", swap).statusCode());
  }

  @Test
  void fieldsAreChangedWhereTheyAre() throws Exception {
    String sale =
        """
        {"steps": [{"add": "count", "amount": -1, "atLeast": 0},
                   {"append": "buyers", "value": {"name": "A\\u006en"}}],
         "initial": { "count": 1.50 }}\
        """;
    HttpResponse<String> sold = send("PATCH", items + "/tv", sale);
    assertEquals(200, sold.statusCode(), sold.body());
    assertTrue(sold.body().contains("\"numbers\":{\"count\":0.50}"), sold.body());
    String held = "{ \"count\": 0.50,\"buyers\":[{\"name\": \"A\\u006en\"}] }";
    assertEquals(held, get(items + "/tv").body());
    HttpResponse<String> none = send("PATCH", items + "/tv", sale);
    assertError(412, "condition_not_met", none);
    assertTrue(none.body().contains("count would be -0.50, less than 0"), none.body());
    assertEquals(held, get(items + "/tv").body());
    assertRefused("nothing to change", send("PATCH", items + "/tv", "{}"));
    assertRefused("one of add, set", send("PATCH", items + "/tv", "{\"steps\": [{}]}"));
    assertRefused("amount", send("PATCH", items + "/tv", "{\"steps\": [{\"add\": \"n\"}]}"));
  }

  @Test
  void whatARequestAsksForIsNeverLeftOut() throws Exception {
    assertEquals(200, send("PUT", items + "/there", "1").statusCode());
    assertRefused("ifAbsent", send("PUT", items + "/there?ifAbsent=true", "2"));
    assertRefused("ifMatch", send("DELETE", items + "/there?ifMatch=x", ""));
    assertError(
        415,
        "unsupported_encoding",
        send("PUT", items + "/there", "packed", "content-encoding", "gzip"));
    assertEquals("1", get(items + "/there").body());
    assertRefused("limit is 0", get(items + "?limit=0"));
    assertTrue(get(items + "?from=&to=").body().contains("there"), "open ends");
    assertTrue(get(items + "?from=there&to=").body().contains("there"));
  }

  @ParameterizedTest
  @CsvSource({
    "%2E, .",
    ".%2Fa, ./a",
    "a%2f%2e%2F.%2Fb, a/././b",
    "a%5C., a\\.",
    ".;a, .;a",
    "..%3Ba, ..;a",
    "%E2%80%A4%2F., \u2024/."
  })
  void aKeyMayHaveDotSegments(String path, String key) throws Exception {
    assertEquals(200, send("PUT", items + "/" + path, "old").statusCode());
    assertEquals("old", client.get(key).text().orElse(""));
    assertEquals("old", get(table + "/%69te%6Ds/" + path).body());
    String reason = field(send("POST", items + "/" + path, ""), "reason");
    assertTrue(reason.endsWith("/items/" + path.replaceAll("%2[eE]", ".")), reason);
    try (HttpClient http2 = HttpClient.newHttpClient()) {
      HttpRequest get = HttpRequest.newBuilder(URI.create(items + "/" + path + "?sort=")).build();
      for (String value : new String[] {"upgrade request", "HTTP/2 stream"}) {
        client.put(key, value);
        HttpResponse<String> response = http2.send(get, HttpResponse.BodyHandlers.ofString());
        assertEquals(value, response.body());
        assertEquals(HttpClient.Version.HTTP_2, response.version());
      }
    }
  }

  @Test
  void aPathThatCannotBeReadIsRefusedWithTheWayOut() throws Exception {
    assertRefused("base64url", send("PUT", items + "/%2E%2E", "x"));
    assertRefused("base64url", send("PUT", items + "/.%2F..%2Fa", "x"));
    assertRefused("base64url", send("PUT", items + "/a%00b", "x"));
    assertEquals(200, send("PUT", items + "/Li4?encoding=base64url", "dots").statusCode());
    assertEquals("dots", client.get("..").text().orElse(""));
    HttpResponse<String> slash = send("PUT", items + "/a/b", "x");
    assertError(404, "invalid_request", slash);
    assertTrue(field(slash, "reason").contains("%2F"), slash.body());
  }

  @Test
  void theLongestKeyFitsIntoBothVersionsOfHttp() throws Exception {
    URI longest = URI.create(items + "/" + "%C3%BC".repeat(2048));
    try (HttpClient http2 = HttpClient.newHttpClient()) {
      // The first request is upgraded, the second begins with HTTP/2.
      for (int i = 0; i < 2; i++) {
        HttpRequest put =
            HttpRequest.newBuilder(i == 0 ? URI.create(items) : longest)
                .method(i == 0 ? "GET" : "PUT", HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> answer = http2.send(put, HttpResponse.BodyHandlers.ofString());
        assertEquals(200, answer.statusCode(), answer.body());
        assertEquals(HttpClient.Version.HTTP_2, answer.version());
      }
    }
    assertEquals("", client.get("ü".repeat(2048)).text().orElse("missing"));
  }
}
