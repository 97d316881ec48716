package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.MemberLists;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.RaftMessage.Electorate;
import dev.gamut.replication.raft.message.RaftMessage.PreVote;
import dev.gamut.replication.raft.message.RaftMessage.PreVoteResponse;
import dev.gamut.replication.raft.message.RaftMessage.RequestVote;
import dev.gamut.replication.raft.message.RaftMessage.RequestVoteResponse;
import dev.gamut.replication.raft.message.Role;

/// The voter's side of an election (Raft §3.4, §3.6.1, §4.2.3, §9.6).
final class Voter {
  private final RaftState state;
  private final RoleTransitions roles;

  /// The last term in which it has deferred to another candidate.
  private long deferredTerm;

  Voter(RaftState state, RoleTransitions roles) {
    this.state = state;
    this.roles = roles;
  }

  /// Says what it would do; changes no durable state.
  void preVote(NodeId from, PreVote request) {
    boolean granted =
        request.term() > state.term
            && !state.isLeaderFresh()
            && canVoteFor(from, request.electorate())
            && covers(from, request.lastIndex(), request.lastTerm());
    long term = granted ? request.term() : state.term;
    state.send(from, new PreVoteResponse(term, granted));
    if (granted && state.roundTripNanos > 0) {
      deferTo(from, request);
    }
  }

  /// Postpones this replica's campaign. Between distant replicas, random timeouts differ by less
  /// than a round trip, so both would pass the pre-vote and split the vote. Of two pre-candidates
  /// with equal logs, the lower node ID proceeds. It defers once per term, because the other may
  /// never win.
  private void deferTo(NodeId candidate, PreVote request) {
    boolean hasPrecedence =
        state.role == Role.PRE_CANDIDATE
            && request.lastIndex() == state.log.lastIndex()
            && request.lastTerm() == state.log.lastTerm()
            && state.self.compareTo(candidate) < 0;
    if (hasPrecedence || state.role == Role.LEADER || request.term() <= deferredTerm) {
      return;
    }
    deferredTerm = request.term();
    if (state.role == Role.PRE_CANDIDATE) {
      roles.follow(state.term, null);
    }
    state.electionAfterTimeout();
  }

  void vote(NodeId from, RequestVote request) {
    if (request.term() > state.term) {
      if (state.isLeaderFresh() && !request.transfer()) {
        DefensiveBranch.VOTE_IGNORED_WITH_LIVE_LEADER.taken();
        // §4.2.3: who has a leader does not even take note of the term.
        return;
      }
      roles.follow(request.term(), null);
    }
    boolean granted = request.term() == state.term && mayVoteFor(from, request);
    if (granted) {
      grant(from);
    }
    RequestVoteResponse response = new RequestVoteResponse(state.term, granted);
    state.sendOncePersisted(from, response, Defect.VOTE_BEFORE_PERSIST);
  }

  private boolean mayVoteFor(NodeId candidate, RequestVote request) {
    boolean free =
        candidate.equals(state.vote)
            || (state.vote == null && state.leader == null)
            || Defect.VOTE_TWICE.isPlanted();
    DefensiveBranch.SECOND_VOTE_DENIED.takenIf(!free);
    return free
        && canVoteFor(candidate, request.electorate())
        && covers(candidate, request.lastIndex(), request.lastTerm());
  }

  /// §3.6.1: a candidate must have all that this voter has, or gave up for a snapshot.
  private boolean covers(NodeId candidate, long lastIndex, long lastTerm) {
    if (state.behind) {
      return true;
    }
    SnapshotPoint givenUp = state.discardedLogEnd;
    SnapshotPoint end = givenUp == null ? endOfVoter(candidate) : givenUp;
    return end.isCoveredBy(lastIndex, lastTerm);
  }

  /// The end of what this voter may have been counted for. A list that it votes in no more is
  /// committed by the others, and so is all behind it: a candidate that lacks that list can win
  /// only if too few of them have it. Did this voter insist on it, perhaps nobody could win.
  ///
  /// If the candidate is the only other voter, nothing was committed without it. The entries before
  /// the list that it lacks are then uncommitted too: it sent them before they were durable.
  private SnapshotPoint endOfVoter(NodeId candidate) {
    MemberLists.Listed next = state.members.pending();
    if (next == null
        || next.members().isVoter(state.self)
        || !state.members.committed().members().isVoter(state.self)
        || next.index() <= state.log.baseIndex()) {
      return state.log.end();
    }
    Membership committed = state.members.committed().members();
    boolean isOnlyOtherVoter = committed.voters().size() == 2 && committed.isVoter(candidate);
    long last = isOnlyOtherVoter ? Math.max(state.commit, state.log.baseIndex()) : next.index() - 1;
    return new SnapshotPoint(last, state.log.termAt(last), HybridTime.ZERO);
  }

  private void grant(NodeId candidate) {
    state.voteFor(candidate);
    if (state.role == Role.PRE_CANDIDATE) {
      roles.follow(state.term, null);
    }
    if (state.role == Role.FOLLOWER) {
      state.electionAfterTimeout();
    }
  }

  private boolean canVoteFor(NodeId candidate, Electorate electorate) {
    return !state.behind || needsAll(candidate, electorate);
  }

  /// Where a majority is all voters a candidate that is whole has all that is committed, whatever
  /// is here. Once members have changed the candidate says whether that is so: the list here may be
  /// an old one.
  private boolean needsAll(NodeId candidate, Electorate electorate) {
    return switch (electorate) {
      case ALL -> true;
      case MAJORITY -> false;
      case UNCHANGED ->
          !state.members.haveChanged()
              && state.quorum.needsAll()
              && state.quorum.isVoter(state.quorum.slotOf(candidate));
    };
  }
}
