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

/// Writes of a lock's holders over HTTP.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class FencedWritesTest {
  private static final String ITEM = "/v1/tables/reports/items/today";

  @TempDir private static Path folder;
  private static RealGateway gateway;

  @BeforeAll
  static void start() throws Exception {
    gateway = RealGateway.start(folder);
    send("post", "/v1/tables", "{\"name\": \"reports\", \"partitions\": 1}");
    send("post", "/v1/tables", "{\"name\": \"bags\", \"strategy\": \"leaderless\"}");
  }

  @AfterAll
  static void stop() throws IOException {
    gateway.close();
  }

  private static HttpResponse<String> send(String method, String path, String body)
      throws Exception {
    return gateway.send(new Sent(method, path, Map.of(), body));
  }

  @Test
  void anEarlierHolderIsRefusedWhicheverWayItWrites() throws Exception {
    assertEquals(200, send("put", ITEM + "?fenced-by=backup:17", "1").statusCode());
    assertEquals(200, send("put", ITEM + "?fenced-by=backup%3A18", "2").statusCode());
    HttpResponse<String> refused = send("put", ITEM + "?fenced-by=backup:17", "3");
    assertEquals(409, refused.statusCode());
    assertTrue(refused.body().contains("\"code\":\"fenced\""), refused.body());
    assertTrue(refused.body().contains("its token is 18, this write has 17"), refused.body());
    assertEquals(409, send("delete", ITEM + "?fenced-by=backup:17", "").statusCode());
    String swap = "{\"expected\": {\"text\": \"2\"}, \"value\": {\"text\": \"3\"}}";
    String compareAndSet = ITEM + "/compare-and-set?fenced-by=backup:";
    assertEquals(409, send("post", compareAndSet + "17", swap).statusCode());
    String batch =
        "{\"items\": [{\"key\": \"today\", \"text\": \"4\", \"fencedBy\": \"backup:17\"}]}";
    String written = send("post", "/v1/tables/reports/batch/put", batch).body();
    assertTrue(written.contains("\"code\":\"fenced\""), written);
    assertEquals("2", send("get", ITEM, "").body());
    assertEquals(200, send("post", compareAndSet + "18", swap).statusCode());
  }

  @Test
  void wrongFencesAreExplained() throws Exception {
    for (String wrong : new String[] {"", "backup", "backup:x", ":1"}) {
      HttpResponse<String> refused = send("put", ITEM + "?fenced-by=" + wrong, "1");
      assertEquals(400, refused.statusCode(), wrong);
      assertTrue(refused.body().contains("as in backup:17"), refused.body());
    }
    HttpResponse<String> leaderless = send("put", "/v1/tables/bags/items/a?fenced-by=a:1", "1");
    assertEquals(400, leaderless.statusCode());
    assertTrue(leaderless.body().contains("in a consensus table"), leaderless.body());
  }
}
