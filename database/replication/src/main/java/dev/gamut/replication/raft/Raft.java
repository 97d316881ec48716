package dev.gamut.replication.raft;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEffect.ChangeRefusal;
import dev.gamut.replication.raft.message.RaftEffect.ProposalRefusal;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.replication.raft.message.RaftEvent.Applied;
import dev.gamut.replication.raft.message.RaftEvent.Campaign;
import dev.gamut.replication.raft.message.RaftEvent.ChangeMember;
import dev.gamut.replication.raft.message.RaftEvent.ChunkInstalled;
import dev.gamut.replication.raft.message.RaftEvent.Compact;
import dev.gamut.replication.raft.message.RaftEvent.EntriesLoaded;
import dev.gamut.replication.raft.message.RaftEvent.PeerEnded;
import dev.gamut.replication.raft.message.RaftEvent.PeerSilent;
import dev.gamut.replication.raft.message.RaftEvent.Persisted;
import dev.gamut.replication.raft.message.RaftEvent.Proposal;
import dev.gamut.replication.raft.message.RaftEvent.Propose;
import dev.gamut.replication.raft.message.RaftEvent.ReadRequested;
import dev.gamut.replication.raft.message.RaftEvent.Received;
import dev.gamut.replication.raft.message.RaftEvent.SnapshotChunkRead;
import dev.gamut.replication.raft.message.RaftEvent.SnapshotFailed;
import dev.gamut.replication.raft.message.RaftEvent.TimerFired;
import dev.gamut.replication.raft.message.RaftEvent.TransferLeadership;
import dev.gamut.replication.raft.message.RaftInitialState;
import dev.gamut.replication.raft.message.RaftMemberLists;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntries;
import dev.gamut.replication.raft.message.RaftMessage.FollowerResponse;
import dev.gamut.replication.raft.message.RaftMessage.Heartbeat;
import dev.gamut.replication.raft.message.RaftMessage.InstallSnapshot;
import dev.gamut.replication.raft.message.RaftMessage.LostTailTaken;
import dev.gamut.replication.raft.message.RaftMessage.PreVote;
import dev.gamut.replication.raft.message.RaftMessage.PreVoteResponse;
import dev.gamut.replication.raft.message.RaftMessage.RecoveryResponse;
import dev.gamut.replication.raft.message.RaftMessage.RequestVote;
import dev.gamut.replication.raft.message.RaftMessage.RequestVoteResponse;
import dev.gamut.replication.raft.message.RaftMessage.SnapshotDeferred;
import dev.gamut.replication.raft.message.RaftMessage.TimeoutNow;
import dev.gamut.replication.raft.message.RaftRole;
import dev.gamut.replication.raft.message.RaftTimer;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One replica of a Raft group, as a deterministic state machine: the same initial state and the
/// same events at the same times produce the same effects. It performs no I/O and is not
/// thread-safe. This class only dispatches each event to the part that handles it:
///
///     elect       Candidate and Voter run the pre-vote and the election; RoleTransitions checks
///                 the term of a message and changes roles
///     replicate   Leader (with Replicator and Heartbeats) sends entries, and Follower appends them
///     catch up    SnapshotSender and SnapshotReceiver replace a log that is too far behind
///     apply       CommittedEntries passes committed entries to the node
///     read        ReadIndex confirms leadership with a majority before a linearizable read
///     lease       LeaderLease makes that unnecessary while a majority keeps its LeasePromise
///     transfer    LeadershipTransfer passes leadership to another replica
///
/// [RaftState] holds the state that all roles share. A term has at most one leader, and membership
/// changes by one node at a time. A replica that has lost durable state neither votes nor counts
/// toward a majority until it has recovered ([RaftVoterRecovery]).
///
/// See `docs/internals/protocols/raft.md`.
public final class Raft {
  private final RaftState state;
  private final CommittedEntries applier;
  private final RoleTransitions roles;
  private final Candidate candidate;
  private final Voter voter;
  private final Follower follower;
  private final ConflictingLogTail tail;
  private final SnapshotSender snapshotSender;
  private final SnapshotReceiver snapshotReceiver;
  private final Leader leading;
  private final RaftVoterRecovery recovery;

  public Raft(RaftInitialState start, Now now, List<RaftEffect> effects) {
    this(start, now, effects, () -> ClusterVersion.LATEST);
  }

