package dev.gamut.gateway.http;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.gateway.http.RealGateway.Sent;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// The responses to batch reads and writes.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class BatchResponseTest {
  private static final String TABLE = "/v1/tables/files";

  @TempDir private static Path folder;
  private static RealGateway gateway;

  @BeforeAll
  static void start() throws Exception {
    gateway = RealGateway.start(folder);
    send("post", "/v1/tables", "{\"name\": \"files\", \"partitions\": 1}", 200);
  }

  @AfterAll
  static void stop() throws IOException {
    gateway.close();
  }

  private static JsonNode send(String method, String path, String body, int status)
      throws Exception {
    HttpResponse<String> response = gateway.send(new Sent(method, path, Map.of(), body));
    assertEquals(status, response.statusCode(), path);
    return JsonResponses.JSON.readTree(response.body());
  }

  private static JsonNode read(int count, int status) throws Exception {
    String keys = IntStream.range(0, count).mapToObj(i -> "\"k" + i + '"').collect(joining(","));
    return send("post", TABLE + "/batch/get", "{\"keys\": [" + keys + "]}", status);
  }

  @Test
  void aResponseWhoseEscapesExceedTheMemoryLimitIsRejected() throws Exception {
    String zeros = "\0".repeat(900_000);
    for (int i = 0; i < 10; i++) {
      send("put", TABLE + "/items/k" + i, zeros, 200);
    }
    assertEquals("overloaded", read(10, 429).get("code").stringValue());
    assertEquals(zeros, read(2, 200).at("/results/1/text").stringValue());
  }

  @Test
  void aFailedConditionOfAnItemHasItsCause() throws Exception {
    send("put", TABLE + "/items/a", "1", 200);
    String items =
        """
        {"items": [{"key": "b", "text": "2", "ifPresent": true},
                   {"key": "a", "text": "2", "ifAbsent": true}]}
        """;
    JsonNode response = send("post", TABLE + "/batch/put", items, 200);
    assertEquals("missing", response.at("/results/0/cause").stringValue());
    assertEquals("exists", response.at("/results/1/cause").stringValue());
  }
}
