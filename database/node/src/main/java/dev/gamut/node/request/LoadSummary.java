package dev.gamut.node.request;

import dev.gamut.base.PartitionId;
import dev.gamut.model.TableId;
import dev.gamut.wire.NodeLoadMetrics;
import dev.gamut.wire.NodeLoadMetrics.TableLoad;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The recent request load of one event loop, or of all loops of a node.
public final class LoadSummary {
  /// The approximate maximum number of sampled keys in a node's status. It is small because some
  /// clients poll the status every second.
  private static final int KEYS_MAX = 1_024;

  /// The number of sampled keys that a node's status may report for each partition in any case. It
  /// applies even if the node has so many partitions that their total exceeds `KEYS_MAX`. See
  /// [dev.gamut.wire.KeyLoad#GROUPED_PERCENT_MAX].
  private static final int KEYS_MIN = 16;

  private static final int KEYS_OF_PARTITION_MAX = 128;

  private final Map<PartitionId, Long> partitions = new TreeMap<>();
  private final Map<TableId, TableSum> tables = new TreeMap<>();
  private final Map<PartitionId, KeySamples> keys = new TreeMap<>();

  /// The totals of one table.
  ///
  /// @param answered the requests served in the last complete second
  /// @param refused the requests rejected in that second
  /// @param refusedTotal the requests rejected since the node started
  /// @param times the recent latencies; null if there are none
  record TableSum(long answered, long refused, long refusedTotal, @Nullable RecentLatencies times) {
    private TableSum with(TableSum other) {
      return new TableSum(
          answered + other.answered,
          refused + other.refused,
          refusedTotal + other.refusedTotal,
          RecentLatencies.sum(times, other.times));
    }

    private TableLoad load() {
      return times == null
          ? new TableLoad(answered, refused, 0, 0)
          : new TableLoad(
              answered, refused, times.percentileMicros(50), times.percentileMicros(99));
    }
  }

  void add(PartitionId partition, long answered) {
    partitions.merge(partition, answered, Long::sum);
  }

  void add(TableId table, TableSum sum) {
    tables.merge(table, sum, TableSum::with);
  }

  void add(PartitionId partition, KeySamples samples) {
    keys.merge(partition, samples, KeySamples::with);
  }

  public void add(LoadSummary other) {
    other.partitions.forEach(this::add);
    other.tables.forEach(this::add);
    other.keys.forEach(this::add);
  }

  /// Adds this summary to the metrics of a node's status.
  public void putInto(Map<String, Long> figures) {
    partitions.forEach((partition, answered) -> NodeLoadMetrics.put(partition, answered, figures));
    tables.forEach((table, sum) -> NodeLoadMetrics.put(table, sum.load(), figures));
    int keysMax = Math.clamp(KEYS_MAX / Math.max(1, keys.size()), KEYS_MIN, KEYS_OF_PARTITION_MAX);
    keys.forEach((partition, samples) -> samples.putInto(partition, keysMax, figures));
  }

  /// Returns the number of requests rejected since the node started, for each table in use.
  public Map<TableId, Long> refused() {
    Map<TableId, Long> refused = new TreeMap<>();
    tables.forEach((table, sum) -> refused.put(table, sum.refusedTotal));
    return refused;
  }
}