  /// Creates a replica.
  ///
  /// @param version returns the current cluster version, which selects the format of new entries
  public Raft(
      RaftInitialState start, Now now, List<RaftEffect> effects, Supplier<ClusterVersion> version) {
    state = new RaftState(start, now);
    state.clusterVersion = version;
    state.effects = effects;
    applier = new CommittedEntries(state, start.appliedIndex());
    LogRetention retention = new LogRetention(state);
    snapshotSender = new SnapshotSender(state, applier, retention);
    leading = new Leader(state, applier, snapshotSender, retention);
    roles = new RoleTransitions(state, leading);
    candidate = new Candidate(state, roles);
    voter = new Voter(state, roles);
    tail = new ConflictingLogTail(state);
    follower = new Follower(state, applier, tail);
    snapshotReceiver = new SnapshotReceiver(state, applier, tail);
    recovery = new RaftVoterRecovery(state, roles, leading);
    if (state.quorum.isSelfEnough()) {
      state.electionIn(0, 0);
    } else {
      state.electionAfterTimeout();
    }
    applier.run();
    if (state.behind) {
      recovery.proceed();
    }
  }

  /// Sets the round trip to the most distant member, which extends the timeouts that wait for a
  /// response. Otherwise a candidate would start another term before its votes arrive.
  public void setRoundTrip(long nanos) {
    state.roundTripNanos = nanos;
  }

  /// Processes one event, and appends the resulting effects.
  public void step(RaftEvent event, Now now, List<RaftEffect> effects) {
    state.now = now;
    state.effects = effects;
    handle(event);
    if (isLeader()) {
      leading.syncFollowers();
      // A leader's first entry records its own loss.
      state.hasUnrecordedLoss &= state.commit < state.ownFirstIndex;
    }
    if (state.behind) {
      recovery.proceed();
    }
    state.persistIfDirty();
    state.trim(isLeader() ? leading.settled() : applier.given());
  }

  private void handle(RaftEvent event) {
    switch (event) {
      case Propose(var proposals) -> propose(proposals);
      case Received(var from, var message) -> receive(from, message);
      case Persisted(var sequence) -> persisted(sequence);
      case TimerFired(var timer) -> timerFired(timer);
      case ReadRequested(var id, var isUrgent) -> readRequested(id, isUrgent);
      case RaftEvent.LeaseReadRequested(var id, var bootNanos) -> {
        if (!isLeader() || !leading.tryLeaseRead(id, bootNanos)) {
          readRequested(id, false);
        }
      }
      case RaftEvent.RenewLease(var bootNanos) when isLeader() -> renewLease(bootNanos);
      case RaftEvent.RenewLease _ -> {}
      case RaftEvent.ApplyGathered() -> applier.run();
      case Applied(var index) -> applier.applied(index);
      case Compact(var index) -> compact(index);
      case EntriesLoaded(var from, var entries) -> loaded(from, entries);
      case SnapshotChunkRead read -> snapshotSender.chunkRead(read);
      case SnapshotFailed(var to, var id) -> snapshotSender.failed(to, id);
      case ChunkInstalled(var id, var chunk) -> snapshotReceiver.installed(id, chunk);
      case TransferLeadership(var to) when isLeader() -> leading.transfer(to);
      case TransferLeadership _ -> {}
      case ChangeMember change -> changeMember(change);
      case Campaign() -> candidate.preCampaign();
      case PeerEnded(var peer) -> {
        candidate.peerEnded(peer);
        roles.peerEnded(peer);
        snapshotSender.peerEnded(peer);
        snapshotReceiver.peerEnded(peer);
      }
      case PeerSilent(var peer) -> roles.leaderMissing(peer);
    }
  }

  private void propose(List<Proposal> proposals) {
    if (isLeader()) {
      leading.propose(proposals);
      return;
    }
    for (Proposal proposal : proposals) {
      state.effects.add(
          new RaftEffect.ProposalRefused(proposal.id(), ProposalRefusal.NOT_LEADER, state.leader));
    }
  }

  private void changeMember(ChangeMember change) {
    if (isLeader()) {
      leading.changeMember(change.node(), change.role(), change.replaced());
    } else {
      state.effects.add(
          new RaftEffect.ChangeRefused(change.node(), change.role(), ChangeRefusal.NOT_LEADER));
    }
  }

  private void readRequested(long id, boolean isUrgent) {
    if (isLeader()) {
      leading.readRequested(id, isUrgent);
    } else {
      state.effects.add(new RaftEffect.ReadRefused(id, state.leader));
    }
  }

