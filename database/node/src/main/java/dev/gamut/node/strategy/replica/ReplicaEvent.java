package dev.gamut.node.strategy.replica;

/// A replica event that the node counts in its metrics.
public enum ReplicaEvent {
  /// A replica stood for election.
  CANDIDACY,
  /// A replica became leader.
  LEADERSHIP,
  /// A replica has a new leader, or has lost its leader.
  LEADER_CHANGE,
  /// A snapshot transfer started, to a replica that cannot catch up from the log.
  SNAPSHOT_SENT,
  /// A snapshot installation started.
  SNAPSHOT_INSTALLED,
  /// The journal lost records of a replica, which must be rebuilt.
  DAMAGED,
  /// A replica of a last-writer-wins table dropped a value that was concurrent with the winner.
  VALUE_LOST,
  /// The leader of a single-leader partition recorded a write that a failover lost.
  WRITE_LOST,
  /// A replica consistency check compared a leaderless replica with another in full.
  COMPARISON,
  /// A replica consistency check found a key on which the replicas differ.
  DIFFERENCE
}
