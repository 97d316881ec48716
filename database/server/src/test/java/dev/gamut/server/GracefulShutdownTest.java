package dev.gamut.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.linecorp.armeria.client.BlockingWebClient;
import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.UnprocessedRequestException;
import com.linecorp.armeria.client.WebClient;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.client.Gamut;
import dev.gamut.model.TableSpec;
import dev.gamut.server.config.ServeSetting;
import dev.gamut.wire.CatalogChange;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Stops a node under load on every interface.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class GracefulShutdownTest {
  private static final int WRITERS = 4;
  private static final Map<ServeSetting, String> SINGLE = Map.of(ServeSetting.SINGLE_NODE, "true");

  @TempDir private Path folder = Path.of("replaced");

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void stopThreads() {
    threads.shutdownNow();
  }

  private SeededNodes start(Map<ServeSetting, String> settings) throws IOException {
    SeededNodes nodes = new SeededNodes(Files.createTempDirectory(folder, "run"));
    nodes.startAll(1, settings);
    try (Gamut gamut = Gamut.connect(nodes.address(0))) {
      gamut.createTable(TableSpec.consensus("t"));
    }
    return nodes;
  }

  private static Socket send(int port, String text) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    return socket;
  }

  private static String readAll(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void aRequestThatHasBegunIsAnsweredAfterThePortHasClosed() throws Exception {
    String head =
        """
        PUT /v1/tables/t/items/k HTTP/1.1\r
        host: localhost\r
        content-length: 4\r
        expect: 100-continue\r
        \r
        """;
    try (SeededNodes nodes = start(SINGLE);
        Socket slow = send(nodes.httpPort(0), head)) {
      assertEquals('H', slow.getInputStream().read());
      Future<?> stopped = threads.submit(() -> nodes.stop(0));
      nodes.await(() -> nodes.probe(0, "/livez").isEmpty());
      String response;
      try {
        slow.getOutputStream().write("body".getBytes(StandardCharsets.UTF_8));
        response = readAll(slow);
      } catch (IOException e) {
        response = e.toString();
      }
      stopped.get();
      assertTrue(
          response.contains("HTTP/1.1 20") && response.contains("connection: close"),
          "response to the request in flight: " + response);
    }
  }

  @Test
  void aResponseThatIsStillBeingSentIsCompleted() throws Exception {
    String value = "x".repeat(900_000);
    String get = "GET /v1/tables/t/items/k HTTP/1.1\r\nhost: localhost\r\n\r\n";
    try (SeededNodes nodes = start(SINGLE);
        Gamut gamut = Gamut.connect(nodes.address(0));
        Socket slow = new Socket()) {
      gamut.table("t").put("k", value);
      slow.setReceiveBufferSize(4096);
      slow.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), nodes.httpPort(0)));
      slow.getOutputStream().write(get.getBytes(StandardCharsets.UTF_8));
      assertEquals('H', slow.getInputStream().read());
      Future<?> stopped = threads.submit(() -> nodes.stop(0));
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(3));
      assertEquals(value.length(), readAll(slow).split("\r\n\r\n", 2)[1].length());
      stopped.get();
    }
  }

  /// The Redis port opens after the native port and before the HTTP port.
  @Test
  void aNodeThatIsStillOpeningItsGatewaysStopsInOrder() throws IOException {
    try (SeededNodes nodes = new SeededNodes(folder)) {
      nodes.start(0, SINGLE);
      while (!isOpen(nodes.redisPort(0))) {
        assertFalse(Thread.currentThread().isInterrupted(), "the test has timed out");
        LockSupport.parkNanos(100_000);
      }
      nodes.terminate(0);
      assertFalse(isOpen(nodes.redisPort(0)), "the stop has returned while the node runs");
    }
  }

  private static boolean isOpen(int port) {
    try (Socket _ = send(port, "")) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Test
  void readinessFailsDuringTheDelayWhileRequestsAreServed() throws Exception {
    try (SeededNodes nodes =
        start(Map.of(ServeSetting.SINGLE_NODE, "true", ServeSetting.SHUTDOWN_DELAY, "4s"))) {
      Future<?> stopped = threads.submit(() -> nodes.stop(0));
      nodes.awaitMode(0, "draining");
      assertEquals("503 {\"mode\":\"draining\"}", nodes.probe(0, "/health"));
      assertEquals("200 {\"live\":true}", nodes.probe(0, "/livez"));
      assertTrue(nodes.probe(0, "/v1/tables/t").startsWith("200 "));
      stopped.get();
    }
  }

  @Test
  void longWaitsEndWithAnErrorThatCallersRetry() throws Exception {
    String poll = "GET /v1/tables/feed/changes?from=now%s HTTP/1.1\r\nhost: localhost\r\n%s\r\n";
    String lock = "{\"waitMillis\": 60000}";
    try (SeededNodes nodes = start(SINGLE)) {
      assertEquals(200, post(nodes, "/v1/tables", "{\"name\": \"feed\", \"changes\": \"1h\"}"));
      assertEquals(200, post(nodes, "/v1/locks/job", "{\"leaseMillis\": 60000}"));
      Future<Integer> waiter = threads.submit(() -> post(nodes, "/v1/locks/job", lock));
      nodes.await(() -> nodes.probe(0, "/v1/locks/job").contains("\"waiting\":1"));
      try (Socket longPoll = send(nodes.httpPort(0), Text.format(poll, "&waitMillis=60000", ""));
          Socket events =
              send(nodes.httpPort(0), Text.format(poll, "", "accept: text/event-stream\r\n"))) {
        assertEquals('H', events.getInputStream().read());
        nodes.stop(0);
        assertEquals(503, waiter.get());
        for (Socket each : List.of(longPoll, events)) {
          String response = readAll(each);
          assertTrue(response.contains("the node is shutting down"), response);
        }
      }
    }
  }

  private static int post(SeededNodes nodes, String path, String body) {
    return Integer.parseInt(nodes.request(0, path, body).split(" ", 2)[0]);
  }

  /// Each writer counts its acknowledged writes until its first failure. If no request was cut off,
  /// exactly those are stored.
  @Test
  void everyExecutedWriteIsAcknowledged() throws Exception {
    try (SeededNodes nodes = start(SINGLE)) {
      Map<String, AtomicInteger> acknowledged = new ConcurrentHashMap<>();
      List<Future<?>> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        for (String api : List.of("h1c", "h2c", "redis")) {
          String key = api + i;
          AtomicInteger count = acknowledged.computeIfAbsent(key, _ -> new AtomicInteger());
          writers.add(threads.submit(() -> write(nodes, 0, api, key, count)));
        }
      }
      nodes.await(() -> acknowledged.values().stream().allMatch(count -> count.get() >= 20));
      nodes.stop(0);
      for (Future<?> writer : writers) {
        writer.get();
      }
      nodes.startAll(1, SINGLE);
      for (Map.Entry<String, AtomicInteger> each : acknowledged.entrySet()) {
        assertEquals(each.getValue().toString(), stored(nodes, each.getKey()), each.getKey());
      }
    }
  }

  private static void write(
      SeededNodes nodes, int index, String api, String key, AtomicInteger count) {
    if (api.equals("redis")) {
      increment(nodes.redisPort(index), key, count);
      return;
    }
    try (ClientFactory factory = ClientFactory.builder().build()) {
      BlockingWebClient client =
          WebClient.builder(api + "://127.0.0.1:" + nodes.httpPort(index))
              .factory(factory)
              .build()
              .blocking();
      while (client
          .put("/v1/tables/t/items/" + key, Integer.toString(count.get() + 1))
          .status()
          .isSuccess()) {
        count.incrementAndGet();
      }
      throw new AssertionError(key + " was rejected");
    } catch (UnprocessedRequestException _) {
      // The request was not sent, or was above the limit of GOAWAY.
    }
  }

  private static void increment(int port, String key, AtomicInteger count) {
    String command = "INCR " + key + "\r\n";
    try (Socket socket = send(port, command)) {
      var replies =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      for (String reply = replies.readLine(); reply != null; reply = replies.readLine()) {
        assertEquals(":" + count.incrementAndGet(), reply);
        socket.getOutputStream().write(command.getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String stored(SeededNodes nodes, String key) throws IOException {
    if (!key.startsWith("redis")) {
      return nodes.probe(0, "/v1/tables/t/items/" + key).substring("200 ".length());
    }
    try (Socket socket = send(nodes.redisPort(0), "GET " + key + "\r\nQUIT\r\n")) {
      return readAll(socket).lines().toList().get(1);
    }
  }

  /// An orchestrator stops the node right after it has removed it.
  @Test
  void aNodeIsDrainedRemovedAndStoppedWithoutClientErrors() throws Exception {
    try (SeededNodes nodes = start(SINGLE);
        Gamut gamut = Gamut.connect(nodes.address(0))) {
      nodes.start(
          1, Map.of(ServeSetting.SEEDS, nodes.address(0), ServeSetting.SHUTDOWN_DELAY, "4s"));
      nodes.awaitMode(1, "serving");
      AtomicInteger overHttp = new AtomicInteger();
      AtomicInteger overRedis = new AtomicInteger();
      SeedsTest.drain(nodes, gamut, new NodeId(2));
      Future<?> redis = threads.submit(() -> write(nodes, 1, "redis", "redis", overRedis));
      nodes.awaitMode(1, "drained");
      redis.get();
      Future<?> http = threads.submit(() -> write(nodes, 1, "h2c", "k", overHttp));
      nodes.await(() -> overHttp.get() > 0);
      SeedsTest.change(gamut, new CatalogChange.RemoveMember(new NodeId(2)));
      nodes.await(() -> !nodes.probe(1, "/health").startsWith("200"));
      assertEquals("503 {\"mode\":\"draining\"}", nodes.probe(1, "/health"));
      int before = overHttp.get();
      nodes.stop(1);
      assertFalse(nodes.probe(1, "/health").contains("draining"));
      http.get();
      assertTrue(overHttp.get() > before + 1, "no writes during the delay");
      assertEquals(overHttp.toString(), stored(nodes, "k"));
      assertEquals(overRedis.toString(), stored(nodes, "redis"));
    }
  }
}
