package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.gateway.http.RealGateway.Sent;
import dev.gamut.server.jobs.TableJobLauncher;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Tests unique and synchronous indexes over HTTP. JSON is written with single quotes.
@Timeout(120)
final class UniqueIndexRoutesTest {
  private static final String USERS = "/v1/tables/users";
  private static final String UNIQUE = "{'name':'by-n','fields':['n'],'unique':true}";

  @TempDir private static Path directory;
  private static RealGateway gateway;
  private static TableJobLauncher jobs;
  private static JsonNode description;

  @BeforeAll
  static void start() throws Exception {
    gateway = RealGateway.start(directory);
    jobs = TableJobLauncher.start(gateway.node());
    description = expect(200, "get", "/openapi.json", "");
    expect(200, "post", "/v1/tables", "{'name':'users','partitions':2}");
    assertEquals(
        json("{'outcome':'done','state':'ready'}"),
        expect(200, "post", USERS + "/indexes", UNIQUE));
    expect(200, "put", USERS + "/items/_wA?sort=YS8nJQ&encoding=base64url", "{'n':1}");
    expect(200, "put", USERS + "/items/bob", "{'n':0}");
  }

  @AfterAll
  static void stop() throws IOException {
    jobs.close();
    gateway.close();
  }

  private static JsonNode json(String text) {
    return JsonResponses.JSON.readTree(text.replace('\'', '"'));
  }

  private static JsonNode expect(
      int status, String method, String path, String body, String... header) throws Exception {
    Map<String, String> headers = new TreeMap<>(Map.of("content-type", "application/json"));
    headers.put("gamut-timeout-millis", "30000");
    if (header.length > 0) {
      headers.put(header[0], header[1]);
    }
    HttpResponse<String> response =
        gateway.send(new Sent(method, path, headers, body.replace('\'', '"')));
    assertEquals(status, response.statusCode(), response.body());
    return JsonResponses.JSON.readTree(response.body());
  }

  private static JsonNode conforming(String schema, JsonNode body) {
    JsonNode wanted = description.at("/components/schemas/" + schema);
    assertEquals(List.of(), new SchemaCheck(description).faults(wanted, body));
    return body;
  }

