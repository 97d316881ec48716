package dev.gamut.gateway;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// The defaults and checks that apply to a [Call] regardless of the interface it arrives through.
/// An interface decodes its own syntax, and then builds the call with these methods.
public final class GatewayCallRules {
  /// The number of items in a page whose request specifies no limit.
  public static final int PAGE_COUNT_DEFAULT = 100;

  /// The lifetime of a client id whose request specifies none.
  public static final long CLIENT_LIFETIME_MILLIS_DEFAULT = 600_000;

  private static final long CLIENT_LIFETIME_MILLIS_MIN = 10_000;
  private static final long CLIENT_LIFETIME_MILLIS_MAX = 86_400_000;

  private GatewayCallRules() {}

  /// Checks the lifetime that is requested for a client id.
  ///
  /// @param subject the start of the error message, up to the word "must"
  /// @throws ApiException if it is out of range
  public static void checkClientLifetime(long millis, String subject) {
    if (millis < CLIENT_LIFETIME_MILLIS_MIN || millis > CLIENT_LIFETIME_MILLIS_MAX) {
      throw ApiException.invalid(
          Text.format(
              "%s must be from %d to %d",
              subject, CLIENT_LIFETIME_MILLIS_MIN, CLIENT_LIFETIME_MILLIS_MAX));
    }
  }

  /// Returns the range between two partition keys, in which an empty `to` means no upper bound.
  public static ScanRange between(Bytes from, Bytes to) {
    return new ScanRange.Between(from, to.isEmpty() ? null : to);
  }

  /// Returns the items of a partition key whose sort keys start with `prefix` and lie between
  /// `from` and `to`. An empty `to` means no upper bound.
  public static ScanRange within(Bytes partitionKey, Bytes prefix, Bytes from, Bytes to) {
    ScanRange all = new ScanRange.Within(partitionKey, prefix);
    return from.isEmpty() && to.isEmpty() ? all : all.withSortKeys(from, to.isEmpty() ? null : to);
  }

  /// Builds a transaction from the items of a request.
  ///
  /// @throws ApiException if there are no items, or with the index of the first invalid one
  public static <T> Call.Transact transaction(
      List<T> items, Function<T, Call.Part> decoder, TransactionRanges ranges, WriteTerms terms) {
    if (items.isEmpty()) {
      throw ApiException.invalid("'items' is empty: a transaction requires at least one item");
    }
    List<Call.Part> parts = new ArrayList<>();
    for (T item : items) {
      try {
        parts.add(decoder.apply(item));
      } catch (ApiException e) {
        throw ofItem(parts.size(), e);
      }
    }
    return new Call.Transact(ranges.link(parts), terms);
  }

  /// Returns an exception whose message identifies the invalid item of a transaction.
  static ApiException ofItem(int position, ApiException invalid) {
    ApiError error = invalid.error();
    return new ApiException(
        ApiError.of(error.code(), "items[" + position + "]: " + error.reason()));
  }
}
