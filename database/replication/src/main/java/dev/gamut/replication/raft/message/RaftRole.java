package dev.gamut.replication.raft.message;

/// The role of a replica at the moment. A learner is always a follower.
public enum RaftRole {
  FOLLOWER,
  /// Runs a pre-vote, which tests whether it could win without raising any term (Raft §9.6).
  PRE_CANDIDATE,
  CANDIDATE,
  LEADER
}
