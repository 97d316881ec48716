package dev.gamut.cli;

import dev.gamut.admin.SuggestedCommandSuffix;
import dev.gamut.base.NameSuggestions;
import dev.gamut.cli.local.LocalCluster;
import dev.gamut.cli.local.LocalNode;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.io.Credentials;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.model.Member;
import dev.gamut.model.Priority;
import dev.gamut.wire.frame.Hello;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Which cluster a command speaks to, and for how long it tries.
public final class ConnectionOptions {
  private static final int PORT_MAX = 65_535;
  private static final long TIMEOUT_NANOS_DEFAULT = 10_000_000_000L;

  /// A node that was just started may need a moment; a wrong address is to be told soon.
  private static final long REFUSED_NANOS_MAX = 1_000_000_000L;

  @Mixin private DataOptions data = new DataOptions();

  @Option(
      names = "--server",
      paramLabel = "HOST:PORT",
      split = ",",
      description =
          "Addresses of one or more nodes. Default: the local cluster in the --data directory.")
  private List<String> servers = new ArrayList<>();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description =
          "Time limit for each request, including retries. Default: 10, plus 20 round trips"
              + " between distant nodes.")
  private @Nullable Double timeoutSeconds;

  @Option(
      names = "--priority",
      paramLabel = "interactive|batch|background",
      description =
          "Request priority. Overloaded nodes reject low-priority requests first. Default:"
              + " interactive.")
  private String priority = "interactive";

  @Option(
      names = "--site",
      paramLabel = "SITE",
      description =
          "The client's site, whose nodes are tried first. Default: the site with the lowest"
              + " latency.")
  private String site = "";

  @Option(
      names = "--credentials",
      paramLabel = "DIR",
      description =
          "Connect over TLS and authenticate with this directory, which contains ca.crt and"
              + " either a user's token or an administrator's tls.crt and tls.key. Default:"
              + " GAMUT_CREDENTIALS (with the token in GAMUT_TOKEN, if set), otherwise the"
              + " administrator of the local cluster.")
  private @Nullable Path credentials;

  private volatile LongSupplier distanceNanos = () -> 0;

  public ConnectionOptions() {}

  /// Creates the options of a command that chooses its own timeouts, sites and priorities.
  public ConnectionOptions(DataOptions data, List<String> servers, @Nullable Path credentials) {
    this.data = data;
    this.servers = servers;
    this.credentials = credentials;
  }

  /// Of a command that names the cluster in its own way.
  ///
  /// @param option by which its nodes were named
  /// @param credentials null for those of the environment, or none
  public ConnectionOptions(
      String option, List<String> servers, @Nullable Path credentials, double timeoutSeconds) {
    this.servers = servers;
    this.credentials = credentials;
    this.timeoutSeconds = timeoutSeconds;
    servers.forEach(server -> requireAddress(option, server));
  }

  public DataOptions data() {
    return data;
  }

  public boolean isLocal() {
    return servers.isEmpty();
  }

  /// The addresses that were given; none for the local cluster.
  public List<String> servers() {
    return servers;
  }

  /// Returns the options with which a suggested command reaches the same cluster.
  public String asArguments() {
    if (isLocal()) {
      return data.asArgument();
    }
    return SuggestedCommandSuffix.ofServers(String.join(",", servers))
        + (credentials == null
            ? ""
            : " --credentials " + SuggestedCommandSuffix.quoted(credentials.toString()));
  }

  public long timeoutNanos() {
    if (timeoutSeconds == null) {
      return TIMEOUT_NANOS_DEFAULT + distanceNanos.getAsLong();
    }
    if (!(timeoutSeconds > 0 && timeoutSeconds <= 300)) {
      throw CommandException.usage(
          "--timeout is " + timeoutSeconds + " seconds, but must be greater than 0 and at most 300",
          "Omit it to use the default of 10 seconds.");
    }
    return Duration.ofNanos((long) (timeoutSeconds * 1e9)).toNanos();
  }

  private Priority priority() {
    Priority named = Priority.named(priority);
    if (named == null) {
      throw CommandException.usage(
          "--priority is " + priority + ", but must be interactive, batch or background",
          "Omit it to use the default, interactive.");
    }
    return named;
  }

  private static void requireAddress(String option, String address) {
    int colon = address.lastIndexOf(':');
    String port = address.substring(colon + 1);
    boolean isPort = port.matches("[0-9]{1,5}") && Integer.parseInt(port) >= 1;
    if (colon < 1 || !isPort || Integer.parseInt(port) > PORT_MAX) {
      throw CommandException.usage(
          option + " is " + address + ", but must be HOST:PORT with a port from 1 to " + PORT_MAX,
          "The first node of a local cluster is 127.0.0.1:7400.");
    }
  }

  public TcpClient open() throws IOException {
    TcpClient client = openIn(site);
    distanceNanos = client::distanceNanos;
    return client;
  }

  /// Returns a connection as the backup, snapshot and import libraries use it, with the timeout of
  /// these options. Closing the result closes `client`.
  public ClusterClient calls(TcpClient client) {
    return client.asClusterClient(this::timeoutNanos, () -> calls(openIn("")));
  }

  /// A client that asks the nodes of a site first.
  public TcpClient openIn(String site) throws IOException {
    if (!servers.isEmpty()) {
      servers.forEach(server -> requireAddress("--server", server));
      ClientConfig config =
          ClientConfig.of(servers).withRefusedNanosMax(REFUSED_NANOS_MAX).withPriority(priority());
      return inSite(
          site,
          TcpClient.of(
              config.withSite(site), Hello.ANY_CLUSTER, SiteLinkEmulation.NONE, credentials(null)));
    }
    LocalCluster cluster = LocalCluster.open(data.directory());
    boolean running = false;
    for (LocalNode node : cluster.nodes()) {
      running |= node.state() != LocalNode.State.STOPPED;
    }
    if (!running) {
      throw CommandException.unavailable(
          "no node of the cluster in " + cluster.folder() + " is running",
          "Start it with `gamut local up`.");
    }
    return openTo(cluster, site);
  }

  /// A client of a local cluster, whether it runs or not.
  public TcpClient openTo(LocalCluster cluster) {
    return openTo(cluster, site);
  }

  private TcpClient openTo(LocalCluster cluster, String site) {
    if (!site.isEmpty()) {
      requireSite(site, cluster.file().sites());
    }
    return cluster.connect(priority(), site, credentials(cluster));
  }

  /// Who this command is, and whom it believes; null for connections that are not encrypted.
  public @Nullable Credentials credentials() throws IOException {
    return credentials(isLocal() ? LocalCluster.open(data.directory()) : null);
  }

  /// What is typed counts before the variables, and these before what a local cluster has. Beside
  /// variables that are for a secure cluster, plain local ones go on working.
  private @Nullable Credentials credentials(@Nullable LocalCluster cluster) {
    String token = variable("GAMUT_TOKEN");
    if (credentials != null) {
      Credentials typed = Credentials.in(credentials.toString());
      boolean saysWho =
          Files.exists(credentials.resolve(Credentials.TOKEN))
              || Files.exists(credentials.resolve(Credentials.CERTIFICATE));
      return saysWho || token.isEmpty() ? typed : typed.withToken(token);
    }
    Credentials own = cluster == null ? null : cluster.credentials();
    if (cluster != null && own == null) {
      return null;
    }
    String folder = variable("GAMUT_CREDENTIALS");
    Credentials chosen = folder.isEmpty() ? own : Credentials.in(folder);
    if (chosen == null && !token.isEmpty()) {
      throw CommandException.usage(
          "GAMUT_TOKEN is set, but tokens are sent only over TLS",
          "Set --credentials or GAMUT_CREDENTIALS to a directory that contains the cluster's"
              + " ca.crt.");
    }
    return chosen == null || token.isEmpty() ? chosen : chosen.withToken(token);
  }

  private static String variable(String name) {
    String value = System.getenv(name);
    return value == null ? "" : value.strip();
  }

  /// The same client, if there is such a site.
  private TcpClient inSite(String site, TcpClient client) {
    if (site.isEmpty()) {
      return client;
    }
    try {
      requireSite(
          site,
          client.catalog(timeoutNanos()).members().stream()
              .map(Member::site)
              .filter(name -> !name.isEmpty())
              .distinct()
              .toList());
      return client;
    } catch (InterruptedException e) {
      client.close();
      Thread.currentThread().interrupt();
      throw CommandException.unavailable("interrupted", "Try again.");
    } catch (RuntimeException e) {
      client.close();
      throw e;
    }
  }

  private static void requireSite(String site, List<String> sites) {
    if (!sites.contains(site)) {
      throw CommandException.refused(
          "--site: unknown site " + site + NameSuggestions.hint(site, sites),
          sites.isEmpty()
              ? "This cluster has no sites. Omit --site."
              : "Available sites: " + String.join(", ", sites) + ".");
    }
  }
}
