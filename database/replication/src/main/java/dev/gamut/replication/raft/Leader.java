package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.FollowerStatus.Stage;
import dev.gamut.replication.raft.ProposalInbox.EntryTimes;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.RaftEntries;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.Membership.MemberRole;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEffect.ChangeRefusal;
import dev.gamut.replication.raft.message.RaftEvent.Proposal;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntriesAccepted;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntriesRejected;
import dev.gamut.replication.raft.message.RaftMessage.FollowerResponse;
import dev.gamut.replication.raft.message.RaftMessage.HeartbeatResponse;
import dev.gamut.replication.raft.message.RaftMessage.InstallSnapshotResponse;
import dev.gamut.replication.raft.message.RaftMessage.LostTail;
import dev.gamut.replication.raft.message.RaftMessage.LostTailTaken;
import dev.gamut.replication.raft.message.RaftMessage.NonVotingResponse;
import dev.gamut.replication.raft.message.RaftMessage.SnapshotDeferred;
import dev.gamut.replication.raft.message.RaftTimer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The leader role (Raft §3.5, §3.6.2): replicates entries to the followers, and commits them once
/// a majority has them. The leader's own copy counts only when it is durable, but entries are sent
/// to the followers concurrently with the local write (§10.2.1).
final class Leader {
  private final RaftState state;
  private final CommittedEntries applier;
  private final ReadIndex readIndex;
  private final SnapshotSender snapshots;
  private final LogRetention retention;
  private final Replicator replicator;
  private final LeadershipTransfer transfer;
  private final FollowerProgressTable followers;
  private final Heartbeats heartbeats;
  private final LeaderLease lease;
  private final EntryTimes times;
  private final ProposalInbox inbox;
  private final RaftMembershipRules changes;
  private final RaftReplicationBacklog backlog = new RaftReplicationBacklog();

  /// The sizes of this leader's entries that are not yet committed, or not yet durable on this
  /// node.
  private final InflightBytes uncommitted = new InflightBytes();

  Leader(
      RaftState state, CommittedEntries applier, SnapshotSender snapshots, LogRetention retention) {
    this.state = state;
    this.applier = applier;
    readIndex = new ReadIndex(state);
    this.snapshots = snapshots;
    this.retention = retention;
    replicator = new Replicator(state, applier, snapshots, readIndex);
    transfer = new LeadershipTransfer(state);
    followers = new FollowerProgressTable();
    heartbeats = new Heartbeats(state, followers, readIndex);
    lease = new LeaderLease(state, followers, transfer);
    times = new EntryTimes(state);
    inbox = new ProposalInbox(state, transfer, times);
    changes = new RaftMembershipRules(state, followers, transfer, backlog);
  }

  // Starting and ending leadership.

  void start() {
    long last = state.log.lastIndex();
    state.ownFirstIndex = last + 1;
    followers.begin(state.quorum, last, state.nowNanos());
    retention.inherit(followers);
    uncommitted.clear();
    transfer.clear();
    readIndex.beginLeading();
    lease.revoke();
    heartbeats.begin();
    watchQuorum(state.nowNanos());
    times.beginLeading();
    backlog.begin(last, state.nowNanos());
    append(inbox.firstEntry());
  }

  void stop() {
    readIndex.endLeading(state.leader);
    followers.forEach(snapshots::detach);
    followers.clear();
    uncommitted.clear();
    transfer.clear();
  }

  void propose(List<Proposal> proposals) {
    append(inbox.accept(proposals, uncommitted));
  }

  void changeMember(NodeId node, MemberRole role, @Nullable NodeId replaced) {
    Membership present = state.members.latest().members();
    if (present.roleOf(node) == role) {
      return;
    }
    ChangeRefusal refusal = changes.refusal(node, role);
    if (refusal == null) {
      Membership next = present.toward(node, role, replaced);
      if (!next.isMember(node)) {
        append(inbox.removed(followers.of(node)));
      }
      append(inbox.members(next));
    } else {
      state.effects.add(new RaftEffect.ChangeRefused(node, role, refusal));
    }
  }

  /// Adds and removes the followers' progress records to match the current membership. It is called
  /// after each step, so that no follower is removed while its response is being handled.
  void syncFollowers() {
    if (!followers.areOf(state.quorum)) {
      lease.revoke();
      long last = state.log.lastIndex();
      followers
          .follow(state.quorum, last, state.nowNanos(), readIndex.latest())
          .forEach(snapshots::end);
      followers.forEach(replicator::replicate);
      advanceCommit();
    }
  }

