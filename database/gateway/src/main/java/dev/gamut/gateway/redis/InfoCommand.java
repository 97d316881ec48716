package dev.gamut.gateway.redis;

import dev.gamut.base.Release;
import dev.gamut.base.Text;
import dev.gamut.model.Table;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.Resp;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// One execution of `INFO [section ...]`.
final class InfoCommand {
  private static final Set<String> ALL_SECTIONS = Set.of("default", "all", "everything");

  private final RedisNode node;
  private final RedisSession session;
  private final List<String> wanted;
  private final Consumer<Resp> done;
  private final Map<Integer, String> keyspace = new TreeMap<>();

  /// The estimates that are outstanding, plus one until all have been requested.
  private int pending = 1;

  InfoCommand(RedisNode node, RedisSession session, RedisArguments in, Consumer<Resp> done) {
    this.node = node;
    this.session = session;
    this.wanted = in.rest().stream().map(RedisArguments::word).toList();
    this.done = done;
  }

  void run() {
    List<String> databases = isWanted("keyspace") ? session.databases() : List.of();
    for (int i = 0; i < databases.size(); i++) {
      Table table = node.tables.table(databases.get(i));
      if (table != null) {
        estimate(i, table);
      }
    }
    finishOne();
  }

  private void estimate(int database, Table table) {
    pending++;
    node.keyEstimates.estimate(
        session,
        table,
        found -> {
          if (found != null && found.keys() > 0) {
            keyspace.put(
                database,
                Text.format(
                    "db%d:keys=%d,expires=%d,avg_ttl=0\n",
                    database, found.keys(), found.expires()));
          }
          finishOne();
        });
  }

  private void finishOne() {
    if (--pending == 0) {
      String text =
          sections().stream()
              .filter(section -> isWanted(section.getKey().toLowerCase(Locale.ROOT)))
              .map(section -> "# " + section.getKey() + "\n" + section.getValue())
              .collect(Collectors.joining("\n"));
      done.accept(Resp.text(text.replace("\n", "\r\n")));
    }
  }

  private boolean isWanted(String section) {
    return wanted.isEmpty()
        || wanted.contains(section)
        || !Collections.disjoint(wanted, ALL_SECTIONS);
  }

  private List<Map.Entry<String, String>> sections() {
    String clients =
        "connected_clients:"
            + node.shared.connectionCount()
            + "\nblocked_clients:"
            + node.shared.counters.blocked.get()
            + "\n";
    return List.of(
        Map.entry("Server", server()),
        Map.entry("Clients", clients),
        Map.entry("Memory", memory()),
        Map.entry("Persistence", "loading:0\n"),
        Map.entry("Replication", "role:master\nconnected_slaves:0\n"),
        Map.entry("Cluster", "cluster_enabled:0\n"),
        Map.entry("Keyspace", String.join("", keyspace.values())));
  }

  private String server() {
    return Text.format(
        """
        redis_version:%s
        server_name:gamut
        gamut_version:%s
        redis_mode:standalone
        tcp_port:%d
        uptime_in_seconds:%d
        uptime_in_days:%d
        """,
        ServerCommands.VERSION,
        Release.CURRENT,
        node.config().port(),
        node.shared.uptimeSeconds(),
        TimeUnit.SECONDS.toDays(node.shared.uptimeSeconds()));
  }

  private static String memory() {
    long used = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    return Text.format(
        """
        used_memory:%d
        used_memory_human:%.2fM
        maxmemory:0
        maxmemory_human:0B
        maxmemory_policy:noeviction
        """,
        used, (double) used / (1 << 20));
  }
}
