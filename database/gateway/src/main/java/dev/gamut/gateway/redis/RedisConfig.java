package dev.gamut.gateway.redis;

import dev.gamut.base.Invariant;
import dev.gamut.model.TableSpec;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// The settings of a node's Redis port.
///
/// @param databases the tables that `SELECT 0`, `SELECT 1` and so on choose; the same on all nodes
public record RedisConfig(int port, List<String> databases) {
  /// As many as Redis has: `redis`, `redis-1`, … `redis-15`.
  public static final List<String> DATABASES =
      IntStream.range(0, 16).mapToObj(i -> i == 0 ? "redis" : "redis-" + i).toList();

  public RedisConfig {
    databases = List.copyOf(databases);
    Invariant.require(
        port >= 1 && port <= 65_535, "redis.port is %d, but must be from 1 to 65535", port);
    Invariant.require(!databases.isEmpty(), "redis.databases must list at least one table%s", "");
    Invariant.require(
        Set.copyOf(databases).size() == databases.size(),
        "redis.databases lists a table twice, but each database requires its own table: %s",
        String.join(",", databases));
    for (String name : databases) {
      Invariant.require(
          !TableSpec.consensus(name).name().contains("."),
          "redis.databases lists %s, which is an internal table",
          name);
    }
  }
}
