package dev.gamut.wire;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionBy;
import java.util.Map;
import java.util.TreeMap;

/// The table of a [SlowRequest] when the request was made. A conversion, rename or drop can remove
/// the partition from the catalog, so the node's status carries this as the figure
/// `slow-table/HASH/12/…`, which earlier releases ignore.
///
/// @param partitionBy needed to decode the request's key
public record SlowRequestTable(String name, PartitionBy partitionBy) {
  private static final String KIND = "slow-table";

  /// Adds this table to the figures of a node's status.
  public void putInto(PartitionId partition, Map<String, Long> figures) {
    figures.put(KeyStatusMetric.of(KIND, partitionBy.name(), partition, Bytes.utf8(name)), 1L);
  }

  /// Returns the tables that a node reports, by partition. Nodes of earlier releases report none.
  public static Map<PartitionId, SlowRequestTable> of(NodeStatus node) {
    Map<PartitionId, SlowRequestTable> found = new TreeMap<>();
    for (String figure : node.figures().keySet()) {
      String[] parts = figure.split("/", -1);
      PartitionId partition = KeyStatusMetric.partition(figure);
      if (parts[0].equals(KIND) && partition != null) {
        try {
          String name = KeyStatusMetric.encodedKey(parts[3]).toUtf8();
          found.put(partition, new SlowRequestTable(name, PartitionBy.valueOf(parts[1])));
        } catch (IllegalArgumentException unused) {
          // A later release may have other kinds of partitioning.
        }
      }
    }
    return found;
  }
}
