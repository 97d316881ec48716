package dev.gamut.commands.verify.driver;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.commands.faults.client.FaultTestCredentials;
import dev.gamut.commands.faults.client.GrpcStubs;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.io.Credentials;
import dev.gamut.model.Member;
import dev.gamut.simulation.contract.JavaDriver;
import dev.gamut.simulation.contract.PublicApiDriver;
import dev.gamut.simulation.contract.SiteConfinedWriteIds;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Creates the drivers for a running cluster, and owns their connections.
///
/// An HTTP or gRPC driver sends every request to its node. The Java client and the command line
/// route requests themselves, and prefer the site of their node.
public final class ContractDriverFactory implements AutoCloseable {
  /// The names of the interfaces.
  public static final List<String> INTERFACES = List.of("java", "http", "grpc", "cli");

  private final @Nullable Credentials credentials;
  private final @Nullable FaultTestCredentials login;
  private final Duration deadline;
  private final HttpClient http;
  private final GrpcStubs grpc;
  private final @Nullable Path backups;
  private final Map<Member, Gamut> clients = new HashMap<>();
  private final SiteConfinedWriteIds tokens = new SiteConfinedWriteIds();
  private @Nullable ContractDriverFactory user;

  /// @param credentials null for a cluster without TLS
  /// @param deadline the time limit of each request
  /// @param backups the directory for backups, or null to run neither backups nor SQL
  public ContractDriverFactory(
      @Nullable Credentials credentials, Duration deadline, @Nullable Path backups)
      throws IOException {
    this.backups = backups;
    this.credentials = credentials;
    this.deadline = deadline;
    login = credentials == null ? null : FaultTestCredentials.of(credentials);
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
      case "java" ->
          new PublicApiDriver(
              new JavaDriver(
                  "java@" + node, node, clients.computeIfAbsent(member, this::connect), deadline));
      case "http" ->
          new HttpDriver(node, tokens, () -> new HttpExchange(http, url, token, deadline));
      case "grpc" -> new GrpcDriver(node, tokens, () -> new GrpcExchange(grpc, url, deadline));
      case "cli" -> new CliDriver(open(member, "java"), arguments(member), backups);
      default -> throw new IllegalArgumentException("unknown interface " + name);
    };
  }

  /// Replaces a user of a secure cluster, and saves its credentials in a new directory.
  public Credentials createUser(Member node, String name, Path directory, String... privileges)
      throws IOException {
    var _ = CliRun.of(List.of("user", "drop", name), arguments(node));
    List<String> create = new ArrayList<>(List.of("user", "create", name, "--save=" + directory));
    create.addAll(List.of(privileges));
    CliRun run = CliRun.of(create, arguments(node));
    if (run.status() != ContractStatus.OK) {
      throw new IOException("cannot create user " + name + ": " + run.error());
    }
    return Credentials.in(directory.toString());
  }

  /// Creates [Request#USER] in a secure cluster, and returns its driver for each node.
  public List<Driver> openAsUser(List<Member> members, Path directory) throws IOException {
    ContractDriverFactory own =
        new ContractDriverFactory(
            createUser(members.getFirst(), Request.USER, directory), deadline, null);
    user = own;
    return members.stream()
        .<Driver>map(member -> new UserDriver(own.open(List.of(member), INTERFACES)))
        .toList();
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
    return Gamut.connect(options);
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
    if (user != null) {
      user.close();
    }
    clients.values().forEach(Gamut::close);
    http.shutdownNow();
    grpc.close();
  }
}
