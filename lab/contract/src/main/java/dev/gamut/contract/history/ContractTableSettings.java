package dev.gamut.contract.history;

import dev.gamut.contract.driver.Request;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The options of a table, with the defaults that the manual states. `replicas` is required.
public record ContractTableSettings(Map<String, String> options) {
  public ContractTableSettings {
    options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
  }

  /// Returns the settings after an alteration. One with a strategy resets that strategy's options.
  public ContractTableSettings with(Map<String, String> changes) {
    Map<String, String> all = new TreeMap<>(options);
    if (changes.containsKey("strategy")) {
      all.keySet()
          .removeAll(
              List.of(
                  "acknowledge",
                  "whenTooFew",
                  "conflict",
                  "conditionalOnly",
                  "sloppy",
                  "readQuorum",
                  "writeQuorum"));
    }
    if (changes.containsKey("partitionBy")) {
      all.keySet().removeAll(List.of("partitions", "splitAt"));
    }
    all.putAll(changes);
    all.keySet().removeAll(List.of(Request.CANCEL_AFTER, Request.FORCE));
    all.values().removeIf("false"::equals);
    if (!new ContractTableSettings(all).hasLeaders()) {
      all.keySet().removeAll(List.of("home", "reads"));
    }
    return new ContractTableSettings(all);
  }

  public String strategy() {
    return options.getOrDefault("strategy", "consensus");
  }

  public boolean isOrdered() {
    return !strategy().equals("leaderless") && !isMultiLeader();
  }

  /// Returns whether the table's partitions elect leaders.
  public boolean hasLeaders() {
    return isOrdered() && !isLocal();
  }

  public boolean isMultiLeader() {
    return strategy().equals("multi-leader");
  }

  public boolean isLocal() {
    return strategy().equals("local");
  }

  public boolean isSloppy() {
    return "true".equals(options.get("sloppy"));
  }

  public boolean isConditionalOnly() {
    return "true".equals(options.get("conditionalOnly"));
  }

  public boolean isAsync() {
    return "async".equals(options.get("acknowledge"));
  }

  public boolean isRangePartitioned() {
    return "range".equals(options.get("partitionBy"));
  }

  public boolean hasConflictLog() {
    return policy().endsWith("-wins");
  }

  public boolean hasTransactions() {
    return isOrdered() && !isLocal() && !isAsync();
  }

  /// Returns the conflict policy, or `ordered` if writes cannot conflict.
  public String policy() {
    return isOrdered() || isConditionalOnly()
        ? "ordered"
        : options.getOrDefault("conflict", "siblings");
  }

  public int replicas() {
    return Integer.parseInt(Objects.requireNonNull(options.get("replicas")));
  }

  public int majority() {
    return replicas() / 2 + 1;
  }

  public int readQuorum() {
    return quorum("readQuorum");
  }

  /// Returns the number of replicas that a write must be able to reach.
  public int writeQuorum() {
    if (options.containsKey("syncReplicas")) {
      return 1 + quorum("syncReplicas");
    }
    return "sync".equals(options.get("acknowledge")) && !"go-on".equals(options.get("whenTooFew"))
        ? replicas()
        : quorum("writeQuorum");
  }

  private int quorum(String option) {
    String value = options.get(option);
    return value == null ? majority() : Integer.parseInt(value);
  }

  /// Returns the table's TTL, which must be in seconds, or 0 if it has none.
  public long ttlMillis() {
    String ttl = options.getOrDefault("ttl", "never");
    return ttl.equals("never") ? 0 : 1000 * Long.parseLong(ttl.replace("s", ""));
  }

  /// Returns the strategy's default level.
  public String strategyLevel() {
    if (isOrdered() || isConditionalOnly()) {
      return "linearizable";
    }
    return !isSloppy() && readQuorum() + writeQuorum() > replicas() ? "regular" : "eventual";
  }

  /// Returns the level of a get that specifies none.
  public String defaultLevel() {
    String level =
        degrades("level=eventual") ? "eventual" : options.getOrDefault("defaultLevel", "table");
    return level.equals("table") ? strategyLevel() : level;
  }

  /// Returns whether [Request#FLAG] activates a setting of `whenOverloaded`.
  public boolean degrades(String setting) {
    String settings = options.getOrDefault("whenOverloaded", "");
    return settings.contains(setting) && settings.contains("flag=" + Request.FLAG);
  }

  /// Returns whether a value exceeds `maxValueSize`. A limit with a unit is never reached.
  public boolean isTooLarge(String value) {
    String limit = options.get("maxValueSize");
    return limit != null && limit.matches("\\d+") && value.length() > Integer.parseInt(limit);
  }
}
