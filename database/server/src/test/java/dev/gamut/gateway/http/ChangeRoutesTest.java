package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.gateway.http.RealGateway.Sent;
import dev.gamut.model.ChangePosition;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Changes over HTTP: each page is read by a reader of its own, which knows the last position only.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class ChangeRoutesTest {
  private static final String TABLE = "/v1/tables/orders";

  private static JsonNode read(RealGateway gateway, String from, int waitMillis) throws Exception {
    String query = "?from=" + from + "&waitMillis=" + waitMillis;
    HttpResponse<String> page =
        gateway.send(new Sent("get", TABLE + "/changes" + query, Map.of(), ""));
    assertEquals(200, page.statusCode(), page.body());
    return JsonResponses.JSON.readTree(page.body());
  }

  @Test
  void eachPartitionCanBeReadForItself(@TempDir Path folder) throws Exception {
    try (RealGateway gateway = RealGateway.start(folder)) {
      String made = "{\"name\": \"orders\", \"changes\": \"1d\", \"partitions\": 8}";
      gateway.send(new Sent("post", "/v1/tables", Map.of(), made));
      List<String> wanted = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        gateway.send(new Sent("put", TABLE + "/items/k" + i, Map.of(), "1"));
        wanted.add("k" + i);
      }
      List<String> found = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        JsonNode page = read(gateway, "start&partition=" + i, 0);
        page.get("changes").forEach(change -> found.add(change.get("key").stringValue()));
        String position = page.get("position").stringValue();
        assertEquals(1, ChangePosition.parse(position).partitions().size(), position);
        assertTrue(read(gateway, position + "&partition=" + i, 0).get("changes").isEmpty());
      }
      found.sort(null);
      wanted.sort(null);
      assertEquals(wanted, found);
      for (String wrong : List.of("8", "-1", "one")) {
        String query = "/changes?partition=" + wrong;
        HttpResponse<String> refused = gateway.send(new Sent("get", TABLE + query, Map.of(), ""));
        assertEquals(400, refused.statusCode(), refused.body());
      }
    }
  }

  @Test
  void whoeverGoesOnFromEachPositionMissesNothingHoweverShortTheWait(@TempDir Path folder)
      throws Exception {
    try (RealGateway gateway = RealGateway.start(folder)) {
      String made = "{\"name\": \"orders\", \"changes\": \"1d\"}";
      gateway.send(new Sent("post", "/v1/tables", Map.of(), made));
      List<String> wanted = new ArrayList<>();
      List<String> found = new ArrayList<>();
      String position = "now";
      for (int i = 0; i < 10; i++) {
        JsonNode page = read(gateway, position, i % 3);
        page.get("changes").forEach(change -> found.add(change.get("key").stringValue()));
        position = page.get("position").stringValue();
        assertTrue(position.length() > "start".length(), "no position to go on from: " + position);
        gateway.send(new Sent("put", TABLE + "/items/k" + i, Map.of(), "1"));
        wanted.add("k" + i);
      }
      for (JsonNode page = read(gateway, position, 1);
          !page.get("changes").isEmpty();
          page = read(gateway, page.get("position").stringValue(), 1)) {
        page.get("changes").forEach(change -> found.add(change.get("key").stringValue()));
      }
      found.sort(null);
      assertEquals(wanted, found);

      // Whoever reads until a page is empty must not end at the first.
      assertTrue(!read(gateway, "start", 1).get("changes").isEmpty());
      assertTrue(!read(gateway, "start", 0).get("changes").isEmpty());
    }
  }
}
