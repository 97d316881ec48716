package dev.gamut.client;

import static dev.gamut.base.Invariant.requireAllGiven;
import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.RangePart;
import dev.gamut.client.core.Reply;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Filter;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// A lazy scan of a key range. Items are fetched one page at a time, so a table of any size can be
/// scanned. Nothing is read until the first item is requested, and each [#iterator] or [#stream]
/// starts a new scan.
///
/// ```java
/// for (Row row : carts.scanPrefix("u")) {
///   System.out.println(row.keyText() + " has " + row.text());
/// }
/// long open = orders.scan().where(Filter.eq("status", "open")).count();
/// List<Row> newest = orders.scan(KeyRange.within("ann")).descending().limit(20).stream().toList();
/// ```
///
/// Items are returned in table order: by key for range partitioning, and by key hash otherwise. A
/// scan is not a snapshot: each page is a separate read, and concurrent writes may or may not be
/// included. No item is returned twice, and no item that exists throughout the scan is omitted.
///
/// Iteration blocks while a page is fetched and throws a [GamutException] if the page cannot be
/// read. A scan is immutable and thread-safe; its iterators are not.
public final class Scan<T> implements Iterable<T> {
  private final KeyRange range;
  private final PagedRead read;
  private final Function<Reply.Row, T> item;

  Scan(Table table, KeyRange range, ReadOptions options, Function<Reply.Row, T> item) {
    this(range, new PagedRead(table, options), item);
  }

  private Scan(KeyRange range, PagedRead read, Function<Reply.Row, T> item) {
    this.range = range;
    this.read = read;
    this.item = item;
  }

  /// One page of a scan or query, for explicit pagination.
  ///
  /// @param items the page's items. The list can be empty although more pages follow, because a
  ///   read that finds few matches ends a page after a bounded amount of work or time
  /// @param next the token for the next page, or empty if this is the last page. It is URL-safe and
  ///   valid in any client for as long as the table exists, with the same range, direction and
  ///   filter
  public record Page<T>(List<T> items, Optional<String> next) {
    /// Creates a page with an unmodifiable copy of `items`.
    public Page {
      items = requireAllGiven(items, "items");
      requireGiven(next, "next");
    }
  }

  /// Returns a copy of this scan that reads each page with the given consistency level and
  /// deadline.
  public Scan<T> with(ReadOptions options) {
    return copy(read.with(options), item);
  }

  /// Returns a copy of this scan that returns its items in reverse order. In a hash-partitioned
  /// table, the range must be within one partition key; otherwise reading fails with a
  /// [GamutException.BadRequestException].
  public Scan<T> descending() {
    return copy(read.with(read.selection().descending()), item);
  }

  /// Returns a copy of this scan that returns only the documents that match a filter, and any
  /// earlier one. An item with siblings matches if any sibling does. The nodes evaluate the filter,
  /// except in a quorum scan of a leaderless table, which must first merge the replicas' items.
  public Scan<T> where(Filter filter) {
    return copy(read.with(read.selection().where(filter)), item);
  }

  /// Returns a copy of this scan that reduces each document to the fields with the given dotted
  /// paths. See [#select(FieldPath...)].
  public Scan<Row> select(String... fields) {
    return select(PagedRead.dotted(fields));
  }

  /// Returns a copy of this scan that reduces each document to the given fields. A filter still
  /// applies to the whole document.
  ///
  /// The result retains the document's structure, and omits missing fields. Array elements retain
  /// their indexes, so an unselected element before a selected one becomes null. A value that is
  /// not a JSON object or array is returned whole. The items are rows even for typed documents, so
  /// that a part of a document cannot be passed to [Documents#replace].
  ///
  /// @throws IllegalArgumentException if there is no field, or more than a filter may compare
  public Scan<Row> select(FieldPath... fields) {
    return copy(read.select(fields), Row::of);
  }

  /// Returns a copy of this scan that returns at most `count` items. Items that a filter rejects do
  /// not count. With explicit pagination, the limit applies to each page.
  ///
  /// @throws IllegalArgumentException if `count` is not positive
  public Scan<T> limit(long count) {
    return copy(read.limit(count), item);
  }

  /// Returns the number of items that this scan would return. It examines the same items, and is
  /// likewise not a snapshot.
  public long count() {
    return read.count(this::pageCall);
  }

  private <R> Scan<R> copy(PagedRead changed, Function<Reply.Row, R> form) {
    return new Scan<>(range, changed, form);
  }

  /// Starts a new scan and returns an iterator over its items.
  @Override
  public Iterator<T> iterator() {
    return read.iterator(this::pageCall, item);
  }

  /// Starts a new scan and returns its items as a sequential stream, which need not be closed.
  public Stream<T> stream() {
    return StreamSupport.stream(spliterator(), false);
  }

  /// Starts a new scan and returns an ordered spliterator over its items.
  @Override
  public Spliterator<T> spliterator() {
    int traits = Spliterator.ORDERED | Spliterator.NONNULL;
    return Spliterators.spliteratorUnknownSize(iterator(), traits);
  }

  /// Reads the first page.
  ///
  /// @param countMax the maximum number of items, 1 to 10,000; a page is also limited to 1 MiB
  public Page<T> page(int countMax) {
    return read.page(this::pageCall, countMax, null, item);
  }

  /// Reads a subsequent page. An invalid token causes an [IllegalArgumentException] or a
  /// [GamutException.BadRequestException].
  ///
  /// @param countMax the maximum number of items, 1 to 10,000
  /// @param next the token from the previous page
  public Page<T> page(int countMax, String next) {
    return read.page(this::pageCall, countMax, requireGiven(next, "next"), item);
  }

  /// Returns a human-readable description of which partitions the scan would read, and why. This
  /// method reads no items.
  public String explain() {
    return read.table().explanation(range.range());
  }

  @Override
  public String toString() {
    return "scan of " + read.table().name() + ", " + range;
  }

  /// Returns this scan as a transaction runs it.
  TransactionRangeRead inTransaction() {
    return new TransactionRangeRead(RangePart.spanOf(range.range()), read, this::pageCall);
  }

  private Call pageCall(PageRequest page, ReadOptions options) {
    return read.table().async().pageCall(range.range(), page, options);
  }
}
