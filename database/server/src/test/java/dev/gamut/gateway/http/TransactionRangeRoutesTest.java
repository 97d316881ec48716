package dev.gamut.gateway.http;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.http.RealGateway.Sent;
import dev.gamut.model.TableSpec;
import dev.gamut.server.jobs.TableJobLauncher;
import dev.gamut.wire.CatalogChange;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Tests the ranges of HTTP transactions. JSON is written with single quotes.
@Timeout(120)
final class TransactionRangeRoutesTest {
  @TempDir private static Path directory;
  private static RealGateway gateway;
  private static TableJobLauncher jobs;
  private static int tableCount;

  @BeforeAll
  static void start() throws Exception {
    gateway = RealGateway.start(directory);
    jobs = TableJobLauncher.start(gateway.node());
    ok("post", "/v1/tables", "{'name':'hashed','partitions':2,'changes':'1h'}");
    ok("post", "/v1/tables/hashed/indexes", "{'name':'late','fields':['n'],'scope':'global'}");
    ok("post", "/v1/tables/hashed/indexes", "{'name':'by-n','fields':['n']}");
  }

  @AfterAll
  static void stop() throws IOException {
    jobs.close();
    gateway.close();
  }

  private static HttpResponse<String> send(String method, String path, String body)
      throws Exception {
    var headers = Map.of("content-type", "application/json", "gamut-timeout-millis", "30000");
    return gateway.send(new Sent(method, path, headers, body.replace('\'', '"')));
  }

  private static JsonNode ok(String method, String path, String body) throws Exception {
    return expect(200, send(method, path, body));
  }

  private static JsonNode expect(int status, HttpResponse<String> response) {
    assertEquals(status, response.statusCode(), response.body());
    return JsonResponses.JSON.readTree(response.body());
  }

  private static HttpResponse<String> commit(List<String> items) throws Exception {
    return send("post", "/v1/transactions", "{'items':[" + String.join(",", items) + "]}");
  }

  @Test
  void aReadOnlyTransactionDoesNotSplitAnEmptyTable() throws Exception {
    ok("post", "/v1/tables", "{'name':'empty','partitionBy':'range','partitions':4}");
    ok("post", "/v1/tables/empty/indexes", "{'name':'by-n','fields':['n']}");
    ok("post", "/v1/tables/empty/indexes", "{'name':'u','fields':['u'],'unique':true}");
    while (!ok("get", "/v1/tables/empty/indexes/u", "").toString().contains("\"ready\"")) {
      LockSupport.parkNanos(5_000_000);
    }
    String other = table();
    List<String> reads =
        List.of(
            "{'table':'empty','key':'a','ifAbsent':true}",
            "{'table':'empty','from':'a','ifOnly':[]}",
            "{'table':'empty','index':'by-n','equal':1,'ifOnly':[]}",
            "{'table':'empty','index':'u','equal':1,'ifOnly':[]}",
            "{'table':'" + other + "','within':'c','ifOnly':[]}");
    expect(200, commit(reads));
    put(other, "c?sort=1", 1);
    assertTrue(expect(412, commit(reads)).toString().contains(other));
    expect(412, commit(List.of("{'table':'empty','key':'a','ifPresent':true}")));
    expect(404, commit(List.of("{'table':'empty','index':'none','equal':1,'ifOnly':[]}")));
    expect(400, commit(List.of("{'table':'empty','index':'u','from':1,'ifOnly':[]}")));
    expect(400, send("get", "/v1/tables/empty/indexes/u/items?from=1", ""));
    assertFalse(requireNonNull(gateway.node().catalog().table("empty")).isCut());
  }

  @Test
  void aRetryThatNoLongerFitsAMigratedTableHasAnUnknownOutcome() throws Exception {
    String table = table();
    try (Gamut client =
        Gamut.connect(ClientOptions.of(gateway.node().config().self().frameAddress()))) {
      var migrate =
          new CatalogChange.MigrateTable(
              TableSpec.consensus(table).withReplicas(1).withPartitions(2));
      assertInstanceOf(Reply.Changed.class, client.call(new Call.Change(migrate, 30_000_000_000L)));
    }
    String range = "{'table':'" + table + "','from':'x','to':'y','delete':true}";
    while (commit(List.of(range)).statusCode() != 400) {
      LockSupport.parkNanos(5_000_000);
    }
    String id = ok("post", "/v1/clients", "").get("client").stringValue() + ".1";
    var headers =
        Map.of(
            "content-type",
            "application/json",
            "gamut-operation-id",
            id,
            "gamut-attempt-age-millis",
            "1000");
    String body = ("{'items':[" + range + "]}").replace('\'', '"');
    String response = gateway.send(new Sent("post", "/v1/transactions", headers, body)).body();
    assertTrue(response.contains("unknown_outcome"), response);
  }

