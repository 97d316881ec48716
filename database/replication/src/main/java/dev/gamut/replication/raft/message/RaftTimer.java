package dev.gamut.replication.raft.message;

/// The timers of a replica, at most one outstanding of each kind: setting one must replace it, or
/// they pile up. One that fires early is set again.
public enum RaftTimer {
  /// Of a follower or candidate: campaign; of a leader: is there still a quorum?
  ELECTION,
  /// Of a leader: speak to the followers. Of a snapshot's sender: check its transfers.
  HEARTBEAT
}
