package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.gateway.http.RealGateway.Sent;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Flags over HTTP, and as providers of OpenFeature ask for them.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class FlagRoutesTest {
  private static final String EVALUATE = "/ofrep/v1/evaluate/flags";
  private static final String ALICE = "{\"context\": {\"targetingKey\": \"alice\", \"age\": 7}}";

  @TempDir private static Path folder;
  private static RealGateway gateway;

  @BeforeAll
  static void start() throws Exception {
    gateway = RealGateway.start(folder);
  }

  @AfterAll
  static void stop() throws IOException {
    gateway.close();
  }

  private static HttpResponse<String> send(String method, String path, String body)
      throws Exception {
    return gateway.send(new Sent(method, path, Map.of(), body));
  }

  private static void assertAnswer(int status, String body, HttpResponse<String> answer) {
    assertEquals(status + " " + body, answer.statusCode() + " " + answer.body().strip());
  }

  private static void set(String flag, String body) throws Exception {
    assertAnswer(200, "{\"outcome\":\"done\"}", send("put", "/v1/flags/" + flag, body));
  }

  @Test
  void providersGetWhatWasSet() throws Exception {
    set("dark", "{\"percent\": 100}");
    set("size", "{\"percent\": 100, \"value\": {\"width\": 300}}");
    assertAnswer(
        200,
        "{\"key\":\"dark\",\"variant\":\"on\",\"reason\":\"STATIC\",\"value\":true}",
        send("post", EVALUATE + "/dark", ALICE));
    assertAnswer(
        200,
        "{\"key\":\"size\",\"variant\":\"on\",\"reason\":\"STATIC\",\"value\":{\"width\":300}}",
        send("post", EVALUATE + "/size", ALICE));
    set("size", "{\"percent\": 0, \"value\": 5}");
    HttpResponse<String> all = send("post", EVALUATE, ALICE);
    assertTrue(
        all.body().contains("{\"key\":\"size\",\"variant\":\"off\",\"reason\":\"DISABLED\"}"));
    String tag = all.headers().firstValue("etag").orElseThrow();
    Sent again = new Sent("post", EVALUATE, Map.of("if-none-match", tag), ALICE);
    assertEquals(304, gateway.send(again).statusCode());
    set("dark", "{\"percent\": 0}");
    assertEquals(200, gateway.send(again).statusCode());
  }

  @Test
  void aShareNeedsSomebodyToDecideFor() throws Exception {
    set("some", "{\"percent\": 50}");
    HttpResponse<String> refused = send("post", EVALUATE + "/some", "{}");
    assertEquals(400, refused.statusCode());
    assertTrue(refused.body().contains("TARGETING_KEY_MISSING"), refused.body());
    HttpResponse<String> found = send("post", EVALUATE + "/some", ALICE);
    assertTrue(found.body().contains("\"reason\":\"SPLIT\""), found.body());
    HttpResponse<String> unknown = send("post", EVALUATE + "/none", ALICE);
    assertEquals(404, unknown.statusCode());
    assertTrue(unknown.body().contains("FLAG_NOT_FOUND"), unknown.body());
  }

  /// As the protocol's description has them.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "/some | {                                | 400 | PARSE_ERROR",
        "/some | []                               | 400 | PARSE_ERROR",
        "/some | {'context': 5}                   | 400 | INVALID_CONTEXT",
        "/some | {'context': {'targetingKey': 5}} | 400 | INVALID_CONTEXT",
        "/some | ``                               | 400 | TARGETING_KEY_MISSING",
        "/some | {'context': null}                | 400 | TARGETING_KEY_MISSING",
        "/some | {'context': {'targetingKey':''}} | 400 | TARGETING_KEY_MISSING",
        "/none | {}                               | 404 | FLAG_NOT_FOUND",
        "``    | {                                | 400 | PARSE_ERROR",
        "``    | {'context': []}                  | 400 | INVALID_CONTEXT",
      })
  void whatIsWrongIsSaidInTheWordsOfTheProtocol(String flag, String body, int status, String code)
      throws Exception {
    set("some", "{\"percent\": 50}");
    HttpResponse<String> answer = send("post", EVALUATE + flag, body.replace('\'', '"'));
    assertEquals(status, answer.statusCode(), answer.body());
    String key = flag.isEmpty() ? "" : "\"key\":\"" + flag.substring(1) + "\",";
    String begin = "{" + key + "\"errorCode\":\"" + code + "\",\"errorDetails\":\"";
    assertTrue(answer.body().startsWith(begin), answer.body());
  }

  @Test
  void aBodyThatIsTooLargeIsRefusedInItsWordsToo() throws Exception {
    String large = "{\"context\": {\"a\": \"" + "x".repeat(70_000) + "\"}}";
    HttpResponse<String> answer = send("post", EVALUATE, large);
    assertEquals(413, answer.statusCode(), answer.body());
    assertTrue(answer.body().startsWith("{\"errorCode\":\"GENERAL\""), answer.body());
  }

  @Test
  void aContextMayHaveAnythingBesideTheKey() throws Exception {
    set("all", "{\"percent\": 100}");
    String attributes =
        IntStream.range(0, 200)
            .mapToObj(i -> "\"a" + i + "\": [{\"b\": 1." + "3".repeat(50) + "}]")
            .collect(Collectors.joining(", "));
    String body = "{\"context\": {" + attributes + ", \"targetingKey\": \"alice\"}}";
    assertEquals(200, send("post", EVALUATE + "/all", body).statusCode());
    assertEquals(200, send("post", EVALUATE, body).statusCode());
    assertEquals(200, send("post", EVALUATE, "").statusCode());
  }

  @ParameterizedTest
  @CsvSource({"%s", "W/%s", "'\"x\", %s'", "*"})
  void flagsThatACallerKnowsAreNotSentAgain(String known) throws Exception {
    set("all", "{\"percent\": 100}");
    String tag = send("post", EVALUATE, ALICE).headers().firstValue("etag").orElseThrow();
    Map<String, String> headers = Map.of("if-none-match", known.replace("%s", tag));
    assertEquals(304, gateway.send(new Sent("post", EVALUATE, headers, ALICE)).statusCode());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "12345678901234567890123456789012345678901234567890",
        "9007199254740993",
        "0.1234567890123456789012345678901234567890",
        "1.50",
        "1e400",
        "-0.0",
        "{\"a\":[1.00,\"ü \\n\",null,{\"b\":1E-7}]}",
        "\"1.0\"",
      })
  void aValueKeepsAllDigitsOfItsNumbers(String value) throws Exception {
    set("exact", "{\"value\": " + value.replace(",", " ,\n ") + ", \"percent\": 100}");
    String shown = send("get", "/v1/flags/exact", "").body();
    assertTrue(shown.contains("\"value\":" + value + ",\"changed\""), shown);
    String found = send("post", EVALUATE + "/exact", ALICE).body();
    assertTrue(found.contains("\"value\":" + value + "}"), found);
  }

  @Test
  void oneFlagIsShownAsInTheList() throws Exception {
    set("one", "{\"percent\": 12.5, \"value\": 5}");
    HttpResponse<String> shown = send("get", "/v1/flags/one", "");
    String begin = "{\"flag\":\"one\",\"name\":\"one\",\"percent\":12.5,\"value\":5,\"changed\":";
    assertTrue(shown.statusCode() == 200 && shown.body().startsWith(begin), shown.body());
    assertTrue(send("get", "/v1/flags", "").body().contains(shown.body().strip()));
    HttpResponse<String> none = send("get", "/v1/flags/two", "");
    assertTrue(none.statusCode() == 404 && none.body().contains("no_such_flag"), none.body());
  }

  @Test
  void whatIsNoFlagIsRefused() throws Exception {
    for (String body :
        new String[] {
          "{}",
          "{\"percent\": 101}",
          "{\"percent\": \"on\"}",
          "{\"percent\": null}",
          "{\"percent\": 99.99999999999999999}",
          "{\"percent\": 1e400}",
          "on"
        }) {
      assertEquals(400, send("put", "/v1/flags/a", body).statusCode(), body);
    }
    assertEquals(400, send("put", "/v1/flags/A%20b", "{\"percent\": 1}").statusCode());
    String large = "{\"percent\": 1, \"value\": \"" + "x".repeat(1_100) + "\"}";
    assertEquals(400, send("put", "/v1/flags/a", large).statusCode());
  }
}
