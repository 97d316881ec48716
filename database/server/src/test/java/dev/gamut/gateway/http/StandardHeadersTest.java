package dev.gamut.gateway.http;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.server.ServiceConfig;
import dev.gamut.admin.MigrationBehaviorChange;
import dev.gamut.api.v1.DropTableRequest;
import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.api.v1.GetRequest;
import dev.gamut.api.v1.Key;
import dev.gamut.api.v1.PutRequest;
import dev.gamut.api.v1.Value;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.http.RealGateway.Sent;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.NodeStatus;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Request and response headers that the HTTP specifications define.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class StandardHeadersTest {
  private static final String KEY = "Idempotency-Key";
  private static final String ITEMS = "/v1/tables/stock/items/";
  private static final String ADD =
      "{\"steps\": [{\"add\": \"count\", \"amount\": 1}], \"initial\": {\"count\": 0}}";

  @TempDir private static Path folder;
  private static RealGateway gateway;
  private static ManagedChannel channel;

  @BeforeAll
  static void start() throws Exception {
    gateway = RealGateway.start(folder);
    int port = URI.create(gateway.root()).getPort();
    channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    assertStatus(200, send("post", "/v1/tables", "{\"name\": \"stock\", \"partitions\": 1}"));
    String bags = "{\"name\": \"bags\", \"strategy\": \"leaderless\", \"partitions\": 1}";
    assertStatus(200, send("post", "/v1/tables", bags));
  }

  @AfterAll
  static void stop() throws IOException {
    channel.shutdownNow();
    gateway.close();
  }

  private static HttpResponse<String> send(String method, String path, String body)
      throws Exception {
    return send(method, path, body, Map.of());
  }

  private static HttpResponse<String> send(
      String method, String path, String body, Map<String, String> headers) throws Exception {
    return gateway.send(new Sent(method, path, headers, body));
  }

  private static void assertStatus(int expected, HttpResponse<String> response) {
    assertEquals(expected, response.statusCode(), response.uri() + " " + response.body());
  }

  private static String header(HttpResponse<String> response, String name) {
    return String.join(" | ", response.headers().allValues(name));
  }

  private static String newClient() throws Exception {
    String body = send("post", "/v1/clients", "").body();
    return JsonResponses.JSON.readTree(body).get("client").stringValue();
  }

  @Test
  void noResponseMayBeStoredOrSniffed() throws Exception {
    for (HttpResponse<String> response :
        List.of(
            send("put", ITEMS + "page", "<html>"),
            send("get", ITEMS + "page", ""),
            send("get", ITEMS + "page", "", Map.of("if-none-match", "*")),
            send("get", ITEMS + "missing", ""),
            send("get", ITEMS + "%00", ""),
            send("get", "/v1/nothing", ""),
            send("put", "/v1/status", ""),
            send("get", "/v1/cluster", "", Map.of("origin", "https://other.example.com")))) {
      assertEquals("no-store", header(response, "cache-control"), response.toString());
      assertEquals("nosniff", header(response, "x-content-type-options"), response.toString());
    }
  }

  @Test
  void aRejectedMethodOrEncodingNamesTheAlternatives() throws Exception {
    HttpResponse<String> item = send("post", ITEMS + "a", "");
    assertStatus(405, item);
    assertEquals("DELETE, GET, HEAD, PATCH, PUT", header(item, "allow"));
    assertEquals("POST", header(send("get", "/v1/transactions", ""), "allow"));
    HttpResponse<String> zipped = send("put", ITEMS + "a", "1", Map.of("content-encoding", "gzip"));
    assertStatus(415, zipped);
    assertEquals("identity", header(zipped, "accept-encoding"));
  }

  @Test
  void aRetryWithTheSameKeyIsAppliedOnce() throws Exception {
    String key = newClient() + ".1";
    HttpResponse<String> first = send("patch", ITEMS + "tv", ADD, Map.of(KEY, key));
    assertStatus(200, first);
    assertEquals(first.body(), send("patch", ITEMS + "tv", ADD, Map.of(KEY, key)).body());
    Map<String, String> quoted = Map.of(KEY, '"' + key + '"');
    assertEquals(first.body(), send("patch", ITEMS + "tv", ADD, quoted).body());
    assertStatus(422, send("put", ITEMS + "tv", "other", Map.of(KEY, key)));
    assertEquals("{\"count\":1}", send("get", ITEMS + "tv", "").body().replace(" ", ""));
  }

  @Test
  void aKeyThatCannotBeHonoredIsRejectedWithTheRemedy() throws Exception {
    String client = newClient();
    HttpResponse<String> arbitrary = send("patch", ITEMS + "no", ADD, Map.of(KEY, "order-17"));
    assertStatus(400, arbitrary);
    assertTrue(arbitrary.body().contains("POST /v1/clients"), arbitrary.body());
    Map<String, String> two =
        Map.of(KEY, client + ".1", ReceivedHttpRequest.OPERATION, client + ".2");
    assertStatus(400, send("patch", ITEMS + "no", ADD, two));
    assertStatus(404, send("get", ITEMS + "no", "", Map.of(KEY, "reads ignore it")));
  }

  @Test
  void aLeaderlessTableAlsoNeedsTheAgeOfTheAttempt() throws Exception {
    String key = newClient() + ".1";
    String bag = "/v1/tables/bags/items/a";
    HttpResponse<String> alone = send("put", bag, "1", Map.of(KEY, key));
    assertStatus(400, alone);
    assertTrue(alone.body().contains("Gamut-Attempt-Age-Millis"), alone.body());
    assertStatus(200, send("put", bag, "1", Map.of(KEY, key, "gamut-attempt-age-millis", "0")));
  }

  @Test
  void theCheckBeforeAConversionFindsKeysWithoutAnAge() throws Exception {
    String client = newClient();
    String item = "/v1/tables/keyed/items/a";
    assertStatus(200, send("post", "/v1/tables", "{\"name\": \"keyed\", \"partitions\": 1}"));
    Map<String, String> dated = Map.of(KEY, client + ".1", "gamut-attempt-age-millis", "0");
    assertStatus(200, send("put", item, "1", dated));
    assertEquals(List.of(), objections(TableSpec.leaderless("keyed")));
    assertStatus(200, send("put", item, "2", Map.of(KEY, client + ".2")));
    assertEquals(
        List.of("writes with Idempotency-Key but without Gamut-Attempt-Age-Millis are rejected"),
        objections(TableSpec.leaderless("keyed")));
    assertEquals(List.of(), objections(TableSpec.local("keyed")));
  }

  private static List<String> objections(TableSpec wanted) {
    Table table = requireNonNull(gateway.node().catalog().table(wanted.name()));
    try (Gamut client = Gamut.connect(gateway.node().config().self().frameAddress())) {
      Reply reply = client.send(new Call.GetStatus(TimeUnit.SECONDS.toNanos(30))).join();
      List<NodeStatus> nodes =
          ((Reply.Statuses) reply).members().stream().map(Reply.MemberStatus::status).toList();
      return MigrationBehaviorChange.of(table, wanted.forNodes(1), nodes).stream()
          .filter(MigrationBehaviorChange::isInTheWay)
          .map(MigrationBehaviorChange::text)
          .toList();
    }
  }

  @Test
  void noRouteThatWritesIgnoresTheKey() throws Exception {
    int writes = 0;
    for (ServiceConfig service : gateway.http().services()) {
      HttpRoutePipeline.Served served = service.service().as(HttpRoutePipeline.Served.class);
      if (served != null && isWrite(served.endpoint())) {
        HttpEndpoint endpoint = served.endpoint();
        String path = endpoint.path().replaceAll("\\{\\w+}", "x");
        HttpResponse<String> response =
            send(endpoint.method().name(), path, body(endpoint), Map.of(KEY, "order-17"));
        assertStatus(400, response);
        assertTrue(response.body().contains(KEY), endpoint.path() + " " + response.body());
        writes++;
      }
    }
    assertTrue(writes >= 19, writes + " routes");
  }

  private static boolean isWrite(HttpEndpoint endpoint) {
    return endpoint.method() != HttpMethod.GET
        && !endpoint.path().endsWith("/batch/get")
        && !endpoint.path().equals("/v1/read-all")
        && !endpoint.path().startsWith("/ofrep/");
  }

  private static String body(HttpEndpoint endpoint) {
    return switch (endpoint.path().substring(endpoint.path().lastIndexOf('/') + 1)) {
      case "compare-and-set" -> "{\"expected\": {\"text\": \"1\"}, \"value\": {\"text\": \"2\"}}";
      case "put" -> "{\"items\": [{\"key\": \"a\", \"text\": \"1\"}]}";
      case "transactions" -> "{\"items\": [{\"table\": \"x\", \"key\": \"a\", \"text\": \"1\"}]}";
      default -> ADD;
    };
  }

  private static GamutGrpc.GamutBlockingStub grpc(String key) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of(KEY, Metadata.ASCII_STRING_MARSHALLER), key);
    return GamutGrpc.newBlockingStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static void assertKeyRejected(Executable call) {
    Status status = assertThrows(StatusRuntimeException.class, call).getStatus();
    assertEquals(Status.Code.INVALID_ARGUMENT, status.getCode());
    assertTrue(String.valueOf(status.getDescription()).contains(KEY), status.toString());
  }

  @Test
  void grpcMetadataFollowsTheSameRules() throws Exception {
    Key item = Key.newBuilder().setPartitionKey(ByteString.copyFromUtf8("grpc")).build();
    PutRequest put =
        PutRequest.newBuilder()
            .setTable("stock")
            .setKey(item)
            .setValue(Value.newBuilder().setDocument("1"))
            .build();
    String key = newClient() + ".1";
    assertEquals(grpc(key).put(put), grpc(key).put(put));
    assertKeyRejected(() -> grpc("order-17").put(put));
    assertKeyRejected(
        () -> grpc(key).dropTable(DropTableRequest.newBuilder().setName("stock").build()));
    GetRequest get = GetRequest.newBuilder().setTable("stock").setKey(item).build();
    assertTrue(grpc("order-17").get(get).hasItem());
  }
}
