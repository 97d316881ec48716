package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntries;
import dev.gamut.replication.raft.message.RaftMessage.HeartbeatResponse;
import dev.gamut.replication.raft.message.RaftRole;
import org.jspecify.annotations.Nullable;

/// Performs all transitions between roles (Raft figure 3.3) in one place, so that every exit from a
/// role cleans up that role's state.
final class RoleTransitions {
  private final RaftState state;
  private final Leader leading;

  RoleTransitions(RaftState state, Leader leading) {
    this.state = state;
    this.leading = leading;
  }

  /// Becomes or stays a follower, in this term or a later one.
  void follow(long term, @Nullable NodeId leader) {
    RaftRole before = state.role;
    if (term > state.term) {
      state.raiseTerm(term);
    }
    state.role = RaftRole.FOLLOWER;
    state.leader = leader;
    if (before == RaftRole.LEADER) {
      leading.stop();
    }
    if (leader != null || before == RaftRole.LEADER) {
      state.electionAfterTimeout();
    } else if (before != RaftRole.FOLLOWER) {
      retrySoon();
    }
    state.announceRole();
  }

  /// Returns whether a message belongs to the current term, after becoming a follower in the
  /// message's term if that is later (Raft figure 3.1). A leader of an earlier term is sent the
  /// current term. Otherwise it might never step down, because its followers reject pre-votes.
  boolean isOfPresentTerm(NodeId from, RaftMessage message) {
    if (message.term() > state.term) {
      follow(message.term(), message.isFromLeader() ? from : null);
      return true;
    }
    if (message.term() == state.term) {
      return true;
    }
    if (message instanceof AppendEntries && Defect.ACCEPT_STALE_TERM_APPEND.isPlanted()) {
      return true;
    }
    if (message.isFromLeader()) {
      state.send(from, new HeartbeatResponse(state.term, 0, 0, 0));
    }
    return false;
  }

  /// Makes a leader that has lost contact with a quorum a follower.
  void stepDown() {
    follow(state.term, null);
  }

  /// Records a message from the leader of the current term, which postpones the next election.
  void hearLeader(NodeId leader) {
    if (state.role != RaftRole.FOLLOWER || !leader.equals(state.leader)) {
      boolean first = state.leader == null || leader.equals(state.leader);
      Invariant.check(first, "a second leader in term %d", state.term);
      follow(state.term, leader);
    }
    state.timeoutIgnored = false;
    state.leaderContactNanos = state.nowNanos();
    state.electionDeadlineNanos = state.nowNanos() + state.leaderTimeoutNanos;
  }

  void peerEnded(NodeId peer) {
    if (state.role == RaftRole.LEADER) {
      leading.peerEnded(peer);
    } else {
      leaderMissing(peer);
    }
  }

  /// Schedules an early election if a peer that is reported as exited or silent is the leader. All
  /// followers get that report at about the same time, so they need not wait for a full election
  /// timeout. A false report costs only a pre-vote.
  void leaderMissing(NodeId peer) {
    if (peer.equals(state.leader) && state.role != RaftRole.LEADER) {
      state.leader = null;
      long timeout = state.config.electionTimeoutMinNanos();
      state.electionIn(timeout / 16, timeout / 4);
      state.announceRole();
    }
  }

  void preCampaign() {
    state.role = RaftRole.PRE_CANDIDATE;
    state.leader = null;
    retrySoon();
    state.announceRole();
  }

  void campaign() {
    if (state.role == RaftRole.LEADER) {
      throw Invariant.unreachable("a leader campaigns");
    }
    state.raiseTerm(state.term + 1);
    state.voteFor(state.self);
    state.role = RaftRole.CANDIDATE;
    state.leader = null;
    long timeout = state.config.electionTimeoutMinNanos();
    state.electionIn(timeout / 2 + state.roundTripNanos, timeout + 4 * state.roundTripNanos);
    state.announceRole();
  }

  void lead() {
    Invariant.check(state.role == RaftRole.CANDIDATE, "elected without being a candidate");
    state.role = RaftRole.LEADER;
    state.leader = state.self;
    state.announceRole();
    leading.start();
  }

  /// Schedules the next pre-vote within half an election timeout. A failed pre-vote does not
  /// disrupt the group, so a full timeout is not needed.
  private void retrySoon() {
    long timeout = state.config.electionTimeoutMinNanos();
    state.electionIn(timeout / 4, timeout / 2);
  }
}
