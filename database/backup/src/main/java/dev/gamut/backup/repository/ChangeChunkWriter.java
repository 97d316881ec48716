package dev.gamut.backup.repository;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.gamut.backup.item.ExportLineWriter;
import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Writes changed items into chunks. A line is `TABLE KEY ITEM`: the table's id, the encoded key in
/// Base64, and the item's line, which is absent for a deletion. Later lines override earlier ones.
public final class ChangeChunkWriter {
  private static final Limit CHUNK_CHARACTERS =
      new Limit("backup.change-chunk-size", 2 << 20, 200, 2_000);

  private final Target target;
  private final StringBuilder text = new StringBuilder();

  /// The number and length of the lines in `text`, by table.
  private final Map<Integer, Totals> unwritten = new TreeMap<>();

  private final Map<Integer, List<BackupChangeTracking.Changes>> written = new TreeMap<>();

  /// Stores compressed chunks.
  public interface Target {
    Manifest.Chunk write(byte[] chunk) throws IOException;
  }

  private static final class Totals {
    long count;
    long bytes;
  }

  public ChangeChunkWriter(Target target) {
    this.target = target;
  }

  /// @param item [Item#NOTHING] if it was deleted
  /// @return the length of its line
  @CanIgnoreReturnValue
  public int add(Table table, Bytes encodedKey, Item item) throws IOException {
    int start = text.length();
    text.append(table.id().value())
        .append(' ')
        .append(Base64.getEncoder().encodeToString(encodedKey.toByteArray()));
    if (!item.siblings().isEmpty()) {
      Reply.Row row = new Reply.Row(key(table, encodedKey), item);
      text.append(' ').append(ExportLineWriter.ofBackup(row, table.spec().ttlMillis() > 0));
    }
    int length = text.append('\n').length() - start;
    Totals totals = unwritten.computeIfAbsent(table.id().value(), _ -> new Totals());
    totals.count++;
    totals.bytes += length;
    if (CHUNK_CHARACTERS.isReachedBy(text.length())) {
      flush();
    }
    return length;
  }

  private static Key key(Table table, Bytes encodedKey) throws IOException {
    try {
      return Key.fromEncodedKey(table.spec().partitionBy(), encodedKey);
    } catch (MalformedException e) {
      throw new IOException("a node sent an invalid key: " + e.getMessage(), e);
    }
  }

  /// Writes the lines that are still in memory.
  public void flush() throws IOException {
    if (text.isEmpty()) {
      return;
    }
    Manifest.Chunk chunk =
        target.write(ChunkCompression.fast(text.toString().getBytes(StandardCharsets.UTF_8)));
    unwritten.forEach(
        (table, totals) ->
            written
                .computeIfAbsent(table, _ -> new ArrayList<>())
                .add(new BackupChangeTracking.Changes(chunk, totals.count, totals.bytes)));
    unwritten.clear();
    text.setLength(0);
  }

  /// Returns the chunks that were written for a table, the oldest first.
  public List<BackupChangeTracking.Changes> of(Table table) {
    return written.getOrDefault(table.id().value(), List.of());
  }
}
