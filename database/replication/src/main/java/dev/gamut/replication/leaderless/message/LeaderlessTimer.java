package dev.gamut.replication.leaderless.message;

/// The timers of a leaderless replica. At most one of each kind is outstanding.
public enum LeaderlessTimer {
  /// Resends or times out the writes that have not reached their quorum.
  WRITES,
  /// Queries more replicas for, or times out, the reads that have not reached their quorum.
  READS,
  /// Runs anti-entropy: sends this replica's frontier to its peers, and fetches missing writes.
  EXCHANGE,
  /// Resends or times out the lookups for earlier attempts of retried writes.
  RECALLS,
  /// Rechecks the writes that may have been executed twice, under different dots.
  TWINS,
  /// Advances the consistency check, which compares this replica's data with a peer's.
  COMPARE
}