  /// Extends the lease. If a failed transfer has ended leases for this term, the leader transfers
  /// leadership to itself instead, which starts a new term.
  private void renewLease(long bootNanos) {
    if (leading.needsNewTermForLease()) {
      roles.stepDown();
      candidate.timeoutNow();
    } else {
      leading.requestLease(bootNanos);
    }
  }

  private void persisted(long sequence) {
    state.durability.persisted(sequence);
    state.durableCommit.persisted(sequence);
    candidate.persisted();
    recovery.persisted();
    if (isLeader()) {
      leading.persisted();
    } else {
      applier.runOnceMuch();
    }
  }

  private void timerFired(RaftTimer timer) {
    if (!state.fired(timer)) {
      return;
    }
    switch (timer) {
      case ELECTION -> {
        if (state.behind) {
          recovery.timerFired();
        } else if (!isLeader()) {
          candidate.timerFired();
        } else if (leading.hasLostQuorum()) {
          roles.stepDown();
        }
      }
      case HEARTBEAT -> {
        if (isLeader()) {
          leading.heartbeatTimerFired();
        }
        snapshotSender.timerFired();
      }
    }
  }

  private void loaded(long from, List<Entry> entries) {
    applier.loaded(from, entries);
    tail.loaded(from, entries);
    if (isLeader()) {
      leading.loaded(from, entries);
    }
  }

  private void compact(long index) {
    if (index > state.log.baseIndex() && index <= applier.applied() && !state.installing) {
      state.log.compact(index);
    }
  }

  private void receive(NodeId from, RaftMessage message) {
    switch (message) {
      case PreVote request -> voter.preVote(from, request);
      case PreVoteResponse response -> candidate.preVoteAnswered(from, response);
      case RequestVote request -> voter.vote(from, request);
      case RaftMessage.Recovery question -> recovery.asked(from, question);
      case RecoveryResponse response -> recovery.answered(from, response);
      case InstallSnapshot chunk -> receiveChunk(from, chunk);
      case RaftMessage.CommitResponse response -> receiveCommitted(response);
      case RaftMessage.CommitRequest _ -> snapshotSender.relay(from);
      case RaftMessage.RelayedSnapshot(var chunk) -> receiveRelayed(from, chunk);
      case RequestVoteResponse _,
          AppendEntries _,
          Heartbeat _,
          SnapshotDeferred _,
          TimeoutNow _,
          RaftMessage.LeaseRequest _,
          RaftMessage.LeaseGrant _,
          LostTailTaken _,
          FollowerResponse _ -> {
        if (!snapshotSender.answeredDetached(from, message)
            && roles.isOfPresentTerm(from, message)) {
          receivePresent(from, message);
        }
      }
    }
  }

  private void receiveCommitted(RaftMessage.CommitResponse response) {
    if (isLeader() || isRecovering() || response.entries().getFirst().index() != state.commit + 1) {
      return;
    }
    followRelay(response.term());
    follower.appendCommitted(response.entries());
  }

  private void receiveRelayed(NodeId from, InstallSnapshot chunk) {
    if (snapshotReceiver.isRunning(from, chunk)) {
      snapshotReceiver.chunk(from, chunk);
    } else if (responsiveLeader(state.nowNanos()) == null && snapshotReceiver.wants(chunk)) {
      followRelay(chunk.term());
      snapshotReceiver.chunk(from, chunk);
    } else {
      snapshotReceiver.reject(from, chunk);
    }
  }

  /// Becomes a follower, in at least the given term, before accepting committed data from a replica
  /// that is not the leader (a *relay*). The term must advance, because a leader of an earlier term
  /// may lack that data.
  private void followRelay(long term) {
    if (term > state.term || state.role != RaftRole.FOLLOWER) {
      roles.follow(term, null);
    }
  }

  /// Handles a snapshot chunk. A running transfer continues in any term, and its chunks do not show
  /// that the sender is still the leader.
  private void receiveChunk(NodeId from, InstallSnapshot chunk) {
    if (snapshotReceiver.isRunning(from, chunk)) {
      snapshotReceiver.chunk(from, chunk);
    } else if (roles.isOfPresentTerm(from, chunk)) {
      receivePresent(from, chunk);
    } else {
      snapshotReceiver.reject(from, chunk);
    }
  }

