package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.redis.protocol.RedisError;
import java.util.List;
import java.util.stream.Collectors;

/// The commands of Redis that Gamut does not have, and what to use instead.
public final class UnsupportedCommands {
  private static final int WORDS_SHOWN_MAX = 3;

  /// @param names with blanks between them
  private record Family(String names, String instead) {}

  private static final List<Family> FAMILIES =
      List.of(
          new Family(
              "monitor",
              "read the table's change feed with `gamut watch`"
                  + " (docs/how-to/develop/change-feeds.md)"),
          new Family(
              "pfadd pfcount pfmerge",
              "HyperLogLog is not supported. Use SADD and SCARD, which count exactly"),
          new Family(
              "geoadd geodist geohash geopos georadius georadiusbymember geosearch geosearchstore",
              "geospatial commands are not supported. Use documents with an index on their"
                  + " coordinates (docs/how-to/develop/secondary-indexes.md)"),
          new Family("fcall fcall_ro", "functions are not supported. Send the script with EVAL"),
          new Family(
              "move swapdb",
              "each database is a separate table. Read the key from one and write it to the"
                  + " other"),
          new Family(
              "dump restore migrate save bgsave bgrewriteaof lastsave sync psync",
              "every write is already durable. To copy data, use `gamut backup` or `gamut"
                  + " export`"),
          new Family(
              "cluster readonly readwrite asking replicaof slaveof failover",
              "every node serves all keys. Connect to any node as to a standalone server"),
          new Family(
              "acl", "manage users with `gamut user create` (docs/how-to/operate/security.md)"),
          new Family("shutdown", "stop a node with `gamut local stop`"),
          new Family(
              "debug slowlog latency module",
              "use `gamut status`, `gamut hot` and `GET /v1/slow`"));

  private UnsupportedCommands() {}

  /// Clients find out what a server has by the words `unknown command`.
  public static RedisError refusal(String name, List<Bytes> words) {
    String unknown = "unknown command '" + Text.visible(name) + "'";
    for (Family family : FAMILIES) {
      if (List.of(family.names().split(" ", -1)).contains(name)) {
        return RedisError.of(unknown + " in Gamut: " + family.instead());
      }
    }
    String shown =
        words.stream()
            .skip(1)
            .limit(WORDS_SHOWN_MAX)
            .map(word -> "'" + word + "' ")
            .collect(Collectors.joining());
    return RedisError.of(
        unknown
            + ", with args beginning with: "
            + shown
            + "(docs/reference/redis-commands.md lists the commands)");
  }

  public static RedisError subcommand(String command, String name) {
    return RedisError.of(
        Text.format(
            "unknown subcommand '%s' of '%s' (docs/reference/redis-commands.md lists the"
                + " commands)",
            Text.visible(name), command));
  }
}
