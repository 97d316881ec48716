package dev.gamut.server.discovery;

import dev.gamut.base.LogLine;
import dev.gamut.iosystem.loop.FatalHandler;
import dev.gamut.iosystem.network.UninitializedPort;
import dev.gamut.iosystem.network.UninitializedPort.Probe;
import dev.gamut.iosystem.network.UninitializedPort.State;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.server.ProbePort;
import dev.gamut.server.config.ConfigException;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.NodeOptions;
import dev.gamut.server.config.TlsConfig;
import dev.gamut.wire.frame.Hello;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the identity of a node with an empty data directory, by polling its seeds.
///
///     a seed is a member     recover the id of this address, or join ([ClusterJoinAttempt])
///     all seeds are empty    create a cluster with them ([ClusterBootstrapDecision])
///     otherwise              wait, and log why
///
/// The result is stored as `node.json` in the data directory, and the node then runs like one with
/// a configuration file. The catalog is read linearizably. Without a quorum, a member's copy
/// suffices to recover an id that [AddressClaims] confirms.
///
/// See `docs/internals/decisions/0064-identity-by-name.md`.
public final class Discovery {
  private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration LOG_PAUSE_MIN = Duration.ofSeconds(5);
  private static final Duration LOG_PAUSE_MAX = Duration.ofMinutes(1);

  /// Members on the same host redial at least once per second.
  private static final Duration LOCAL_QUIET = Duration.ofSeconds(2);

  private final boolean isNewCluster;
  private final NodeConfig settings;
  private final NodeOptions options;
  private final String self;
  private final List<String> seeds;
  private final @Nullable TlsEndpoint tls;
  private final ClusterBootstrapDecision founding;
  private final AddressClaims claims = new AddressClaims();
  private String loggedReason = "";
  private long loggedNanos = System.nanoTime() - LOG_PAUSE_MAX.toNanos();

  /// @param settings the configuration with placeholders for the identity
  /// @param isNewCluster whether the operator has stated that the cluster is new
  /// @param wasRemoved whether the data directory has belonged to a node that was removed
  public Discovery(
      NodeConfig settings, NodeOptions options, boolean isNewCluster, boolean wasRemoved)
      throws IOException {
    this.settings = settings;
    this.options = options;
    this.isNewCluster = isNewCluster;
    seeds = List.copyOf(options.seeds());
    self = settings.self().frameAddress();
    TlsConfig files = settings.tls();
    tls =
        files == null ? null : TlsEndpoint.ofUnidentifiedNode(files.folder(), files.acceptPlain());
    founding =
        new ClusterBootstrapDecision(
            self, settings.self().httpPort(), seeds, isNewCluster, wasRemoved);
  }

  /// Returns the identity of the only node of a new cluster.
  ///
  /// @throws ConfigException if a member of an existing cluster dials this address first
  private DiscoveryResult ofSingleNode(FatalHandler fatal)
      throws IOException, InterruptedException {
    if (!isNewCluster) {
      listenForMembers(fatal);
    }
    MemberAddress only = settings.self();
    return new DiscoveryResult(
        DiscoveryResult.Kind.CREATED, DiscoveryResult.randomClusterId(), only.id(), List.of(only));
  }

  private void listenForMembers(FatalHandler fatal) throws IOException, InterruptedException {
    boolean isLocal = List.of("localhost", "127.0.0.1").contains(settings.self().host());
    Duration wait = isLocal ? LOCAL_QUIET : Duration.ofNanos(ClusterBootstrapDecision.QUIET_NANOS);
    LOG.info(
        LogLine.of(
            "listens-for-cluster",
            "seconds",
            wait.toSeconds(),
            "help",
            "to create a new cluster without waiting, run gamut serve --new-cluster"));
    try (var _ = openPort(fatal)) {
      Thread.sleep(wait);
    }
    if (!claims.isEmpty()) {
      throw new ConfigException(
          "the data directory is empty, but a running cluster has a member at "
              + self
              + ": replace --single-node with --host and --seeds to recover that member, or add"
              + " --new-cluster to create another cluster");
    }
  }

  private UninitializedPort openPort(FatalHandler fatal) throws IOException {
    return new UninitializedPort(
        settings.listenAddress(settings.self().framePort()), tls, this::called, fatal);
  }

  /// Blocks until the identity is known. The node's ports are open until then.
  public DiscoveryResult run(FatalHandler fatal) throws IOException {
    try {
      return options.isSingleNode() ? ofSingleNode(fatal) : fromSeeds(fatal);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while looking for the cluster");
    }
  }

  private DiscoveryResult fromSeeds(FatalHandler fatal) throws IOException, InterruptedException {
    try (var _ = ProbePort.open(settings, "discovering");
        var port = openPort(fatal)) {
      DiscoveryResult found = poll(port);
      while (found == null) {
        Thread.sleep(POLL);
        found = poll(port);
      }
      return found;
    }
  }

  private String called(Hello hello) {
    claims.called(hello);
    return founding.called(hello);
  }

  private @Nullable DiscoveryResult poll(UninitializedPort port) throws ConfigException {
    Map<String, CompletableFuture<Probe>> pending = new TreeMap<>();
    seeds.forEach(seed -> pending.put(seed, port.probe(seed)));
    CompletableFuture<Probe> ownAddress = pending.computeIfAbsent(self, port::probe);
    Map<String, Probe> probes = new TreeMap<>();
    pending.forEach((address, probe) -> probes.put(address, probe.join()));
    State atOwnAddress = ownAddress.join().state();
    if (atOwnAddress == State.MEMBER || atOwnAddress == State.UNINITIALIZED) {
      logWaiting(
          "another node is running at " + self + ": " + ownAddress.join().text(),
          "give each node its own --host or --port, or wait for a stale DNS record to expire");
      return null;
    }
    DiscoveryResult created = founding.decide(probes, System.nanoTime());
    if (created != null) {
      return created;
    }
    List<String> members =
        probes.entrySet().stream()
            .filter(probe -> probe.getValue().state() == State.MEMBER)
            .map(Map.Entry::getKey)
            .toList();
    if (members.isEmpty()) {
      logWaiting(describe(probes), founding.help());
      return null;
    }
    try (ClusterJoinAttempt joining =
        new ClusterJoinAttempt(settings.self(), options, members, tls, claims)) {
      return joining.attempt();
    } catch (ClusterJoinAttempt.NotYetException e) {
      logWaiting(String.valueOf(e.getMessage()), e.help().orElseGet(founding::help));
      return null;
    }
  }

  private String describe(Map<String, Probe> probes) {
    String obstacles =
        seeds.stream()
            .filter(seed -> !founding.isReady(seed, probes))
            .map(seed -> seed + ": " + Objects.requireNonNull(probes.get(seed)).text())
            .collect(Collectors.joining("; "));
    return obstacles.isEmpty() ? "all seeds are empty, and are creating a cluster" : obstacles;
  }

  private void logWaiting(String reason, String help) {
    Duration pause = reason.equals(loggedReason) ? LOG_PAUSE_MAX : LOG_PAUSE_MIN;
    if (System.nanoTime() - loggedNanos >= pause.toNanos()) {
      loggedNanos = System.nanoTime();
      loggedReason = reason;
      LOG.info(LogLine.of("discovery-waiting", "reason", reason, "help", help));
    }
  }
}