  private static void assertDuplicate(JsonNode error) {
    conforming("Error", error);
    assertEquals(
        List.of("refused", "duplicate_value", "duplicate", "by-n", "/wA=", "a/'%"),
        Stream.of("outcome", "code", "cause", "index", "existingKeyBase64", "existingSort")
            .map(name -> error.path(name).asString())
            .toList(),
        error.toString());
    assertFalse(error.has("currentVersion"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          put | /items/eve | {'n':1}
          put | /items/bob?returning=old | {'n':1.0}
          patch | /items/bob | {'steps':[{'set':'n','value':1}]}
          patch | /items/bob | {'steps':[{'add':'n','amount':1}]}
          post | /items/bob/compare-and-set | \
          {'expected':{'document':{'n':0}},'value':{'document':{'n':1}}}
          """)
  void aWriteAndItsRetryReportTheExistingKey(String method, String path, String body)
      throws Exception {
    assertDuplicate(expect(409, method, USERS + path, body));
    String id = expect(200, "post", "/v1/clients", "").get("client").stringValue() + ".1";
    for (String header : List.of("gamut-operation-id", "idempotency-key")) {
      assertDuplicate(expect(409, method, USERS + path, body, header, id));
    }
  }

  @Test
  void aRetryIsRejectedAlthoughTheValueHasBeenFreed() throws Exception {
    String id = expect(200, "post", "/v1/clients", "").get("client").stringValue() + ".1";
    expect(200, "put", USERS + "/items/first", "{'n':7}");
    JsonNode error = expect(409, "put", USERS + "/items/second", "{'n':7}", "idempotency-key", id);
    expect(200, "delete", USERS + "/items/first", "");
    assertEquals(
        error, expect(409, "put", USERS + "/items/second", "{'n':7}", "idempotency-key", id));
  }

  @Test
  void aBatchRejectsOnlyItsDuplicates() throws Exception {
    String items = "{'items':[{'key':'x','document':{'n':1}},{'key':'y','document':{'n':9}}]}";
    JsonNode results = expect(200, "post", USERS + "/batch/put", items).get("results");
    assertDuplicate(results.get(0));
    assertEquals("done", results.get(1).get("outcome").stringValue());
  }

  @Test
  void aTransactionReportsItsOwnItemToo() throws Exception {
    String items =
        "{'items':[{'table':'users','key':'p','document':{'n':8}},"
            + "{'table':'users','key':'q','document':{'n':1}}]}";
    JsonNode error = expect(409, "post", "/v1/transactions", items);
    assertDuplicate(error);
    assertEquals(1, error.get("item").intValue());
    assertEquals("q", error.get("key").stringValue());
    expect(404, "get", USERS + "/items/p", "");
  }

  @Test
  void aValueThatIsTooLongExceedsALimit() throws Exception {
    JsonNode error = expect(413, "put", USERS + "/items/bob", "{'n':'" + "x".repeat(2_000) + "'}");
    assertEquals("size", error.get("cause").stringValue());
    assertFalse(error.has("currentVersion"));
  }

  @Test
  void aBuildReportsItsConflictsAndCompletesOnceTheyAreRepaired() throws Exception {
    String table = "/v1/tables/twins";
    expect(200, "post", "/v1/tables", "{'name':'twins','partitions':2}");
    for (String key : List.of("a1", "a2", "b1", "b2")) {
      expect(200, "put", table + "/items/" + key, "{'n':'" + key.charAt(0) + "'}");
    }
    JsonNode error = conforming("Error", expect(409, "post", table + "/indexes", UNIQUE));
    assertEquals("duplicate_value", error.get("code").stringValue());
    String index = table + "/indexes/by-n";
    assertEquals("conflicts", expect(200, "get", index, "").get("state").stringValue());
    List<JsonNode> groups = new ArrayList<>();
    for (String query = "?limit=1"; !query.isEmpty(); ) {
      JsonNode page =
          conforming("Duplicates", expect(200, "get", index + "/duplicates" + query, ""));
      assertTrue(page.get("duplicates").size() <= 1);
      groups.addAll(page.get("duplicates").values());
      query = page.get("token").isNull() ? "" : "?limit=1&token=" + page.get("token").stringValue();
    }
    String group =
        "{'values':['#'],'keys':[{'key':'#1'},{'key':'#2'}],'moreKeys':false,'oversized':false}";
    assertEquals(2, groups.size());
    assertEquals(
        Set.of(json(group.replace('#', 'a')), json(group.replace('#', 'b'))), Set.copyOf(groups));
    expect(200, "delete", table + "/items/a2", "");
    expect(200, "delete", table + "/items/b2", "");
    JsonNode ready =
        json(
            "{'name':'by-n','fields':['n'],'scope':'global','synchronous':true,'unique':true,"
                + "'state':'ready'}");
    assertEquals(ready, conforming("Index", expect(200, "get", index + "?waitMillis=60000", "")));
    assertEquals(ready, expect(200, "get", table + "/indexes", "").at("/indexes/0"));
    assertEquals(ready, expect(200, "get", table, "").at("/indexes/0"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          400 | | 'name':'x','unique':true,'synchronous':false
          400 | | 'name':'x','unique':true,'scope':'local'
          400 | | 'name':'x','unique':'true'
          400 | ?waitMillis=1 | 'name':'x'
          400 | ?waitMillis=60001 | 'name':'x','unique':true
          409 | | 'name':'by-n','synchronous':true
          """)
  void anInvalidDefinitionCreatesNothing(int status, @Nullable String query, String fields)
      throws Exception {
    String path = USERS + "/indexes" + Objects.requireNonNullElse(query, "");
    expect(status, "post", path, "{'fields':['n']," + fields + "}");
    expect(404, "get", USERS + "/indexes/x", "");
  }
}
