package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Limits;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Selects the next page of a scan after a migration has changed the table's key order.
///
/// A small range keeps its original order, for which each page reads all of it. A large one would
/// take quadratic time, so its remaining items are returned in the table's new order.
final class ReorderedScanPage {
  private static final Limit EXAMINED_MAX = new Limit("client.scan-reordered-rows", 100_000, 2, 10);
  private static final long EXAMINED_BYTES_MAX = 32 << 20;

  private final ScanPlan plan;
  private final ScanPlan.Position start;
  private final Lowest inOriginalOrder;
  private final Lowest inNewOrder;
  private int examined;
  private long examinedBytes;

  /// The rows with the lowest keys that fit into a page.
  private static final class Lowest {
    final TreeMap<Bytes, Reply.Row> rows = new TreeMap<>();
    final int countMax;
    long sizeLeft;

    /// The first key that did not fit.
    @Nullable Bytes end;

    Lowest(int countMax, long sizeMax) {
      this.countMax = countMax;
      this.sizeLeft = sizeMax;
    }

    void offer(Bytes key, Reply.Row row) {
      if (end == null || key.compareTo(end) < 0) {
        rows.put(key, row);
        sizeLeft -= key.length() + row.item().sizeBytes();
      }
      while (rows.size() > countMax || (sizeLeft < 0 && rows.size() > 1)) {
        Bytes last = rows.lastKey();
        sizeLeft += last.length() + requireNonNull(rows.remove(last)).item().sizeBytes();
        end = last;
      }
    }
  }

  ReorderedScanPage(ScanPlan plan, ScanPlan.Position start, int countMax, long sizeMax) {
    this.plan = plan;
    this.start = start;
    this.inOriginalOrder = new Lowest(countMax, sizeMax);
    this.inNewOrder = new Lowest(countMax, sizeMax);
  }

  /// Returns whether the scan can still return its rows in the original key order, because no
  /// earlier page has advanced in the new order.
  boolean keepsOrder() {
    return start.next().equals(plan.from());
  }

  /// Returns whether at least a maximum-size page of rows has been examined, so that a timeout may
  /// be due to the size of the range.
  boolean isSlow() {
    return examined >= Limits.PAGE_COUNT_MAX || examinedBytes >= Limits.PAGE_SIZE_MAX;
  }

  /// Considers a row for the page. Returns false if the page ends before that row.
  boolean offer(Bytes encodedKey, Reply.Row row) {
    if (EXAMINED_MAX.isExceededBy(++examined) || examinedBytes > EXAMINED_BYTES_MAX) {
      return false;
    }
    examinedBytes += row.item().sizeBytes();
    Bytes original = PageToken.inOtherOrder(plan.table().table(), row.key());
    if (original.compareTo(start.other()) >= 0) {
      inOriginalOrder.offer(original, row);
      inNewOrder.offer(encodedKey, row);
    }
    return keepsOrder() || inNewOrder.end == null;
  }

  /// Returns the page of selected rows, in the original key order if the whole range was read and
  /// the scan still uses that order, and otherwise in the new order.
  ///
  /// @param unread the first key that was not considered; null if all were
  Reply.Page page(@Nullable Bytes unread) {
    if (unread == null && keepsOrder()) {
      return page(inOriginalOrder, plan.from(), inOriginalOrder.end);
    }
    return page(inNewOrder, ScanPlan.earlier(inNewOrder.end, unread), start.other());
  }

  private Reply.Page page(Lowest selected, @Nullable Bytes next, @Nullable Bytes other) {
    Bytes token =
        next == null || other == null
            ? null
            : plan.token(new ScanPlan.Position(next, new EmptyScanRanges(), other));
    return new Reply.Page(List.copyOf(selected.rows.values()), token);
  }
}
