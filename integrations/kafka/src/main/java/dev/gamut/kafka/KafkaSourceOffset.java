package dev.gamut.kafka;

import dev.gamut.base.Bytes;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.TableId;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

/// The source offset of one partition. Its form in Kafka Connect is a stored format: see
/// `docs/internals/formats/kafka-offsets.md`.
///
/// @param cluster table IDs and positions are valid only within it
/// @param table changes with each online migration
/// @param partitions the number of partitions of that table
/// @param position in the change feed; null before the first snapshot
/// @param cursor during a snapshot, the last encoded key that was published; empty for none
record KafkaSourceOffset(
    UUID cluster,
    TableId table,
    int partitions,
    Start start,
    Phase phase,
    @Nullable String position,
    Bytes cursor) {
  private static final int FORMAT = 1;

  /// How the partitions of a table begin.
  enum Start {
    /// With a snapshot.
    SNAPSHOT,
    /// At the oldest retained change.
    EARLIEST,
    /// At the first change, after a migration.
    CHANGES,
    /// At the start of the change feed, with the rest of an interrupted snapshot.
    RESNAPSHOT;

    boolean hasSnapshot() {
      return this == SNAPSHOT || this == RESNAPSHOT;
    }
  }

  enum Phase {
    SNAPSHOT,
    CHANGES,
    /// The table was replaced, and this partition has been read to its end.
    ENDED,
    /// Like [#ENDED], but before its snapshot was complete.
    ABANDONED
  }

  /// Kafka Connect compares serialized maps and does not preserve their order, so there is one
  /// field.
  static Map<String, Object> sourcePartition(String table, int partition) {
    return Map.of("partition", table + "/" + partition);
  }

  boolean isFinal() {
    return phase == Phase.ENDED || phase == Phase.ABANDONED;
  }

  KafkaSourceOffset in(Phase next) {
    return new KafkaSourceOffset(cluster, table, partitions, start, next, position, Bytes.EMPTY);
  }

  KafkaSourceOffset at(ChangePosition next) {
    return new KafkaSourceOffset(cluster, table, partitions, start, phase, next.toString(), cursor);
  }

  KafkaSourceOffset after(Bytes encodedKey) {
    return new KafkaSourceOffset(cluster, table, partitions, start, phase, position, encodedKey);
  }

  Map<String, Object> toMap() {
    return Map.of(
        "format",
        FORMAT,
        "cluster",
        cluster.toString(),
        "tableId",
        table.value(),
        "partitions",
        partitions,
        "start",
        start.name(),
        "phase",
        phase.name(),
        "position",
        position == null ? "" : position,
        "cursor",
        cursor.toHex());
  }

  static KafkaSourceOffset of(Map<String, Object> map) {
    if (!String.valueOf(map.get("format")).equals(String.valueOf(FORMAT))) {
      throw new ConnectException(
          "the offset " + map + " is invalid or from a later release of the connector");
    }
    String position = String.valueOf(map.get("position"));
    return new KafkaSourceOffset(
        UUID.fromString(String.valueOf(map.get("cluster"))),
        new TableId(Integer.parseInt(String.valueOf(map.get("tableId")))),
        Integer.parseInt(String.valueOf(map.get("partitions"))),
        Start.valueOf(String.valueOf(map.get("start"))),
        Phase.valueOf(String.valueOf(map.get("phase"))),
        position.isEmpty() ? null : position,
        Bytes.wrap(HexFormat.of().parseHex(String.valueOf(map.get("cursor")))));
  }
}
