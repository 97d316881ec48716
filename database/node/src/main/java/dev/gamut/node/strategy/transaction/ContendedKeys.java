package dev.gamut.node.strategy.transaction;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/// Remembers the keys of transactions that recently conflicted with others. A transaction that uses
/// one of them queues for its locks ([LockQueue]), which costs a round trip for each partition.
///
/// Keys are tracked by hash. A false positive only makes a transaction queue needlessly.
final class ContendedKeys {
  /// For how long a key counts as contended after a conflict.
  private static final Limit CONTENDED_NANOS =
      new Limit("transaction.contention-period", ofSeconds(1), ofMillis(1), ofSeconds(5));

  private static final Limit SLOT_BITS = new Limit("transaction.contention-bits", 10, 1, 4);

  /// For each hash slot, the time until which its keys count as contended. Empty until the first
  /// conflict, because most partitions never have one.
  private long[] untilNanos = {};

  /// Marks all keys of a transaction that had a conflict as contended. `parts` has its steps for
  /// each partition.
  void add(Collection<List<Step>> parts, long nowNanos) {
    if (untilNanos.length == 0) {
      untilNanos = new long[1 << SLOT_BITS.getInt()];
      Arrays.fill(untilNanos, nowNanos);
    }
    for (List<Step> steps : parts) {
      for (Step step : steps) {
        untilNanos[slot(step)] = nowNanos + CONTENDED_NANOS.get();
      }
    }
  }

  boolean containsAny(Collection<List<Step>> parts, long nowNanos) {
    if (untilNanos.length == 0) {
      return false;
    }
    for (List<Step> steps : parts) {
      for (Step step : steps) {
        if (nowNanos - untilNanos[slot(step)] < 0) {
          return true;
        }
      }
    }
    return false;
  }

  private static int slot(Step step) {
    return (step.encodedKey().hashCode() * 0x9e3779b9) >>> (Integer.SIZE - SLOT_BITS.getInt());
  }
}
