package dev.gamut.client;

import static dev.gamut.base.Invariant.requireAllGiven;
import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.Reply;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// A lazy scan of a key range. Items are fetched one page at a time, so a table of any size can be
/// scanned. Nothing is read until the first item is requested, and each [#iterator] or [#stream]
/// starts a new scan.
///
/// ```java
/// for (Row row : carts.scanPrefix("u")) {
///   System.out.println(row.keyText() + " has " + row.text());
/// }
/// long many = carts.scan().stream().filter(row -> row.text().contains("apple")).count();
/// ```
///
/// Items are returned in table order: by key for range partitioning, and by key hash otherwise. A
/// scan is not a snapshot: each page is a separate read, and concurrent writes may or may not be
/// included. No item is returned twice, and no item that exists throughout the scan is omitted.
///
/// Iteration blocks while a page is fetched and throws a [GamutException] if the page cannot be
/// read. A scan is immutable and thread-safe; its iterators are not.
public final class Scan<T> implements Iterable<T> {
  private final Table table;
  private final KeyRange range;
  private final ReadOptions options;
  private final Function<Reply.Row, T> item;

  Scan(Table table, KeyRange range, ReadOptions options, Function<Reply.Row, T> item) {
    this.table = table;
    this.range = range;
    this.options = options;
    this.item = item;
  }

  /// One page of a scan, for explicit pagination.
  ///
  /// @param items the page's items. The list can be empty although more pages follow, because a
  ///   scan that finds few matches in a large table ends a page when its time runs out
  /// @param next the token for the next page, or empty if this is the last page. It is URL-safe and
  ///   valid in any client for as long as the table exists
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
    return new Scan<>(table, range, requireGiven(options, "options"), item);
  }

  /// Starts a new scan and returns an iterator over its items.
  @Override
  public Iterator<T> iterator() {
    return new Items();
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
    return page(new PageRequest(countMax, scheduler().pageBytes(), null));
  }

  /// Reads a subsequent page. An invalid token causes an [IllegalArgumentException] or a
  /// [GamutException.BadRequestException].
  ///
  /// @param countMax the maximum number of items, 1 to 10,000
  /// @param next the token from the previous page
  public Page<T> page(int countMax, String next) {
    Bytes resume = Bytes.wrap(Base64.getUrlDecoder().decode(requireGiven(next, "next")));
    return page(new PageRequest(countMax, scheduler().pageBytes(), resume));
  }

  private Page<T> page(PageRequest request) {
    dev.gamut.client.Page page = table.read(range.range(), request, options);
    List<T> items = new ArrayList<>(page.rows().size());
    page.rows().forEach(row -> items.add(item.apply(row)));
    return new Page<>(items, page.resume().map(Scan::token));
  }

  private static String token(Bytes resume) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(resume.toByteArray());
  }

  /// Returns a human-readable description of which partitions the scan would read, and why. This
  /// method reads no items.
  public String explain() {
    return table.explanation(range.range());
  }

  @Override
  public String toString() {
    return "scan of " + table.name() + ", " + range;
  }

  private BlockingApiScheduler scheduler() {
    return table.async().scheduler();
  }

  private final class Items extends PagedItems<T> {
    private @Nullable PageRequest next =
        new PageRequest(scheduler().pageCount(), scheduler().pageBytes(), null);

    Items() {
      super(table.gamut(), item);
    }

    @Override
    @Nullable List<Reply.Row> nextPage() {
      PageRequest request = next;
      if (request == null) {
        return null;
      }
      dev.gamut.client.Page page = table.read(range.range(), request, options);
      next = page.resume().map(request::after).orElse(null);
      if (next != null
          && page.rows().size() == request.countMax()
          && Defect.END_SCAN_AT_FULL_PAGE.isPlanted()) {
        next = null;
      }
      return page.rows();
    }
  }
}
