package dev.gamut.gateway.http;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.HEAD;
import static com.linecorp.armeria.common.HttpMethod.POST;
import static com.linecorp.armeria.common.HttpMethod.PUT;
import static dev.gamut.gateway.http.PathComparison.grpc;
import static dev.gamut.gateway.http.PathComparison.http;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import dev.gamut.api.v1.Condition;
import dev.gamut.api.v1.DeleteRequest;
import dev.gamut.api.v1.GetRequest;
import dev.gamut.api.v1.Key;
import dev.gamut.api.v1.PutRequest;
import dev.gamut.api.v1.Value;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.RequestMemoryLimiter;
import dev.gamut.model.Right;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.server.config.TlsConfig;
import dev.gamut.server.log.EventLog;
import dev.gamut.testing.TestCertificates;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.SetUser;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The fast path responds exactly as Armeria does, over each protocol.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class FastPathTest {
  private static final String ITEMS = "/v1/tables/t/items/";
  private static final String ITEM = ITEMS + "k";
  private static final String OK = ":status: 200";
  private static final String GRPC_OK = "grpc-status: 0";
  private static final Key KEY = key("k");
  private static final GetRequest READ = GetRequest.newBuilder().setTable("t").setKey(KEY).build();
  private static final PutRequest WRITE =
      PutRequest.newBuilder().setTable("t").setKey(KEY).setValue(value("new")).build();

  @TempDir private static Path folder;
  private static RealGateway plain;
  private static RealGateway secure;
  private static Gamut plainAdmin;
  private static Gamut secureAdmin;
  private static ClientFactory connections;

  @BeforeAll
  static void start() throws IOException {
    TestCertificates authority = new TestCertificates(folder.resolve("certificates"));
    plain = RealGateway.start(folder.resolve("plain"));
    secure = RealGateway.start(folder.resolve("secure"), new TlsConfig(authority.node(1), false));
    plainAdmin = Gamut.connect(options(plain));
    secureAdmin = Gamut.connect(options(secure).withCredentials(authority.administrator()));
    plainAdmin.createTable(TableSpec.consensus("t").withPartitions(1));
    secureAdmin.createTable(TableSpec.consensus("t").withPartitions(1));
    Path trusted = authority.none().resolve("ca.crt");
    connections =
        ClientFactory.builder()
            .idleTimeoutMillis(0)
            .tlsCustomizer(tls -> tls.trustManager(trusted.toFile()))
            .build();
  }

  @AfterAll
  static void stop() throws IOException {
    connections.close();
    plainAdmin.close();
    secureAdmin.close();
    plain.close();
    secure.close();
  }

  private static ClientOptions options(RealGateway gateway) {
    return ClientOptions.of(gateway.node().config().self().frameAddress())
        .withDeadline(Duration.ofSeconds(30));
  }

  private static PathComparison paths(RealGateway gateway, String protocol) {
    Gamut admin = gateway.equals(plain) ? plainAdmin : secureAdmin;
    WebClient client =
        WebClient.builder(protocol + "://127.0.0.1:" + URI.create(gateway.root()).getPort())
            .factory(connections)
            .responseTimeoutMillis(0)
            .writeTimeoutMillis(0)
            .build();
    return new PathComparison(
        gateway.http().fastPath(), client, () -> admin.table("t").put("k", "old"));
  }

  private static Key key(String text) {
    return Key.newBuilder().setPartitionKey(ByteString.copyFromUtf8(text)).build();
  }

  private static Value value(String text) {
    return Value.newBuilder().setBytes(ByteString.copyFromUtf8(text)).build();
  }

  private static String stored() {
    return plainAdmin.table("t").get("k").text().orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"h1c", "h2c"})
  void httpReadsAreServedAlike(String protocol) {
    PathComparison paths = paths(plain, protocol);
    paths.assertServedAlike("old", http(GET, ITEM, ""));
    paths.assertServedAlike("old", http(GET, ITEMS + "aw?encoding=base64url", ""));
    paths.assertServedAlike("old", http(GET, ITEM, "", "gamut-session", "new"));
    paths.assertServedAlike("old", http(GET, ITEM, "", "gamut-priority", "batch"));
    paths.assertServedAlike("levle", http(GET, ITEM + "?levle=any", ""));
    paths.assertServedAlike(":status: 304", http(GET, ITEM, "", "if-none-match", "*"));
    paths.assertServedAlike(":status: 412", http(GET, ITEM, "", "if-match", "\"other\""));
    paths.assertServedAlike(":status: 404", http(GET, ITEMS + "a%2Fb;c", ""));
    paths.assertLeftToArmeria(":status: 404", http(GET, ITEMS + "%2E", ""));
    paths.assertServedAlike(":status: 404", http(GET, "/v1/tables/missing/items/k", ""));
    paths.assertServedAlike(":status: 400", http(GET, ITEM + "?level=wrong", ""));
    paths.assertServedAlike(":status: 400", http(GET, ITEMS + "%ff", ""));
    paths.assertServedAlike(":status: 400", http(GET, ITEM, "", "gamut-session", "wrong"));
    paths.assertServedAlike(":status: 400", http(GET, ITEM, "", "gamut-priority", "wrong"));
    paths.assertServedAlike("limit_exceeded", http(GET, ITEMS + "k".repeat(5_000), ""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"h1c", "h2c"})
  void httpWritesAreServedAlike(String protocol) {
    PathComparison paths = paths(plain, protocol);
    paths.assertServedAlike(OK, http(PUT, ITEM, "new"));
    assertEquals("new", stored());
    paths.assertServedAlike(OK, http(PUT, ITEM, ""));
    paths.assertServedAlike(OK, http(PUT, ITEM + "?ttl=1h", "x".repeat(FastPath.BODY_MAX)));
    paths.assertServedAlike(OK, http(DELETE, ITEM, ""));
    paths.assertServedAlike(":status: 412", http(PUT, ITEM, "new", "if-none-match", "*"));
    paths.assertServedAlike(":status: 400", http(PUT, ITEM + "?other=1", "new"));
    paths.assertServedAlike(
        ":status: 400", http(PUT, ITEM, "{", "content-type", "application/json"));
    paths.assertServedAlike(":status: 415", http(PUT, ITEM, "new", "content-encoding", "gzip"));
    paths.assertServedAlike(":status: 400", http(PUT, ITEM, "new", "idempotency-key", "random"));
    paths.assertServedAlike(
        ":status: 400", http(PUT, ITEM, "new", "gamut-attempt-age-millis", "1"));
    assertEquals("old", stored());
  }

  @ParameterizedTest
  @ValueSource(strings = {"h1c", "h2c"})
  void unusualHttpRequestsAreLeftToArmeria(String protocol) {
    PathComparison paths = paths(plain, protocol);
    paths.assertLeftToArmeria(OK, http(HEAD, ITEM, ""));
    paths.assertLeftToArmeria(OK, http(PUT, ITEM, "x".repeat(FastPath.BODY_MAX + 1)));
    paths.assertLeftToArmeria(OK, http(PUT, ITEM, "new", "gamut-timeout-millis", "300000"));
    assertEquals("new", stored());
    paths.assertLeftToArmeria(":status: 400", http(GET, ITEM, "", "gamut-timeout-millis", "0"));
    paths.assertLeftToArmeria(":status: 404", http(GET, ITEM + "/more", ""));
    paths.assertLeftToArmeria("access-control", http(GET, ITEM, "", "origin", RealGateway.PAGE));
    paths.assertLeftToArmeria(
        ":status: 403", http(PUT, ITEM, "new", "origin", "https://a.example"));
    paths.assertLeftToArmeria(":status: 403", http(PUT, ITEM, "new", ":authority", "a.example"));
    assertEquals("old", stored());
  }

  @Test
  void grpcCallsAreServedAlike() {
    PathComparison paths = paths(plain, "h2c");
    paths.assertServedAlike("old", grpc("Get", READ));
    paths.assertServedAlike("old", grpc("Get", READ, "grpc-timeout", "30S"));
    paths.assertServedAlike("old", grpc("Get", READ, "gamut-session", "new"));
    paths.assertServedAlike("old", grpc("Get", READ, "idempotency-key", "ignored"));
    paths.assertServedAlike(GRPC_OK, grpc("Get", READ.toBuilder().setKey(key("missing")).build()));
    paths.assertServedAlike(
        "gamut-code", grpc("Get", READ.toBuilder().setTable("missing").build()));
    paths.assertServedAlike("grpc-status: 3", grpc("Get", READ.toBuilder().setLevel("é").build()));
    paths.assertServedAlike("grpc-status: 3", grpc("Get", GetRequest.getDefaultInstance()));
    paths.assertServedAlike(GRPC_OK, grpc("Put", WRITE));
    assertEquals("new", stored());
    paths.assertServedAlike(
        GRPC_OK, grpc("Delete", DeleteRequest.newBuilder().setTable("t").setKey(KEY).build()));
    Condition absent = Condition.newBuilder().setAbsent(true).build();
    paths.assertServedAlike(
        "gamut-current-version", grpc("Put", WRITE.toBuilder().setCondition(absent).build()));
    paths.assertServedAlike("grpc-status: 3", grpc("Put", WRITE, "idempotency-key", "random"));
    assertEquals("old", stored());
  }

  @ParameterizedTest
  @ValueSource(strings = {"2562047H", "2562048H", "99999999H"})
  void aVeryDistantGrpcDeadlineDoesNotExpire(String timeout) {
    PathComparison paths = paths(plain, "h2c");
    PutRequest large = WRITE.toBuilder().setValue(value("x".repeat(500_000))).build();
    paths.assertLeftToArmeria(GRPC_OK, grpc("Put", large, "grpc-timeout", timeout));
  }

  @Test
  void unusualGrpcCallsAreLeftToArmeria() {
    PathComparison paths = paths(plain, "h2c");
    paths.assertLeftToArmeria("grpc-status: 3", grpc("Put", new byte[] {-1}));
    paths.assertLeftToArmeria("grpc-status: 3", grpc("Get", READ, "grpc-timeout", "soon"));
    paths.assertLeftToArmeria("old", grpc("Get", READ, "grpc-timeout", "1H"));
    paths.assertLeftToArmeria("old", grpc("Get", READ, "grpc-encoding", "gzip"));
    Value large = value("x".repeat(FastPath.BODY_MAX));
    paths.assertLeftToArmeria(GRPC_OK, grpc("Put", WRITE.toBuilder().setValue(large).build()));
    assertEquals(FastPath.BODY_MAX, stored().length());
  }

  @Test
  void aWriteThatIsRetriedOnTheOtherPathIsNotAppliedAgain() {
    PathComparison paths = paths(plain, "h2c");
    AggregatedHttpResponse granted = paths.send(http(POST, "/v1/clients", ""));
    String client = JsonResponses.JSON.readTree(granted.contentUtf8()).get("client").asString();
    paths.assertServedAlike(OK, http(PUT, ITEM, "new", "idempotency-key", client + ".1"));
    assertEquals("old", stored());
    paths.assertServedAlike(GRPC_OK, grpc("Put", WRITE, "idempotency-key", client + ".2"));
    assertEquals("old", stored());
  }

  /// The reason in a response depends on which timer expires first, so only statuses are compared.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRequestEndsAtItsDeadline(boolean isFast) {
    PathComparison paths = paths(plain, "h2c");
    paths.assertServedAlike("old", grpc("Get", READ));
    CompletableFuture<Void> resumed = stallNode();
    paths.fastPath().setEnabled(isFast);
    try {
      AggregatedHttpResponse call = paths.send(grpc("Get", READ, "grpc-timeout", "50m"));
      // CANCELLED by the server, or UNAVAILABLE from its client.
      assertTrue(
          List.of("1", "14").contains(call.headers().get("grpc-status", "")), call.toString());
      AggregatedHttpResponse read = paths.send(http(GET, ITEM, "", "gamut-timeout-millis", "50"));
      assertEquals(503, read.status().code());
    } finally {
      paths.fastPath().setEnabled(true);
      resumed.complete(null);
    }
  }

  /// Blocks the node's event loop, but not the gateway's, until the result is completed.
  private static CompletableFuture<Void> stallNode() {
    Thread test = Thread.currentThread();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    CompletableFuture<Boolean> isStalled = new CompletableFuture<>();
    var _ =
        plain
            .node()
            .modeSoon()
            .thenRun(
                () -> {
                  isStalled.complete(!Thread.currentThread().equals(test));
                  if (isStalled.join()) {
                    resumed.join();
                  }
                });
    return isStalled.join() ? resumed : stallNode();
  }

  @Test
  void requestsAreRejectedWhileTheMemoryLimitIsReached() {
    PathComparison paths = paths(plain, "h2c");
    paths.assertServedAlike("old", grpc("Get", READ));
    RequestMemoryLimiter memory = plain.node().gatewayMemory();
    while (memory.bytes() > 0) {
      LockSupport.parkNanos(1_000_000);
    }
    RequestMemoryLimiter.Reservation all = Objects.requireNonNull(memory.enter());
    try {
      all.hold(memory.bytesMax() - memory.bytes());
      paths.assertLeftToArmeria("overloaded", http(GET, ITEM, ""));
      paths.assertLeftToArmeria("overloaded", grpc("Put", WRITE));
    } finally {
      all.leave();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"h1", "h2"})
  void authenticationAndAuthorizationAreAlike(String protocol) {
    String name = "reader-" + protocol;
    User reader = new User(name, User.digest(name), Map.of("t", Right.READ));
    change(new SetUser(reader, SetUser.Part.NEW));
    String[] token = {"authorization", "Bearer " + name};
    PathComparison paths = paths(secure, protocol);
    AggregatedHttpRequest read = http(GET, ITEM, "", token);
    paths.assertServedAlike("old", read);
    paths.assertServedAlike(":status: 403", http(PUT, ITEM, "new", token));
    if (protocol.equals("h2")) {
      paths.assertServedAlike("old", grpc("Get", READ, token));
      paths.assertServedAlike("grpc-status: 7", grpc("Put", WRITE, token));
      paths.assertLeftToArmeria("grpc-status: 16", grpc("Get", READ));
    }
    paths.assertLeftToArmeria(":status: 401", http(GET, ITEM, ""));
    paths.assertLeftToArmeria(":status: 401", http(GET, ITEMS + "a%2F.%2Fb", ""));
    paths.assertLeftToArmeria(":status: 404", http(GET, ITEMS + "a%2F.%2Fb", "", token));
    paths(secure, protocol + "c").assertLeftToArmeria("only TLS", read);
    change(new CatalogChange.RemoveUser(name));
    paths.assertLeftToArmeria(":status: 401", read);
  }

  @ParameterizedTest
  @ValueSource(strings = {"h1", "h2"})
  void eachChangeOfUserOnAConnectionIsAuditedOnce(String protocol) {
    PathComparison paths = paths(secure, protocol);
    Logger audit = (Logger) EventLog.AUDIT_LOG;
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    audit.addAppender(lines);
    try {
      // The first request of a user must take the fast path, or Armeria writes the line.
      for (int i = 0, fastSignIns = 0; fastSignIns < 2; i++) {
        String name = "audited-" + protocol + "-" + i;
        User user = new User(name, User.digest(name), Map.of("t", Right.READ));
        change(new SetUser(user, SetUser.Part.NEW));
        AggregatedHttpRequest read = http(GET, ITEM, "", "authorization", "Bearer " + name);
        long served = paths.fastPath().served();
        var _ = paths.send(read);
        fastSignIns += paths.fastPath().served() > served ? 1 : 0;
        paths.assertServedAlike("old", read);
        String line = "signed-in user=" + name + " from=/127.0.0.1:";
        synchronized (lines) {
          assertEquals(
              1, lines.list.stream().filter(it -> it.getMessage().startsWith(line)).count());
        }
      }
    } finally {
      audit.detachAppender(lines);
    }
  }

  private static void change(CatalogChange change) {
    assertInstanceOf(
        Reply.Changed.class, secureAdmin.call(new Call.Change(change, 30_000_000_000L)));
  }
}
