package dev.gamut.node.causal;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.node.causal.CausalDependency.Scope;
import org.jspecify.annotations.Nullable;

/// The range of keys that one page of a scan has read, used to find the dependencies that its
/// reader inherits. Its bounds are widened, because a [Scope] retains only the start of a long key.
///
/// @param from the first encoded key
/// @param to exclusive; null for the end of the table
/// @param prefix the escaped prefix that filters the partition keys of a hash-partitioned table
record ScannedRange(int table, PartitionBy order, Bytes from, @Nullable Bytes to, Bytes prefix) {
  ScannedRange {
    int length = Scope.PREFIX_BYTES + (order == PartitionBy.HASH ? Scope.TOKEN_BYTES : 0);
    from = truncate(from, length);
    to = to == null || to.length() <= length ? to : truncate(to, length).prefixEnd();
    prefix = truncate(prefix, order == PartitionBy.HASH ? Scope.PREFIX_BYTES : 0);
  }

  private static Bytes truncate(Bytes bytes, int length) {
    return bytes.slice(0, Math.min(length, bytes.length()));
  }

  /// Returns the first [Scope] at which to search for the causal dependencies of the keys in this
  /// range.
  Scope first() {
    return new Scope(
        table, order == PartitionBy.HASH ? from : new ByteWriter().i64(0).raw(from).take());
  }

  boolean endsAfter(Scope scope) {
    return scope.table() == table && (to == null || scope.keyIn(order).compareTo(to) < 0);
  }

  boolean matchesPrefix(Scope scope) {
    return !scope.key().isEmpty() && Key.hasPartitionKeyPrefix(prefix, scope.key());
  }
}
