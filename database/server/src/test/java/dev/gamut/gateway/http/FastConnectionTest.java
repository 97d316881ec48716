package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequestWriter;
import com.linecorp.armeria.common.RequestHeaders;
import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.api.v1.GetRequest;
import dev.gamut.api.v1.GetResponse;
import dev.gamut.api.v1.Key;
import dev.gamut.api.v1.PutRequest;
import dev.gamut.api.v1.Value;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.model.TableSpec;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Connections whose requests alternate between the fast path and Armeria, on eight event loops.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class FastConnectionTest {
  private static final int LOOPS = 8;
  private static final String ITEMS = "/v1/tables/t/items/";

  @TempDir private static Path folder;
  private static RealGateway gateway;
  private static Gamut admin;

  private interface Step {
    void run() throws Exception;
  }

  @BeforeAll
  static void start() throws IOException {
    gateway = RealGateway.start(folder, null, LOOPS);
    admin =
        Gamut.connect(
            ClientOptions.of(gateway.node().config().self().frameAddress())
                .withDeadline(Duration.ofSeconds(30)));
    admin.createTable(TableSpec.consensus("t").withPartitions(LOOPS));
  }

  @AfterAll
  static void stop() throws IOException {
    admin.close();
    gateway.close();
  }

  @AfterEach
  void allMemoryIsReleased() {
    while (gateway.node().gatewayMemory().bytes() != 0 && !Thread.interrupted()) {
      LockSupport.parkNanos(1_000_000);
    }
    assertEquals(0, gateway.node().gatewayMemory().bytes());
  }

  private static int port() {
    return URI.create(gateway.root()).getPort();
  }

  /// Repeats a step until the fast path takes part, which it does not after a pause of the process.
  private static void untilFast(Step step) throws Exception {
    long served = gateway.http().fastPath().served();
    do {
      step.run();
    } while (gateway.http().fastPath().served() == served);
  }

  private static String request(String method, String path, String headers) {
    return method + " " + path + " HTTP/1.1\r\nhost: localhost\r\n" + headers + "\r\n";
  }

  private static String exchange(String requests) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
      socket.getOutputStream().write(requests.getBytes(StandardCharsets.ISO_8859_1));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }

  private static List<String> statuses(String responses) {
    return Pattern.compile("(?<=HTTP/1\\.1 )\\d+")
        .matcher(responses)
        .results()
        .map(MatchResult::group)
        .toList();
  }

  @Test
  void pipelinedResponsesKeepTheOrderOfTheirRequests() throws Exception {
    String requests =
        request("PUT", ITEMS + "a", "content-length: 1\r\n")
            + "1"
            + request("POST", "/health/missing", "")
            + request("GET", ITEMS + "a?level=wrong", "")
            + request("HEAD", "/health", "connection: close\r\n");
    untilFast(
        () -> assertEquals(List.of("200", "404", "400", "200"), statuses(exchange(requests))));
  }

  /// The pipeline is larger than one read from the socket. A chunked write is served by Armeria.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPipelinedRequestSeesTheWritesBeforeIt(boolean isChunked) throws Exception {
    String item = ITEMS + "pipelined-" + isChunked;
    String padding = "x-padding: " + "x".repeat(4_000) + "\r\n";
    String put =
        isChunked
            ? request("PUT", item, "transfer-encoding: chunked\r\n") + "1\r\n1\r\n0\r\n\r\n"
            : request("PUT", item, "content-length: 1\r\n") + "1";
    String get = request("GET", item, padding) + request("HEAD", item, "");
    String requests = (put + get + request("DELETE", item, "") + get).repeat(10);
    String responses = exchange(requests + request("HEAD", "/health", "connection: close\r\n"));
    assertEquals(
        "200 200 200 200 404 404 ".repeat(10) + "200", String.join(" ", statuses(responses)));
  }

  @Test
  void aMalformedRequestIsRejectedAfterTheResponseBeforeIt() throws Exception {
    String requests =
        request("DELETE", ITEMS + "a", "") + request("GET", ITEMS + "a", "content-length: x\r\n");
    untilFast(() -> assertEquals(List.of("200", "400"), statuses(exchange(requests))));
  }

  @Test
  void interimResponsesAndChunkedBodiesKeepTheOrder() throws Exception {
    String requests =
        request("PUT", ITEMS + "b", "content-length: 1\r\n")
            + "1"
            + request("PUT", ITEMS + "b", "expect: 100-continue\r\ncontent-length: 1\r\n")
            + "2"
            + request("PUT", ITEMS + "c", "transfer-encoding: chunked\r\n")
            + "1\r\n3\r\n0\r\n\r\n"
            + request("GET", ITEMS + "b?level=wrong", "connection: close\r\n");
    List<String> expected = List.of("200", "100", "200", "200", "400");
    untilFast(() -> assertEquals(expected, statuses(exchange(requests))));
    assertEquals("3", admin.table("t").get("c").text().orElseThrow());
  }

  @ParameterizedTest
  @ValueSource(strings = {"h1c", "h2c"})
  void armeriaGetsARequestBeforeItConsidersTheConnectionIdle(String protocol) throws Exception {
    WebClient client =
        WebClient.builder(protocol + "://127.0.0.1:" + port()).responseTimeoutMillis(0).build();
    Step read =
        () -> assertEquals(404, client.get(ITEMS + "none").aggregate().join().status().code());
    untilFast(read);
    FastPath fastPath = gateway.http().fastPath();
    fastPath.setTimeouts(new FastPath.Timeouts(Duration.ZERO, HttpGateway.TIME_MAX));
    try {
      long served = fastPath.served();
      read.run();
      assertEquals(served, fastPath.served());
    } finally {
      fastPath.setTimeouts(FastPath.Timeouts.DEFAULT);
    }
    untilFast(read);
  }

  @ParameterizedTest
  @ValueSource(strings = {"h1c", "h2c"})
  void aBodyThatPausesIsHandedToArmeria(String protocol) {
    WebClient client =
        WebClient.builder(protocol + "://127.0.0.1:" + port()).responseTimeoutMillis(0).build();
    HttpRequestWriter request =
        com.linecorp.armeria.common.HttpRequest.streaming(
            RequestHeaders.of(HttpMethod.PUT, ITEMS + protocol, "content-length", "4"));
    CompletableFuture<AggregatedHttpResponse> response = client.execute(request).aggregate();
    request.write(HttpData.ofUtf8("ab"));
    // Only Armeria counts the memory of an incomplete request.
    while (gateway.node().gatewayMemory().bytes() == 0 && !response.isDone()) {
      LockSupport.parkNanos(1_000_000);
    }
    request.write(HttpData.ofUtf8("cd"));
    request.close();
    assertEquals(200, response.join().status().code());
    assertEquals("abcd", admin.table("t").get(protocol).text().orElseThrow());
  }

  @Test
  void aConnectionThatIsUpgradedToHttp2UsesTheFastPath() throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest put =
          HttpRequest.newBuilder(URI.create(gateway.root() + ITEMS + "upgraded"))
              .PUT(BodyPublishers.ofString("1"))
              .build();
      untilFast(
          () -> {
            HttpResponse<String> response = client.send(put, BodyHandlers.ofString());
            assertEquals(200, response.statusCode());
            assertEquals(HttpClient.Version.HTTP_2, response.version());
          });
    }
  }

  /// `curl --http2 -T FILE` sends these headers.
  @Test
  void aRequestThatExpectsContinueIsNotUpgraded() throws Exception {
    String headers =
        """
        connection: Upgrade, HTTP2-Settings\r
        upgrade: h2c\r
        http2-settings: AAMAAABk\r
        expect: 100-continue\r
        content-length: 4\r
        """;
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
      OutputStream out = socket.getOutputStream();
      out.write(request("PUT", ITEMS + "file", headers).getBytes(StandardCharsets.ISO_8859_1));
      byte[] first = socket.getInputStream().readNBytes("HTTP/1.1 100".length());
      assertEquals("HTTP/1.1 100", new String(first, StandardCharsets.ISO_8859_1));
      String rest = "body" + request("HEAD", "/health", "connection: close\r\n");
      out.write(rest.getBytes(StandardCharsets.ISO_8859_1));
      byte[] others = socket.getInputStream().readAllBytes();
      assertEquals(
          List.of("200", "200"), statuses(new String(others, StandardCharsets.ISO_8859_1)));
    }
    assertEquals("body", admin.table("t").get("file").text().orElseThrow());
  }

  private static Key key(String text) {
    return Key.newBuilder().setPartitionKey(ByteString.copyFromUtf8(text)).build();
  }

  private static PutRequest put(String key, ByteString value) {
    return PutRequest.newBuilder()
        .setTable("t")
        .setKey(key(key))
        .setValue(Value.newBuilder().setBytes(value))
        .build();
  }

  private static GetRequest get(String key) {
    return GetRequest.newBuilder().setTable("t").setKey(key(key)).build();
  }

  private static ManagedChannel connect() {
    return NettyChannelBuilder.forAddress("127.0.0.1", port())
        .usePlaintext()
        .flowControlWindow(65_535)
        .build();
  }

  @Test
  void moreDataThanTheFlowControlWindowsPassesInBothDirections() throws Exception {
    ManagedChannel channel = connect();
    try {
      var stub = GamutGrpc.newBlockingStub(channel).withDeadlineAfter(90, TimeUnit.SECONDS);
      ByteString small = ByteString.copyFromUtf8("x".repeat(16_000));
      for (int i = 0; i < 100; i++) {
        untilFast(() -> assertTrue(stub.put(put("small", small)).getVersion().length() > 0));
      }
      String large = "y".repeat(500_000);
      admin.table("t").put("large", large);
      untilFast(
          () ->
              assertEquals(
                  large, stub.get(get("large")).getItem().getValue().getBytes().toStringUtf8()));
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void eachWorkerReadsTheWritesOfTheOthers() throws Exception {
    List<ManagedChannel> channels = new ArrayList<>();
    try {
      for (int i = 0; i < LOOPS; i++) {
        channels.add(connect());
      }
      for (ManagedChannel writer : channels) {
        ByteString value = ByteString.copyFromUtf8("from " + channels.indexOf(writer));
        var stub = GamutGrpc.newBlockingStub(writer).withDeadlineAfter(90, TimeUnit.SECONDS);
        untilFast(() -> assertTrue(stub.put(put("shared", value)).getVersion().length() > 0));
        List<Future<GetResponse>> reads = new ArrayList<>();
        for (ManagedChannel reader : channels) {
          GamutGrpc.newFutureStub(reader).get(get("shared")).cancel(true);
          reads.add(GamutGrpc.newFutureStub(reader).get(get("shared")));
        }
        for (Future<GetResponse> read : reads) {
          assertEquals(value, read.get().getItem().getValue().getBytes());
        }
      }
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
    }
  }
}
