package dev.gamut.integration;

import static dev.gamut.integration.HttpCalls.assertError;
import static dev.gamut.integration.HttpCalls.field;
import static dev.gamut.integration.HttpCalls.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Table;
import dev.gamut.model.StrategyKind;
import dev.gamut.testkit.GamutCluster;
import dev.gamut.testkit.NewTable;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Transactions over HTTP, as somebody with curl posts them.
@GamutCluster(http = true)
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class HttpTransactionsTest {
  private final String root;
  private final Table stock;
  private final Table orders;

  HttpTransactionsTest(EmbeddedCluster cluster, Table stock, @NewTable Table orders) {
    this.root = "http://" + cluster.httpAddresses().getFirst() + "/v1";
    this.stock = stock;
    this.orders = orders;
  }

  /// Items as JSON, with `stock` and `orders` for the names of the tables.
  private HttpResponse<String> post(String items, String... headers) throws Exception {
    String named =
        items
            .replace("`stock`", "\"table\":\"" + stock.name() + "\"")
            .replace("`orders`", "\"table\":\"" + orders.name() + "\"");
    return send("POST", root + "/transactions", "{\"items\":[" + named + "]}", headers);
  }

  private void assertRefused(String reason, String items) throws Exception {
    HttpResponse<String> refused = post(items);
    assertError(400, "invalid_request", refused);
    assertTrue(refused.body().contains(reason), refused.body());
  }

  private static String order(String id) {
    return Text.format(
        """
        {`stock`, "key": "tv", "change": {"steps": [{"add": "count", "amount": -1, "atLeast": 0}]}},
        {`stock`, "key": "old", "delete": true},
        {`orders`, "key": "%s", "document": {"article": "tv"}, "ttl": "12h", "ifAbsent": true}\
        """,
        id);
  }

  @Test
  void anOrderIsDoneWhollyOrNotAtAll() throws Exception {
    stock.putJson("tv", "{\"count\":2}");
    stock.put("old", "x");
    HttpResponse<String> done = post(order("o1"));
    assertEquals(200, done.statusCode(), done.body());
    assertEquals("done", field(done, "outcome"));
    assertEquals(stock.get("tv").version().token(), field(done, "version"));
    assertTrue(stock.get("old").text().isEmpty());
    HttpResponse<String> again = post(order("o1"));
    assertError(412, "condition_not_met", again);
    assertEquals("2", field(again, "item"));
    assertTrue(
        again
            .body()
            .contains("'o1' of table " + orders.name() + ": the key holds something already"));
    assertEquals(200, post(order("o2")).statusCode());
    HttpResponse<String> soldOut = post(order("o3"));
    assertError(412, "condition_not_met", soldOut);
    assertEquals("0", field(soldOut, "item"));
    assertTrue(soldOut.body().contains("'tv' of table " + stock.name() + ": count would be -1"));
    assertEquals("{\"count\":0}", stock.get("tv").text().orElseThrow());
    assertTrue(orders.get("o3").text().isEmpty());
  }

  @Test
  void whatWasReadIsCheckedWithoutBeingWritten() throws Exception {
    stock.put("price", "10");
    String version = stock.get("price").version().token();
    String items =
        Text.format(
            """
            {`orders`, "key": "o1", "text": "for 10"},
            {`stock`, "key": "price", "ifVersion": "%s"}, {`stock`, "key": "ban", "ifAbsent": true}\
            """,
            version);
    assertEquals(200, post(items).statusCode());
    assertEquals(version, stock.get("price").version().token());
    stock.put("price", "11");
    HttpResponse<String> outdated = post(items.replace("o1", "o2"));
    assertError(412, "condition_not_met", outdated);
    assertEquals("1", field(outdated, "item"));
    assertTrue(outdated.body().contains("'price' of table"), outdated.body());
    assertTrue(orders.get("o2").text().isEmpty());
  }

  @Test
  void aTransactionThatIsNamedTakesEffectOnce() throws Exception {
    stock.putJson("tv", "{\"count\":9}");
    String client = field(send("POST", root + "/clients", ""), "client");
    HttpResponse<String> first = post(order("once"), "gamut-operation-id", client + ".1");
    assertEquals(200, first.statusCode(), first.body());
    HttpResponse<String> again = post(order("once"), "gamut-operation-id", client + ".1");
    assertEquals(first.body(), again.body());
    assertEquals("{\"count\":8}", stock.get("tv").text().orElseThrow());
    String more = order("once").replace("-1", "-2");
    HttpResponse<String> other = post(more, "gamut-operation-id", client + ".1");
    assertError(422, "operation_id_reused", other);
    // Also if only another partition would see the difference.
    for (int i = 0; i < 8; i++) {
      HttpResponse<String> elsewhere =
          post(order("other-" + i), "gamut-operation-id", client + ".1");
      assertError(422, "operation_id_reused", elsewhere);
      assertTrue(orders.get("other-" + i).text().isEmpty());
    }
  }

  @Test
  void anIdThatOnlyAParticipantKnowsIsNotReportedAsAFailedCondition() throws Exception {
    String id = field(send("POST", root + "/clients", ""), "client") + ".1";
    String participant = "{`stock`, \"key\": \"tv\", \"text\": \"1\"}";
    assertEquals(200, post(participant, "gamut-operation-id", id).statusCode());
    String coordinator = "{`orders`, \"key\": \"o1\", \"text\": \"x\"},";
    assertError(
        422,
        "operation_id_reused",
        post(coordinator + participant.replace('1', '2'), "gamut-operation-id", id));
    assertTrue(orders.get("o1").text().isEmpty());
  }

  @Test
  void whatIsNoTransactionIsRefusedWithItsItem(
      @NewTable(strategy = StrategyKind.LEADERLESS) Table carts) throws Exception {
    String good = "{`orders`, \"key\": \"no\", \"text\": \"x\"},";
    assertRefused("'items' is empty", "");
    assertRefused("items[1]: the item is 3, not an object", good + "3");
    assertRefused("items[1]: 'table' is missing", good + "{\"key\":\"a\",\"text\":\"x\"}");
    assertRefused("items[1]: an item requires 'key'", good + "{`stock`,\"text\":\"x\"}");
    assertRefused("items[1]: unknown field 'txt'", good + "{`stock`,\"key\":\"a\",\"txt\":\"x\"}");
    assertRefused("items[1]: the item has no operation", good + "{`stock`,\"key\":\"a\"}");
    assertRefused("specify only one of", "{`stock`,\"key\":\"a\",\"text\":\"x\",\"delete\":true}");
    assertRefused("not true or false", "{`stock`,\"key\":\"a\",\"delete\":\"yes\"}");
    assertRefused(
        "'ttl' requires a value", "{`stock`,\"key\":\"a\",\"delete\":true,\"ttl\":\"1h\"}");
    assertRefused("items[0]: 'change' is not", "{`stock`,\"key\":\"a\",\"change\":null}");
    String add = "{\"steps\":[{\"add\":\"n\",\"amount\":\"1\"}]}";
    assertRefused(
        "items[0]: 'amount' is missing", "{`stock`,\"key\":\"a\",\"change\":" + add + "}");
    assertRefused("in line 2: expected a value", good + "\n]");
    assertRefused("occurs twice", good + good + "{`orders`,\"key\":\"b\",\"delete\":true}");
    assertRefused(
        "is leaderless",
        good + "{\"table\":\"" + carts.name() + "\",\"key\":\"a\",\"text\":\"x\"}");
    assertError(
        404, "no_such_table", post(good + "{\"table\":\"none\",\"key\":\"a\",\"text\":\"x\"}"));
    assertTrue(orders.get("no").text().isEmpty());
  }

  @Test
  void limitsHoldAtTheLimitAndNotBeyond() throws Exception {
    assertEquals(200, post(puts(500, 1)).statusCode());
    assertError(413, "limit_exceeded", post(puts(501, 1)));
    assertEquals(200, post(puts(2, (1 << 20) - 2)).statusCode());
    HttpResponse<String> large = post(puts(3, 700_000));
    assertError(413, "limit_exceeded", large);
    assertTrue(large.body().contains("the limit is 2097152"), large.body());
    assertError(413, "limit_exceeded", post(puts(5, 1 << 20)));
    String deep = "[".repeat(32) + "]".repeat(32);
    String step = "{\"steps\":[{\"set\":\"a\",\"value\":" + deep.substring(1, 63) + "}]";
    HttpResponse<String> changed =
        post("{`stock`,\"key\":\"deep\",\"change\":" + step + ",\"initial\":{}}}");
    assertEquals(200, changed.statusCode(), changed.body());
  }

  private static String puts(int count, int size) {
    String value = Base64.getEncoder().encodeToString(new byte[size]);
    return IntStream.range(0, count)
        .mapToObj(i -> "{`stock`,\"key\":\"k" + i + "\",\"base64\":\"" + value + "\"}")
        .collect(Collectors.joining(","));
  }
}
