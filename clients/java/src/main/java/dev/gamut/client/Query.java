package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.Reply;
import dev.gamut.model.IndexRange;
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
/// cities.query("by-people").from(100_000).to(1_000_000).stream().count();
/// ```
///
/// Indexed values are booleans, numbers and strings. Items are returned in index order: false,
/// true, numbers, strings. Each item matched the query at the time it was read. A query of a local
/// index reads every partition of the table, so it costs more than a read by key. If the index is
/// still being built, the query waits for it.
///
/// Iteration blocks while a page is fetched and throws a [GamutException] if the page cannot be
/// read.
public final class Query<T> implements Iterable<T> {
  private final Table table;
  private final Wanted wanted;
  private final ReadOptions options;
  private final Function<Reply.Row, T> item;

  /// The properties that a caller wants of an index.
  private record Wanted(
      String index, List<Object> values, @Nullable Object from, @Nullable Object to, long limit) {
    IndexRange range() {
      return IndexRange.between(index, values, from, to);
    }
  }

  private Query(Table table, Wanted wanted, ReadOptions options, Function<Reply.Row, T> item) {
    this.table = table;
    this.wanted = wanted;
    this.options = options;
    this.item = item;
  }

  static <T> Query<T> of(Table table, String index, Function<Reply.Row, T> item) {
    Wanted all = new Wanted(requireGiven(index, "index"), List.of(), null, null, Long.MAX_VALUE);
    return new Query<>(table, all, ReadOptions.DEFAULT, item);
  }

  private Query<T> with(Wanted changed) {
    return new Query<>(table, changed, options, item);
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
            wanted.to(),
            wanted.limit());
    var unused = changed.range();
    return with(changed);
  }

  /// Returns a copy of this query with an inclusive lower bound on the first index field that
  /// [#equalTo] does not specify.
  public Query<T> from(Object value) {
    requireGiven(value, "value");
    return with(new Wanted(wanted.index(), wanted.values(), value, wanted.to(), wanted.limit()));
  }

  /// Returns a copy of this query with an exclusive upper bound on the first index field that
  /// [#equalTo] does not specify.
  public Query<T> to(Object value) {
    requireGiven(value, "value");
    return with(new Wanted(wanted.index(), wanted.values(), wanted.from(), value, wanted.limit()));
  }

  /// Returns a copy of this query that returns at most `count` items.
  ///
  /// @throws IllegalArgumentException if `count` is not positive
  public Query<T> limit(long count) {
    Invariant.require(count > 0, "the limit must be positive: %d", count);
    return with(new Wanted(wanted.index(), wanted.values(), wanted.from(), wanted.to(), count));
  }

  /// Returns a copy of this query that reads each page with the given consistency level and
  /// deadline.
  public Query<T> with(ReadOptions changed) {
    return new Query<>(table, wanted, requireGiven(changed, "options"), item);
  }

  /// Runs the query and returns an iterator over its items.
  @Override
  public Iterator<T> iterator() {
    return new Items(wanted.range());
  }

  /// Runs the query and returns its items as a sequential stream, which need not be closed.
  public Stream<T> stream() {
    int traits = Spliterator.ORDERED | Spliterator.NONNULL;
    return StreamSupport.stream(Spliterators.spliteratorUnknownSize(iterator(), traits), false);
  }

  @Override
  public String toString() {
    return "query of " + table.name() + ", " + wanted;
  }

  private BlockingApiScheduler scheduler() {
    return table.async().scheduler();
  }

  private final class Items extends PagedItems<T> {
    private final IndexRange range;
    private long left = wanted.limit();
    private boolean isMore = true;
    private @Nullable Bytes resume;

    Items(IndexRange range) {
      super(table.gamut(), item);
      this.range = range;
    }

    @Override
    @Nullable List<Reply.Row> nextPage() {
      if (!isMore || left <= 0) {
        return null;
      }
      int count = (int) Math.min(left, scheduler().pageCount());
      Reply.Queried page =
          table.query(range, new PageRequest(count, scheduler().pageBytes(), resume), options);
      left -= page.rows().size();
      resume = page.resume();
      isMore = resume != null;
      return page.rows();
    }
  }
}
