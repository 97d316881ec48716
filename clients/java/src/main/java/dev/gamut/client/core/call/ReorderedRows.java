package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Table;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Selects the next page of a scan in its original key order, after a migration has changed the
/// table's. Each such page reads the scan's entire range.
final class ReorderedRows {
  /// Above this many items in the range, restarting the scan is the only practical choice.
  private static final int EXAMINED_MAX = 100_000;

  private final Table table;
  private final Bytes from;
  private final int countMax;
  private final TreeMap<Bytes, Reply.Row> rows = new TreeMap<>();
  private long sizeLeft;
  private int examined;
  private @Nullable Bytes end;

  /// @param from the first remaining key in the original order
  ReorderedRows(Table table, Bytes from, int countMax, long sizeMax) {
    this.table = table;
    this.from = from;
    this.countMax = countMax;
    this.sizeLeft = sizeMax;
  }

  /// Considers a row for the page. Returns false if the range has too many.
  boolean offer(Reply.Row row) {
    Bytes key = PageToken.inOtherOrder(table, row.key());
    if (key.compareTo(from) >= 0 && (end == null || key.compareTo(end) < 0)) {
      rows.put(key, row);
      sizeLeft -= key.length() + row.item().sizeBytes();
    }
    while (rows.size() > countMax || (sizeLeft < 0 && rows.size() > 1)) {
      Bytes last = rows.lastKey();
      sizeLeft += last.length() + requireNonNull(rows.remove(last)).item().sizeBytes();
      end = last;
    }
    return ++examined <= EXAMINED_MAX;
  }

  /// Returns the page, once every row of the plan has been offered.
  Reply.Page page(ScanPlan plan) {
    Bytes token =
        end == null ? null : plan.token(new ScanPlan.Position(plan.from(), new EmptyRanges(), end));
    return new Reply.Page(List.copyOf(rows.values()), token);
  }
}
