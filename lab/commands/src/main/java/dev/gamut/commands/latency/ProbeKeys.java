package dev.gamut.commands.latency;

import dev.gamut.base.Bytes;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Keys for a measurement that all belong to one partition of a table.
record ProbeKeys(Table table, PartitionDescriptor partition, List<Key> keys) {
  /// Part of every key, so that none is an application's.
  static final String MARK = " gamut-latency ";

  /// The number of partitions beyond which an evenly spaced sample of them is measured.
  static final int PARTITIONS_MAX = 64;

  /// Returns `count` keys in each partition. A range too narrow for such keys is omitted.
  ///
  /// @param site part of each key, so that measurements from several sites do not conflict
  static List<ProbeKeys> of(Table table, String site, int count) {
    int partitions = table.partitions().size();
    int chosen = Math.min(partitions, PARTITIONS_MAX);
    Map<Integer, List<Key>> found = new TreeMap<>();
    for (int i = 0; i < chosen; i++) {
      found.put(i * partitions / chosen, new ArrayList<>());
    }
    List<Bytes> starts = new ArrayList<>(List.of(Bytes.EMPTY));
    PartitionBy order = table.spec().partitionBy();
    if (order == PartitionBy.RANGE) {
      starts.addAll(table.spec().splitAt());
    }
    int missing = chosen * count;
    for (int i = 0; missing > 0 && i < 20 * count * partitions; i++) {
      Bytes start = starts.get(i % starts.size());
      Key key = Key.of(Bytes.concat(start, Bytes.utf8(MARK + site + " " + i)));
      List<Key> keys = found.get(table.indexOf(key.encodedKey(order)));
      if (keys != null && keys.size() < count) {
        keys.add(key);
        missing--;
      }
    }
    return found.entrySet().stream()
        .filter(each -> each.getValue().size() == count)
        .map(each -> new ProbeKeys(table, table.partitions().get(each.getKey()), each.getValue()))
        .toList();
  }
}
