package dev.gamut.admin;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Reply.MemberStatus;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.wire.NodeLoadMetrics.TableLoad;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.report.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Retains the last hour of a cluster's main metrics in memory. Thread-safe.
///
/// Every node samples the statuses of all nodes, so its history does not depend on any other node,
/// and includes nodes of earlier releases. A value that a node did not report is null, never 0.
///
/// The history holds at most [#SAMPLES_MAX] samples, each with [#TABLES_MAX] tables at most.
public final class MetricHistory {
  static final Duration RETENTION = Duration.ofHours(1);
  static final int SAMPLES_MAX = 120;
  static final int TABLES_MAX = 100;

  private static final Duration INTERVAL_MIN = RETENTION.dividedBy(SAMPLES_MAX);
  private static final int NODES_PER_INTERVAL = 10;

  private final Deque<Sample> samples = new ArrayDeque<>();

  /// @param nodes the nodes that responded
  /// @param total the load of all tables
  /// @param tables the load of the busiest tables, without idle ones
  /// @param isTruncated whether `tables` omits a table that was not idle
  private record Sample(
      Instant time,
      Map<NodeId, Usage> nodes,
      TableLoad total,
      Map<TableId, TableLoad> tables,
      boolean isTruncated) {
    @Nullable TableLoad load(TableId table) {
      return tables.getOrDefault(table, isTruncated ? null : TableLoad.NONE);
    }

    @Nullable TableLoad load(List<Table> some) {
      TableLoad sum = TableLoad.NONE;
      for (Table table : some) {
        TableLoad load = load(table.id());
        if (load == null) {
          return null;
        }
        sum = sum.with(load);
      }
      return sum;
    }
  }

  private record Usage(
      long busyPercent,
      long diskBusyPercent,
      @Nullable Long memoryBytes,
      @Nullable Long freeDiskBytes) {
    static Usage of(NodeReport report) {
      return new Usage(
          report.loopBusyPercent(),
          report.diskBusyPercent(),
          report.residentMemoryBytes(),
          report.freeDiskBytes());
    }
  }

  /// Returns the time between samples. It grows with the cluster, so that a node receives at most
  /// one status request in three seconds on average, although every node samples it.
  public static Duration interval(int nodes) {
    return INTERVAL_MIN.multipliedBy(Math.max(1, Math.ceilDiv(nodes, NODES_PER_INTERVAL)));
  }

  /// Adds a sample, unless no node has responded.
  public void record(Instant now, Catalog catalog, List<MemberStatus> members) {
    List<NodeStatus> statuses =
        members.stream().map(MemberStatus::status).filter(Objects::nonNull).toList();
    if (statuses.isEmpty()) {
      return;
    }
    Map<NodeId, Usage> nodes = new HashMap<>();
    statuses.forEach(status -> nodes.put(status.node(), Usage.of(NodeReport.of(status))));
    Map<TableId, TableLoad> active = new LinkedHashMap<>();
    for (Table table : catalog.tables().values()) {
      TableLoad load = TableLoad.of(statuses, table.id());
      if (!load.equals(TableLoad.NONE)) {
        active.put(table.id(), load);
      }
    }
    TableLoad total = active.values().stream().reduce(TableLoad.NONE, TableLoad::with);
    Map<TableId, TableLoad> busiest =
        active.entrySet().stream()
            .sorted(Comparator.comparingLong(each -> -each.getValue().perSecond()))
            .limit(TABLES_MAX)
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    add(new Sample(now, nodes, total, busiest, active.size() > TABLES_MAX));
  }

  private synchronized void add(Sample sample) {
    // Keeps the samples in order if the clock has been set back.
    samples.removeIf(earlier -> !earlier.time().isBefore(sample.time()));
    samples.addLast(sample);
    if (samples.size() > SAMPLES_MAX) {
      samples.removeFirst();
    }
  }

  private synchronized List<Sample> since(Instant start) {
    return samples.stream().filter(sample -> sample.time().isAfter(start)).toList();
  }

  /// Returns the history as a JSON object, in which every series has one value for each time.
  ///
  /// @param mayRead selects the tables that are listed and counted, by name; null for all tables
  public Map<String, Object> toMap(
      Instant now, Catalog catalog, @Nullable Predicate<String> mayRead) {
    List<Sample> recent = since(now.minus(RETENTION));
    List<Table> tables =
        List.copyOf((mayRead == null ? catalog : catalog.only(mayRead)).tables().values());
    Function<Sample, @Nullable TableLoad> total =
        sample -> mayRead == null ? sample.total() : sample.load(tables);
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("intervalMillis", interval(catalog.members().size()).toMillis());
    fields.put(
        "times",
        recent.stream()
            .map(each -> each.time().truncatedTo(ChronoUnit.SECONDS).toString())
            .toList());
    fields.put("perSecond", series(recent, total, TableLoad::perSecond));
    fields.put("refusedPerSecond", series(recent, total, TableLoad::refusedPerSecond));
    fields.put("p99Micros", series(recent, total, TableLoad::p99Micros));
    fields.put("nodes", catalog.members().stream().map(each -> node(recent, each.id())).toList());
    fields.put("tables", tables(recent, tables.stream().filter(catalog::isInPlace).toList()));
    return fields;
  }

  private static Map<String, Object> node(List<Sample> recent, NodeId node) {
    Function<Sample, @Nullable Usage> usage = sample -> sample.nodes().get(node);
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("node", node.toString());
    fields.put("busyPercent", series(recent, usage, Usage::busyPercent));
    fields.put("diskBusyPercent", series(recent, usage, Usage::diskBusyPercent));
    fields.put("memoryBytes", series(recent, usage, Usage::memoryBytes));
    fields.put("freeDiskBytes", series(recent, usage, Usage::freeDiskBytes));
    return fields;
  }

  /// Lists the tables that had the most requests. Idle tables come last.
  private static List<Map<String, Object>> tables(List<Sample> recent, List<Table> tables) {
    Map<TableId, Long> requests = new HashMap<>();
    for (Sample sample : recent) {
      sample.tables().forEach((table, load) -> requests.merge(table, load.perSecond(), Long::sum));
    }
    return tables.stream()
        .sorted(Comparator.comparingLong(table -> -requests.getOrDefault(table.id(), 0L)))
        .limit(TABLES_MAX)
        .map(table -> table(recent, table))
        .toList();
  }

  private static Map<String, Object> table(List<Sample> recent, Table table) {
    Function<Sample, @Nullable TableLoad> load = sample -> sample.load(table.id());
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", table.name());
    fields.put("perSecond", series(recent, load, TableLoad::perSecond));
    return fields;
  }

  private static <T> List<@Nullable Long> series(
      List<Sample> recent, Function<Sample, @Nullable T> part, Function<T, @Nullable Long> metric) {
    List<@Nullable Long> values = new ArrayList<>();
    for (Sample sample : recent) {
      T known = part.apply(sample);
      values.add(known == null ? null : metric.apply(known));
    }
    return values;
  }
}
