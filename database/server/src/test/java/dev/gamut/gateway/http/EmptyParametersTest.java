package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.http.RealGateway.Sent;
import dev.gamut.model.Value;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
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
import tools.jackson.databind.JsonNode;

/// What is empty, as a variable that a script did not set, is neither what is left out nor zero.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class EmptyParametersTest {
  private static final String TABLE = "/v1/tables/logins";

  @TempDir private static Path folder;
  private static RealGateway gateway;

  @BeforeAll
  static void start() throws Exception {
    gateway = RealGateway.start(folder);
    send("post /v1/tables", "{'name': 'logins', 'ttl': '1h'}");
    send("post /v1/tables/logins/indexes", "{'name': 'by-city', 'fields': ['city']}");
  }

  @AfterAll
  static void stop() throws IOException {
    gateway.close();
  }

  /// @param request method and path
  private static HttpResponse<String> send(String request, String body) throws Exception {
    String[] parts = request.split(" ", 2);
    return gateway.send(new Sent(parts[0], parts[1], Map.of(), body.replace('\'', '"')));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "put /items/a?ttl= | x | ttl is empty",
        "put /items/a?fenced-by= | x | '' is not a valid fence",
        "get /items?limit= | `` | limit is empty",
        "get /items?token= | `` | token is empty",
        "get /items?within= | `` | within is empty",
        "get /items?sort=2025 | `` | the parameter sort requires the parameter within",
        "get /items?prefix=a&sort=2025 | `` | the parameter sort requires the parameter within",
        "get /indexes/by-city/items?to= | `` | to is empty",
        "post /batch/put | {'items': [{'key':'a','text':'','ttl':''}]} | '' is not a valid"
            + " duration",
        "post /batch/put | {'items': [{'key':'a','text':'','ttl':null}]} | 'ttl' is null",
        "post /batch/put | {'items': [{'text':'x'}]} | requires 'key'",
        "post /batch/put | {'items': [{'key':'a','keyBase64':'','text':'x'}]} | only one of",
        "post /items/a/compare-and-set | {'expected':{'text':''},'value':{'text':''},'ttl':''} | ''"
            + " is not a valid duration",
      })
  void anEmptyParameterIsRefusedAndNamed(String request, String body, String reason)
      throws Exception {
    HttpResponse<String> answer = send(request.replace(" /", " " + TABLE + "/"), body);
    assertEquals(400, answer.statusCode(), answer.body());
    assertTrue(answer.body().contains(reason), answer.body());
  }

  @Test
  void anEmptyTimeToLiveOfATableIsNotNever() throws Exception {
    HttpResponse<String> answer = send("post /v1/tables", "{'name': 'others', 'ttl': ''}");
    assertEquals(400, answer.statusCode(), answer.body());
    assertEquals(404, send("get /v1/tables/others", "").statusCode());
  }

  /// As gRPC has it, and every release: programs send all that they know, set or not.
  @Test
  void anEmptyChoiceIsTheDefault() throws Exception {
    String body = "{'name': 'usual', 'strategy': '', 'partitionBy': '', 'conflict': ''}";
    assertEquals(200, send("post /v1/tables", body).statusCode());
  }

  @ParameterizedTest
  @CsvSource({
    "items?prefix=",
    "items/a?sort=",
    "items/a?level=&encoding=",
    "items?level=",
    "indexes/by-city/items?equal="
  })
  void whatMeansSomethingWhenItIsEmptyIsTaken(String path) throws Exception {
    assertEquals(200, send("put " + TABLE + "/items/a?sort=&ttl=30m", "x").statusCode());
    assertEquals(200, send("get " + TABLE + "/" + path, "").statusCode());
  }

  @ParameterizedTest
  @CsvSource({
    "'', 0",
    "'\"ttl\":\"0\"', -1",
    "'\"ttl\":\"never\"', -1",
    "'\"ttl\":\"30m\"', 1800000"
  })
  void zeroAndNeverKeepForEverAndNothingIsAsTheTableSays(String said, long millis) {
    JsonNode item = JsonRequests.object(("{" + said + "}").getBytes(StandardCharsets.UTF_8), 0);
    assertEquals(millis, JsonRequests.kept(item, Value.text("x")).ttlMillis());
    assertThrows(ApiException.class, () -> JsonRequests.ttl("0s"));
  }
}
