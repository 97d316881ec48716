package dev.gamut.lab.verify.driver;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.contract.driver.Driver;
import dev.gamut.lab.faults.client.GrpcStubs;
import dev.gamut.lab.faults.client.Login;
import dev.gamut.model.Member;
import dev.gamut.simulation.contract.JavaDriver;
import dev.gamut.world.Credentials;
import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates the drivers for a running cluster, and owns their connections.
///
/// An HTTP or gRPC driver sends every request to its node. The Java client and the command line
/// route requests themselves, and prefer the site of their node.
public final class Drivers implements AutoCloseable {
  /// The names of the interfaces.
  public static final List<String> INTERFACES = List.of("java", "http", "grpc", "cli");

  private final @Nullable Credentials credentials;
  private final @Nullable Login login;
  private final Duration deadline;
  private final HttpClient http;
  private final GrpcStubs grpc;
  private final List<Gamut> clients = new ArrayList<>();

  /// @param credentials null for a cluster without TLS
  /// @param deadline the time limit of each request
  public Drivers(@Nullable Credentials credentials, Duration deadline) throws IOException {
    this.credentials = credentials;
    this.deadline = deadline;
    login = credentials == null ? null : Login.of(credentials);
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    http = (login == null ? builder : builder.sslContext(login.tls())).build();
    grpc = new GrpcStubs(login);
  }

  /// Returns a driver for each combination of a node and one of the [#INTERFACES].
  public List<Driver> open(List<Member> members, List<String> interfaces) {
    return members.stream()
        .flatMap(member -> interfaces.stream().map(name -> open(member, name)))
        .toList();
  }

  private Driver open(Member member, String name) {
    String node = member.id().toString();
    String url = (login == null ? "http://" : "https://") + member.httpAddress();
    String token = login == null ? "" : login.token();
    return switch (name) {
      case "java" -> new JavaDriver("java@" + node, node, connect(member), deadline);
      case "http" -> new HttpDriver(node, () -> new HttpExchange(http, url, token, deadline));
      case "grpc" -> new GrpcDriver(node, () -> new GrpcExchange(grpc, url, deadline));
      case "cli" -> new CliDriver(node, arguments(member));
      default -> throw new IllegalArgumentException("unknown interface " + name);
    };
  }

  private Gamut connect(Member member) {
    ClientOptions options =
        ClientOptions.of(member.address()).withDeadline(deadline).withLoopNotices(false);
    if (!member.site().isEmpty()) {
      options = options.inSite(member.site());
    }
    if (login != null) {
      options =
          login.token().isEmpty()
              ? options.withCredentials(login.directory())
              : options.withCredentials(login.directory(), login.token());
    }
    clients.add(Gamut.connect(options));
    return clients.getLast();
  }

  private List<String> arguments(Member member) {
    List<String> arguments = new ArrayList<>();
    arguments.add("--server=" + member.address());
    arguments.add("--timeout=" + deadline.toMillis() / 1e3);
    if (!member.site().isEmpty()) {
      arguments.add("--site=" + member.site());
    }
    // The option would make the directory's token override GAMUT_TOKEN.
    if (credentials != null
        && (credentials.token().isEmpty()
            || !credentials.folder().equals(System.getenv("GAMUT_CREDENTIALS")))) {
      arguments.add("--credentials=" + credentials.folder());
    }
    return arguments;
  }

  @Override
  public void close() {
    clients.forEach(Gamut::close);
    http.shutdownNow();
    grpc.close();
  }
}
