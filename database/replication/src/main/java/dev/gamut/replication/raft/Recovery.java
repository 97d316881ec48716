package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.message.Quorum;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftMessage.RecoveryResponse;
import dev.gamut.replication.raft.message.RaftTimer;
import dev.gamut.replication.raft.message.Role;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// How a replica that lost some of what it had said comes to vote again (Viewstamped Replication
/// Revisited, §4.3, for Raft), and how the others help it.
///
/// It may have voted in a term that it has forgotten, and a leader may count on entries that it has
/// lost. So it asks all other voters, and takes part again when
///
/// - so many have answered that every majority it was ever part of has one of them, all in the
///   present term or an earlier one. Whoever was elected or committed with its help, or still may
///   be, is known to one of those;
/// - the leader is among them, has committed an entry of its own term, and all that it had
///   committed when it answered is in the log here.
///
/// Until then its answers to a leader are [RaftMessage.NonVotingResponse]. What belongs to an
/// earlier term counts for nothing: it asks anew.
///
/// Who the other voters are may have changed since: each answer says who they were last, as far as
/// is committed.
///
/// A replica that holds nothing cannot tell a new group from a lost log. When every other voter
/// holds nothing either, nobody remembers anything, and the group is new. Another one may find out
/// first, and begin: so who is asked asks back at once, while the other holds nothing yet.
public final class Recovery {
  private final RaftState state;
  private final RoleTransitions roles;
  private final Leader leading;

  /// Of the last question, and in which term and of whom it was asked.
  private long nonce;

  private long askedTerm = -1;
  private @Nullable Quorum asked;

  /// Who answered it, one bit a slot, and who of them holds nothing.
  private long answers;

  private long blanks;

  /// Every question of this process, who ever answered one that it holds nothing, and who was asked
  /// back.
  private final Set<Long> nonces = new HashSet<>();

  private final Set<NodeId> everBlank = new HashSet<>();
  private final Set<NodeId> askedBack = new HashSet<>();

  /// What the leader had committed when it answered; 0 when it has not.
  private long leaderCommit;

  private long pauseNanos;

  /// The write that makes durable that the group is new; 0 when that is not known.
  private long newGroupSequence;

  Recovery(RaftState state, RoleTransitions roles, Leader leading) {
    this.state = state;
    this.roles = roles;
    this.leading = leading;
  }

  /// Called after every step of a replica that is behind.
  void proceed() {
    if (askedTerm != state.term || asked != state.quorum) {
      askAnew();
    }
    if (newGroupSequence == 0 && holdsNothing() && answeredBlank()) {
      state.persistHardState();
      newGroupSequence = state.durability.emittedSequence();
    }
    if (isRecovered()) {
      // The vote of this term may be among what was lost: it is the leader's from now on.
      if (state.vote == null && state.leader != null) {
        state.voteFor(state.leader);
      }
      finish();
    }
  }

  /// A new group begins once that is durable, so that no restart forgets it again.
  void persisted() {
    boolean durable = state.durability.persistedSequence() >= newGroupSequence;
    if (newGroupSequence > 0 && durable && state.behind && holdsNothing()) {
      finish();
      state.electionIn(0, state.config.heartbeatNanos());
    }
  }

  /// Whether all others held nothing since this replica began with nothing: it has lost nothing
  /// then, whatever it has been given since.
  boolean isNewGroup() {
    return state.blank && state.quorum.areOtherVoters(everBlank::contains);
  }

  private void finish() {
    state.persistIfDirty();
    state.behind = false;
    state.effects.add(new RaftEffect.CaughtUp());
    state.electionAfterTimeout();
  }

  /// Whether this replica has no part of the group's history: it began with nothing and has been
  /// given nothing, or it never voted.
  private boolean holdsNothing() {
    return (state.blank || state.term == 0) && !state.installing && state.log.lastIndex() == 0;
  }

  private boolean answeredBlank() {
    return state.quorum.areOtherVoters(voter -> (blanks & 1L << state.quorum.slotOf(voter)) != 0);
  }

  private boolean isRecovered() {
    boolean heard = state.quorum.meetsEveryMajority(answers);
    return !state.installing && heard && leaderCommit > 0 && state.verified >= leaderCommit;
  }

  // Asking.

  void timerFired() {
    ask();
  }

  private void askAnew() {
    askedTerm = state.term;
    asked = state.quorum;
    nonce = state.entropy.nextLong();
    nonces.add(nonce);
    answers = 0;
    blanks = 0;
    leaderCommit = 0;
    pauseNanos = state.config.heartbeatNanos() / 8;
    ask();
  }

  /// Asks who has not answered, less and less often: some may not be there for long.
  private void ask() {
    for (int slot = 0; slot < state.quorum.size(); slot++) {
      boolean isLeader = state.quorum.node(slot).equals(state.leader);
      boolean answered = (answers & 1L << slot) != 0 && !(isLeader && leaderCommit == 0);
      if (state.quorum.mayCount(slot) && slot != state.quorum.self() && !answered) {
        state.send(state.quorum.node(slot), new RaftMessage.Recovery(state.term, nonce));
      }
    }
    state.ensure(RaftTimer.ELECTION, state.nowNanos() + pauseNanos);
    pauseNanos = Math.min(pauseNanos * 2, state.config.electionTimeoutMaxNanos());
  }

  void answered(NodeId from, RecoveryResponse response) {
    if (state.behind) {
      state.adoptMembers(state.members.learn(response.members()));
    }
    int slot = state.quorum.slotOf(from);
    if (response.blank() && nonces.contains(response.nonce())) {
      everBlank.add(from);
    }
    if (response.term() > state.term) {
      roles.follow(response.term(), response.leads() ? from : null);
      return;
    }
    if (!state.behind || response.nonce() != nonce || !state.quorum.mayCount(slot)) {
      return;
    }
    if (!response.behind()) {
      answers |= 1L << slot;
    }
    if (response.blank()) {
      blanks |= 1L << slot;
    }
    if (response.leads() && response.term() == state.term) {
      leaderCommit = response.commit();
    }
  }

  // Answering.

  void asked(NodeId from, RaftMessage.Recovery question) {
    askBack(from);
    boolean leads = state.role == Role.LEADER;
    if (leads) {
      leading.recovering(from);
    }
    RecoveryResponse answer =
        new RecoveryResponse(
            state.term,
            question.nonce(),
            state.behind,
            holdsNothing(),
            leads,
            leads ? leading.recoveryCommitIndex(from) : 0,
            state.members.told());
    state.sendOncePersisted(from, answer, Defect.VOTE_BEFORE_PERSIST);
  }

  private void askBack(NodeId from) {
    if (state.behind
        && state.blank
        && state.quorum.isVoter(state.quorum.slotOf(from))
        && !everBlank.contains(from)
        && askedBack.add(from)) {
      state.send(from, new RaftMessage.Recovery(state.term, nonce));
    }
  }
}
