package dev.gamut.commands.faults.client;

import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.ClientFactoryBuilder;
import com.linecorp.armeria.client.grpc.GrpcClientBuilder;
import com.linecorp.armeria.client.grpc.GrpcClients;
import dev.gamut.api.v1.GamutGrpc.GamutBlockingStub;
import dev.gamut.io.Credentials;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The gRPC connections of one user. Thread-safe.
public final class GrpcStubs implements AutoCloseable {
  private final @Nullable FaultTestCredentials login;
  private final ClientFactory connections;
  private final Map<String, GamutBlockingStub> stubs = new ConcurrentHashMap<>();

  /// @param login null for a cluster without TLS
  public GrpcStubs(@Nullable FaultTestCredentials login) {
    this.login = login;
    ClientFactoryBuilder builder = ClientFactory.builder().workerGroup(1);
    if (login != null) {
      builder.tlsCustomizer(
          tls ->
              tls.trustManager(login.directory().resolve(Credentials.AUTHORITIES).toFile())
                  .keyManager(login.certificate()));
    }
    connections = builder.build();
  }

  /// Returns the key of a header or trailer.
  public static Metadata.Key<String> metadata(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /// Returns a stub for the node at a URL. Its deadline starts now.
  public GamutBlockingStub to(String url, Duration deadline) {
    return stubs
        .computeIfAbsent(url, this::connect)
        .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }

  private GamutBlockingStub connect(String url) {
    GrpcClientBuilder builder =
        GrpcClients.builder(url + "/").factory(connections).responseTimeoutMillis(0);
    if (login != null && !login.token().isEmpty()) {
      builder.addHeader("authorization", "Bearer " + login.token());
    }
    return builder.build(GamutBlockingStub.class);
  }

  @Override
  public void close() {
    connections.close();
  }
}
