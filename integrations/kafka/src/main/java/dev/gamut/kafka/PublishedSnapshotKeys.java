package dev.gamut.kafka;

import dev.gamut.base.Bytes;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.TableState;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/// The keys that a snapshot had covered when migrations interrupted it. Each replaced partition
/// stores its range as a separate offset, which its successors do not overwrite. Immutable.
final class PublishedSnapshotKeys {
  private final List<Ranges> tables = new ArrayList<>();

  /// @param ends the exclusive end of each range by its start; empty if it is unbounded
  private record Ranges(PartitionBy order, TreeMap<Bytes, Bytes> ends) {
    boolean contains(Key key) {
      Bytes encoded = key.encodedKey(order);
      Map.Entry<Bytes, Bytes> range = ends.floorEntry(encoded);
      return range != null
          && (range.getValue().isEmpty() || encoded.compareTo(range.getValue()) < 0);
    }
  }

  /// Loads the ranges of a table's predecessors.
  PublishedSnapshotKeys(
      OffsetStorageReader offsets, String name, Table table, KafkaSourceOffset.Start start) {
    int id = previous(table, start);
    while (id != 0) {
      id = load(offsets, name, id);
    }
  }

  private static int previous(Table table, KafkaSourceOffset.Start start) {
    TableId replaced = TableState.of(table).predecessor();
    return start == KafkaSourceOffset.Start.RESNAPSHOT && replaced != null ? replaced.value() : 0;
  }

  /// Returns the ID of the next table to load, or 0.
  private int load(OffsetStorageReader offsets, String name, int id) {
    Map<String, Object> first = offsets.offset(sourcePartition(name, id, 0));
    if (first == null) {
      return 0;
    }
    List<Map<String, Object>> partitions =
        IntStream.range(0, Integer.parseInt(String.valueOf(first.get("partitions"))))
            .mapToObj(i -> sourcePartition(name, id, i))
            .toList();
    TreeMap<Bytes, Bytes> ends = new TreeMap<>();
    offsets.offsets(partitions).values().stream()
        .filter(Objects::nonNull)
        .forEach(range -> ends.put(parseKey(range.get("from")), parseKey(range.get("to"))));
    tables.add(new Ranges(PartitionBy.valueOf(String.valueOf(first.get("order"))), ends));
    return Integer.parseInt(String.valueOf(first.get("previous")));
  }

  private static Bytes parseKey(@Nullable Object hex) {
    return Bytes.wrap(HexFormat.of().parseHex(String.valueOf(hex)));
  }

  static Map<String, Object> sourcePartition(String name, int tableId, int partition) {
    return Map.of("published", name + "/" + tableId + "/" + partition);
  }

  /// Returns the stored form of the range that a partition has covered at its last offset.
  static Map<String, Object> range(Table table, int number, KafkaSourceOffset last) {
    PartitionDescriptor partition = table.partitions().get(number);
    Bytes to =
        last.phase() == KafkaSourceOffset.Phase.SNAPSHOT
            ? last.cursor().successor()
            : partition.to();
    return Map.of(
        "format", 1,
        "partitions", last.partitions(),
        "previous", previous(table, last.start()),
        "order", table.spec().partitionBy().name(),
        "from", partition.from().toHex(),
        "to", to == null ? "" : to.toHex());
  }

  /// Returns whether any ranges are stored. Release 0.5.0 stores none.
  boolean isRecorded() {
    return !tables.isEmpty();
  }

  boolean contains(Key key) {
    return tables.stream().anyMatch(each -> each.contains(key));
  }
}
