package dev.gamut.node.request;

import dev.gamut.base.Bytes;
import dev.gamut.model.IndexRange;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Validates the range steps of a transaction, as far as that needs no catalog.
final class RangeStepValidator {
  private RangeStepValidator() {}

  /// Returns why a transaction's range steps are invalid, or null.
  static @Nullable String fault(TransactionRequest.Submitted transaction) {
    List<Step> steps = transaction.steps();
    int count = 0;
    for (Step step : steps) {
      RangeRead range = step.range();
      if (range == null) {
        continue;
      }
      if (transaction instanceof TransactionRequest.Batch) {
        return "a batch cannot read ranges";
      }
      if (++count > RangeRead.COUNT_MAX) {
        return "a transaction can read at most " + RangeRead.COUNT_MAX + " ranges";
      }
      String fault = fault(step, range, steps);
      if (fault != null) {
        return fault;
      }
    }
    return null;
  }

  private static @Nullable String fault(Step step, RangeRead range, List<Step> steps) {
    for (int item : range.items()) {
      if (item >= steps.size()
          || steps.get(item).range() != null
          || !steps.get(item).table().equals(step.table())) {
        return "a range can list only the transaction's keys in the same table";
      }
    }
    if (step.write() != null
        && !(range.span() instanceof RangeRead.Keys
            && range.limit() == 0
            && range.items().isEmpty())) {
      return "only a range of keys, without a limit or listed items, can be deleted";
    }
    return switch (range.span()) {
      case RangeRead.Keys _ -> null;
      case RangeRead.Entries(IndexRange query) -> fault(query);
      case RangeRead.Backfill _ ->
          steps.stream()
                  .allMatch(other -> other.number() == step.number() || onlyLocks(other, step))
              ? null
              : "the backfill of an index can only lock keys of its table";
    };
  }

  private static boolean onlyLocks(Step other, Step backfill) {
    return other.table().equals(backfill.table()) && other.write() == null && other.range() == null;
  }

  private static @Nullable String fault(IndexRange query) {
    try {
      Bytes first = query.firstValue();
      // Partition keys that start with a zero byte are reserved for the build.
      boolean isValue = first == null || (!first.isEmpty() && first.get(0) != 0);
      return isValue ? null : "the range of a query is malformed";
    } catch (IndexOutOfBoundsException | IllegalArgumentException _) {
      return "the range of a query is malformed";
    }
  }
}
