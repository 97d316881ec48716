package dev.gamut.replication.raft;

import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.message.RaftMessage;
import org.jspecify.annotations.Nullable;

/// Tracks a transfer of leadership to a follower (Raft §3.10). The leader rejects proposals, brings
/// the target up to date, and then asks it to start an election at once. If the transfer does not
/// complete within an election timeout, the leader accepts proposals again.
final class LeadershipTransfer {
  private final RaftState state;
  private @Nullable NodeId to;
  private long deadlineNanos = Long.MAX_VALUE;

  /// The latest term in which this replica sent `TimeoutNow`.
  private long timeoutNowTerm = -1;

  private boolean isTargetTold;

  LeadershipTransfer(RaftState state) {
    this.state = state;
  }

  /// Starts a transfer to a follower. Repeating the request does not extend the deadline.
  void begin(FollowerProgress follower) {
    if (follower.node.equals(to)) {
      return;
    }
    to = follower.node;
    isTargetTold = false;
    deadlineNanos =
        state.nowNanos() + state.config.electionTimeoutMinNanos() + state.roundTripNanos;
  }

  boolean isUnderWay() {
    return to != null;
  }

  boolean hasSentTimeoutNow() {
    return timeoutNowTerm == state.term;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /// Sends `TimeoutNow` if this follower is the target and has the entire log. Called for each of
  /// its responses, because the message may be lost.
  void maybeTell(FollowerProgress follower) {
    if (follower.node.equals(to) && follower.matchIndex == state.log.lastIndex()) {
      if (!isTargetTold) {
        // Entries that are appended before the target's vote request arrives would be discarded.
        long graceNanos = state.config.electionTimeoutMinNanos() / 2 + state.roundTripNanos;
        deadlineNanos = Math.max(deadlineNanos, state.nowNanos() + graceNanos);
      }
      isTargetTold = true;
      timeoutNowTerm = state.term;
      state.send(follower.node, new RaftMessage.TimeoutNow(state.term));
    }
  }

  void expire() {
    if (state.nowNanos() >= deadlineNanos) {
      clear();
    }
  }

  void clear() {
    to = null;
    deadlineNanos = Long.MAX_VALUE;
  }
}
