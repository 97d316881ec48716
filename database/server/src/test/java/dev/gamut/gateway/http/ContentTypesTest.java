package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.gateway.http.RealGateway.Sent;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the content type of a `PUT` makes of its body, and what its caller hears of it.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class ContentTypesTest {
  private static final String TABLE = "/v1/tables/people";

  private static final String BATCH = "{\"items\": [{\"key\": \"d\", \"text\": \"1\"}]}";

  @TempDir private static Path folder;
  private static RealGateway gateway;

  @BeforeAll
  static void start() throws Exception {
    gateway = RealGateway.start(folder);
    send("post", "/v1/tables", "", "{\"name\": \"people\"}");
    send("post", TABLE + "/indexes", "", "{\"name\": \"by-city\", \"fields\": [\"city\"]}");
  }

  @AfterAll
  static void stop() throws IOException {
    gateway.close();
  }

  private static HttpResponse<String> send(String method, String path, String type, String body)
      throws Exception {
    Map<String, String> headers = type.isEmpty() ? Map.of() : Map.of("content-type", type);
    return gateway.send(new Sent(method, path, headers, body));
  }

  /// curl sends a form, `fetch` a text and Python's `requests` nothing.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "application/json                  | {\"city\": \"Bern\"} | document",
        "application/json; charset=utf-8   | {\"city\": \"Bern\"} | document",
        "text/json                         | {\"city\": \"Bern\"} | document",
        "application/ld+json               | {\"city\": \"Bern\"} | document",
        "application/x-www-form-urlencoded | {\"city\": \"Bern\"} | bytes with a note",
        "text/plain;charset=UTF-8          | {\"city\": \"Bern\"} | bytes with a note",
        "''                                | {\"city\": \"Bern\"} | bytes with a note",
        "''                                | [1, 2]               | bytes with a note",
        "application/octet-stream          | {\"city\": \"Bern\"} | bytes",
        "''                                | 3 apples             | bytes",
        "''                                | {city: Bern}         | bytes",
        "text/plain                        | 17                   | bytes",
      })
  void aBodyIsADocumentWhenItsTypeIsJsonAndElseTheAnswerSaysSo(
      String type, String body, String kind) throws Exception {
    HttpResponse<String> put = send("put", TABLE + "/items/a", type, body);
    assertEquals(200, put.statusCode(), put.body());
    assertEquals(kind.endsWith("note"), put.body().contains("\"note\":\"stored as bytes"));
    HttpResponse<String> got = send("get", TABLE + "/items/a", "", "");
    assertEquals(body, got.body());
    boolean isDocument = kind.equals("document");
    assertEquals(
        isDocument ? "application/json" : "application/octet-stream",
        got.headers().firstValue("content-type").orElse("").replaceAll(";.*", ""));
    String found = send("get", TABLE + "/indexes/by-city/items?equal=Bern", "", "").body();
    assertEquals(isDocument, found.contains("\"key\":\"a\""), found);
  }

  /// The type of a change says what it means (RFC 5789 §2.2): `{"ttl": "2s"}` sets a field in a
  /// merge patch, and would have the item expire here.
  @ParameterizedTest
  @CsvSource({
    "'', 200",
    "application/json; charset=utf-8, 200",
    "application/x-www-form-urlencoded, 200",
    "text/plain, 200",
    "application/merge-patch+json, 415",
    "application/json-patch+json, 415",
    "application/vnd.api+json, 415",
    "application/xml, 415",
  })
  void aChangeInAnotherFormatIsRefused(String type, int status) throws Exception {
    send("put", TABLE + "/items/b", "application/json", "{\"ttl\": \"30m\"}");
    HttpResponse<String> changed = send("patch", TABLE + "/items/b", type, "{\"ttl\": \"1h\"}");
    assertEquals(status, changed.statusCode(), changed.body());
    assertEquals(status == 415, changed.headers().firstValue("accept-patch").isPresent());
  }

  /// Each would be done without what its caller asks for.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "content-range       | bytes 0-3/10                  | 400",
        "if-unmodified-since | Thu, 01 Jan 2026 00:00:00 GMT | 400",
        "if                  | ([\"v1\"])                    | 400",
        "content-encoding    | gzip                          | 415",
        "content-encoding    | identity, gzip                | 415",
        // These RFC 9110 and RFC 7240 have ignored.
        "if-unmodified-since | yesterday                     | 200",
        "if-modified-since   | Thu, 01 Jan 2026 00:00:00 GMT | 200",
        "range               | bytes=0-3                     | 200",
        "if-range            | \"v1\"                        | 200",
        "prefer              | return=minimal                | 200",
      })
  void aHeaderThatChangesWhatAWriteMeansIsObeyedOrRefused(String name, String value, int status)
      throws Exception {
    for (Sent write :
        List.of(
            new Sent("put", TABLE + "/items/c", Map.of(name, value), "whole"),
            new Sent("post", TABLE + "/batch/put", Map.of(name, value), BATCH),
            new Sent("patch", TABLE, Map.of(name, value), "{\"ttl\": \"12h\"}"),
            new Sent("put", "/v1/flags/f", Map.of(name, value), "{\"percent\": 10}"))) {
      HttpResponse<String> answer = gateway.send(write);
      assertEquals(status, answer.statusCode(), write + ": " + answer.body());
    }
  }
}
