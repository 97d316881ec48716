package dev.gamut.contract.generator;

import dev.gamut.base.Invariant;
import dev.gamut.contract.history.ContractTableSettings;
import dev.gamut.contract.history.TableCallHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Draws the options of a table.
final class TableOptionsGenerator {
  private static final List<String> POLICIES =
      List.of("siblings", "last-writer-wins", "add-wins", "counter");

  private TableOptionsGenerator() {}

  /// Returns the combinations of strategy and policy that the sites and fixed options permit.
  static List<ContractTableSettings> kinds(Map<String, String> sites, Map<String, String> fixed) {
    List<Map<String, String>> kinds = new ArrayList<>();
    for (String strategy : List.of("consensus", "single-leader", "local")) {
      kinds.add(Map.of("strategy", strategy));
    }
    for (String policy : POLICIES) {
      kinds.add(Map.of("strategy", "leaderless", "conflict", policy));
      if (new HashSet<>(sites.values()).size() > 1) {
        kinds.add(Map.of("strategy", "multi-leader", "conflict", policy));
      }
    }
    for (String option : List.of("strategy", "conflict")) {
      kinds.removeIf(
          kind -> fixed.containsKey(option) && !fixed.get(option).equals(kind.get(option)));
    }
    if (fixed.containsKey("ttl") || fixed.containsKey("sloppy")) {
      kinds.removeIf(kind -> "counter".equals(kind.get("conflict")));
    }
    Invariant.require(!kinds.isEmpty(), "no table in this cluster can have the options %s", fixed);
    return kinds.stream().map(ContractTableSettings::new).toList();
  }

  /// Draws the other options. If more than the kind is fixed, it omits those that could conflict.
  static ContractTableSettings complete(
      ContractTableSettings kind,
      Map<String, String> fixed,
      Map<String, String> sites,
      ContractRandomChoices draws) {
    ContractTableSettings drawn = draw(kind, sites, draws);
    if (kind.options().keySet().containsAll(fixed.keySet())) {
      return drawn;
    }
    Map<String, String> options = new TreeMap<>(drawn.options());
    options.keySet().removeAll(List.of("conditionalOnly", "sloppy", "readQuorum", "writeQuorum"));
    if (fixed.containsKey("partitions")) {
      options.keySet().removeAll(List.of("partitionBy", "splitAt"));
    }
    if (fixed.containsKey("conditionalOnly")) {
      options.remove("conflict");
    }
    options.putAll(fixed);
    return new ContractTableSettings(options);
  }

  /// Draws the options of a migration to any kind of table that can store the same items.
  static Map<String, String> migration(
      boolean hasCounters, Map<String, String> sites, ContractRandomChoices draws) {
    ContractTableSettings kind =
        draws.pick(
            kinds(sites, Map.of()).stream()
                .filter(each -> each.isOrdered() || each.policy().equals("counter") == hasCounters)
                .toList());
    ContractTableSettings target = draw(kind, sites, draws);
    Map<String, String> options = new TreeMap<>(target.options());
    options.keySet().removeAll(List.of("changes", "ttl", "partitions", "partitionBy", "splitAt"));
    // An option that is omitted would keep its value.
    if (target.strategy().equals("leaderless")) {
      options.putIfAbsent("sloppy", "false");
      options.putIfAbsent("conditionalOnly", "false");
    }
    if (!target.policy().equals("ordered")) {
      options.put("readQuorum", "" + target.readQuorum());
      options.put("writeQuorum", "" + target.writeQuorum());
    }
    return options;
  }

  private static ContractTableSettings draw(
      ContractTableSettings kind, Map<String, String> sites, ContractRandomChoices draws) {
    Map<String, String> options = new TreeMap<>(kind.options());
    int nodes =
        kind.isMultiLeader()
            ? sites.values().stream()
                .mapToInt(site -> Collections.frequency(sites.values(), site))
                .min()
                .orElseThrow()
            : sites.size();
    int replicas = kind.isLocal() ? 1 : Math.min(nodes, draws.chance(0.1) ? 5 : 3);
    boolean isCounter = kind.policy().equals("counter");
    options.put("replicas", "" + replicas);
    int partitions = 1 + draws.below(kind.isOrdered() ? 3 : 2);
    options.putAll(
        partitions > 1 && draws.chance(0.35)
            ? ranges(partitions, isCounter, draws)
            : Map.of("partitions", "" + partitions));
    if (kind.strategy().equals("single-leader")) {
      options.put("acknowledge", draws.pick(List.of("async", "async", "semi-sync", "sync")));
    }
    if (draws.chance(0.7)) {
      options.put("changes", "30d");
    }
    if (!isCounter && draws.chance(0.2)) {
      options.put("ttl", "3s");
    }
    if (kind.strategy().equals("leaderless") && !isCounter) {
      if (kind.policy().equals("siblings") && draws.chance(0.2)) {
        options.remove("conflict");
        options.put("conditionalOnly", "true");
        return new ContractTableSettings(options);
      }
      if (draws.chance(0.2)) {
        options.put("sloppy", "true");
      }
    }
    if (!kind.isOrdered() && draws.chance(0.5)) {
      options.putAll(quorums(replicas, draws));
    }
    return new ContractTableSettings(options);
  }

  /// Draws the split points of two or three partitions. Keys are a letter and a number.
  static Map<String, String> ranges(
      int partitions, boolean hasCounters, ContractRandomChoices draws) {
    String letter = hasCounters ? TableCallHistory.COUNTER_PREFIX : "k";
    return Map.of(
        "partitionBy",
        "range",
        "splitAt",
        letter + draws.between(15, 39) + (partitions > 2 ? "," + letter + "5" : ""));
  }

  /// Draws a home site, or its removal. Returns no option for a cluster without sites.
  static Map<String, String> home(Map<String, String> sites, ContractRandomChoices draws) {
    List<String> names = sites.values().stream().filter(site -> !site.isEmpty()).toList();
    return names.isEmpty()
        ? Map.of()
        : Map.of("home", draws.chance(0.2) ? "none" : draws.pick(names));
  }

  static Map<String, String> quorums(int replicas, ContractRandomChoices draws) {
    long write = draws.between(1, replicas);
    long read = draws.chance(0.5) ? replicas - write + 1 : draws.between(1, replicas);
    return Map.of("readQuorum", "" + read, "writeQuorum", "" + write);
  }
}
