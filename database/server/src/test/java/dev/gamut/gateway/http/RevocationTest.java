package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.api.v1.ScanRequest;
import dev.gamut.api.v1.WatchChangesRequest;
import dev.gamut.client.Changes;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.HeldLock;
import dev.gamut.client.Table;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.RequestMemoryLimiter;
import dev.gamut.gateway.http.RealGateway.Sent;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Right;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.server.config.TlsConfig;
import dev.gamut.testing.TestCertificates;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.SetUser;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Calls that are in progress when their user loses access.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class RevocationTest {
  private static final Map<String, Right> RIGHTS = Map.of(User.ALL_TABLES, Right.WRITE);
  private static final AtomicInteger NAMES = new AtomicInteger();

  @TempDir private static Path folder;
  private static TestCertificates authority;
  private static RealGateway gateway;
  private static Gamut admin;
  private static ManagedChannel channel;

  /// The name of this test's user and table, and the user's first token.
  private final String name = "t" + NAMES.incrementAndGet();

  private Table table;

  enum Loss {
    TOKEN_REPLACED,
    USER_DELETED,
    USER_RECREATED,
    PRIVILEGE_REVOKED;

    boolean keepsToken() {
      return this == PRIVILEGE_REVOKED;
    }
  }

  @BeforeAll
  static void start() throws IOException {
    authority = new TestCertificates(folder.resolve("certificates"));
    Path trusted = authority.none().resolve("ca.crt");
    gateway =
        RealGateway.start(folder.resolve("data"), new TlsConfig(authority.node(1), false))
            .encrypted(trusted);
    admin = Gamut.connect(options().withCredentials(authority.administrator()));
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port())
            .sslContext(GrpcSslContexts.forClient().trustManager(trusted.toFile()).build())
            .build();
  }

  @AfterAll
  static void stop() throws IOException {
    channel.shutdownNow();
    admin.close();
    gateway.close();
  }

  @BeforeEach
  void createUserAndTable() {
    table =
        admin.createTable(
            TableSpec.consensus(name).withPartitions(1).withChanges(Duration.ofDays(1)));
    table.put("before", "1");
    change(new SetUser(new User(name, User.digest(name), RIGHTS), SetUser.Part.NEW));
  }

  private static int port() {
    return URI.create(gateway.root()).getPort();
  }

  private static ClientOptions options() {
    return ClientOptions.of(gateway.node().config().self().frameAddress())
        .withDeadline(Duration.ofSeconds(30));
  }

  private static void change(CatalogChange change) {
    assertInstanceOf(Reply.Changed.class, admin.call(new Call.Change(change, 30_000_000_000L)));
  }

  private void inflict(Loss loss) {
    User successor = new User(name, User.digest("new " + name), RIGHTS);
    switch (loss) {
      case TOKEN_REPLACED -> change(new SetUser(successor, SetUser.Part.TOKEN_AND_RIGHTS));
      case USER_DELETED -> change(new CatalogChange.RemoveUser(name));
      case USER_RECREATED -> {
        change(new CatalogChange.RemoveUser(name));
        change(new SetUser(successor, SetUser.Part.NEW));
      }
      case PRIVILEGE_REVOKED -> admin.revoke(name, Right.READ, User.ALL_TABLES);
    }
  }

  private Map<String, String> token() {
    return Map.of("authorization", "Bearer " + name);
  }

  private GamutGrpc.GamutBlockingStub grpc() {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + name);
    return GamutGrpc.newBlockingStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /// Returns the lines of an event stream that has delivered the first change.
  private Iterator<String> openEventStream() throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create(gateway.root() + "/v1/tables/" + name + "/changes?from=start"))
            .header("authorization", "Bearer " + name)
            .header("accept", "text/event-stream")
            .build();
    Iterator<String> lines =
        gateway.client().send(request, BodyHandlers.ofLines()).body().iterator();
    while (!lines.next().contains("\"before\"")) {
      assertTrue(lines.hasNext());
    }
    return lines;
  }

  @ParameterizedTest
  @EnumSource(Loss.class)
  void changeStreamsEndWithoutDeliveringALaterWrite(Loss loss) throws Exception {
    Iterator<String> events = openEventStream();
    var watch =
        grpc()
            .watchChanges(WatchChangesRequest.newBuilder().setTable(name).setFrom("start").build());
    assertEquals(1, watch.next().getChangesCount());
    assertTrue(watch.next().getCaughtUp());
    try (Gamut user = Gamut.connect(options().withCredentials(authority.none(), name));
        Changes changes = user.table(name).changes(ChangePosition.START)) {
      assertEquals("before", changes.next().keyText());

      inflict(loss);
      table.put("later", "2");

      assertThrows(GamutException.ForbiddenException.class, changes::next);
    }
    String last = "";
    while (events.hasNext()) {
      String line = events.next();
      assertFalse(line.contains("later"), line);
      last = line.isEmpty() ? last : line;
    }
    assertTrue(last.contains(loss.keepsToken() ? "\"forbidden\"" : "\"code\":"), last);
    Status.Code ended =
        assertThrows(StatusRuntimeException.class, watch::next).getStatus().getCode();
    assertTrue(
        ended == Status.Code.PERMISSION_DENIED
            || (!loss.keepsToken() && ended == Status.Code.UNAUTHENTICATED),
        ended.name());
  }

  @Test
  void aConnectedClientUsesTheTokenThatHasReplacedARejectedOne(@TempDir Path saved)
      throws IOException {
    Files.copy(authority.none().resolve("ca.crt"), saved.resolve("ca.crt"));
    Files.writeString(saved.resolve("token"), name);
    try (Gamut user = Gamut.connect(options().withCredentials(saved))) {
      Table own = user.table(name);
      assertTrue(own.put("k", "1").isApplied());
      inflict(Loss.TOKEN_REPLACED);
      assertThrows(GamutException.ForbiddenException.class, () -> own.put("k", "2"));
      Files.writeString(saved.resolve("token"), "new " + name);
      // The files are read in the background, so the retries of one call may end too early.
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(5);
      while (own.async().put("k", "3").handle((_, failure) -> failure != null).join()) {
        assertTrue(System.nanoTime() - deadline < 0, "the new token is not used");
      }
    }
  }

  @Test
  void anIdleEventStreamEndsAndOthersContinue() throws Exception {
    Iterator<String> events = openEventStream();
    change(new SetUser(new User("other", User.digest("other"), RIGHTS), SetUser.Part.NEW));
    table.put("still", "1");
    while (!events.next().contains("\"still\"")) {
      assertTrue(events.hasNext());
    }
    inflict(Loss.TOKEN_REPLACED);
    StringBuilder rest = new StringBuilder();
    events.forEachRemaining(rest::append);
    assertTrue(rest.toString().contains("\"code\":\"unauthenticated\""), rest.toString());
  }

  @Test
  void aLongPollIsRejected() throws Exception {
    String path = "/v1/tables/" + name + "/changes?waitMillis=50000";
    awaitRequestBytes(0, 0);
    CompletableFuture<HttpResponse<String>> poll =
        gateway.sendSoon(new Sent("get", path, token(), ""));
    awaitRequestBytes(1, Long.MAX_VALUE);
    inflict(Loss.TOKEN_REPLACED);
    table.put("later", "2");
    assertEquals(401, poll.get().statusCode(), poll.get().body());
  }

  /// The gateway reserves memory for a request once it has authenticated it.
  private static void awaitRequestBytes(long least, long most) {
    RequestMemoryLimiter memory = gateway.node().gatewayMemory();
    while (memory.bytes() < least || memory.bytes() > most) {
      assertFalse(Thread.currentThread().isInterrupted(), memory.bytes() + " bytes are reserved");
      LockSupport.parkNanos(1_000_000);
    }
  }

  @Test
  void aWriteWhoseBodyArrivesLaterIsRejected() throws Exception {
    awaitRequestBytes(0, 0);
    try (Socket socket =
        gateway.client().sslContext().getSocketFactory().createSocket("127.0.0.1", port())) {
      String head =
          "PUT /v1/tables/"
              + name
              + "/items/late HTTP/1.1\r\nhost: localhost\r\ncontent-length: 1\r\n"
              + "authorization: Bearer "
              + name
              + "\r\n\r\n";
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      awaitRequestBytes(1, Long.MAX_VALUE);
      inflict(Loss.USER_RECREATED);
      socket.getOutputStream().write('1');
      var in = new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII);
      assertEquals("HTTP/1.1 401 Unauthorized", new BufferedReader(in).readLine());
    }
    assertTrue(table.get("late").text().isEmpty());
  }

  @Test
  void aScanEndsBeforeItsLastPage() {
    String value = "x".repeat(500_000);
    for (int i = 0; i < 40; i++) {
      table.put("k" + i, value);
    }
    var pages = grpc().scan(ScanRequest.newBuilder().setTable(name).build());
    assertTrue(pages.next().getRowsCount() > 0);
    inflict(Loss.TOKEN_REPLACED);
    StatusRuntimeException ended =
        assertThrows(StatusRuntimeException.class, () -> pages.forEachRemaining(_ -> {}));
    assertEquals(Status.Code.UNAUTHENTICATED, ended.getStatus().getCode());
  }

  @Test
  void aWaitForALockEndsAndLeavesTheQueue() throws Exception {
    try (HeldLock _ = admin.lock(name).acquire()) {
      String body = "{\"waitMillis\": 200000, \"leaseMillis\": 200000}";
      CompletableFuture<HttpResponse<String>> waiting =
          gateway.sendSoon(new Sent("post", "/v1/locks/" + name, token(), body));
      awaitWaiters(1);
      inflict(Loss.TOKEN_REPLACED);
      assertEquals(401, waiting.get().statusCode());
      awaitWaiters(0);
    }
  }

  private void awaitWaiters(int count) {
    while (admin.locks().stream()
        .noneMatch(lock -> lock.name().equals(name) && lock.waiting() == count)) {
      LockSupport.parkNanos(5_000_000);
    }
  }

  @Test
  void aHeldLockIsLost() throws Exception {
    try (Gamut user = Gamut.connect(options().withCredentials(authority.none(), name));
        HeldLock lock = user.lock(name).withLease(Duration.ofSeconds(2)).acquire()) {
      CompletableFuture<String> lost = new CompletableFuture<>();
      lock.onLost(lost::complete);
      inflict(Loss.TOKEN_REPLACED);
      assertFalse(lost.get().isEmpty());
      admin.lock(name).acquire().close();
    }
  }

  @Test
  void rejectionsCarryABearerChallenge() throws Exception {
    assertEquals("401 Bearer realm=\"gamut\"", challenge(Map.of()));
    assertEquals(
        "401 Bearer realm=\"gamut\", error=\"invalid_token\"",
        challenge(Map.of("authorization", "Bearer wrong")));
    assertEquals("403 Bearer realm=\"gamut\", error=\"insufficient_scope\"", challenge(token()));
  }

  private static String challenge(Map<String, String> headers) throws Exception {
    HttpResponse<String> response = gateway.send(new Sent("get", "/v1/users", headers, ""));
    return response.statusCode()
        + " "
        + response.headers().firstValue("www-authenticate").orElse("");
  }
}
