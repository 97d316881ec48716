package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.linecorp.armeria.client.WebClient;
import dev.gamut.base.Text;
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
import tools.jackson.databind.JsonNode;

/// Locks over HTTP.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class LockRoutesTest {
  private static final String CLAIM = "00112233445566778899aabbccddeeff";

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

  private static JsonNode send(int status, String method, String path, String body)
      throws Exception {
    HttpResponse<String> answer = gateway.send(new Sent(method, path, Map.of(), body));
    assertEquals(status, answer.statusCode(), answer.body());
    return JsonResponses.JSON.readTree(answer.body());
  }

  @Test
  void aLockIsAcquiredKeptAliveAndReleased() throws Exception {
    JsonNode held = send(200, "post", "/v1/locks/nightly%20backup", "");
    assertEquals("nightly backup", held.get("lock").stringValue());
    assertEquals(10_000, held.get("leaseMillis").intValue());
    int valid = held.get("validMillis").intValue();
    assertTrue(valid > 0 && valid < 10_000, "valid for " + valid + " ms");
    String claim = "/v1/locks/nightly%20backup/" + held.get("claim").stringValue();
    assertEquals(held.get("fencingToken"), send(200, "put", claim, "").get("fencingToken"));
    JsonNode busy = send(409, "post", "/v1/locks/nightly%20backup", "{\"waitMillis\": 50}");
    assertEquals("lock_held", busy.get("code").stringValue());
    assertTrue(
        busy.get("reason").stringValue().startsWith("'nightly backup' is held by HTTP client at "));
    send(200, "delete", claim, "");
    send(200, "delete", claim, "");
    assertEquals("claim_gone", send(409, "put", claim, "").get("code").stringValue());
    assertEquals(0, send(200, "get", "/v1/locks/nightly%20backup", "").get("holders").size());
  }

  @Test
  void aNameMayHaveADotSegment() throws Exception {
    assertEquals("./a", send(200, "get", "/v1/locks/.%2Fa", "").get("lock").stringValue());
  }

  @Test
  void aNameThatAPathCannotContainIsSentInBase64Url() throws Exception {
    String reason = send(400, "post", "/v1/locks/a%2F..%2Fb", "").get("reason").stringValue();
    assertTrue(reason.contains("lock names in base64url"), reason);
    JsonNode found = send(200, "get", "/v1/locks/YS8uLi9i?encoding=base64url", "");
    assertEquals("a/../b", found.get("lock").stringValue());
    send(400, "post", "/v1/locks/_w?encoding=base64url", "");
  }

  @Test
  void aRequestWhoseAnswerWasLostIsRepeatedWithItsClaim() throws Exception {
    String wanted = "{\"claim\": \"" + CLAIM + "\", \"owner\": \"ann\", \"permits\": 2}";
    JsonNode first = send(200, "post", "/v1/locks/again", wanted);
    JsonNode second = send(200, "post", "/v1/locks/again", wanted);
    assertEquals(first.get("fencingToken"), second.get("fencingToken"));
    JsonNode holders = send(200, "get", "/v1/locks/again", "").get("holders");
    assertEquals(1, holders.size());
    assertEquals("ann", holders.get(0).get("owner").stringValue());
    assertEquals("again", send(200, "get", "/v1/locks", "").at("/locks/0/lock").stringValue());
    assertEquals(0, send(200, "get", "/v1/locks?after=again", "").get("locks").size());
    send(200, "delete", "/v1/locks/again/" + CLAIM, "");
  }

  @Test
  void aClaimHoldsTheLockThatItWasMadeForAndNoOther() throws Exception {
    String claim = "ffeeddccbbaa99887766554433221100";
    String wanted = "{\"claim\": \"" + claim + "\", \"owner\": \"ann\"";
    send(200, "post", "/v1/locks/mine", wanted + "}");
    JsonNode refused = send(400, "post", "/v1/locks/other", wanted + "}");
    assertTrue(refused.get("reason").stringValue().contains("lock 'mine'"), refused.toString());
    send(400, "post", "/v1/locks/mine", "{\"claim\": \"" + claim + "\", \"owner\": \"bob\"}");
    send(400, "post", "/v1/locks/mine", wanted + ", \"leaseMillis\": 20000}");
    assertEquals(
        "claim_gone", send(409, "put", "/v1/locks/other/" + claim, "").get("code").stringValue());
    send(200, "delete", "/v1/locks/other/" + claim, "");
    assertEquals(1, send(200, "get", "/v1/locks/mine", "").get("holders").size());
    send(200, "delete", "/v1/locks/mine/" + claim, "");
    assertEquals(0, send(200, "get", "/v1/locks/mine", "").get("holders").size());
  }

  /// One HTTP/2 connection delivers the two requests in order, and runs them concurrently.
  @Test
  void aReleaseEndsAClaimWhoseAcquisitionIsStillInFlight() throws Exception {
    WebClient client = WebClient.of(gateway.root().replace("http:", "h2c:"));
    // The first acquisition creates the lock table.
    String first = client.post("/v1/locks/first", "").aggregate().join().contentUtf8();
    String held = JsonResponses.JSON.readTree(first).get("claim").stringValue();
    send(200, "delete", "/v1/locks/first/" + held, "");
    for (int i = 1; i <= 50; i++) {
      String lock = "/v1/locks/withdrawn" + i;
      String claim = Text.format("%032x", i);
      var acquired = client.post(lock, "{\"claim\": \"" + claim + "\"}").aggregate();
      assertEquals(200, client.delete(lock + "/" + claim).aggregate().join().status().code());
      assertEquals(200, acquired.join().status().code());
      assertEquals(0, send(200, "get", lock, "").get("holders").size(), lock);
    }
  }

  @Test
  void aFreeLockNeedsNoWait() throws Exception {
    for (int i = 0; i < 20; i++) {
      JsonNode held = send(200, "post", "/v1/locks/free" + i, "{\"waitMillis\": 1}");
      send(200, "delete", "/v1/locks/free" + i + "/" + held.get("claim").stringValue(), "");
    }
  }

  @Test
  void whatIsNoClaimIsRefused() throws Exception {
    send(400, "post", "/v1/locks/%20", "");
    send(400, "post", "/v1/locks/" + "x".repeat(201), "");
    send(400, "post", "/v1/locks/a", "{\"lease\": 1000}");
    send(400, "post", "/v1/locks/a", "{\"leaseMillis\": 499}");
    send(400, "post", "/v1/locks/a", "{\"waitMillis\": 300001}");
    send(400, "post", "/v1/locks/a", "{\"waitMillis\": -1}");
    send(400, "post", "/v1/locks/a", "{\"permits\": 4294967297}");
    send(400, "post", "/v1/locks/a", "{\"claim\": \"mine\"}");
    send(400, "put", "/v1/locks/a/mine", "");
    send(400, "post", "/v1/locks/a?wait=10", "");
  }

  @Test
  void aRepeatedRequestExtendsAWaitAndKeepsItsPlace() throws Exception {
    WebClient client = WebClient.of(gateway.root());
    String lock = "/v1/locks/queue";
    String holder = send(200, "post", lock, "{\"leaseMillis\": 60000}").get("claim").stringValue();
    String claim = "ab".repeat(16);
    String wanted = "{\"claim\": \"" + claim + "\", \"waitMillis\": ";
    var first = client.post(lock, wanted + "2000}").aggregate();
    var repeated = client.post(lock, wanted + "30000}").aggregate();
    assertEquals(409, first.join().status().code());

    assertEquals(claim, send(200, "get", lock, "").at("/waiters/0/claim").stringValue());
    send(200, "delete", lock + "/" + holder, "");
    assertEquals(200, repeated.join().status().code());
    send(200, "delete", lock + "/" + claim, "");
  }
}