  /// Appends to the leader's log a record of a follower's conflicting entries, which may be
  /// acknowledged writes that a failover has lost. The follower discards them once that record is
  /// durable.
  private void recordLostTail(NodeId from, LostTail tail) {
    append(inbox.lost(tail.entries()));
    Entry last = tail.entries().getLast();
    LostTailTaken taken = new LostTailTaken(state.term, last.index(), last.term());
    state.sendOncePersisted(from, taken, Defect.ACK_BEFORE_PERSIST);
  }

  private void append(RaftEntries entries) {
    if (entries.isEmpty()) {
      return;
    }
    for (int i = 0; i < entries.size(); i++) {
      state.append(entries.get(i));
    }
    uncommitted.add(state.log.lastIndex(), entries.bytes());
    backlog.appended(state.log.lastIndex(), entries.bytes());
    state.persist(entries);
    followers.forEach(replicator::replicate);
    if (Defect.LEADER_COUNTS_ITSELF_EARLY.isPlanted()) {
      advanceCommit();
    }
  }

  // Responses.

  /// Handles a follower's report of its progress. The reports of a recovering follower do not count
  /// toward a majority, and neither do those that it sent before it lost its log.
  void receive(NodeId from, FollowerResponse message) {
    if (message instanceof NonVotingResponse || isCurrent(from, message)) {
      dispatch(from, message);
    }
  }

  private void dispatch(NodeId from, FollowerResponse message) {
    switch (message) {
      case AppendEntriesAccepted appended -> appended(from, appended);
      case AppendEntriesRejected rejected -> rejected(from, rejected);
      case HeartbeatResponse response -> handleHeartbeatResponse(from, response);
      case InstallSnapshotResponse response -> handleChunkResponse(from, response);
      case LostTail tail -> recordLostTail(from, tail);
      case NonVotingResponse(FollowerResponse answer) -> {
        recovering(from);
        dispatch(from, answer);
      }
    }
  }

  /// Voids the acknowledgements of a follower that is recovering from a loss of state.
  void recovering(NodeId from) {
    FollowerProgress follower = contacted(from);
    if (follower != null) {
      if (follower.counted) {
        DefensiveBranch.RECOVERING_FOLLOWER_NOT_COUNTED.taken();
        snapshots.end(follower);
      }
      follower.recovering(readIndex.latest());
      lease.revoke(follower);
    }
  }

  /// Returns whether a follower's response may count toward a majority. It may not if it was sent
  /// before the follower lost its log.
  private boolean isCurrent(NodeId from, FollowerResponse answer) {
    FollowerProgress follower = followers.of(from);
    if (follower == null || follower.counted) {
      return true;
    }
    if (follower.isCurrentResponse(answer.round())) {
      advanceCommit();
    }
    return follower.counted;
  }

  /// Returns the log index that a replica which has lost its log must reach before it votes and
  /// counts toward majorities again. This is normally the commit index. The result is 0, which
  /// makes the replica keep waiting, in these cases:
  ///
  /// - This leader has not committed an entry of its term.
  /// - An uncommitted membership change replaces a set of one or two voters.
  /// - The group reports lost writes, and a majority has yet to store the entry that records the
  ///   replica's loss. A later leader might otherwise never learn of it.
  ///
  /// The index also covers that entry, because the replica may have lost it again since
  /// acknowledging it.
  long recoveryCommitIndex(NodeId recovering) {
    FollowerProgress follower = followers.of(recovering);
    long required = state.commit;
    if (state.config.reportsTails() && follower != null && follower.hasLostLog) {
      if (!followers.haveJoinOf(follower, ownMatchIndex())) {
        return 0;
      }
      required = Math.max(required, follower.joinedIndex);
    }
    boolean isKnown = state.commit >= state.ownFirstIndex && !state.quorum.replacesAll();
    return isKnown ? required : 0;
  }

  private void appended(NodeId from, AppendEntriesAccepted message) {
    FollowerProgress follower = contacted(from);
    if (follower != null) {
      acknowledged(follower, message.matchIndex());
      append(inbox.joined(follower));
      confirmRounds(follower, message.round());
      replicator.replicate(follower);
      transfer.maybeTell(follower);
    }
  }

  private void acknowledged(FollowerProgress follower, long index) {
    Invariant.check(
        index <= state.log.lastIndex() || Defect.ACCEPT_STALE_TERM_APPEND.isPlanted(),
        "a follower has entry %d, the leader only %d",
        index,
        state.log.lastIndex());
    boolean hasAdvanced = index > follower.matchIndex;
    boolean hasEnough = index >= Math.max(follower.nextIndex, state.log.baseIndex());
    follower.acknowledged(index, readIndex.latest());
    switch (follower.stage) {
      case PROBE -> {
        if (index >= follower.matchIndex) {
          follower.replicateFrom(follower.matchIndex + 1);
        }
      }
      case REPLICATE -> {}
      case SNAPSHOT -> {
        if (hasEnough || snapshots.isCovered(follower, index)) {
          snapshots.end(follower);
          follower.replicateFrom(follower.matchIndex + 1);
        }
      }
    }
    if (hasAdvanced && (follower.voter || state.quorum.replacesAll())) {
      advanceCommit();
    }
  }

