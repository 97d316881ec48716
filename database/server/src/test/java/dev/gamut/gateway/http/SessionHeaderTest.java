package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.gateway.http.RealGateway.Sent;
import dev.gamut.model.SessionToken;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Sessions that travel in a header.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class SessionHeaderTest {
  private static final String ITEM = "/v1/tables/carts/items/alice";

  @Test
  void eachAnswerHasTheTokenToGoOnWith(@TempDir Path folder) throws Exception {
    try (RealGateway gateway = RealGateway.start(folder)) {
      gateway.send(new Sent("post", "/v1/tables", Map.of(), "{\"name\": \"carts\"}"));
      HttpResponse<String> written =
          gateway.send(new Sent("put", ITEM, Map.of("gamut-session", "new"), "1"));
      assertEquals(200, written.statusCode(), written.body());
      String token = written.headers().firstValue("gamut-session").orElseThrow();
      HttpResponse<String> read =
          gateway.send(new Sent("get", ITEM, Map.of("gamut-session", token), ""));
      assertEquals("1", read.body());
      assertTrue(read.headers().firstValue("gamut-session").isPresent());
      assertNotEquals(
          token,
          gateway
              .send(new Sent("put", ITEM, Map.of("gamut-session", token), "2"))
              .headers()
              .firstValue("gamut-session")
              .orElseThrow());
      Sent cut = new Sent("get", ITEM, Map.of("gamut-session", token.substring(1)), "");
      assertEquals(400, gateway.send(cut).statusCode());
    }
  }

  @Test
  void aSessionBeginsWithAnyAnswerAboutItems(@TempDir Path folder) throws Exception {
    try (RealGateway gateway = RealGateway.start(folder)) {
      HttpResponse<String> made =
          gateway.send(new Sent("post", "/v1/tables", Map.of(), "{\"name\": \"carts\"}"));
      assertTrue(made.headers().firstValue("gamut-session").isEmpty());
      SessionToken written = token(gateway, new Sent("put", ITEM, Map.of(), "1"));
      assertEquals(1, partitions(written));
      assertEquals(written.marks(), token(gateway, new Sent("get", ITEM, Map.of(), "")).marks());
      String items = "/v1/tables/carts/items";
      assertTrue(partitions(token(gateway, new Sent("get", items, Map.of(), ""))) > 1);
      Sent missing = new Sent("get", items + "/nobody", Map.of(), "");
      assertEquals(404, gateway.send(missing).statusCode());
      assertEquals(1, partitions(token(gateway, missing)));
    }
  }

  /// It goes on from where the transaction stands, and knows what it saw elsewhere.
  @Test
  void aSessionHasSeenItsTransaction(@TempDir Path folder) throws Exception {
    try (RealGateway gateway = RealGateway.start(folder)) {
      gateway.send(new Sent("post", "/v1/tables", Map.of(), "{\"name\": \"carts\"}"));
      SessionToken before = token(gateway, new Sent("put", ITEM, Map.of(), "1"));
      String items = "{\"items\":[{\"table\":\"carts\",\"key\":\"bob\",\"text\":\"2\"}]}";
      Map<String, String> session = Map.of("gamut-session", before.text());
      SessionToken after = token(gateway, new Sent("post", "/v1/transactions", session, items));
      assertTrue(!after.isCut() && partitions(after) == 2, after.toString());
      assertTrue(after.stamp().compareTo(before.stamp()) > 0, after.toString());
    }
  }

  @Test
  void aReceiptReportsTheDeliveredLevel(@TempDir Path folder) throws Exception {
    try (RealGateway gateway = RealGateway.start(folder)) {
      String table = "{\"name\": \"carts\", \"strategy\": \"leaderless\"}";
      gateway.send(new Sent("post", "/v1/tables", Map.of(), table));
      assertEquals("eventual;node=n1;replicas=1", receipt(gateway, "put", ITEM, "1"));
      assertEquals(
          "atomic;node=n1;replicas=1",
          receipt(gateway, "get", ITEM + "?level=atomic,eventual", ""));
      assertEquals("regular;node=n1;replicas=1", receipt(gateway, "delete", ITEM, ""));
      assertEquals("regular;node=n1;replicas=1", receipt(gateway, "get", ITEM, ""));
      String keys = "{\"keys\": [\"a\", \"b\"]}";
      assertEquals("regular", receipt(gateway, "post", "/v1/tables/carts/batch/get", keys));
    }
  }

  private static String receipt(RealGateway gateway, String method, String path, String body)
      throws Exception {
    return gateway
        .send(new Sent(method, path, Map.of(), body))
        .headers()
        .firstValue("gamut-receipt")
        .orElse("");
  }

  private static SessionToken token(RealGateway gateway, Sent sent) throws Exception {
    return SessionToken.parse(
        gateway.send(sent).headers().firstValue("gamut-session").orElseThrow());
  }

  private static long partitions(SessionToken token) {
    return token.marks().keySet().stream().filter(id -> id.value() != 0).count();
  }
}
