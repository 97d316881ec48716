package dev.gamut.client.snapshot;

import dev.gamut.base.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The reasons why tables were not read completely. Thread-safe.
public final class SnapshotOmissions {
  public static final String UNCONFIRMED_MOVE =
      "acknowledged writes may be missing, because a replica is being moved and the catalog leader"
          + " could not be reached";

  /// The partitions of each reason, by the name of the table.
  private final Map<String, Map<String, Set<PartitionId>>> tables = new TreeMap<>();

  /// @param partition null if the reason concerns the whole table
  public synchronized void add(String table, @Nullable PartitionId partition, String reason) {
    Set<PartitionId> partitions =
        tables
            .computeIfAbsent(table, unused -> new LinkedHashMap<>())
            .computeIfAbsent(reason, unused -> new TreeSet<>());
    if (partition != null) {
      partitions.add(partition);
    }
  }

  public synchronized List<String> tables() {
    return List.copyOf(tables.keySet());
  }

  /// Returns each reason once, after the partitions that it concerns.
  public synchronized List<String> of(String table) {
    List<String> reasons = new ArrayList<>();
    tables
        .getOrDefault(table, Map.of())
        .forEach(
            (reason, partitions) ->
                reasons.add(partitions.isEmpty() ? reason : names(partitions) + ": " + reason));
    return reasons;
  }

  public static String names(Collection<?> ids) {
    return ids.stream().map(Object::toString).collect(Collectors.joining(", "));
  }
}
