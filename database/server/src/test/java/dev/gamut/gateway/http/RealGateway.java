package dev.gamut.gateway.http;

import dev.gamut.base.NodeId;
import dev.gamut.gateway.AllowedOrigins;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.server.BootstrapFile;
import dev.gamut.server.DirectoryStorage;
import dev.gamut.server.ServerNode;
import dev.gamut.server.ServerNodeSetup;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.TlsConfig;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.testing.FreePorts;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// A node of its own with its HTTP port, of which a test sees the inside too.
record RealGateway(ServerNode node, HttpGateway http, String root, HttpClient client)
    implements AutoCloseable {
  static final String PAGE = "https://app.example.com";
  private static final AllowedOrigins PAGES = new AllowedOrigins(List.of(PAGE));
  private static final int MEBIBYTE = 1 << 20;
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  static RealGateway start(Path folder) throws IOException {
    return start(folder, null);
  }

  static RealGateway start(Path folder, @Nullable TlsConfig tls) throws IOException {
    return start(folder, tls, 1);
  }

  static RealGateway start(Path folder, @Nullable TlsConfig tls, int loops) throws IOException {
    MemberAddress member =
        new MemberAddress(new NodeId(1), "127.0.0.1", FreePorts.next(), FreePorts.next());
    NodeConfig config =
        new NodeConfig(
            7, member.id(), List.of(member), folder, loops, 128 * loops, null, PAGES, tls);
    BootstrapFile.allow(folder);
    ServerNode node =
        ServerNode.start(
            new ServerNodeSetup(
                config,
                RaftConfig.defaults(),
                ConsistencyCheckConfig.defaults(),
                new DirectoryStorage(config, journal(), MEBIBYTE),
                SiteLinkEmulation.NONE,
                (where, cause) -> {
                  throw new AssertionError(where, cause);
                }));
    HttpGateway http = HttpGateway.open(node);
    while (!node.mode().equals("serving")) {
      LockSupport.parkNanos(1_000_000);
    }
    return new RealGateway(node, http, "http://127.0.0.1:" + member.httpPort(), CLIENT);
  }

  /// The same for requests that are encrypted.
  RealGateway encrypted(Path authorities) throws SSLException {
    SslContextBuilder context =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .trustManager(authorities.toFile());
    HttpClient encrypting =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(((JdkSslContext) context.build()).context())
            .build();
    return new RealGateway(node, http, root.replace("http:", "https:"), encrypting);
  }

  private static JournalConfig journal() {
    return new JournalConfig(
        16 * MEBIBYTE,
        1,
        256L * MEBIBYTE,
        128L * MEBIBYTE,
        16 * MEBIBYTE,
        8 * MEBIBYTE,
        4096,
        5_000_000,
        500_000_000,
        false);
  }

  /// A request, with its path as it is sent.
  record Sent(String method, String path, Map<String, String> headers, String body) {}

  HttpResponse<String> send(Sent sent) throws IOException, InterruptedException {
    return client.send(request(sent), BodyHandlers.ofString());
  }

  CompletableFuture<HttpResponse<String>> sendSoon(Sent sent) {
    return client.sendAsync(request(sent), BodyHandlers.ofString());
  }

  private HttpRequest request(Sent sent) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(root + sent.path()))
            .method(
                sent.method().toUpperCase(Locale.ROOT),
                sent.body().isEmpty()
                    ? BodyPublishers.noBody()
                    : BodyPublishers.ofString(sent.body()));
    sent.headers().forEach(request::header);
    return request.build();
  }

  @Override
  public void close() throws IOException {
    http.close();
    node.close();
  }
}
