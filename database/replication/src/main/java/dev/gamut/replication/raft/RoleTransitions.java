package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntries;
import dev.gamut.replication.raft.message.RaftMessage.HeartbeatResponse;
import dev.gamut.replication.raft.message.Role;
import org.jspecify.annotations.Nullable;

/// The transitions between roles (Raft figure 3.3), so that no way out of a role forgets what ends
/// with it.
final class RoleTransitions {
  private final RaftState state;
  private final Leader leading;

  RoleTransitions(RaftState state, Leader leading) {
    this.state = state;
    this.leading = leading;
  }

  /// Becomes or stays a follower, in this term or a later one.
  void follow(long term, @Nullable NodeId leader) {
    Role before = state.role;
    if (term > state.term) {
      state.raiseTerm(term);
    }
    state.role = Role.FOLLOWER;
    state.leader = leader;
    if (before == Role.LEADER) {
      leading.stop();
    }
    if (leader != null || before == Role.LEADER) {
      state.electionAfterTimeout();
    } else if (before != Role.FOLLOWER) {
      retrySoon();
    }
    state.announceRole();
  }

  /// Figure 3.1: a later term makes a follower; an earlier one is behind the times. A leader of an
  /// earlier term is told so, lest it go on unheard: nobody would ask it to step down, since
  /// pre-votes are refused in its favour.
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

  /// A leader without a quorum.
  void stepDown() {
    follow(state.term, null);
  }

  /// Heard from the leader of the present term.
  void hearLeader(NodeId leader) {
    if (state.role != Role.FOLLOWER || !leader.equals(state.leader)) {
      boolean first = state.leader == null || leader.equals(state.leader);
      Invariant.check(first, "a second leader in term %d", state.term);
      follow(state.term, leader);
    }
    state.timeoutIgnored = false;
    state.leaderContactNanos = state.nowNanos();
    state.electionDeadlineNanos = state.nowNanos() + state.leaderTimeoutNanos;
  }

  void peerEnded(NodeId peer) {
    if (state.role == Role.LEADER) {
      leading.peerEnded(peer);
    } else {
      leaderMissing(peer);
    }
  }

  /// A peer is said to have ended, or to be silent. A leader's followers hear that at about the
  /// same time, and need not wait until each has missed it for a timeout. A false hint costs what a
  /// pre-vote costs.
  void leaderMissing(NodeId peer) {
    if (peer.equals(state.leader) && state.role != Role.LEADER) {
      state.leader = null;
      long timeout = state.config.electionTimeoutMinNanos();
      state.electionIn(timeout / 16, timeout / 4);
      state.announceRole();
    }
  }

  void preCampaign() {
    state.role = Role.PRE_CANDIDATE;
    state.leader = null;
    retrySoon();
    state.announceRole();
  }

  void campaign() {
    if (state.role == Role.LEADER) {
      throw Invariant.unreachable("a leader campaigns");
    }
    state.raiseTerm(state.term + 1);
    state.voteFor(state.self);
    state.role = Role.CANDIDATE;
    state.leader = null;
    long timeout = state.config.electionTimeoutMinNanos();
    state.electionIn(timeout / 2 + state.roundTripNanos, timeout + 4 * state.roundTripNanos);
    state.announceRole();
  }

  void lead() {
    Invariant.check(state.role == Role.CANDIDATE, "elected without being a candidate");
    state.role = Role.LEADER;
    state.leader = state.self;
    state.announceRole();
    leading.start();
  }

  /// Asking in vain disturbs nobody, so that the next attempt need not wait for a whole timeout.
  private void retrySoon() {
    long timeout = state.config.electionTimeoutMinNanos();
    state.electionIn(timeout / 4, timeout / 2);
  }
}
