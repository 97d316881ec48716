package dev.gamut.cli.data;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.SliceScan.Slice;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Table;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The encoded keys of a table that a scan has not read yet. Not thread-safe.
final class UnreadSlices {
  private final PartitionBy order;

  /// The exclusive end of each slice, by its first unread key; null for the end of the table.
  private final TreeMap<Bytes, @Nullable Bytes> ends = new TreeMap<>();

  /// @param perPartition whether each partition is a slice; otherwise the whole table is one
  UnreadSlices(Table table, boolean perPartition) {
    order = table.spec().partitionBy();
    ends.put(Bytes.EMPTY, null);
    if (perPartition) {
      table.partitions().forEach(partition -> ends.put(partition.from(), partition.to()));
    }
  }

  PartitionBy order() {
    return order;
  }

  /// Returns a copy of the slices, in key order.
  List<Slice> slices() {
    return ends.entrySet().stream().map(each -> new Slice(each.getKey(), each.getValue())).toList();
  }

  /// Records that one of the [#slices] has been read up to and including a key.
  void advance(Slice slice, Key key) {
    remove(slice);
    Bytes next = key.encodedKey(order).successor();
    if (slice.to() == null || next.compareTo(slice.to()) < 0) {
      ends.put(next, slice.to());
    }
  }

  /// Records that one of the [#slices] has been read to its end.
  void remove(Slice slice) {
    (slice.to() == null ? ends.tailMap(slice.from()) : ends.subMap(slice.from(), slice.to()))
        .clear();
  }

  boolean contains(Key key) {
    Bytes encodedKey = key.encodedKey(order);
    Map.Entry<Bytes, @Nullable Bytes> slice = ends.floorEntry(encodedKey);
    return slice != null
        && (slice.getValue() == null || encodedKey.compareTo(slice.getValue()) < 0);
  }
}
