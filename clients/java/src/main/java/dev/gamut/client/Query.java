package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Invariant;
import dev.gamut.client.core.Reply;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexRange;
import dev.gamut.wire.RangeRead;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// A lazy query of a secondary index. Immutable and thread-safe: each builder method returns a new
/// query. Each [#iterator] or [#stream] runs the query again and is not thread-safe.
///
/// ```java
/// for (Row city : cities.query("by-country").equalTo("IS").limit(20)) {
///   System.out.println(city.keyText() + " " + city.text());
/// }
/// cities.query("by-people").from(100_000).to(1_000_000).count();
/// ```
///
/// Indexed values are booleans, numbers and strings. Items are returned in index order: false,
/// true, numbers, strings. Each item matched the query at the time it was read. A query of a local
/// index reads every partition of the table, so it costs more than a read by key. If the index is
/// still being built, the query waits for it, or fails if the index is synchronous.
///
/// Iteration blocks while a page is fetched and throws a [GamutException] if the page cannot be
/// read.
public final class Query<T> implements Iterable<T> {
  private final Wanted wanted;
  private final PagedRead read;
  private final Function<Reply.Row, T> item;

  /// The properties that a caller wants of an index.
  private record Wanted(
      String index, List<Object> values, @Nullable Object from, @Nullable Object to) {
    IndexRange range() {
      return IndexRange.between(index, values, from, to);
    }
  }

  private Query(Wanted wanted, PagedRead read, Function<Reply.Row, T> item) {
    this.wanted = wanted;
    this.read = read;
    this.item = item;
  }

  static <T> Query<T> of(Table table, String index, Function<Reply.Row, T> item) {
    Wanted all = new Wanted(requireGiven(index, "index"), List.of(), null, null);
    return new Query<>(all, new PagedRead(table, ReadOptions.DEFAULT), item);
  }

  private Query<T> with(Wanted changed) {
    return new Query<>(changed, read, item);
  }

  /// Returns a copy of this query that matches items whose leading index fields equal the given
  /// values, in field order.
  ///
  /// @throws IllegalArgumentException if a value is not a string, number or boolean
  public Query<T> equalTo(Object... values) {
    Wanted changed =
        new Wanted(
            wanted.index(),
            Invariant.requireAllGiven(Arrays.asList(requireGiven(values, "values")), "values"),
            wanted.from(),
            wanted.to());
    var unused = changed.range();
    return with(changed);
  }

  /// Returns a copy of this query with an inclusive lower bound on the first index field that
  /// [#equalTo] does not specify.
  public Query<T> from(Object value) {
    requireGiven(value, "value");
    return with(new Wanted(wanted.index(), wanted.values(), value, wanted.to()));
  }

  /// Returns a copy of this query with an exclusive upper bound on the first index field that
  /// [#equalTo] does not specify.
  public Query<T> to(Object value) {
    requireGiven(value, "value");
    return with(new Wanted(wanted.index(), wanted.values(), wanted.from(), value));
  }

  /// Returns a copy of this query that returns its items in reverse order.
  public Query<T> descending() {
    return copy(read.with(read.selection().descending()), item);
  }

  /// Returns a copy of this query that returns only the documents that match a filter, and any
  /// earlier one. An item with siblings matches if any sibling does. The nodes evaluate the filter
  /// for a local index, and the client for a global one.
  public Query<T> where(Filter filter) {
    return copy(read.with(read.selection().where(filter)), item);
  }

  /// Returns a copy of this query that reduces each document to the fields with the given dotted
  /// paths. See [#select(FieldPath...)].
  public Query<Row> select(String... fields) {
    return select(PagedRead.dotted(fields));
  }

  /// Returns a copy of this query that reduces each document to the given fields. A filter still
  /// applies to the whole document.
  ///
  /// The result retains the document's structure, and omits missing fields. Array elements retain
  /// their indexes, so an unselected element before a selected one becomes null. A value that is
  /// not a JSON object or array is returned whole. The items are rows even for typed documents, so
  /// that a part of a document cannot be passed to [Documents#replace].
  ///
  /// @throws IllegalArgumentException if there is no field, or more than a filter may compare
  public Query<Row> select(FieldPath... fields) {
    return copy(read.select(fields), Row::of);
  }

  /// Returns a copy of this query that returns at most `count` items. Items that a filter rejects
  /// do not count. With explicit pagination, the limit applies to each page.
  ///
  /// @throws IllegalArgumentException if `count` is not positive
  public Query<T> limit(long count) {
    return copy(read.limit(count), item);
  }

  /// Returns the number of items that this query would return. It examines the same items, and is
  /// likewise not a snapshot.
  public long count() {
    return read.count(source());
  }

  /// Reads the first page.
  ///
  /// @param countMax the maximum number of items, 1 to 10,000; a page is also limited to 1 MiB
  public Scan.Page<T> page(int countMax) {
    return read.page(source(), countMax, null, item);
  }

  /// Reads a subsequent page. An invalid token causes an [IllegalArgumentException] or a
  /// [GamutException.BadRequestException].
  ///
  /// @param countMax the maximum number of items, 1 to 10,000
  /// @param next the token from the previous page
  public Scan.Page<T> page(int countMax, String next) {
    return read.page(source(), countMax, requireGiven(next, "next"), item);
  }

  private <R> Query<R> copy(PagedRead changed, Function<Reply.Row, R> form) {
    return new Query<>(wanted, changed, form);
  }

  /// Returns a copy of this query that reads each page with the given consistency level and
  /// deadline.
  public Query<T> with(ReadOptions changed) {
    return copy(read.with(changed), item);
  }

  /// Runs the query and returns an iterator over its items.
  @Override
  public Iterator<T> iterator() {
    return read.iterator(source(), item);
  }

  /// Runs the query and returns its items as a sequential stream, which need not be closed.
  public Stream<T> stream() {
    int traits = Spliterator.ORDERED | Spliterator.NONNULL;
    return StreamSupport.stream(Spliterators.spliteratorUnknownSize(iterator(), traits), false);
  }

  @Override
  public String toString() {
    return "query of " + read.table().name() + ", " + wanted;
  }

  /// Returns this query as a transaction runs it.
  TransactionRangeRead inTransaction() {
    return new TransactionRangeRead(new RangeRead.Entries(wanted.range()), read, source());
  }

  private PagedRead.Source source() {
    IndexRange range = wanted.range();
    return (page, options) -> read.table().async().queryCall(range, page, options);
  }
}
