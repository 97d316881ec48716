package dev.gamut.replication.raft.message;

/// The timers of a Raft replica. Setting a timer must replace the outstanding one of the same kind,
/// or timers would accumulate. The replica sets a timer again if it fires early.
public enum RaftTimer {
  /// Makes a follower or candidate start an election, and a leader check that it still has a
  /// quorum.
  ELECTION,
  /// Makes a leader send heartbeats, and the sender of a snapshot check its transfers for stalls.
  HEARTBEAT
}
