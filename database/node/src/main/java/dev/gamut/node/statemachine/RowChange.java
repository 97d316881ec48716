package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A row that a write adds to a synchronous index or deletes from it: `step varint · table varint ·
/// partition key · sort key · added u8`.
///
/// @param step the number of the transaction step that writes the row's document
/// @param rows the table that stores the index
public record RowChange(int step, TableId rows, Key row, boolean isAdded) {
  /// The limits on the rows of a transaction that writes several documents. They keep its messages
  /// and log entries within their size limits.
  private static final int COUNT_MAX = 10_000;

  private static final int SIZE_MAX = 512 << 10;

  /// Returns the abort of a transaction that changes too many rows, or null.
  public static Outcome.@Nullable Aborted excess(List<RowChange> changes, int keyCount) {
    if (keyCount <= 1) {
      return null;
    }
    long size = changes.stream().mapToLong(change -> change.row.size()).sum();
    return changes.size() <= COUNT_MAX && size <= SIZE_MAX
        ? null
        : new Outcome.Aborted(
            -1,
            Text.format(
                "the transaction would change more than %d index entries, or entries of more than"
                    + " %d bytes in total",
                COUNT_MAX, SIZE_MAX));
  }

  void write(ByteWriter out) {
    out.varint(step).varint(rows.value()).bytes(row.partitionKey()).bytes(row.sortKey());
    out.bool(isAdded);
  }

  static RowChange read(ByteReader in) throws MalformedException {
    return new RowChange(
        in.natural(), new TableId(in.natural()), new Key(in.bytes(), in.bytes()), in.bool());
  }
}
