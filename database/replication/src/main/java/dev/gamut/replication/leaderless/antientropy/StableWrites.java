package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.Frontier;

/// Tracks the causally stable writes: every replica has them, and this replica has all writes that
/// were executed without knowledge of them. No other attempt of such a write can still arrive.
final class StableWrites {
  private Frontier stable = Frontier.EMPTY;
  private Frontier candidate = Frontier.EMPTY;

  /// What the nodes had when all replicas had `candidate`.
  private Frontier awaited = Frontier.EMPTY;

  Frontier get() {
    return stable;
  }

  /// Advances the stable writes.
  ///
  /// @param common the writes that every replica has reported
  /// @param reported the union of the same reports
  /// @param seen the writes that this replica has
  void update(Frontier common, Frontier reported, Frontier seen) {
    if (seen.coversAll(awaited)) {
      stable = seen.coversAll(reported) ? common : candidate;
      candidate = common;
      awaited = reported;
    }
  }

  /// Stops waiting for the reports of an earlier epoch, whose writes may be lost.
  void reconfigure() {
    candidate = stable;
    awaited = Frontier.EMPTY;
  }
}
