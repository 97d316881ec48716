package dev.gamut.wire;

import dev.gamut.base.PartitionId;
import dev.gamut.model.TableId;
import java.util.Collection;
import java.util.Map;

/// The load of a node in the last seconds, as the figures of its status tell it. A figure that is
/// not there is zero: so thousands of idle partitions cost nothing, and nodes of older releases
/// seem idle.
///
/// Rates are of the last whole second, and count a request at the node that has carried it out.
/// Percentiles are of the last five to ten seconds.
public final class NodeLoadMetrics {
  private static final String PER_SECOND = "requests_per_second";

  private NodeLoadMetrics() {}

  /// The load of a table, at one node or at several.
  ///
  /// @param perSecond answered requests
  /// @param refusedPerSecond attempts that were refused through no fault of their callers
  /// @param p50Micros the median time of a request; of several nodes the greatest
  /// @param p99Micros the time within which 99 of 100 were answered; of several nodes the greatest
  public record TableLoad(long perSecond, long refusedPerSecond, long p50Micros, long p99Micros) {
    public static final TableLoad NONE = new TableLoad(0, 0, 0, 0);

    public static TableLoad of(Collection<NodeStatus> nodes, TableId table) {
      return nodes.stream().map(node -> of(node, table)).reduce(NONE, TableLoad::with);
    }

    public static TableLoad of(NodeStatus node, TableId table) {
      return new TableLoad(
          NodeLoadMetrics.perSecond(node, table),
          NodeLoadMetrics.refusedPerSecond(node, table),
          NodeLoadMetrics.p50Micros(node, table),
          NodeLoadMetrics.p99Micros(node, table));
    }

    /// Returns the sum of the rates, and the greater of each percentile.
    public TableLoad with(TableLoad other) {
      return new TableLoad(
          perSecond + other.perSecond,
          refusedPerSecond + other.refusedPerSecond,
          Math.max(p50Micros, other.p50Micros),
          Math.max(p99Micros, other.p99Micros));
    }
  }

  /// What a partition was asked for in the last ten seconds, estimated from a sample.
  ///
  /// @param appendedPercent of the writes, how many went behind nearly all keys that were written
  ///   in the seconds before: about 10 if keys come in no order, and 100 if each is new and the
  ///   last
  public record PartitionLoad(long readsPerSecond, long writesPerSecond, long appendedPercent) {
    public static PartitionLoad of(NodeStatus node, PartitionId partition) {
      return new PartitionLoad(
          read(node, readsFigure(partition)),
          read(node, writesFigure(partition)),
          read(node, appendedFigure(partition)));
    }
  }

  /// Answered requests to all tables of a node.
  public static long perSecond(NodeStatus node) {
    return read(node, PER_SECOND);
  }

  public static long perSecond(NodeStatus node, TableId table) {
    return read(node, perSecondFigure(table));
  }

  public static long perSecond(NodeStatus node, PartitionId partition) {
    return read(node, perSecondFigure(partition));
  }

  public static long refusedPerSecond(NodeStatus node, TableId table) {
    return read(node, refusedFigure(table));
  }

  public static long p50Micros(NodeStatus node, TableId table) {
    return read(node, p50Figure(table));
  }

  public static long p99Micros(NodeStatus node, TableId table) {
    return read(node, p99Figure(table));
  }

  private static long read(NodeStatus node, String figure) {
    return node.figures().getOrDefault(figure, 0L);
  }

  /// Adds the load of a table to the figures of a node's status.
  public static void put(TableId table, TableLoad load, Map<String, Long> figures) {
    put(perSecondFigure(table), load.perSecond, figures);
    put(refusedFigure(table), load.refusedPerSecond, figures);
    put(p50Figure(table), load.p50Micros, figures);
    put(p99Figure(table), load.p99Micros, figures);
    if (load.perSecond > 0) {
      figures.merge(PER_SECOND, load.perSecond, Long::sum);
    }
  }

  /// Adds the answered requests a second of a partition to the figures of a node's status.
  public static void put(PartitionId partition, long perSecond, Map<String, Long> figures) {
    put(perSecondFigure(partition), perSecond, figures);
  }

  public static void put(PartitionId partition, PartitionLoad load, Map<String, Long> figures) {
    put(readsFigure(partition), load.readsPerSecond, figures);
    put(writesFigure(partition), load.writesPerSecond, figures);
    put(appendedFigure(partition), load.appendedPercent, figures);
  }

  private static void put(String name, long value, Map<String, Long> figures) {
    if (value != 0) {
      figures.put(name, value);
    }
  }

  private static String perSecondFigure(TableId table) {
    return "requests_" + table + "_per_second";
  }

  private static String perSecondFigure(PartitionId partition) {
    return "requests_" + partition + "_per_second";
  }

  private static String readsFigure(PartitionId partition) {
    return "reads_" + partition + "_per_second";
  }

  private static String writesFigure(PartitionId partition) {
    return "writes_" + partition + "_per_second";
  }

  private static String appendedFigure(PartitionId partition) {
    return "appended_" + partition + "_percent";
  }

  private static String refusedFigure(TableId table) {
    return "refused_" + table + "_per_second";
  }

  private static String p50Figure(TableId table) {
    return "p50_" + table + "_micros";
  }

  private static String p99Figure(TableId table) {
    return "p99_" + table + "_micros";
  }
}
