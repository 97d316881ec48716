package dev.gamut.replication.raft.log;

import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import org.jspecify.annotations.Nullable;

/// The index, term and timestamp of the last entry that a snapshot or a log covers.
public record SnapshotPoint(long index, long term, HybridTime time) {
  /// The position before the first entry of a log.
  public static final SnapshotPoint ZERO = new SnapshotPoint(0, 0, HybridTime.ZERO);

  public SnapshotPoint {
    Invariant.require(index >= 0 && term >= 0, "index %d, term %d", index, term);
  }

  /// Returns whether a replica that installs a snapshot at this point loses entries that it had.
  /// That can happen if the sender is a new leader that has not yet applied its entire log.
  ///
  /// @param had the end of the log that the replica discarded; null if unknown
  public boolean leavesBehind(@Nullable SnapshotPoint had) {
    return had != null && !had.isCoveredBy(index, term);
  }

  /// Returns whether a log that ends at the given index and term is at least as up to date as one
  /// that ends at this point (Raft §3.6.1).
  public boolean isCoveredBy(long otherIndex, long otherTerm) {
    return otherTerm > term || (otherTerm == term && otherIndex >= index);
  }
}
