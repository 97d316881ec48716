package dev.gamut.gateway;

import dev.gamut.base.Text;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.range.RangeDelete;
import dev.gamut.model.Filter;
import dev.gamut.model.Refusal;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Runs a page of a range delete for an HTTP or gRPC request.
public record GatewayRangeDelete(String table, ScanRange range, @Nullable Filter filter) {
  /// Checks and returns a request's range delete.
  ///
  /// @param isAll whether the request states that it covers the whole table
  /// @param where a filter as JSON; null for none
  /// @throws ApiException if the filter is invalid, or `isAll` contradicts the range
  public static GatewayRangeDelete of(
      String table, ScanRange range, boolean isAll, @Nullable String where) {
    if (isAll != RangeDelete.isWholeTable(range)) {
      throw ApiException.invalid(
          isAll
              ? "specify either a range or all, not both"
              : "the range is the whole table: specify a smaller range, or set all to true");
    }
    Filter filter =
        where == null ? null : ApiException.reading("where: ", () -> Filter.parse(where));
    return new GatewayRangeDelete(table, range, filter);
  }

  /// Deletes the page that starts at `token`, or the first page if that is null.
  public CompletableFuture<RangeDelete.Progress> page(
      GatewayClient client, GatewayRequest request, @Nullable String token, long timeoutNanos) {
    return new RangeDelete(table, range, filter, RangeDelete.PAGE_COUNT)
        .page(call -> client.execute(request, call), token, WriteTerms.within(timeoutNanos));
  }

  /// Returns the error of a page, or null if it succeeded.
  public static @Nullable ApiError error(RangeDelete.Progress page) {
    Reply reply = page.error();
    if (reply == null) {
      return null;
    }
    ApiError error = Objects.requireNonNull(ApiError.of(reply));
    return page.isUncertain()
        ? ApiError.of(
            Refusal.UNKNOWN_OUTCOME,
            Text.format(
                "%s; this request deleted at least %d items, and it is safe to send it again",
                error.reason(), page.deleted()))
        : error;
  }
}
