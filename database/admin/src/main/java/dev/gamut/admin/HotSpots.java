package dev.gamut.admin;

import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.Table;
import dev.gamut.wire.NodeLoadMetrics.TableLoad;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The busiest tables, partitions and keys of a cluster now, and what helps those that have too
/// much to do. Made of what nodes say of themselves, so that it costs them nothing more.
///
/// @param tables the busiest first, as are all lists here
public record HotSpots(
    List<BusyTable> tables, List<HotPartition> partitions, List<HotSpotAdvice> advice) {
  private static final int LISTED_MAX = 10;
  private static final int UNATTRIBUTED_PERCENT_SHOWN = 10;

  /// A table that was asked for something in the last second.
  ///
  /// @param load see [TableLoad]
  /// @param partitions those that were asked
  record BusyTable(Table table, TableLoad load, List<HotPartition> partitions) {
    private long reads() {
      return partitions.stream().mapToLong(HotPartition::reads).sum();
    }

    private long writes() {
      return partitions.stream().mapToLong(HotPartition::writes).sum();
    }

    private Map<String, Object> toMap() {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("table", table.name());
      fields.put("perSecond", load.perSecond());
      fields.put("refusedPerSecond", load.refusedPerSecond());
      fields.put("readsPerSecond", reads());
      fields.put("writesPerSecond", writes());
      fields.put("p50Micros", load.p50Micros());
      fields.put("p99Micros", load.p99Micros());
      return fields;
    }
  }

  /// @param facts only what the caller may know
  /// @param only the name of a table; empty for all
  /// @param dataOption see [SuggestedCommandSuffix]
  /// @return null when there is no such table, or no node that knows the tables
  public static @Nullable HotSpots of(ObservedCluster facts, String only, String dataOption) {
    Catalog catalog = facts.catalog();
    if (catalog == null || (!only.isEmpty() && catalog.table(only) == null)) {
      return null;
    }
    List<BusyTable> tables = new ArrayList<>();
    for (Table table : withIndexes(catalog)) {
      TableLoad load = TableLoad.of(facts.known().nodes().values(), table.id());
      boolean isWanted =
          only.isEmpty()
              || table.name().equals(only)
              || GlobalIndex.ownerOf(table.name()).equals(only);
      if (isWanted && load.perSecond() > 0) {
        tables.add(new BusyTable(table, load, HotPartition.of(table, facts)));
      }
    }
    tables.sort(Comparator.comparingLong((BusyTable each) -> each.load.perSecond()).reversed());
    List<HotPartition> partitions =
        tables.stream()
            .flatMap(table -> table.partitions.stream())
            .sorted(Comparator.comparingLong(HotPartition::perSecond).reversed())
            .toList();
    return new HotSpots(
        first(tables), first(partitions), advice(tables, facts.nodes().size(), dataOption));
  }

  /// Returns the user tables and the tables of their global indexes, which are named `TABLE.INDEX`.
  private static List<Table> withIndexes(Catalog catalog) {
    List<Table> tables = new ArrayList<>(catalog.userTables());
    catalog.tables().values().stream()
        .filter(table -> GlobalIndex.isTable(table.spec()) && catalog.isInPlace(table))
        .forEach(tables::add);
    return tables;
  }

  private static <T> List<T> first(List<T> all) {
    return all.subList(0, Math.min(LISTED_MAX, all.size()));
  }

  /// One of a kind for each table: what helps its busiest partition mostly helps the others.
  private static List<HotSpotAdvice> advice(List<BusyTable> tables, int nodes, String dataOption) {
    List<HotSpotAdvice> all = new ArrayList<>();
    for (BusyTable table : tables) {
      Map<HealthRemedy, HotSpotAdvice> found = new LinkedHashMap<>();
      table.partitions.stream()
          .sorted(Comparator.comparingLong(HotPartition::perSecond).reversed())
          .map(each -> HotSpotAdvice.of(each, table.load.perSecond(), nodes, dataOption))
          .forEach(
              each -> {
                if (each != null) {
                  found.putIfAbsent(each.remedy(), each);
                }
              });
      all.addAll(found.values());
    }
    return first(all);
  }

  /// A key with the partition that has it.
  private record Listed(HotPartition partition, HotKey key) {}

  private List<Listed> keys() {
    return first(
        partitions.stream()
            .flatMap(each -> each.keys().stream().map(key -> new Listed(each, key)))
            .sorted(
                Comparator.comparingLong((Listed each) -> each.key.load().perSecond()).reversed())
            .toList());
  }

  /// For people.
  public List<String> toLines() {
    if (tables.isEmpty()) {
      return List.of("No hot spots: no table received a request in the last second.");
    }
    List<String> lines = new ArrayList<>();
    lines.add(row("TABLE", "REQUESTS/S", "READS", "   P50 ms   P99 ms"));
    for (BusyTable each : tables) {
      String times =
          Text.format(
              " %8.2f %8.2f", each.load.p50Micros() / 1_000.0, each.load.p99Micros() / 1_000.0);
      lines.add(row(each.table.name(), each.load.perSecond(), each.reads(), each.writes(), times));
    }
    lines.add("");
    lines.add(row("PARTITION", "REQUESTS/S", "READS", "   LEADER  KEYS"));
    for (HotPartition each : partitions) {
      PartitionView view = each.view();
      String where =
          Text.format(
              "   %-6s  %s",
              view.leader() == null ? "-" : view.leader(), Text.visible(view.range()));
      String name = each.table().name() + " " + view.descriptor().id();
      String unattributed =
          each.unattributedPercent() < UNATTRIBUTED_PERCENT_SHOWN
              ? ""
              : Text.format(" (%d %% not attributed to a key)", each.unattributedPercent());
      lines.add(row(name, each.perSecond(), each.reads(), each.writes(), where + unattributed));
    }
    List<Listed> keys = keys();
    if (!keys.isEmpty()) {
      lines.add("");
      lines.add(row("KEY", "REQUESTS/S", "READS", "   OF ITS PARTITION"));
    }
    for (Listed each : keys) {
      HotKey key = each.key;
      String name = each.partition.table().name() + " " + key.toText();
      String share =
          Text.format("   %d %% of %s", key.percent(), each.partition.view().descriptor().id());
      long reads = key.load().readsPerSecond();
      lines.add(row(name, key.load().perSecond(), reads, key.load().writesPerSecond(), share));
    }
    lines.add("");
    if (advice.isEmpty()) {
      lines.add(
          partitions.stream().anyMatch(HotPartition::isHot)
              ? "No hot spots: no partition has much more load than the others of its table."
              : "No hot spots: no partition has enough requests to strain its node.");
    }
    advice.forEach(each -> lines.addAll(each.toText().lines().toList()));
    return lines;
  }

  private static String row(String name, long perSecond, long reads, long writes, String rest) {
    String share = reads + writes == 0 ? "-" : 100 * reads / (reads + writes) + " %";
    return row(name, Text.format("%,d", perSecond), share, rest);
  }

  private static String row(String name, String perSecond, String reads, String rest) {
    return Text.format("%-28s %10s %7s%s", name, perSecond, reads, rest);
  }

  public Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("tables", tables.stream().map(BusyTable::toMap).toList());
    fields.put("partitions", partitions.stream().map(HotPartition::toMap).toList());
    List<Map<String, Object>> keys = new ArrayList<>();
    for (Listed each : keys()) {
      Map<String, Object> key = new LinkedHashMap<>();
      key.put("table", each.partition.table().name());
      key.put("partition", each.partition.view().descriptor().id().value());
      key.putAll(each.key.toMap());
      keys.add(key);
    }
    fields.put("keys", keys);
    fields.put("advice", advice.stream().map(HotSpotAdvice::toMap).toList());
    return fields;
  }
}