  private void rejected(NodeId from, AppendEntriesRejected message) {
    FollowerProgress follower = contacted(from);
    if (follower == null) {
      return;
    }
    if (follower.hasLostEntries(message)) {
      recovering(from);
      follower.isUnawareOfLoss = true;
    }
    confirmRounds(follower, message.round());
    if (!follower.counted) {
      // A recovering follower may have lost its log again since its last acknowledgment.
      follower.matchIndex = Math.min(follower.matchIndex, message.hintIndex());
    }
    if (follower.stage == Stage.SNAPSHOT) {
      return;
    }
    if (message.needsSnapshot()) {
      follower.matchIndex = 0;
      follower.probeFrom(1);
      snapshots.begin(follower);
    } else if (follower.stage == Stage.REPLICATE) {
      if (message.prevIndex() > follower.matchIndex) {
        replicator.restartProbing(follower);
      }
    } else if (message.prevIndex() == follower.nextIndex - 1) {
      long hint = Math.min(message.hintIndex(), message.prevIndex() - 1);
      long common = state.log.lastIndexUpToTerm(hint, message.hintTerm());
      follower.probeFrom(Math.max(common, follower.matchIndex) + 1);
      replicator.replicate(follower);
    }
  }

  private void handleHeartbeatResponse(NodeId from, HeartbeatResponse message) {
    FollowerProgress follower = contacted(from);
    if (follower == null) {
      return;
    }
    confirmRounds(follower, message.round());
    if (message.matchIndex() > follower.matchIndex) {
      acknowledged(follower, message.matchIndex());
      append(inbox.joined(follower));
      replicator.replicate(follower);
    }
    boolean lost =
        follower.indicatesLoss(
            message.round(),
            message.receivedIndex(),
            state.nowNanos(),
            state.config.heartbeatNanos());
    switch (follower.stage) {
      case PROBE -> replicator.handleProbeResponse(follower, message.receivedIndex(), lost);
      case REPLICATE -> {
        if (lost) {
          long known = Math.max(message.receivedIndex(), follower.matchIndex);
          follower.probeFrom(known + 1);
          replicator.replicate(follower);
        }
      }
      case SNAPSHOT -> snapshots.heartbeatAnswered(follower);
    }
    transfer.maybeTell(follower);
  }

  private void handleChunkResponse(NodeId from, InstallSnapshotResponse message) {
    FollowerProgress follower = contacted(from);
    if (follower != null) {
      snapshots.answered(follower, message.snapshotId(), message.nextChunk());
    }
  }

  void snapshotDeferred(NodeId from, SnapshotDeferred message) {
    FollowerProgress follower = followers.of(from);
    if (follower != null) {
      snapshots.deferred(follower, message);
    }
  }

  void loaded(long from, List<Entry> entries) {
    followers.forEach(follower -> replicator.loaded(follower, from, entries));
  }

  void peerEnded(NodeId peer) {
    FollowerProgress follower = followers.of(peer);
    if (follower != null && follower.stage == Stage.REPLICATE) {
      follower.probeAfterResponse();
    }
  }

  /// Counts the leader's own copy of the entries that have become durable.
  void persisted() {
    advanceCommit();
  }

  private @Nullable FollowerProgress contacted(NodeId from) {
    FollowerProgress follower = followers.of(from);
    if (follower != null) {
      follower.contactNanos = state.nowNanos();
    }
    return follower;
  }

  // Committing.

  /// Advances the commit index. Only entries of the leader's own term are committed by counting
  /// replicas, and they commit all earlier ones (§3.6.2 and figure 3.7; §5.4.2 of the paper).
  private void advanceCommit() {
    long copies = followers.agreed(follower -> follower.matchIndex, ownMatchIndex(), 0);
    long agreed = Math.min(copies, followers.matchOfReplaced(ownMatchIndex()));
    boolean own = agreed >= state.ownFirstIndex || Defect.COMMIT_OLDER_TERM.isPlanted();
    DefensiveBranch.OLDER_TERM_NOT_COMMITTED.takenIf(agreed > state.commit && !own);
    if (agreed > state.commit && own) {
      boolean isChangePending = state.members.pending() != null;
      state.advanceCommit(agreed);
      if (isChangePending) {
        // A departing voter may now receive its removal, see Replicator.lastSendable.
        followers.forEach(replicator::replicate);
      }
      heartbeats.committed();
      startWaitingReads();
    }
    uncommitted.releaseUpTo(Math.min(state.commit, state.durability.durableIndex()));
    applier.run();
  }

