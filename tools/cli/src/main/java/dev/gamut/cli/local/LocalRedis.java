package dev.gamut.cli.local;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.gateway.redis.RedisConfig;
import dev.gamut.io.Credentials;
import dev.gamut.server.config.NodeConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The ports for Redis clients of a local cluster: from the tenth behind the first node's on.
///
/// @param firstPort as it was said; null for the usual ones
/// @param databases as they were said; empty for those that the nodes have
record LocalRedis(@Nullable Integer firstPort, List<String> databases) {
  private static final int OFFSET = 10;
  private static final int PORT_MAX = 65_535;

  /// Gives each of some nodes that do not run a port, or leaves it the one that it has.
  Map<NodeId, RedisConfig> plan(LocalCluster cluster, List<LocalNode> starting) throws IOException {
    Set<Integer> taken = new HashSet<>();
    cluster
        .file()
        .members()
        .forEach(each -> taken.addAll(List.of(each.framePort(), each.httpPort())));
    Set<Integer> ofMembers = Set.copyOf(taken);
    List<String> tables = databases;
    for (LocalNode node : cluster.nodes()) {
      RedisConfig known = of(node);
      if (known != null) {
        tables = tables.isEmpty() ? known.databases() : tables;
        if (firstPort == null || !starting.contains(node)) {
          taken.add(known.port());
        }
      }
    }
    Map<NodeId, RedisConfig> plan = new HashMap<>();
    int next =
        firstPort == null ? cluster.file().members().getFirst().framePort() + OFFSET : firstPort;
    for (LocalNode node : starting) {
      RedisConfig known = firstPort == null ? of(node) : null;
      boolean keeps =
          known != null && !ofMembers.contains(known.port()) && Ports.isFree(known.port());
      while (next <= PORT_MAX && (taken.contains(next) || !Ports.isFree(next))) {
        next++;
      }
      int port = known != null && keeps ? known.port() : next;
      taken.add(port);
      if (port <= PORT_MAX) {
        plan.put(
            node.member().id(),
            new RedisConfig(port, tables.isEmpty() ? RedisConfig.DATABASES : tables));
      }
    }
    return plan;
  }

  /// Returns a warning if these settings remove tables from the Redis databases of a cluster.
  List<String> warnings(LocalCluster cluster) throws IOException {
    RedisConfig known = databases.isEmpty() ? null : of(cluster.nodes().getFirst());
    List<String> dropped = new ArrayList<>(known == null ? List.of() : known.databases());
    dropped.removeAll(databases);
    return dropped.isEmpty()
        ? List.of()
        : List.of(
            "with these --redis-databases, Redis clients no longer see "
                + String.join(", ", dropped));
  }

  static boolean isOffered(List<LocalNode> nodes) throws IOException {
    for (LocalNode node : nodes) {
      if (of(node) != null) {
        return true;
      }
    }
    return false;
  }

  /// As its `node.json` says; null for none.
  static @Nullable RedisConfig of(LocalNode node) throws IOException {
    return Files.exists(node.config()) ? NodeConfigFile.read(node.config()).redis() : null;
  }

  /// Tells how to connect, and adds the ports to the fields of an answer.
  String describe(LocalCluster cluster, Map<String, Object> fields) throws IOException {
    Map<String, Object> ports = new LinkedHashMap<>();
    List<String> outdated = new ArrayList<>();
    RedisConfig first = null;
    for (LocalNode node : cluster.nodes()) {
      RedisConfig config = of(node);
      if (config != null) {
        ports.put(node.name(), config.port());
        first = first == null ? config : first;
      }
      if (config == null || !(databases.isEmpty() || databases.equals(config.databases()))) {
        outdated.add(node.name());
      }
    }
    fields.put("redisPorts", ports);
    String again =
        outdated.isEmpty()
            ? unusedPort(ports.values())
            : "\n"
                + String.join(", ", outdated)
                + ": still running with the previous Redis settings. Run `gamut local down`, then"
                + " run this command again.";
    if (first == null) {
      return again;
    }
    Credentials own = cluster.credentials();
    String secure =
        own == null
            ? ""
            : " --tls --cacert "
                + Path.of(own.folder(), Credentials.AUTHORITIES)
                + " --user NAME --pass TOKEN";
    return Text.format(
        "\nRedis clients: redis-cli -p %d%s   (ports %s; database 0 is the table %s)%s",
        first.port(),
        secure,
        ports.values().stream().map(String::valueOf).collect(Collectors.joining(", ")),
        first.databases().getFirst(),
        again);
  }

  /// Says why no node has the port that was asked for; empty if one has.
  private String unusedPort(Collection<Object> ports) {
    if (firstPort == null || ports.contains(firstPort)) {
      return "";
    }
    return Text.format(
        "\nNo node listens on port %d: it is in use, or the nodes were already running and"
            + " keep their ports until `gamut local down`.",
        firstPort);
  }
}
