package dev.gamut.node.statemachine;

import dev.gamut.base.Invariant;
import dev.gamut.model.Limits;

/// How much a replica keeps beside its items, and looks at in one go. Most of it decides what
/// becomes of a write, and replicas must come to the same: so nobody configures it, and only
/// simulations say less than the defaults, in which no run would reach a limit.
///
/// @param unfinishedWrites of a client whose outcomes are remembered
/// @param fencedLocks whose tokens a partition has in memory
/// @param conflicts that the ledger of a replica keeps where the last writer wins
/// @param losses that a single-leader partition keeps
/// @param changesBytes of a partition's change feed
/// @param transactionBytes that one transaction may write to a partition, as one batch
/// @param replacedBytes that these writes may replace where a table keeps its changes, since what a
///   key held is in the batch then, too
/// @param pageCount items or records that are looked at in one go, where a page has not a smaller
///   limit of its own
/// @param namesKeptNanos for so long a leaderless replica remembers the names of writes at least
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
          Fences.COUNT_MAX,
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

  /// How many are looked at in one go by who would look at so many.
  public int page(int countMax) {
    return Math.min(countMax, pageCount);
  }
}
