package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.model.IndexRange;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.internal.IndexOverflow;
import dev.gamut.wire.Selection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Computes the index rows that a query needs but a global index does not store: those of documents
/// with too many entries ([IndexOverflow]), and those of changes that are not indexed yet
/// ([IndexBacklog]).
final class IndexOverflowRows {
  /// The number of header rows per page. Each can refer to a document that exceeds the index's
  /// limits and must be fetched. Such documents can be large, so few are read at a time.
  private static final int PAGE_COUNT = 16;

  private static final int PAGE_BYTES = 32 << 10;

  private final GlobalCursor cursor;
  private final IndexRange range;
  private final Reads reads;
  private final TreeMap<Bytes, Reply.Row> rows = new TreeMap<>();

  /// The reads that the query performs for this class. A failed read ends the query, and does not
  /// run its callback.
  interface Reads {
    void scanRows(ScanRange range, PageRequest page, Consumer<Reply.Page> done);

    /// Returns the documents of some rows in their order, with [Item#NOTHING] if one is absent.
    void getDocuments(List<Reply.Row> rows, Consumer<List<Reply.Row>> done);
  }

  IndexOverflowRows(GlobalCursor cursor, IndexRange range, Reads reads) {
    this.cursor = cursor;
    this.range = range;
    this.reads = reads;
  }

  static PageRequest headerPage(@Nullable Bytes resume) {
    return new PageRequest(PAGE_COUNT, PAGE_BYTES, resume);
  }

  /// Fetches the documents that the index lists as incompletely indexed, on this page of
  /// [IndexRows#HEADER] and all later ones, and adds the rows of those that match the query.
  void load(Reply.Page header, Runnable done) {
    reads.getDocuments(
        header.rows().stream().filter(row -> IndexOverflow.isMarker(row.key().sortKey())).toList(),
        documents -> {
          documents.forEach(this::add);
          if (header.resume() == null) {
            done.run();
          } else {
            reads.scanRows(IndexRows.HEADER, headerPage(header.resume()), next -> load(next, done));
          }
        });
  }

  /// Adds the index row for a document's first entry in the queried range, and returns the row's
  /// key. Returns empty if the document does not match.
  Optional<Key> add(Reply.Row document) {
    Bytes entry = cursor.firstEntry(document.item(), range);
    if (entry == null) {
      return Optional.empty();
    }
    Bytes encodedKey = document.key().encodedKey(cursor.table().spec().partitionBy());
    Key row = IndexRows.row(entry, encodedKey);
    Item value = Item.of(document.item().single().version(), IndexRows.value(encodedKey));
    rows.put(cursor.rows().encodedKey(row), new Reply.Row(row, value));
    return Optional.of(row);
  }

  /// Returns a page of stored rows together with the omitted rows in its range.
  ///
  /// @param resume the token with which the page was requested
  Reply.Page addTo(Reply.Page page, @Nullable Bytes resume) {
    if (rows.isEmpty()) {
      return page;
    }
    Selection selection = cursor.selection();
    TreeMap<Bytes, Reply.Row> all = new TreeMap<>(selection::compare);
    all.putAll(rows);
    if (resume != null) {
      Bytes start = keyOf(resume);
      all.keySet().removeIf(key -> selection.hasPassed(start, key));
    }
    Bytes next = page.resume();
    if (next != null) {
      Bytes end = keyOf(next);
      all.keySet().removeIf(key -> !selection.hasPassed(end, key));
    }
    page.rows().forEach(row -> all.put(cursor.rows().encodedKey(row.key()), row));
    return new Reply.Page(List.copyOf(all.values()), next);
  }

  private Bytes keyOf(Bytes token) {
    try {
      return ScanPlan.read(
              token,
              requireNonNull(IndexRows.range(range)),
              cursor.selection().directionOnly(),
              Bytes.EMPTY)
          .next();
    } catch (MalformedException e) {
      throw new IllegalStateException("a token that a scan has accepted is invalid", e);
    }
  }
}
