package dev.gamut.spark;

import dev.gamut.base.Invariant;
import dev.gamut.client.Gamut;
import dev.gamut.client.SnapshotSplit;
import dev.gamut.connector.ConnectionSettings;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.SparkContext;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;

/// The options of a read or write.
///
/// @param cluster the cluster to which the addresses led when the options were given
/// @param snapshotName empty unless DataFrames share the snapshot
/// @param snapshotTables the tables in that snapshot
/// @param minSplits 0 for the default parallelism of the application
/// @param jsonColumns the paths of the string columns that are written as JSON; null if not set
record SourceOptions(
    ConnectionSettings connection,
    UUID cluster,
    String table,
    String snapshotName,
    List<String> snapshotTables,
    long snapshotIdleSeconds,
    int minSplits,
    String keyColumn,
    String sortColumn,
    @Nullable List<String> jsonColumns)
    implements Serializable {
  private static final List<String> NAMES =
      List.of(
          "addresses",
          "credentials",
          "token",
          "site",
          "table",
          "path",
          "snapshot",
          "snapshotTables",
          "snapshotIdleSeconds",
          "minSplits",
          "keyColumn",
          "sortColumn",
          "jsonColumns");

  /// The clients of this JVM. Their threads do not prevent it from exiting.
  private static final Map<Target, Gamut> CLIENTS = new ConcurrentHashMap<>();

  /// A client never switches clusters, so a cluster that is rebuilt at the same addresses needs
  /// another one.
  private record Target(ConnectionSettings connection, UUID cluster) {}

  /// @param cluster null to look it up
  static SourceOptions of(Map<String, String> given, @Nullable UUID cluster) {
    Invariant.require(
        !given.containsKey("owner"),
        "catalog tables are not supported; use CREATE TEMPORARY VIEW … USING gamut");
    for (String name : given.keySet()) {
      Invariant.require(
          NAMES.stream().anyMatch(name::equalsIgnoreCase),
          "unknown option %s; the options are %s",
          name,
          NAMES);
    }
    var options = new CaseInsensitiveStringMap(given);
    String table = options.getOrDefault("table", options.getOrDefault("path", ""));
    Invariant.require(!table.isEmpty(), "specify the table with .option(\"table\", NAME)");
    String snapshot = options.getOrDefault("snapshot", "");
    Invariant.require(
        !snapshot.isEmpty() || !options.containsKey("snapshotTables"),
        "snapshotTables requires the option snapshot, a name that the DataFrames share");
    String tables = table + "," + options.getOrDefault("snapshotTables", "");
    var connection =
        new ConnectionSettings(
            options.getOrDefault("addresses", ""),
            options.getOrDefault("credentials", ""),
            options.getOrDefault("token", ""),
            options.getOrDefault("site", ""));
    return new SourceOptions(
        connection,
        cluster == null ? clusterAt(connection) : cluster,
        table,
        snapshot,
        Stream.of(tables.split("[\\s,]+")).distinct().toList(),
        count(options, "snapshotIdleSeconds", 900),
        count(options, "minSplits", 0),
        options.getOrDefault("keyColumn", "_key"),
        options.getOrDefault("sortColumn", ""),
        options.containsKey("jsonColumns")
            ? List.of(options.get("jsonColumns").strip().split("\\s*,\\s*"))
            : null);
  }

  private static UUID clusterAt(ConnectionSettings connection) {
    try (Gamut probe = connection.connect()) {
      return probe.catalog().cluster();
    }
  }

  private static int count(CaseInsensitiveStringMap options, String name, int usual) {
    String text = options.getOrDefault(name, String.valueOf(usual));
    Invariant.require(
        text.matches("\\d{1,9}"), "the option %s must be a whole number, not %s", name, text);
    return Integer.parseInt(text);
  }

  Gamut client() {
    return CLIENTS.computeIfAbsent(new Target(connection, cluster), unused -> connection.connect());
  }

  /// Divides or combines splits into tasks. Call it on the driver.
  List<List<String>> tasks(List<SnapshotSplit> splits) {
    if (splits.isEmpty()) {
      return List.of();
    }
    int wanted = minSplits > 0 ? minSplits : SparkContext.getOrCreate().defaultParallelism();
    Map<Integer, List<SnapshotSplit>> byPartition =
        splits.stream()
            .collect(
                Collectors.groupingBy(SnapshotSplit::partition, TreeMap::new, Collectors.toList()));
    List<List<String>> tasks = new ArrayList<>();
    for (List<SnapshotSplit> ofPartition : byPartition.values()) {
      if (ofPartition.size() == 1) {
        ofPartition
            .getFirst()
            .divide(Math.ceilDiv(wanted, byPartition.size()))
            .forEach(part -> tasks.add(List.of(part.toString())));
      } else {
        tasks.add(ofPartition.stream().map(SnapshotSplit::toString).toList());
      }
    }
    return tasks;
  }
}
