package dev.gamut.client;

import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A scan or query that a transaction is about to run. Immutable.
record TransactionRangeRead(RangeRead.Span span, PagedRead read, PagedRead.Source source) {
  private static final int COUNT_MAX = Limits.TRANSACTION_KEY_COUNT_MAX;

  /// The results of the read, and the range that validates them.
  record Result(List<Reply.Row> rows, ValidatedRange range) {}

  /// Returns the same read without values.
  TransactionRangeRead counting() {
    return new TransactionRangeRead(span, read.with(read.selection().counting()), source);
  }

  /// Returns whether the results have their whole values.
  boolean returnsValues() {
    return read.selection().projection() == null && !read.selection().isCount();
  }

  /// Reads all results.
  ///
  /// @param options returns the options for the next page
  Result run(Supplier<ReadOptions> options) {
    rejectAsynchronousIndex();
    List<Reply.Row> rows = new ArrayList<>();
    read.limit(Math.min(read.limit(), COUNT_MAX + 1))
        .iterator((page, unused) -> source.apply(page, options.get()), row -> row)
        .forEachRemaining(rows::add);
    Selection selection = read.selection();
    int limit = read.limit() > COUNT_MAX ? 0 : (int) read.limit();
    ValidatedRange range =
        new ValidatedRange(
            read.table().name(),
            new RangeRead(span, selection.filter(), selection.isDescending(), limit, List.of()),
            index(),
            isInKeyOrder(),
            rows.stream().map(Reply.Row::key).toList());
    if (rows.size() > COUNT_MAX) {
      throw new GamutException.LimitException(
          Text.format(
              "not applied: %s has more than %d items, which is the limit for the keys of a"
                  + " transaction; narrow the range, or add a filter or a limit",
              range.describe(), COUNT_MAX));
    }
    return new Result(rows, range);
  }

  private boolean isInKeyOrder() {
    return span instanceof RangeRead.Keys keys
        && (keys.partitionKey() != null
            || read.table().known().spec().partitionBy() == PartitionBy.RANGE);
  }

  /// The cached catalog can be stale, so the latest one confirms a rejection, and is consulted for
  /// an unknown index.
  private void rejectAsynchronousIndex() {
    if (!(span instanceof RangeRead.Entries(IndexRange entries)) || index() != null) {
      return;
    }
    String table = read.table().name();
    var rows = read.table().gamut().catalog().table(GlobalIndex.tableName(table, entries.index()));
    if (rows != null && GlobalIndex.of(rows.spec()) != null) {
      throw new GamutException.BadRequestException(
          Text.format(
              "not applied: the global index '%s' of table %s is updated asynchronously, so a"
                  + " transaction cannot query it; use a synchronous or local index",
              entries.index(), table));
    }
  }

  /// Returns the local or synchronous index of a query from the cached catalog, or else null.
  private @Nullable IndexSpec index() {
    if (!(span instanceof RangeRead.Entries(IndexRange entries))) {
      return null;
    }
    Table table = read.table();
    Reply reply = table.gamut().call(new Call.RecallCatalog(table.deadline().toNanos()));
    Catalog catalog = ClientReplyConverter.as(Reply.CatalogIs.class, reply).catalog();
    var rows = catalog.table(GlobalIndex.tableName(table.name(), entries.index()));
    if (rows != null) {
      SynchronousIndex synchronous = SynchronousIndex.of(rows.spec());
      return synchronous == null ? null : synchronous.index();
    }
    var indexed = catalog.table(table.name());
    return indexed == null ? null : indexed.index(entries.index());
  }
}
