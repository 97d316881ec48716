package dev.gamut.replication.raft;

/// Determines the entries that a follower needs after its snapshot. If they were compacted during
/// the transfer, it would need another snapshot, and under sustained writes it would never catch
/// up.
///
/// The leader protects these entries from the start of a snapshot until the follower has caught up
/// or has been unresponsive for too long. Heartbeats carry the first protected index
/// ([RaftState#firstRetained]), so that the next leader has the entries too.
///
/// A follower has caught up when it is less than the minimum election timeout behind.
final class LogRetention {
  /// The value of the first retained index when no entries are protected from compaction.
  static final long NONE = 0;

  private final RaftState state;

  LogRetention(RaftState state) {
    this.state = state;
  }

  void protect(FollowerProgress follower, long firstIndex) {
    follower.firstRetained = firstIndex;
    include(firstIndex);
  }

  /// Continues to protect from compaction the entries that the previous leader retained for a
  /// follower's snapshot. A new leader does not know which follower needs them, so it assumes that
  /// each one does.
  void inherit(FollowerProgressTable followers) {
    followers.forEach(follower -> follower.firstRetained = state.firstRetained);
  }

  /// Releases the entries that no follower needs any more.
  void update(FollowerProgressTable followers, RaftReplicationBacklog backlog) {
    state.firstRetained = NONE;
    followers.forEach(
        follower -> {
          if (follower.firstRetained != NONE) {
            long first = Math.max(follower.firstRetained, follower.matchIndex + 1);
            boolean isLost = first <= state.log.baseIndex() || isUnresponsive(follower);
            protect(follower, isLost || hasCaughtUp(follower, backlog) ? NONE : first);
          }
        });
  }

  private void include(long index) {
    if (index != NONE && (state.firstRetained == NONE || index < state.firstRetained)) {
      state.firstRetained = index;
    }
  }

  private boolean isUnresponsive(FollowerProgress follower) {
    return state.nowNanos() - follower.contactNanos >= state.config.snapshotTimeoutNanos();
  }

  private boolean hasCaughtUp(FollowerProgress follower, RaftReplicationBacklog backlog) {
    return follower.stage == FollowerStatus.Stage.REPLICATE
        && follower.matchIndex >= state.ownFirstIndex
        && backlog.nanosBehind(follower.matchIndex, state.nowNanos())
            < state.config.electionTimeoutMinNanos();
  }
}