  /// Creates a table of two partitions with the keys a/1, a/5, b/1 and n/1.
  private static String table() throws Exception {
    String name = "t" + tableCount++;
    ok("post", "/v1/tables", "{'name':'" + name + "','partitionBy':'range','splitAt':['m']}");
    for (String key : List.of("a?sort=1", "a?sort=5", "b?sort=1", "n?sort=1")) {
      put(name, key, key.endsWith("5") ? 5 : 1);
    }
    return name;
  }

  private static void put(String table, String key, int n) throws Exception {
    ok("put", "/v1/tables/" + table + "/items/" + key, "{'n':" + n + ",'other':0}");
  }

  /// Returns the items that validate a read.
  private static List<String> validation(String table, String read, String range) throws Exception {
    List<String> items = new ArrayList<>();
    List<Integer> positions = new ArrayList<>();
    String path = "/v1/tables/" + table + read + "&level=linearizable&select=%5B%22n%22%5D";
    for (JsonNode item : ok("get", path, "").get("items")) {
      positions.add(items.size());
      items.add(
          Text.format(
              "{'table':'%s','key':%s,'sort':%s,'ifVersion':%s}",
              table, item.get("key"), item.get("sort"), item.get("version")));
    }
    items.add(Text.format("{'table':'%s',%s,'ifOnly':%s}", table, range, positions));
    return items;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          /items?prefix= | 'all':true | z?sort=1 |
          /items?prefix=a | 'prefix':'a' | ab?sort=1 | c?sort=1
          /items?from=b&to=o | 'from':'b','toBase64':'bw==' | m?sort=1 | o?sort=1
          /items?within=c | 'within':'c' | c?sort=1 | ca?sort=1
          /items?within=a&sort=1 | 'within':'a','sort':'1' | a?sort=11 | a?sort=2
          /items?within=a&sort-from=2&sort-to=7 | \
          'within':'a','sortFrom':'2','sortTo':'7' | a?sort=2 | a?sort=7
          /items?within=a&limit=1 | 'within':'a','limit':1 | a?sort=0 | a?sort=2
          /items?limit=2&descending=true | 'limit':2,'descending':true | c?sort=1 | b?sort=0
          /indexes/local/items?equal=3 | 'index':'local','equal':3 | z?sort=1 |
          /indexes/local/items?from=2&to=9 | 'index':'local','from':2,'to':9 | z?sort=1 |
          /indexes/sync/items?equal=3 | 'index':'sync','equal':[3] | z?sort=1 |
          """)
  void onlyAnInsertIntoTheRangeFailsTheTransaction(
      String read, String range, String inside, @Nullable String outside) throws Exception {
    String table = table();
    String indexes = "/v1/tables/" + table + "/indexes";
    if (read.startsWith("/indexes")) {
      ok("post", indexes, "{'name':'local','fields':['n']}");
      ok("post", indexes, "{'name':'sync','fields':['n'],'synchronous':true}");
    }
    List<String> items = validation(table, read, range);
    if (outside != null) {
      put(table, outside, 3);
    }
    expect(200, commit(items));
    put(table, inside, 3);
    JsonNode error = expect(412, commit(items));
    assertEquals(items.size() - 1, error.get("item").intValue());
    assertEquals("conflict", error.get("cause").stringValue());
    assertEquals(table, error.get("table").stringValue());
    assertFalse(error.has("key"));
    assertTrue(error.get("advice").stringValue().startsWith("read the range again"));
  }

  @Test
  void aListedItemCanBeWrittenAndItsVersionIsChecked() throws Exception {
    String table = table();
    List<String> items = validation(table, "/items?within=b", "'within':'b'");
    items.set(0, items.getFirst().replace("}", ",'document':{'n':2}}"));
    expect(200, commit(items));
    JsonNode error = expect(412, commit(items));
    assertEquals(0, error.get("item").intValue());
    assertEquals("version", error.get("cause").stringValue());
  }

  @Test
  void aRangeDeleteIsAtomicAndSparesWrittenAndUnmatchedItems() throws Exception {
    String table = table();
    String delete = "{'table':'" + table + "','all':true,'where':{'n':1},'delete':true}";
    String put = "{'table':'" + table + "','key':'b','sort':'1','document':{'n':1},'if%s':true}";
    String items = "/v1/tables/" + table + "/items";
    expect(412, commit(List.of(delete, put.replace("%s", "Absent"))));
    assertEquals(4, ok("get", items, "").get("items").size());
    expect(200, commit(List.of(delete, put.replace("%s", "Present"))));
    assertEquals(List.of("a", "b"), ok("get", items, "").get("items").findValuesAsString("key"));
  }

  @Test
  void rangesAreLimitedSeparatelyFromKeys() throws Exception {
    String range = "{'table':'hashed','within':'none','ifOnly':[]}";
    List<String> items = new ArrayList<>(Collections.nCopies(100, range));
    for (int i = 0; i < 500; i++) {
      items.add("{'table':'hashed','key':'k" + i + "','ifAbsent':true}");
    }
    expect(200, commit(items));
    expect(413, commit(Collections.nCopies(101, range)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'within':'a' | requires 'ifOnly'
          'within':'a','delete':false | requires 'ifOnly'
          'within':'a','ifOnly':0 | list of positions
          'within':'a','ifOnly':[-1] | list of positions
          'within':'a','ifOnly':[0.5] | list of positions
          'within':'a','ifOnly':[[0]] | list of positions
          'within':'a','ifOnly':[99999999999] | list of positions
          'within':'a','ifOnly':[5] | the last position is 4
          'within':'a','ifOnly':[4] | is a range
          'within':'a','ifOnly':[2] | belongs to table other
          'within':'a','ifOnly':[3] | no condition on its version
          'within':'b','ifOnly':[0] | outside the range
          'within':'a','ifOnly':[0,0] | twice
          'within':'a','ifOnly':[0,1],'limit':1 | its limit is 1
          'within':'a','ifOnly':[1,0],'limit':2 | returns it later
          'within':'a','ifOnly':[],'limit':0 | at least 1
          'within':'a','ifOnly':[],'select':['n'] | unknown field 'select'
          'within':'a','ifOnly':[],'ifAbsent':true | unknown field 'ifAbsent'
          'within':'a','ifOnly':[],'key':'a' | unknown field
          'within':'a','ifOnly':[],'where':{'n':{'x':1}} | where:
          'within':'a','prefix':'a','ifOnly':[] | only one of
          'within':'','ifOnly':[] | 'within' is empty
          'sortFrom':'a','ifOnly':[] | requires 'within'
          'from':'a','to':'b','ifOnly':[] | partitioned by hash
          'descending':true,'ifOnly':[] | partitioned by hash
          'within':'a','delete':true,'limit':1 | cannot be combined
          'within':'a','delete':true,'ifOnly':[] | cannot be combined
          'within':'a','delete':true,'sortTo':'' | 'sortTo' is empty
          'within':'a','delete':true,'sort':'' | 'sort' is empty
          'within':'a','delete':true,'sortFrom':'' | 'sortFrom' is empty
          'prefix':'','delete':true | the whole table
          'where':{'n':1},'delete':true | the whole table
          'index':'by-n','equal':1,'delete':true | only a range of keys
          'index':'by-n','within':'a','ifOnly':[] | unknown field 'within'
          'index':'by-n','equal':[null],'ifOnly':[] | not a string, number or boolean
          'index':'by-n','from':2,'to':1,'ifOnly':[] | lower bound
          """)
  void anInvalidRangeIsRejected(String range, String reason) throws Exception {
    String version = "'ifVersion':'1a298f83bd20000-2c-9'}";
    List<String> items =
        List.of(
            "{'table':'hashed','key':'a','sort':'1'," + version,
            "{'table':'hashed','key':'a','sort':'2'," + version,
            "{'table':'other','key':'a'," + version,
            "{'table':'hashed','key':'a','sort':'3','ifPresent':true}",
            "{'table':'hashed'," + range + "}");
    String found = expect(400, commit(items)).get("reason").stringValue();
    assertTrue(found.startsWith("items[4]: ") && found.contains(reason), found);
  }

  /// Clients would respond to 412 by reading the range again.
  @ParameterizedTest
  @CsvSource({"late, 1, 400", "missing, 1, 404", "by-n, '[1,2]', 400"})
  void aQueryThatCannotBeValidatedIsNotAFailedCondition(String index, String equal, int status)
      throws Exception {
    String query = "{'table':'hashed','index':'" + index + "','equal':" + equal + ",'ifOnly':[]}";
    String reason = expect(status, commit(List.of(query))).get("reason").stringValue();
    assertTrue(reason.contains(index), reason);
  }
}
