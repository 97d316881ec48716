package dev.gamut.gateway;

import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.RangePart;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Condition;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexRange;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Refusal;
import dev.gamut.model.Table;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.RequestRules;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Builds and checks the ranges of an HTTP or gRPC transaction. Its methods throw an [ApiException]
/// for an invalid range.
public final class TransactionRanges {
  private final Function<String, @Nullable Table> tables;
  private final long firstAttemptMillis;

  /// The options of a scan or query, and what it returned.
  ///
  /// @param limit 0 for none
  /// @param positions the positions of the results among the transaction's items
  public record Results(
      @Nullable Filter filter, boolean isDescending, long limit, List<Integer> positions) {
    private Call.Part part(String table, RangeRead.Span span) {
      if (limit > 0 && positions.size() > limit) {
        throw ApiException.invalid(
            Text.format("the range lists %d items, but its limit is %d", positions.size(), limit));
      }
      int count = (int) Math.min(limit, Integer.MAX_VALUE);
      return new RangePart(
              table, new RangeRead(span, filter, isDescending, count, positions), false)
          .part();
    }
  }

  /// @param tables returns the table with a name, or null if it is not known
  public TransactionRanges(Function<String, @Nullable Table> tables) {
    this(tables, Long.MAX_VALUE);
  }

  /// @param firstAttemptMillis the earliest time at which an earlier attempt may have been sent
  TransactionRanges(Function<String, @Nullable Table> tables, long firstAttemptMillis) {
    this.tables = tables;
    this.firstAttemptMillis = firstAttemptMillis;
  }

  /// Returns the part that requires a scan to return only the listed items.
  public Call.Part scan(String table, ScanRange range, Results results) {
    return results.part(table, span(table, range, results.isDescending()));
  }

  /// Returns the part that requires an index query to return only the listed items.
  public Call.Part query(String table, IndexRange range, Results results) {
    return results.part(table, new RangeRead.Entries(range));
  }

  /// Returns the part that deletes a range.
  public Call.Part delete(GatewayRangeDelete delete) {
    RangeRead.Keys span = span(delete.table(), delete.range(), false);
    return new RangePart(
            delete.table(), new RangeRead(span, delete.filter(), false, 0, List.of()), true)
        .part();
  }

  /// Rejects the ranges that an ordinary scan of the table rejects.
  private RangeRead.Keys span(String name, ScanRange range, boolean isDescending) {
    RangeRead.Keys span = RangePart.spanOf(range);
    Table table = tables.apply(name);
    RequestRules.Rejection unordered = table == null ? null : RequestRules.rangeScan(table.spec());
    if (unordered != null && range instanceof ScanRange.Between) {
      throw invalidForLayout(table, unordered.response().message());
    }
    if (unordered != null && isDescending && span.partitionKey() == null) {
      throw invalidForLayout(
          table,
          "table '" + name + "' is partitioned by hash, so a descending scan requires within");
    }
    return span;
  }

  /// Returns the error for a range that does not fit a table's partitioning. If the table was
  /// migrated since an earlier attempt, that attempt may have committed.
  private ApiException invalidForLayout(@Nullable Table table, String reason) {
    return table != null && TableState.of(table).cutoverMillis() > firstAttemptMillis
        ? ApiException.of(
            Refusal.UNKNOWN_OUTCOME,
            "the outcome is unknown: the table was migrated after the first attempt, and %s",
            reason)
        : ApiException.invalid(reason);
  }

  /// Checks the items that each range lists, and returns the parts with the versions of those items
  /// as read conditions.
  List<Call.Part> link(List<Call.Part> parts) {
    List<Call.Part> linked = new ArrayList<>(parts);
    for (int i = 0; i < parts.size(); i++) {
      RangePart range = RangePart.of(parts.get(i));
      if (range == null) {
        continue;
      }
      try {
        List<Key> keys = new ArrayList<>();
        for (int position : range.range().items()) {
          linked.set(position, listed(range, parts, position));
          keys.add(parts.get(position).key());
        }
        requireOrder(range, keys);
      } catch (ApiException e) {
        throw GatewayCallRules.ofItem(i, e);
      }
    }
    return linked;
  }

  private static Call.Part listed(RangePart range, List<Call.Part> parts, int position) {
    if (position < 0 || position >= parts.size()) {
      throw ApiException.invalid(
          Text.format(
              "the range lists position %s, but the last position is %d",
              Integer.toUnsignedString(position), parts.size() - 1));
    }
    Call.Part part = parts.get(position);
    Call.SingleWrite write = part.singleWrite();
    Condition condition = write == null ? part.read() : write.condition();
    String fault = null;
    if (RangePart.of(part) != null) {
      fault = "is a range";
    } else if (!part.table().equals(range.table())) {
      fault = "belongs to table " + part.table();
    } else if (!(condition instanceof Condition.VersionIs)) {
      fault = "has no condition on its version";
    } else if (range.range().span() instanceof RangeRead.Keys keys && !keys.contains(part.key())) {
      fault = "has a key outside the range";
    }
    if (fault != null) {
      throw ApiException.invalid("the range lists items[" + position + "], which " + fault);
    }
    return new Call.Part(part.table(), part.key(), condition, part.write());
  }

  /// A range that reaches its limit ends with the last listed item, so another order would leave
  /// some of it unchecked.
  private void requireOrder(RangePart range, List<Key> keys) {
    RangeRead read = range.range();
    if (!(read.span() instanceof RangeRead.Keys span)) {
      return;
    }
    if (new HashSet<>(keys).size() < keys.size()) {
      throw ApiException.invalid("the range lists an item twice");
    }
    Table table = tables.apply(range.table());
    if (!read.isTruncated() || (table == null && span.partitionKey() == null)) {
      return;
    }
    PartitionBy order = table == null ? PartitionBy.RANGE : table.spec().partitionBy();
    for (int i = 1; i < keys.size(); i++) {
      int sign = keys.get(i - 1).encodedKey(order).compareTo(keys.get(i).encodedKey(order));
      if ((sign > 0) != read.isDescending()) {
        throw invalidForLayout(
            table,
            Text.format(
                "the range lists items[%d] before items[%d], but a scan returns it later",
                read.items().get(i - 1), read.items().get(i)));
      }
    }
  }
}
