package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.gateway.http.RealGateway.Sent;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What can be changed of a table over HTTP.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class TableSettingRoutesTest {
  private static final String FEED = "/v1/tables/feed";

  @Test
  void aTableIsChangedAndDescribedWithWhatWasSaid(@TempDir Path folder) throws Exception {
    try (RealGateway gateway = RealGateway.start(folder)) {
      gateway.send(new Sent("post", "/v1/tables", Map.of(), "{\"name\": \"feed\"}"));
      String settings =
          "\"whenOverloaded\":\"level=eventual, scans=off\",\"defaultLevel\":\"bounded=2s |"
              + " eventual\"";
      assertEquals(200, alter(gateway, "{" + settings + "}").statusCode());
      assertTrue(describe(gateway).contains(settings), describe(gateway));
      assertEquals(200, alter(gateway, "{\"defaultLevel\": \"table\"}").statusCode());
      assertFalse(describe(gateway).contains("defaultLevel"));
      assertTrue(describe(gateway).contains("whenOverloaded"));
      String half = "{\"defaultLevel\": \"eventual\", \"whenOverloaded\": \"rest\"}";
      for (String wrong : new String[] {"{}", half, "{\"defaultLevel\": 1}", "{\"ttl\": \"\"}"}) {
        assertEquals(400, alter(gateway, wrong).statusCode(), wrong);
      }
      String refused = alter(gateway, "{\"defaultLevel\": \"atomic\"}").body();
      assertTrue(refused.contains("it offers [linearizable, bounded"), refused);
      assertFalse(describe(gateway).contains("defaultLevel"));
      Sent none = new Sent("patch", FEED + "2", Map.of(), "{\"defaultLevel\": \"eventual\"}");
      assertEquals(404, gateway.send(none).statusCode());
    }
  }

  @Test
  void aTimeToLiveIsChangedAndWhatTheStrategyDoesNotHaveIsRefused(@TempDir Path folder)
      throws Exception {
    try (RealGateway gateway = RealGateway.start(folder)) {
      gateway.send(new Sent("post", "/v1/tables", Map.of(), "{\"name\": \"feed\"}"));
      assertEquals(200, alter(gateway, "{\"ttl\": \"2h\"}").statusCode());
      String fixed = alter(gateway, "{\"partitions\": 5}").body();
      assertTrue(fixed.contains("changing partitions requires an online migration"), fixed);
      assertTrue(describe(gateway).contains("\"ttlMillis\":7200000"), describe(gateway));
      for (String wrong : new String[] {"{\"writeQuorum\": 1}", "{\"acknowledge\": \"sync\"}"}) {
        assertEquals(400, alter(gateway, wrong).statusCode(), wrong);
      }
      assertEquals(200, alter(gateway, "{\"ttl\": \"never\"}").statusCode());
      assertFalse(describe(gateway).contains("ttlMillis"));
    }
  }

  private static HttpResponse<String> alter(RealGateway gateway, String body) throws Exception {
    return gateway.send(new Sent("patch", FEED, Map.of(), body));
  }

  private static String describe(RealGateway gateway) throws Exception {
    return gateway.send(new Sent("get", FEED, Map.of(), "")).body();
  }
}
