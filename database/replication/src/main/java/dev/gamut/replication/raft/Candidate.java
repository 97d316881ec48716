package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.message.RaftMessage.PreVote;
import dev.gamut.replication.raft.message.RaftMessage.PreVoteResponse;
import dev.gamut.replication.raft.message.RaftMessage.RequestVote;
import dev.gamut.replication.raft.message.RaftMessage.RequestVoteResponse;
import dev.gamut.replication.raft.message.RaftRole;

/// Runs the candidate's side of an election (Raft §3.4), preceded by a pre-vote (§9.6). A replica
/// raises its term only if a majority would vote for it, so that a node that returns from a network
/// partition does not depose a working leader.
///
/// A failed pre-vote disrupts nothing, so it is retried after one quarter to one half of the
/// minimum election timeout. This interval, not the timeout, determines the longest write outages.
///
/// When a process exits, its host closes its connections and rejects new ones. A follower that
/// learns this of its leader starts a pre-vote after one sixteenth to one quarter of that timeout.
///
/// An overloaded node can stall, and resume with an expired timer and unread heartbeats. If the
/// timer fires at least half a heartbeat interval late, a follower waits another timeout before it
/// campaigns, and a leader starts a round and waits equally long before it steps down. This is
/// granted only once until a peer responds, so a failed leader is replaced even if every timer is
/// late.
final class Candidate {
  private final RaftState state;
  private final RoleTransitions roles;

  /// The replicas that granted the current vote or pre-vote, as one bit per `Quorum` slot.
  private long grants;

  /// The sequence number of the journal write that stores this candidate's vote for itself. That
  /// vote counts only once the write is durable.
  private long ownVoteSequence;

  Candidate(RaftState state, RoleTransitions roles) {
    this.state = state;
    this.roles = roles;
  }

  /// Handles the election timer of a replica that is not the leader, and starts a pre-vote if due.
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
    if (!state.isPromotable() || state.role == RaftRole.LEADER) {
      return;
    }
    long promisedNanos = state.promisedNanos();
    if (promisedNanos > 0) {
      long timeout = state.config.electionTimeoutMinNanos();
      state.electionIn(promisedNanos + timeout / 16, promisedNanos + timeout / 4);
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
    } else if (state.role == RaftRole.PRE_CANDIDATE && response.term() == state.term + 1) {
      granted(state.quorum.slotOf(from));
    }
  }

  /// Starts an election immediately, because the leader is transferring leadership to this replica
  /// (Raft §3.10).
  void timeoutNow() {
    if (state.isPromotable()) {
      campaign(true);
    }
  }

  /// Starts an election in a new term, after a successful pre-vote or for a leadership transfer.
  /// Vote requests are sent only once the journal is synced, because they imply a vote and log
  /// entries that a crash must not undo.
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
    if (state.role == RaftRole.CANDIDATE
        && state.durability.persistedSequence() >= ownVoteSequence) {
      granted(state.quorum.self());
    }
  }

  void voteAnswered(NodeId from, RequestVoteResponse response) {
    if (state.role == RaftRole.CANDIDATE && response.term() == state.term && response.granted()) {
      granted(state.quorum.slotOf(from));
    }
  }

  /// Discards the vote of a peer whose process has exited. If the peer restarts without its log, it
  /// may vote again for another candidate.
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
    if (state.role == RaftRole.PRE_CANDIDATE) {
      campaign(false);
    } else {
      roles.lead();
    }
  }
}
