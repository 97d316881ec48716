package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.gateway.http.RealGateway.Sent;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Conditions in headers, as RFC 9110 §13.1 has them: `If-Match` compares strongly, `If-None-Match`
/// weakly, and both may name several versions.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class PreconditionTest {
  private static final String ITEM = "/v1/tables/carts/items/a";

  @TempDir private static Path folder;
  private static RealGateway gateway;

  @BeforeAll
  static void start() throws Exception {
    gateway = RealGateway.start(folder);
    for (String table : new String[] {"carts", "bags\", \"strategy\": \"leaderless"}) {
      gateway.send(new Sent("post", "/v1/tables", Map.of(), "{\"name\": \"" + table + "\"}"));
    }
  }

  @AfterAll
  static void stop() throws IOException {
    gateway.close();
  }

  private static String put(String item) throws Exception {
    HttpResponse<String> put = gateway.send(new Sent("put", item, Map.of(), "1"));
    return put.headers().firstValue("etag").orElseThrow();
  }

  /// `V` stands for the version that the item has, `O` for the one that it had before.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "if-none-match | *                | 304 | 412",
        "if-none-match | V                | 304 | 412",
        "if-none-match | W/V              | 304 | 412",
        "if-none-match | \"x\", W/V, O    | 304 | 412",
        "if-none-match | O                | 200 | 200",
        "if-none-match | \"x\", O         | 200 | 200",
        "if-none-match | \"x              | 200 | 400",
        "if-match      | *                | 200 | 200",
        "if-match      | V                | 200 | 200",
        "if-match      | O, \"x\", V      | 200 | 200",
        "if-match      | W/V              | 412 | 412",
        "if-match      | O                | 412 | 412",
        "if-match      | W/V, O           | 412 | 412",
        "if-match      | \"x\"            | 412 | 412",
        "if-match      | x                | 412 | 400",
      })
  void readsAndWritesKeepToWhatAHeaderAsks(String header, String value, int read, int write)
      throws Exception {
    for (String method : new String[] {"get", "head", "put", "delete"}) {
      String old = put(ITEM);
      String current = put(ITEM);
      String asked = value.replace("V", current).replace("O", old);
      HttpResponse<String> answer =
          gateway.send(
              new Sent(method, ITEM, Map.of(header, asked), method.equals("put") ? "2" : ""));
      boolean isRead = method.equals("get") || method.equals("head");
      assertEquals(
          isRead ? read : write, answer.statusCode(), method + " " + asked + answer.body());
      if (answer.statusCode() == 412 && !method.equals("head")) {
        assertTrue(answer.body().contains("\"currentVersion\":" + current), answer.body());
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"if-match, *, 412", "if-match, '\"x\", \"y\"', 412", "if-none-match, '\"x\"', 200"})
  void anItemThatIsNotThereMatchesNoTag(String header, String value, int write) throws Exception {
    String item = "/v1/tables/carts/items/none";
    Map<String, String> headers = Map.of(header, value);
    assertEquals(404, gateway.send(new Sent("get", item, headers, "")).statusCode());
    assertEquals(write, gateway.send(new Sent("put", item, headers, "1")).statusCode());
    gateway.send(new Sent("delete", item, Map.of(), ""));
  }

  @Test
  void ofSeveralConcurrentValuesNoneIsTheVersion() throws Exception {
    String bag = "/v1/tables/bags/items/a";
    String both = put(bag) + ", " + put(bag);
    assertEquals(
        412, gateway.send(new Sent("put", bag, Map.of("if-match", both), "3")).statusCode());
    assertEquals(
        300, gateway.send(new Sent("get", bag, Map.of("if-none-match", "*"), "")).statusCode());
  }

  /// It would be done without the condition.
  @Test
  void aWriteThatCannotHaveTheConditionIsRefused() throws Exception {
    Map<String, String> absent = Map.of("if-none-match", "*");
    String flag = "/v1/flags/dark";
    assertEquals(400, gateway.send(new Sent("put", flag, absent, "{\"percent\": 1}")).statusCode());
    Map<String, String> named = Map.of("if-match", "\"a\", \"b\"", "gamut-operation-id", "1-1.1");
    assertEquals(400, gateway.send(new Sent("put", ITEM, named, "1")).statusCode());
  }
}
