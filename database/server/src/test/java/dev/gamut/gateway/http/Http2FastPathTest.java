package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.model.TableSpec;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Resets, flow control and `GOAWAY` on the streams of the fast path.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class Http2FastPathTest {
  private static final int WINDOW_SIZE = 65_535;

  @TempDir private static Path folder;
  private static RealGateway gateway;

  @BeforeAll
  static void start() throws IOException {
    gateway = RealGateway.start(folder);
    ClientOptions options = ClientOptions.of(gateway.node().config().self().frameAddress());
    try (Gamut admin = Gamut.connect(options.withDeadline(Duration.ofSeconds(30)))) {
      admin.createTable(TableSpec.consensus("t").withPartitions(1)).put("k", "value");
    }
  }

  @AfterAll
  static void stop() throws IOException {
    gateway.close();
  }

  @AfterEach
  void restoreTimeouts() {
    gateway.http().fastPath().setTimeouts(FastPath.Timeouts.DEFAULT);
  }

  private static Http2Frames connect(int windowSize) throws IOException {
    return new Http2Frames(URI.create(gateway.root()).getPort(), windowSize);
  }

  private static Http2Headers request(String method) {
    return new DefaultHttp2Headers()
        .method(method)
        .scheme("http")
        .authority("localhost")
        .path("/v1/tables/t/items/k")
        .add("gamut-timeout-millis", "60000");
  }

  private static void awaitNoMemory() {
    while (gateway.node().gatewayMemory().bytes() != 0 && !Thread.interrupted()) {
      LockSupport.parkNanos(1_000_000);
    }
    assertEquals(0, gateway.node().gatewayMemory().bytes());
  }

  /// Reads until the fast path responds, which it does not after a pause of the process.
  ///
  /// @return the stream of that response
  private static int readFast(Http2Frames client) throws Exception {
    long served = gateway.http().fastPath().served();
    for (int streamId = 1; ; streamId += 2) {
      client.headers(streamId, request("GET"), true);
      assertEquals("200", client.next(streamId));
      if (gateway.http().fastPath().served() > served) {
        return streamId;
      }
      client.cancel(streamId);
    }
  }

  private static void assertUsable(Http2Frames client, int streamId) throws Exception {
    client.headers(streamId, request("HEAD"), true);
    assertEquals("200", client.next(streamId));
  }

  @Test
  void anUnreadResponseIsResetAndReleasesItsMemory() throws Exception {
    var timeouts = new FastPath.Timeouts(FastPath.UNNOTICED_MAX, Duration.ofMillis(50));
    gateway.http().fastPath().setTimeouts(timeouts);
    try (Http2Frames client = connect(0)) {
      int streamId = readFast(client);
      assertEquals("reset CANCEL", client.next(streamId));
      awaitNoMemory();
      assertUsable(client, streamId + 2);
    }
  }

  @Test
  void cancellingAnUnreadResponseReleasesItsMemory() throws Exception {
    try (Http2Frames client = connect(0)) {
      int streamId = readFast(client);
      assertTrue(gateway.node().gatewayMemory().bytes() > 0);
      client.cancel(streamId);
      assertUsable(client, streamId + 2);
      awaitNoMemory();
    }
  }

  /// A gRPC client resets the stream of every call whose deadline has passed.
  @Test
  void manyCancelledRequestsDoNotCloseTheirConnection() throws Exception {
    try (Http2Frames client = connect(WINDOW_SIZE)) {
      int streamId = 1;
      for (int i = 0; i < 1_000; i++, streamId += 2) {
        client.headers(streamId, request("PUT"), false);
        client.cancel(streamId);
      }
      assertUsable(client, streamId);
    }
    awaitNoMemory();
  }

  @Test
  void closingTheConnectionReleasesTheMemoryOfUnreadResponses() throws Exception {
    try (Http2Frames client = connect(0)) {
      var _ = readFast(client);
    }
    awaitNoMemory();
  }

  @Test
  void aRequestIsCompletedAfterItsClientHasSentGoAway() throws Exception {
    try (Http2Frames client = connect(WINDOW_SIZE)) {
      int streamId = readFast(client) + 2;
      client.headers(streamId, request("PUT"), false);
      client.goAway();
      client.data(streamId, 1, true);
      assertEquals("200", client.next(streamId));
    }
  }

  @ParameterizedTest
  @CsvSource({
    ":authority, a.example, 403",
    "content-length, 5000000, 413",
    ":path, /v1/tables/t/items/k, 200"
  })
  void aBodyThatOutgrowsTheFastPathAffectsOnlyItsStream(String name, String value, String status)
      throws Exception {
    try (Http2Frames client = connect(WINDOW_SIZE)) {
      client.headers(1, request("PUT").set(name, value), false);
      client.data(1, FastPath.BODY_MAX, false);
      client.data(1, FastPath.BODY_MAX, false);
      client.data(1, 1, status.equals("200"));
      assertEquals(status, client.next(1));
      assertUsable(client, 3);
    }
    awaitNoMemory();
  }

  @Test
  void aBodyThatIsShorterThanItsContentLengthIsNotWritten() throws Exception {
    try (Http2Frames client = connect(WINDOW_SIZE)) {
      client.headers(
          1, request("PUT").path("/v1/tables/t/items/cut").setInt("content-length", 9), false);
      client.data(1, 4, true);
      assertEquals("reset PROTOCOL_ERROR", client.next(1));
      client.headers(3, request("GET").path("/v1/tables/t/items/cut"), true);
      assertEquals("404", client.next(3));
    }
  }
}