  private long ownMatchIndex() {
    return Defect.LEADER_COUNTS_ITSELF_EARLY.isPlanted()
        ? state.log.lastIndex()
        : state.durability.durableIndex();
  }

  // Reads.

  void readRequested(long id, boolean isUrgent) {
    readIndex.requested(id);
    if (isUrgent) {
      startRound();
    } else {
      startWaitingReads();
    }
  }

  private void startWaitingReads() {
    long dueNanos = readIndex.nextRoundNanos();
    if (dueNanos <= state.nowNanos()) {
      startRound();
    } else {
      state.ensure(RaftTimer.HEARTBEAT, dueNanos);
    }
  }

  private void startRound() {
    readIndex.begin();
    followers.forEach(heartbeats::send);
    if (state.quorum.isSelfEnough()) {
      readIndex.confirmed(readIndex.latest(), applier.applied());
    }
  }

  private void confirmRounds(FollowerProgress follower, long round) {
    if (!followers.counts(follower)
        || (round <= follower.confirmedRound && !Defect.REUSE_READ_ID.isPlanted())) {
      return;
    }
    follower.confirmedRound = Math.max(round, follower.confirmedRound);
    long agreed = followers.agreed(other -> other.confirmedRound, readIndex.latest(), 0);
    readIndex.confirmed(agreed, applier.applied());
    startWaitingReads();
  }

  // Leases.

  /// Confirms a read without a heartbeat round if this leader holds a lease, and returns whether it
  /// did.
  boolean tryLeaseRead(long id, long bootNanos) {
    boolean isConfirmed = readIndex.hasCommittedOwn() && lease.isHeld(bootNanos);
    if (isConfirmed) {
      state.effects.add(new RaftEffect.ReadReady(id, state.commit));
    }
    return isConfirmed;
  }

  void requestLease(long bootNanos) {
    lease.request(bootNanos);
  }

  void leaseGranted(NodeId from, RaftMessage.LeaseGrant grant) {
    FollowerProgress follower = followers.of(from);
    if (follower != null) {
      lease.granted(follower, grant.startNanos());
    }
  }

  /// Returns whether only a new term allows another lease, and this leader is likely to win it.
  boolean needsNewTermForLease() {
    long now = state.nowNanos();
    long since = now - 2 * state.config.heartbeatNanos();
    return lease.isForfeited()
        && followers.agreed(follower -> follower.contactNanos, now, since) > since;
  }

  // Timers.

  void heartbeatTimerFired() {
    heartbeats.timerFired(
        () -> {
          startRound();
          backlog.beat(followers.slowestMatch(), state.nowNanos());
          retention.update(followers, backlog);
        });
    startWaitingReads();
  }

  /// Returns whether to step down because no majority has responded for an election timeout, so
  /// that clients try another node (§6.2). A leader whose own loop was stalled first sends another
  /// round of heartbeats. Also sets the timer for the next check.
  boolean hasLostQuorum() {
    long now = state.nowNanos();
    transfer.expire();
    long since = now - state.config.electionTimeoutMinNanos() - state.roundTripNanos;
    long contact = followers.agreed(follower -> follower.contactNanos, now, since);
    boolean silent = contact <= since;
    state.timeoutIgnored &= silent;
    watchQuorum(silent ? now : contact);
    if (silent && state.ignoresTimeout()) {
      startRound();
      return false;
    }
    DefensiveBranch.LEADER_LOST_QUORUM.takenIf(silent);
    return silent;
  }

  private void watchQuorum(long contactNanos) {
    long due = contactNanos + state.config.electionTimeoutMinNanos() + state.roundTripNanos;
    state.ensure(RaftTimer.ELECTION, Math.min(due, transfer.deadlineNanos()));
  }

  // Leadership transfer.

  void transfer(NodeId to) {
    FollowerProgress follower = followers.of(to);
    if (follower == null || !follower.voter || !follower.counted) {
      return;
    }
    transfer.begin(follower);
    state.ensure(RaftTimer.ELECTION, transfer.deadlineNanos());
    replicator.replicate(follower);
    transfer.maybeTell(follower);
  }

  /// Returns the last index that every follower has stored and that was passed to this node to
  /// apply. Entries up to it are no longer needed in memory.
  long settled() {
    return Math.min(applier.given(), followers.slowestMatch());
  }

  boolean hasJoined(NodeId node) {
    FollowerProgress follower = followers.of(node);
    return follower != null && follower.matchIndex >= state.ownFirstIndex;
  }

  List<FollowerStatus> statuses() {
    return followers.statuses(backlog, state.nowNanos());
  }
}
