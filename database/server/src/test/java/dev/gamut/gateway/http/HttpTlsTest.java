package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.api.v1.ListTablesRequest;
import dev.gamut.api.v1.ListTablesResponse;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Right;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.server.config.TlsConfig;
import dev.gamut.testing.TestCertificates;
import dev.gamut.wire.CatalogChange;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class HttpTlsTest {
  @TempDir Path folder;
  private TestCertificates authority;
  private @Nullable RealGateway gateway;

  @BeforeEach
  void certify() throws IOException {
    authority = new TestCertificates(folder.resolve("certificates"));
  }

  @AfterEach
  void close() throws IOException {
    if (gateway != null) {
      gateway.close();
    }
  }

  private String start(boolean acceptPlain) throws IOException {
    TlsConfig tls = new TlsConfig(authority.node(1), acceptPlain);
    RealGateway started = RealGateway.start(folder.resolve("data"), tls);
    gateway = started;
    return started.root().replace("http:", "https:");
  }

  private static SslContextBuilder with(Path credentials, SslContextBuilder client) {
    File certificate = credentials.resolve("tls.crt").toFile();
    if (certificate.exists()) {
      client.keyManager(certificate, credentials.resolve("tls.key").toFile());
    }
    return client.trustManager(credentials.resolve("ca.crt").toFile());
  }

  private static HttpResponse<String> get(String address, Path credentials) throws Exception {
    JdkSslContext built =
        (JdkSslContext)
            with(credentials, SslContextBuilder.forClient().sslProvider(SslProvider.JDK)).build();
    try (HttpClient client = HttpClient.newBuilder().sslContext(built.context()).build()) {
      return client.send(
          HttpRequest.newBuilder(URI.create(address)).build(), BodyHandlers.ofString());
    }
  }

  @Test
  void requestsAreEncryptedAndTheAdministratorIsKnown() throws Exception {
    String root = start(false);
    HttpResponse<String> health = get(root + "/health", authority.none());
    assertEquals("{\"mode\":\"serving\"}", health.body());
    assertEquals(HttpClient.Version.HTTP_2, health.version());
    assertEquals(200, get(root + "/health?from=balancer", authority.none()).statusCode());
    assertEquals(401, get(root + "/v1/tables?from=/health", authority.none()).statusCode());
    assertEquals(401, get(root + "/v1/tables", authority.none()).statusCode());
    assertEquals(200, get(root + "/v1/tables", authority.administrator()).statusCode());
    assertEquals(401, get(root + "/v1/tables", authority.node(1)).statusCode());
    Path ended = authority.make("ended", Duration.ofDays(-1), "uri:gamut:admin");
    HttpResponse<String> refused = get(root + "/v1/tables", ended);
    assertEquals(401, refused.statusCode());
    assertTrue(refused.body().contains("the certificate of the caller expired at"), refused.body());
  }

  @Test
  @Timeout(60)
  void anEventStreamEndsWhenTheAuthorityOfItsCertificateIsRetired() throws Exception {
    TestCertificates retired = new TestCertificates(folder.resolve("retired"));
    Path stolen = retired.administrator();
    Path current = authority.none().resolve("ca.crt");
    Files.copy(current, stolen.resolve("ca.crt"), StandardCopyOption.REPLACE_EXISTING);
    Path node = authority.node(1);
    retired.addTo(node);
    RealGateway started = RealGateway.start(folder.resolve("data"), new TlsConfig(node, false));
    gateway = started;
    String address = started.node().config().self().frameAddress();
    try (Gamut gamut =
        Gamut.connect(ClientOptions.of(address).withCredentials(authority.administrator()))) {
      gamut.createTable(TableSpec.consensus("t").withPartitions(1).withChanges(Duration.ofDays(1)));
    }
    JdkSslContext tls =
        (JdkSslContext)
            with(stolen, SslContextBuilder.forClient().sslProvider(SslProvider.JDK)).build();
    URI changes = URI.create(started.root().replace("http:", "https:") + "/v1/tables/t/changes");
    try (HttpClient client = HttpClient.newBuilder().sslContext(tls.context()).build()) {
      var stream =
          client.send(
              HttpRequest.newBuilder(changes).header("accept", "text/event-stream").build(),
              BodyHandlers.ofLines());
      assertEquals(200, stream.statusCode());
      Files.copy(current, node.resolve("ca.crt"), StandardCopyOption.REPLACE_EXISTING);
      assertTrue(stream.body().toList().toString().contains("\"code\":\"unauthenticated\""));
    }
  }

  /// Browsers ask before, and show no token then.
  @Test
  void aWebPageThatIsAllowedMayAskWhatItMaySend() throws Exception {
    start(false);
    RealGateway encrypted =
        Objects.requireNonNull(gateway).encrypted(authority.none().resolve("ca.crt"));
    HttpResponse<String> answer =
        encrypted.send(
            new RealGateway.Sent(
                "options",
                "/v1/tables",
                Map.of("origin", RealGateway.PAGE, "access-control-request-method", "GET"),
                ""));
    assertEquals(200, answer.statusCode(), answer.body());
    String origin = answer.headers().firstValue("access-control-allow-origin").orElse("");
    assertEquals(RealGateway.PAGE, origin);
  }

  @Test
  void metricsSayHowLongTheCertificateIsGood() throws Exception {
    String page = get(start(false) + "/metrics", authority.administrator()).body();
    Matcher found =
        Pattern.compile("\\ngamut_certificate_remaining_seconds ([0-9]\\S*)").matcher(page);
    assertTrue(found.find(), page);
    assertEquals(3650, Double.parseDouble(found.group(1)) / 86_400, 0.1);
  }

  @Test
  void aPlainRequestIsToldToUseHttps() throws Exception {
    String root = start(false).replace("https:", "http:");
    HttpResponse<String> answer = get(root + "/v1/tables", authority.none());
    assertEquals(400, answer.statusCode());
    assertTrue(answer.body().contains("https:// instead of http://"), answer.body());
    assertEquals(400, get(root + "/health", authority.none()).statusCode());
  }

  @Test
  void whileAClusterChangesOverBothAreServed() throws Exception {
    String root = start(true);
    assertEquals(200, get(root + "/v1/tables", authority.none()).statusCode());
    assertEquals(
        200, get(root.replace("https:", "http:") + "/v1/tables", authority.none()).statusCode());
  }

  @Test
  void aClientOfAnotherAuthorityDoesNotBelieveTheNode() throws Exception {
    String root = start(false);
    Path other = new TestCertificates(folder.resolve("other")).none();
    assertThrows(SSLHandshakeException.class, () -> get(root + "/health", other));
  }

  @Test
  void callsOfGrpcGoOverTheSamePort() throws Exception {
    int port = URI.create(start(false)).getPort();
    assertEquals(0, tables(port, authority.administrator()).getTablesCount());
    StatusRuntimeException refused =
        assertThrows(StatusRuntimeException.class, () -> tables(port, authority.none()));
    assertEquals(Status.Code.UNAUTHENTICATED, refused.getStatus().getCode());
  }

  private static ListTablesResponse tables(int port, Path credentials) throws IOException {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .sslContext(with(credentials, GrpcSslContexts.forClient()).build())
            .build();
    try {
      return GamutGrpc.newBlockingStub(channel).listTables(ListTablesRequest.getDefaultInstance());
    } finally {
      channel.shutdownNow();
    }
  }

  /// Until then the user's own view of the table has other partitions, by which nothing is routed.
  @Test
  void aUserSeesWhereATableIsDividedAndReadsItOnceItHasTheRight() throws Exception {
    start(false);
    RealGateway encrypted =
        Objects.requireNonNull(gateway).encrypted(authority.none().resolve("ca.crt"));
    String address = encrypted.node().config().self().frameAddress();
    ClientOptions options = ClientOptions.of(address).withCredentials(authority.administrator());
    try (Gamut gamut = Gamut.connect(options)) {
      User ann = new User("ann", User.digest("t"), Map.of());
      CatalogChange added = new CatalogChange.SetUser(ann, CatalogChange.SetUser.Part.NEW);
      assertInstanceOf(Reply.Changed.class, gamut.call(new Call.Change(added, 10_000_000_000L)));
      TableSpec people = TableSpec.consensus("people").byRange("bob@b", "eve@e").withReplicas(1);
      Table table = gamut.createTable(people);
      table.put("ann@a", "1");
      table.put("zoe@z", "2");

      assertEquals(403, asAnn(encrypted, "/items/zoe@z").statusCode());
      String hidden = asAnn(encrypted, "").body();
      assertTrue(!hidden.contains("bob") && hidden.contains("hidden-0001"), hidden);

      gamut.grant("ann", Right.READ, "people");
      assertEquals("2", asAnn(encrypted, "/items/zoe@z").body());
      String items = asAnn(encrypted, "/items").body();
      assertTrue(items.contains("ann@a") && items.contains("zoe@z"), items);
      assertTrue(asAnn(encrypted, "").body().contains("bob@b"));

      gamut.revoke("ann", Right.READ, "people");
      assertEquals(403, asAnn(encrypted, "/items/zoe@z").statusCode());
    }
  }

  private static HttpResponse<String> asAnn(RealGateway gateway, String path) throws Exception {
    Map<String, String> token = Map.of("authorization", "Bearer t");
    return gateway.send(new RealGateway.Sent("get", "/v1/tables/people" + path, token, ""));
  }
}
