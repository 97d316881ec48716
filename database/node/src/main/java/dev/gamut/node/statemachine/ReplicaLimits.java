package dev.gamut.node.statemachine;

import dev.gamut.base.Invariant;
import dev.gamut.model.Limits;

/// The limits on a replica's state other than items, and on its page sizes. Most of them affect the
/// outcome of writes, on which replicas must agree, so they are not configurable. Only simulations
/// lower them, because no run would reach the defaults.
///
/// @param unfinishedWrites the number of outcomes retained for one client
/// @param fencedLocks the number of fencing tokens that a partition has in memory
/// @param conflicts the retention of the conflict log of a last-writer-wins replica
/// @param losses the retention of the lost writes of a single-leader partition
/// @param changesBytes the size of a partition's change feed
/// @param transactionBytes the bytes that one transaction may write to a partition, as one batch
/// @param replacedBytes the bytes that those writes may replace in a table with a change feed,
///   because the batch then also contains the old items
/// @param pageCount the number of items or records in a page, unless it has a lower limit of its
///   own
/// @param namesKeptNanos the minimum time for which a leaderless replica retains the ids of writes
public record ReplicaLimits(
    int unfinishedWrites,
    int fencedLocks,
    ConflictLedger.Bounds conflicts,
    ConflictLedger.Bounds losses,
    long changesBytes,
    long transactionBytes,
    long replacedBytes,
    int pageCount,
    long namesKeptNanos) {
  public static final ReplicaLimits DEFAULT =
      new ReplicaLimits(
          DeduplicationTable.PER_CLIENT_MAX,
          PartitionFencingTokens.COUNT_MAX,
          ConflictLedger.Bounds.DEFAULT,
          new ConflictLedger.Bounds(30 * 24 * 3_600_000L, 32 << 10),
          1L << 30,
          Limits.TRANSACTION_SIZE_MAX,
          8L * Limits.TRANSACTION_SIZE_MAX,
          Integer.MAX_VALUE,
          30_000_000_000L);

  public ReplicaLimits {
    Invariant.require(unfinishedWrites > 0, "%d unfinished writes", unfinishedWrites);
    Invariant.require(fencedLocks > 0, "%d fenced locks", fencedLocks);
    Invariant.require(pageCount > 0, "pages of %d items", pageCount);
  }

  public ReplicaLimits withUnfinishedWrites(int count) {
    return new ReplicaLimits(
        count,
        fencedLocks,
        conflicts,
        losses,
        changesBytes,
        transactionBytes,
        replacedBytes,
        pageCount,
        namesKeptNanos);
  }

  /// Returns a requested number of items or records per page, capped at `pageCount`.
  public int page(int countMax) {
    return Math.min(countMax, pageCount);
  }
}
