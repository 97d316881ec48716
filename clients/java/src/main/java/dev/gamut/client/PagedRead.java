package dev.gamut.client;

import static dev.gamut.base.Invariant.requireAllGiven;
import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Invariant;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Limits;
import dev.gamut.model.Projection;
import dev.gamut.wire.Selection;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The settings that a [Scan] and a [Query] share, and the reading of their pages. Immutable.
///
/// @param limit the maximum number of items
record PagedRead(Table table, ReadOptions options, Selection selection, long limit) {
  /// Creates the [Call.Scan] or [Call.Query] for a page.
  interface Source extends BiFunction<PageRequest, ReadOptions, Call> {}

  PagedRead(Table table, ReadOptions options) {
    this(table, options, Selection.ALL, Long.MAX_VALUE);
  }

  PagedRead with(ReadOptions changed) {
    return new PagedRead(table, requireGiven(changed, "options"), selection, limit);
  }

  PagedRead with(Selection changed) {
    return new PagedRead(table, options, changed, limit);
  }

  PagedRead limit(long count) {
    Invariant.require(count > 0, "the limit must be positive: %d", count);
    return new PagedRead(table, options, selection, count);
  }

  PagedRead select(FieldPath[] fields) {
    return with(selection.select(new Projection(Arrays.asList(requireGiven(fields, "fields")))));
  }

  static FieldPath[] dotted(String[] fields) {
    return requireAllGiven(Arrays.asList(requireGiven(fields, "fields")), "fields").stream()
        .map(FieldPath::dotted)
        .toArray(FieldPath[]::new);
  }

  /// @param token null for the first page
  <T> Scan.Page<T> page(
      Source source, int countMax, @Nullable String token, Function<Reply.Row, T> item) {
    Bytes resume = token == null ? null : Bytes.wrap(Base64.getUrlDecoder().decode(token));
    Page page = read(source, new PageRequest((int) Math.min(countMax, limit), pageBytes(), resume));
    return new Scan.Page<>(
        page.rows().stream().map(item).toList(), page.resume().map(PagedRead::token));
  }

  private static String token(Bytes resume) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(resume.toByteArray());
  }

  long count(Source source) {
    PagedRead counting = with(selection.counting());
    long count = 0;
    Bytes resume = null;
    do {
      int countMax = (int) Math.min(limit - count, Limits.PAGE_COUNT_MAX);
      Page page = counting.read(source, new PageRequest(countMax, Limits.PAGE_SIZE_MAX, resume));
      count += page.rows().size();
      resume = page.resume().orElse(null);
    } while (resume != null && count < limit);
    return count;
  }

  <T> Iterator<T> iterator(Source source, Function<Reply.Row, T> item) {
    return new PagedItems<>(table.gamut(), item) {
      private long left = limit;
      private @Nullable Bytes resume;

      @Override
      @Nullable List<Reply.Row> nextPage() {
        if (left <= 0) {
          return null;
        }
        int count = (int) Math.min(left, table.async().scheduler().pageCount());
        Page page = read(source, new PageRequest(count, pageBytes(), resume));
        resume = page.resume().orElse(null);
        boolean isLast =
            resume == null
                || (page.rows().size() == count && Defect.END_SCAN_AT_FULL_PAGE.isPlanted());
        left = isLast ? 0 : left - page.rows().size();
        return page.rows();
      }
    };
  }

  private int pageBytes() {
    return table.async().scheduler().pageBytes();
  }

  private Page read(Source source, PageRequest request) {
    Call.ItemRead call = (Call.ItemRead) source.apply(request, options);
    Reply reply = table.gamut().call(SelectiveRead.of(call, selection));
    return reply instanceof Reply.Queried queried
        ? new Page(queried.rows(), queried.resume())
        : ClientReplyConverter.page(reply);
  }
}
