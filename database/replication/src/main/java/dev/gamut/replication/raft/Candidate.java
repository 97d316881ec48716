package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.message.RaftMessage.PreVote;
import dev.gamut.replication.raft.message.RaftMessage.PreVoteResponse;
import dev.gamut.replication.raft.message.RaftMessage.RequestVote;
import dev.gamut.replication.raft.message.RaftMessage.RequestVoteResponse;
import dev.gamut.replication.raft.message.Role;

/// The candidate's side of an election (Raft §3.4), with pre-vote before it (§9.6): only who would
/// win raises the term, so that a node coming back from a partition disturbs nobody.
final class Candidate {
  private final RaftState state;
  private final RoleTransitions roles;

  /// Who granted the (pre-)vote, one bit a slot.
  private long grants;

  /// The write that makes this candidate's own vote durable; it counts from then on.
  private long ownVoteSequence;

  Candidate(RaftState state, RoleTransitions roles) {
    this.state = state;
    this.roles = roles;
  }

  /// The election timer fired while not leading.
  void timerFired() {
    if (state.nowNanos() < state.electionDeadlineNanos) {
      state.ensureElectionTimer();
    } else if (state.leader != null && state.ignoresTimeout()) {
      state.leaderContactNanos = state.nowNanos();
      state.electionAfterTimeout();
    } else if (state.isPromotable()) {
      preCampaign();
    }
  }

  void preCampaign() {
    if (!state.isPromotable() || state.role == Role.LEADER) {
      return;
    }
    roles.preCampaign();
    grants = 0;
    long lastIndex = state.log.lastIndex();
    PreVote request =
        new PreVote(state.term + 1, lastIndex, state.log.lastTerm(), state.electorate());
    state.quorum.forOtherVoters(voter -> state.send(voter, request));
    granted(state.quorum.self());
  }

  void preVoteAnswered(NodeId from, PreVoteResponse response) {
    if (!response.granted()) {
      if (response.term() > state.term) {
        roles.follow(response.term(), null);
      }
    } else if (state.role == Role.PRE_CANDIDATE && response.term() == state.term + 1) {
      granted(state.quorum.slotOf(from));
    }
  }

  /// The leader hands over (Raft §3.10).
  void timeoutNow() {
    if (state.isPromotable()) {
      campaign(true);
    }
  }

  /// Asks for votes without asking whether they would be given: after a pre-vote, or because the
  /// leader said so. The request waits for the disk: it speaks of a vote and of log entries that a
  /// crash must not take back.
  private void campaign(boolean transfer) {
    roles.campaign();
    grants = 0;
    state.persistIfDirty();
    ownVoteSequence = state.durability.emittedSequence();
    long lastIndex = state.log.lastIndex();
    RequestVote request =
        new RequestVote(state.term, lastIndex, state.log.lastTerm(), transfer, state.electorate());
    state.quorum.forOtherVoters(
        voter -> state.sendOncePersisted(voter, request, Defect.VOTE_BEFORE_PERSIST));
    if (Defect.VOTE_BEFORE_PERSIST.isPlanted()) {
      granted(state.quorum.self());
    }
  }

  void persisted() {
    if (state.role == Role.CANDIDATE && state.durability.persistedSequence() >= ownVoteSequence) {
      granted(state.quorum.self());
    }
  }

  void voteAnswered(NodeId from, RequestVoteResponse response) {
    if (state.role == Role.CANDIDATE && response.term() == state.term && response.granted()) {
      granted(state.quorum.slotOf(from));
    }
  }

  /// A vote may outlive the memory of whoever gave it: should that replica come back without its
  /// log, it may give another.
  void peerEnded(NodeId peer) {
    int slot = state.quorum.slotOf(peer);
    if (slot >= 0 && slot != state.quorum.self()) {
      grants &= ~(1L << slot);
    }
  }

  private void granted(int slot) {
    if (!state.quorum.isVoter(slot)) {
      return;
    }
    grants |= 1L << slot;
    if (!state.quorum.reached(grants)) {
      return;
    }
    if (state.role == Role.PRE_CANDIDATE) {
      campaign(false);
    } else {
      roles.lead();
    }
  }
}
