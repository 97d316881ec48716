package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNullElse;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanBounds;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Table;
import dev.gamut.model.Token;
import dev.gamut.model.internal.IndexOverflow;
import dev.gamut.wire.Selection;
import org.jspecify.annotations.Nullable;

/// The position at which a query continues in the table that stores a global index's rows. The
/// position remains valid if a migration rebuilds the index in a new table.
///
/// @param resume the token of the scan of the rows; null for the beginning
/// @param other the position reached before a migration changed the key order; empty if none did.
///   See [PageToken]
record GlobalCursor(
    Table table,
    IndexSpec index,
    TableView rows,
    @Nullable Bytes resume,
    Bytes other,
    Selection selection) {
  /// Returns the position of a query's page token, which is null for the first page.
  static GlobalCursor of(
      Table table,
      IndexSpec index,
      TableView rows,
      ScanRange range,
      @Nullable Bytes token,
      Selection selection)
      throws MalformedException {
    PageToken wrapped =
        token == null ? null : PageToken.readScan(token, table, subject(index, selection));
    if (wrapped == null && token != null && !selection.tokenScope().isEmpty()) {
      throw new MalformedException("it belongs to another query");
    }
    if (wrapped == null) {
      return new GlobalCursor(table, index, rows, token, Bytes.EMPTY, selection);
    }
    if (wrapped.table().equals(table.id())) {
      return new GlobalCursor(table, index, rows, wrapped.inner(), wrapped.other(), selection);
    }
    Selection direction = selection.directionOnly();
    Bytes next = ScanPlan.read(wrapped.inner(), range, direction, Bytes.EMPTY).next();
    Bytes other = wrapped.other();
    if (wrapped.order() != table.spec().partitionBy()) {
      PartitionBy order = rows.table().spec().partitionBy();
      int offset = next.length() - Key.fromEncodedKey(order, next).sortKey().length();
      ScanBounds bounds = ScanBounds.of(range, order);
      Bytes start =
          selection.isDescending() ? requireNonNullElse(bounds.to(), Bytes.EMPTY) : bounds.from();
      Bytes reached = other.isEmpty() ? start : other;
      other = next;
      Bytes values = next.slice(0, Math.min(next.length(), offset + IndexRows.REST_SIZE_MAX));
      next =
          PageToken.reorderedStart(values, offset, index.fields().size() - 1, reached, selection);
    }
    return new GlobalCursor(
        table,
        index,
        rows,
        ScanPlan.tokenAt(rows.table().id(), range, direction, next),
        other,
        selection);
  }

  private static String subject(IndexSpec index, Selection selection) {
    Bytes scope = selection.tokenScope();
    return index.name() + index.fields() + (scope.isEmpty() ? "" : "/" + Token.of(scope));
  }

  /// Returns whether an index row should yield its document. The row must be the first matching
  /// entry of the document's current state, so that stale rows and duplicates are skipped.
  boolean returnsBy(Key row, Reply.Row document, IndexRange range) {
    Bytes entry = firstEntry(document.item(), range);
    return entry != null
        && IndexRows.row(entry, document.key().encodedKey(table.spec().partitionBy())).equals(row)
        && !hasPassed(entry, document.key());
  }

  /// Returns a document's first index entry in the queried range, or null if it has none.
  @Nullable Bytes firstEntry(Item document, IndexRange range) {
    Bytes stored =
        index.entriesOf(document).stream().filter(range::contains).findFirst().orElse(null);
    return stored == null ? IndexOverflow.firstOmitted(index, document, range) : stored;
  }

  /// Returns whether a document's index entry was already covered by a page from before a migration
  /// changed the table's key order.
  private boolean hasPassed(Bytes entry, Key key) {
    return !other.isEmpty()
        && selection.hasPassed(
            other, rows.encodedKey(IndexRows.row(entry, PageToken.inOtherOrder(table, key))));
  }

  /// Returns the query's page token for a token of the scan of the rows.
  Bytes token(Bytes next) {
    return PageToken.wrapScan(next, table, subject(index, selection), other);
  }
}
