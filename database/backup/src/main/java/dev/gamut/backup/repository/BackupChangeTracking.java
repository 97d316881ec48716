package dev.gamut.backup.repository;

import dev.gamut.backup.repository.Manifest.Chunk;
import dev.gamut.base.Bytes;
import dev.gamut.base.JsonFields;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// What a backup or restore point knows about the tracked changes of a table.
///
/// @param table the id of the table in its cluster; 0 if it is not recorded
/// @param positions up to where the changes are included, by partition or replica
/// @param readMillis when the table was last read completely
/// @param changes to apply to the table's regions, the oldest first
public record BackupChangeTracking(
    int table, Map<String, Bytes> positions, long readMillis, List<Changes> changes) {
  public static final BackupChangeTracking NONE =
      new BackupChangeTracking(0, Map.of(), 0, List.of());

  public BackupChangeTracking {
    positions = Collections.unmodifiableMap(new TreeMap<>(positions));
    changes = List.copyOf(changes);
  }

  /// The changes of one table in a chunk, which may also contain those of other tables.
  ///
  /// @param bytes the length of their lines
  public record Changes(Chunk chunk, long count, long bytes) {}

  public long count() {
    return changes.stream().mapToLong(Changes::count).sum();
  }

  public long bytes() {
    return changes.stream().mapToLong(Changes::bytes).sum();
  }

  /// Returns this state advanced by later changes.
  public BackupChangeTracking plus(List<Changes> later, Map<String, Bytes> reached) {
    return new BackupChangeTracking(
        table, reached, readMillis, Stream.concat(changes.stream(), later.stream()).toList());
  }

  /// Returns a copy without positions, and with other changes.
  BackupChangeTracking outline(List<Changes> retained) {
    return new BackupChangeTracking(table, Map.of(), readMillis, retained);
  }

  /// Returns at most one entry, which has the totals of all changes and cannot be read.
  List<Changes> total() {
    return changes.isEmpty()
        ? changes
        : List.of(new Changes(changes.getFirst().chunk(), count(), bytes()));
  }

  Map<String, Object> fields() {
    Map<String, String> encoded = new TreeMap<>();
    positions.forEach((name, position) -> encoded.put(name, position.toHex()));
    return JsonFields.of(
        "table",
        table,
        "read",
        readMillis,
        "positions",
        encoded,
        "changes",
        changes.stream().map(BackupChangeTracking::fields).toList());
  }

  private static Map<String, Object> fields(Changes changes) {
    Chunk chunk = changes.chunk();
    return JsonFields.of(
        "piece",
        chunk.digest(),
        "size",
        chunk.bytes(),
        "archived",
        chunk.archived().isEmpty() ? JsonFields.NONE : chunk.archived(),
        "count",
        changes.count(),
        "bytes",
        changes.bytes());
  }

  static BackupChangeTracking read(JsonNode node) {
    if (!node.isObject()) {
      return NONE;
    }
    Map<String, Bytes> positions = new TreeMap<>();
    node.path("positions")
        .forEachEntry(
            (name, hex) ->
                positions.put(name, Bytes.wrap(HexFormat.of().parseHex(hex.asString()))));
    return new BackupChangeTracking(
        node.path("table").asInt(),
        positions,
        node.path("read").asLong(),
        node.path("changes").valueStream().map(BackupChangeTracking::changes).toList());
  }

  private static Changes changes(JsonNode node) {
    Chunk chunk =
        new Chunk(
            node.path("piece").asString(),
            node.path("size").asLong(),
            node.path("archived").asString(""));
    return new Changes(chunk, node.path("count").asLong(), node.path("bytes").asLong());
  }
}
