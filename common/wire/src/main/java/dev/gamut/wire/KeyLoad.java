package dev.gamut.wire;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The load of a key in the last ten seconds, estimated from a sample of the requests.
///
/// Nodes tell keys with much load one by one. Of keys with little load that lie side by side, a
/// node tells the last one, with the load of all of them. So the keys show where the load of a
/// partition lies, and no such sum is more than [#GROUPED_PERCENT_MAX] of it.
///
/// The status of a node has a figure for each, `key/read/12/…` or `key/written/12/…`. Only those
/// who may read the table see them.
///
/// @param readsPerSecond gets of this key, and scans that began there
public record KeyLoad(Key key, long readsPerSecond, long writesPerSecond) {
  /// The most that several keys have together, of the load of their partition on one node.
  public static final int GROUPED_PERCENT_MAX = 7;

  private static final String KIND = "key";
  private static final String READ = "read";
  private static final String WRITTEN = "written";

  public long perSecond() {
    return readsPerSecond + writesPerSecond;
  }

  private KeyLoad with(KeyLoad other) {
    return new KeyLoad(
        key, readsPerSecond + other.readsPerSecond, writesPerSecond + other.writesPerSecond);
  }

  /// The keys of a table that nodes have noted, in the order of the table. None for an idle table,
  /// for one that the caller may not read, and from nodes of earlier releases.
  public static List<KeyLoad> of(Collection<NodeStatus> nodes, Table table) {
    Set<PartitionId> partitions =
        table.partitions().stream().map(PartitionDescriptor::id).collect(Collectors.toSet());
    Map<Bytes, KeyLoad> found = new TreeMap<>();
    for (NodeStatus node : nodes) {
      node.figures()
          .forEach(
              (figure, perSecond) -> {
                if (figure.startsWith(KIND + "/")
                    && partitions.contains(KeyStatusMetric.partition(figure))) {
                  add(table, figure.split("/", -1), perSecond, found);
                }
              });
    }
    return List.copyOf(found.values());
  }

  private static void add(Table table, String[] parts, long perSecond, Map<Bytes, KeyLoad> found) {
    try {
      Bytes encodedKey = KeyStatusMetric.encodedKey(parts[3]);
      Key key = Key.fromEncodedKey(table.spec().partitionBy(), encodedKey);
      boolean isRead = parts[1].equals(READ);
      found.merge(
          encodedKey,
          new KeyLoad(key, isRead ? perSecond : 0, isRead ? 0 : perSecond),
          KeyLoad::with);
    } catch (MalformedException | IllegalArgumentException unused) {
      // Where a scan began there need not be a key.
    }
  }

  /// Adds the load of a key to the figures of a node's status.
  public static void put(
      PartitionId partition, Bytes encodedKey, long reads, long writes, Map<String, Long> figures) {
    if (reads > 0) {
      figures.put(KeyStatusMetric.of(KIND, READ, partition, encodedKey), reads);
    }
    if (writes > 0) {
      figures.put(KeyStatusMetric.of(KIND, WRITTEN, partition, encodedKey), writes);
    }
  }
}