  private void receivePresent(NodeId from, RaftMessage message) {
    if (message.isFromLeader()) {
      roles.hearLeader(from);
    }
    switch (message) {
      case AppendEntries append -> {
        // A rejection would make the leader replace the running snapshot with its own.
        if (!snapshotReceiver.awaitsFormerLeader()) {
          follower.append(from, append);
        }
      }
      case Heartbeat heartbeat -> {
        follower.heartbeat(from, heartbeat);
        recovery.reportLoss(from);
      }
      case InstallSnapshot chunk -> snapshotReceiver.chunk(from, chunk);
      case TimeoutNow _ -> candidate.timeoutNow();
      case LostTailTaken taken -> tail.taken(taken);
      case RequestVoteResponse response -> candidate.voteAnswered(from, response);
      case FollowerResponse answer when isLeader() -> leading.receive(from, answer);
      case SnapshotDeferred deferred when isLeader() -> leading.snapshotDeferred(from, deferred);
      case RaftMessage.LeaseRequest request -> follower.promiseLease(from, request);
      case RaftMessage.LeaseGrant grant when isLeader() -> leading.leaseGranted(from, grant);
      case SnapshotDeferred _,
          RaftMessage.LeaseGrant _,
          PreVote _,
          PreVoteResponse _,
          RequestVote _,
          RaftMessage.Recovery _,
          RaftMessage.CommitRequest _,
          RaftMessage.CommitResponse _,
          RaftMessage.RelayedSnapshot _,
          RecoveryResponse _,
          FollowerResponse _ -> {}
    }
  }

  private boolean isLeader() {
    return state.role == RaftRole.LEADER;
  }

  public RaftRole role() {
    return state.role;
  }

  public long term() {
    return state.term;
  }

  /// The leader of this term, as far as this replica knows.
  public @Nullable NodeId leader() {
    return state.leader;
  }

  /// Returns the leader to which requests should be routed. Returns null if it is unknown or has
  /// missed two heartbeats, because requests to it might then never get a response.
  public @Nullable NodeId responsiveLeader(long nowNanos) {
    return state.hasMissedHeartbeats(nowNanos) ? null : state.leader;
  }

  public long commitIndex() {
    return state.commit;
  }

  public long lastIndex() {
    return state.log.lastIndex();
  }

  /// Returns the last index that is durable in this node's journal.
  public long durableIndex() {
    return state.durability.durableIndex();
  }

  /// Returns the first index that is still in this replica's log.
  public long firstIndex() {
    return state.log.baseIndex() + 1;
  }

  /// Returns the first entry that a replica needs after its snapshot, and that the node should
  /// therefore not compact; 0 if there is none, or if this replica no longer has it.
  public long firstRetainedIndex() {
    boolean hasIt = state.firstRetained > state.log.baseIndex() && !state.installing;
    return hasIt ? state.firstRetained : LogRetention.NONE;
  }

  /// Returns the last index that the node has reported as applied.
  public long appliedIndex() {
    return applier.applied();
  }

  /// Returns whether this follower is batching committed entries before it applies them.
  /// [RaftEvent.ApplyGathered] applies them immediately.
  public boolean isGathering() {
    return applier.isGathering();
  }

  public boolean isNewGroup() {
    return recovery.isNewGroup();
  }

  /// Returns whether this replica and others have lost data, and the rest are no majority.
  public boolean hasLostMajority() {
    return recovery.hasLostMajority();
  }

  /// Returns whether this replica is waiting for a complete snapshot, and counts toward no majority
  /// until it has one.
  public boolean isInstalling() {
    return state.installing;
  }

  /// Returns whether this replica has lost durable state, and neither votes nor counts toward a
  /// majority until it has recovered; or whether it is waiting for a complete snapshot.
  public boolean isRecovering() {
    return state.behind || state.installing;
  }

  /// Returns whether the group has yet to log that this replica may have lost its latest entries.
  public boolean hasUnrecordedLoss() {
    return state.hasUnrecordedLoss;
  }

  /// Returns the membership according to the local log. The latest list is in effect, and is known
  /// to be committed once none is pending. A removed replica usually finds itself missing from the
  /// list, but is not guaranteed to learn of its removal.
  public RaftMemberLists members() {
    return state.members;
  }

  /// Returns whether this replica is the leader, and the given node has caught up to this term and
  /// reported any conflicting entries that it had.
  public boolean hasJoined(NodeId node) {
    return isLeader() && leading.hasJoined(node);
  }

  /// Returns the progress of every other member, in membership order; empty unless this replica
  /// leads.
  public List<FollowerStatus> followers() {
    return isLeader() ? leading.statuses() : List.of();
  }
}
