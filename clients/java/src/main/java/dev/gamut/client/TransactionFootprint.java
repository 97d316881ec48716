package dev.gamut.client;

import dev.gamut.client.core.Call;
import dev.gamut.model.Value;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/// What one attempt of a transaction has used, from which [TransactionRetryQueue] predicts
/// conflicts. Immutable.
///
/// @param keys the keys that it read or wrote, including the results of its ranges
record TransactionFootprint(
    Set<?> keys, List<Call.SingleWrite> writes, List<ValidatedRange> ranges) {
  /// Returns whether both use one key, or one inserts into a range of the other.
  boolean overlaps(TransactionFootprint other) {
    return !Collections.disjoint(keys, other.keys) || insertsInto(other) || other.insertsInto(this);
  }

  private boolean insertsInto(TransactionFootprint other) {
    for (ValidatedRange range : other.ranges) {
      for (Call.SingleWrite write : writes) {
        if (insertsInto(range, write)) {
          return true;
        }
      }
    }
    return false;
  }

  /// The result of a document change is unknown, so only its key is compared.
  private static boolean insertsInto(ValidatedRange range, Call.SingleWrite write) {
    if (!range.table().equals(write.table()) || range.isBeyondLimit(write.key())) {
      return false;
    }
    Value value = write.newValue();
    return value == null
        ? write.documentChange() != null && range.index() == null && range.admits(write.key())
        : range.matches(write.key(), value);
  }
}
