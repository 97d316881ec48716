package dev.gamut.replication.raft;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Defect;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.RandomSource;
import dev.gamut.replication.raft.log.DurableCommit;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.RaftEntries;
import dev.gamut.replication.raft.log.RaftLogDurability;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.HardState;
import dev.gamut.replication.raft.message.Quorum;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftInitialState;
import dev.gamut.replication.raft.message.RaftMemberLists;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftMessage.Electorate;
import dev.gamut.replication.raft.message.RaftRole;
import dev.gamut.replication.raft.message.RaftTimer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state that all roles share: that of figure 3.1 of Raft, the log, and the list of effects. It
/// makes no protocol decisions; the roles do.
final class RaftState {
  private static final long NEVER = Long.MAX_VALUE;

  /// How far the commit index may advance before it is persisted without any other change.
  private static final Limit COMMITS_PER_WRITE = new Limit("raft.commits-per-write", 64, 1, 8);

  /// How long the commit index can remain unwritten. A replica that restarts without a leader
  /// serves `eventual` reads only up to the written index.
  private static final Limit COMMIT_DELAY_NANOS =
      new Limit("raft.commit-write-delay", ofSeconds(10), ofMillis(100), ofSeconds(2));

  final NodeId self;
  final RaftConfig config;

  /// Modified only by [#adoptMembers].
  RaftMemberLists members;

  /// The quorum rule of the current membership.
  Quorum quorum;

  final Log log;
  final RaftLogDurability durability;
  final DurableCommit durableCommit = new DurableCommit();

  /// When each timer was scheduled to fire; [#NEVER] for one that is not set.
  private final long[] timerDeadlines = new long[RaftTimer.values().length];

  /// How late the most recent timer fired.
  private long lateNanos;

  final StalenessBound closed = new StalenessBound();
  final RandomSource entropy;
  private final LeasePromise leasePromise;

  RaftRole role = RaftRole.FOLLOWER;
  long term;
  @Nullable NodeId vote;
  @Nullable NodeId leader;
  long commit;

  /// The index of this leader's first entry in its term. Until that entry is committed, the commit
  /// index may not include all writes that an earlier leader has acknowledged.
  long ownFirstIndex;

  /// Whether a snapshot is partly installed, so that this replica can neither count toward a
  /// majority nor lead.
  boolean installing;

  /// The last entry of the log that this replica discarded to install a snapshot; null if it is
  /// installing none, or had already lost state. The replica still compares candidates' logs with
  /// this position when it votes, because its discarded entries may have counted toward a majority.
  @Nullable SnapshotPoint discardedLogEnd;

  /// Whether this replica has lost entries that it had acknowledged. It neither votes nor counts
  /// toward a majority until it has recovered, see [RaftVoterRecovery]. The node stores this flag
  /// across restarts until it receives [RaftEffect.CaughtUp].
  boolean behind;

  /// Whether this replica votes although it may have lost entries, and no committed entry records
  /// that yet.
  boolean hasUnrecordedLoss;

  /// Whether this replica started empty, and cannot determine whether it ever had state.
  final boolean blank;

  /// The last index, durable or not, up to which this log is known to match the current leader's.
  long verified;

  /// The first entry that some replica needs after its snapshot, see [LogRetention].
  long firstRetained = LogRetention.NONE;

  /// When the last message from the leader arrived.
  long leaderContactNanos;

  /// This follower's election timeout. It is chosen once per leader, because every message from the
  /// leader postpones the deadline.
  long leaderTimeoutNanos;

  /// The round trip to the most distant member; see [Raft#setRoundTrip].
  long roundTripNanos;

  Supplier<ClusterVersion> clusterVersion = () -> ClusterVersion.LATEST;

  /// When this follower or candidate next starts an election.
  long electionDeadlineNanos;

  /// Whether a timeout was ignored because this node had stalled, and no peer has responded since.
  /// Only one timeout in a row is ignored.
  boolean timeoutIgnored;

  /// The time of the current step.
  Now now;

  List<RaftEffect> effects = new ArrayList<>();

  /// Whether the term or the vote has changed since it was last emitted.
  private boolean hardStateDirty;

  private long emittedCommit;

  /// When the commit index must be written at the latest; [Long#MAX_VALUE] if it has not advanced.
  private long commitDueNanos = Long.MAX_VALUE;

  /// The role most recently reported to the node.
  private RaftEffect.@Nullable RoleChanged announced;

  RaftState(RaftInitialState start, Now now) {
    Arrays.fill(timerDeadlines, NEVER);
    self = start.self();
    config = start.config();
    log = new Log(start);
    durability = new RaftLogDurability(start.lastIndex());
    entropy = RandomSource.seeded(start.seed());
    term = start.hardState().term();
    vote = start.hardState().vote();
    blank = start.standing() == RaftInitialState.Standing.BLANK;
    installing = start.standing() == RaftInitialState.Standing.INSTALLING;
    discardedLogEnd = start.givenUp();
    behind = start.mustRecover();
    hasUnrecordedLoss =
        start.standing() == RaftInitialState.Standing.SUSPECT && config.reportsTails();
    long known = Math.min(start.hardState().commit(), start.lastIndex());
    commit = Math.max(known, start.appliedIndex());
    emittedCommit = commit;
    durableCommit.reset(commit);
    members = membersAtStart(start);
    quorum = new Quorum(members, self);
    this.now = now;
    leasePromise = new LeasePromise(start.hardState().promisesLease(), now.monotonicNanos());
    Invariant.check(log.lastTerm() <= term, "log of term %d, state of %d", log.lastTerm(), term);
  }

  /// Returns the membership with which the replica starts. A stored, uncommitted membership change
  /// counts only if its entry is in the log. After a snapshot or a data loss, that index may
  /// contain another entry.
  private RaftMemberLists membersAtStart(RaftInitialState start) {
    RaftMemberLists lists = start.hardState().members();
    if (lists == null) {
      return RaftMemberLists.first(start.membership());
    }
    RaftMemberLists.Listed pending = lists.pending();
    boolean isInLog =
        pending != null
            && pending.index() > log.baseIndex()
            && log.has(pending.index(), pending.term());
    return (isInLog ? lists : lists.truncateFrom(0)).commit(commit);
  }

  long nowNanos() {
    return now.monotonicNanos();
  }

  boolean isPromotable() {
    return quorum.isVoter(quorum.self()) && !installing && !behind;
  }

  void raiseTerm(long newTerm) {
    Invariant.check(newTerm > term, "term goes from %d to %d", term, newTerm);
    term = newTerm;
    vote = null;
    verified = 0;
    hardStateDirty = true;
  }

  void voteFor(NodeId candidate) {
    if (!candidate.equals(vote)) {
      vote = candidate;
      hardStateDirty = true;
    }
  }

  void extendLeasePromise() {
    hardStateDirty |= leasePromise.extend(nowNanos());
  }

  void removeExpiredLeasePromise() {
    hardStateDirty |= leasePromise.removeIfExpired(nowNanos());
  }

  /// Returns how long a [LeasePromise] still forbids voting and campaigning; 0 if none does.
  long promisedNanos() {
    return leasePromise.remainingNanos(nowNanos());
  }

  void advanceCommit(long index) {
    Invariant.check(index <= log.lastIndex(), "commit %d, last %d", index, log.lastIndex());
    commit = Math.max(commit, index);
    if (members.pending() != null) {
      adoptMembers(members.commit(commit));
    }
  }

  void append(Entry entry) {
    log.append(entry);
    if (entry.kind() == Entry.Kind.MEMBERS) {
      adoptMembers(members.append(RaftMemberLists.Listed.of(entry)));
    }
  }

  /// Adopts another membership. It is persisted with the next entries, or at the end of the step.
  void adoptMembers(RaftMemberLists next) {
    if (!next.equals(members)) {
      members = next;
      boolean late = Defect.USE_COMMITTED_MEMBERS.isPlanted();
      quorum = new Quorum(late ? next.truncateFrom(0) : next, self);
      hardStateDirty = true;
      if (role != RaftRole.LEADER) {
        ensureElectionTimer();
      }
    }
  }

  /// Returns whose votes this replica needs to be elected.
  Electorate electorate() {
    if (!members.haveChanged()) {
      return Electorate.UNCHANGED;
    }
    return quorum.needsAll() ? Electorate.ALL : Electorate.MAJORITY;
  }

  /// Persists newly appended entries, with the hard state if it has changed. The commit index is
  /// not written for every entry, because a restarted replica learns it again.
  void persist(List<Entry> entries) {
    HardState state = null;
    if (isDirty() || COMMITS_PER_WRITE.isReachedBy(commit - emittedCommit)) {
      RaftMemberLists changed = members.haveChanged() ? members : null;
      state = new HardState(term, vote, commit, changed, leasePromise.isStored());
      hardStateDirty = false;
      emittedCommit = commit;
      commitDueNanos = Long.MAX_VALUE;
    }
    long sequence = durability.next(log.lastIndex());
    if (state != null) {
      durableCommit.writing(sequence, commit);
    }
    effects.add(new RaftEffect.Persist(sequence, state, entries));
  }

  /// Persists the hard state even if it has not changed.
  void persistHardState() {
    hardStateDirty = true;
    persist(RaftEntries.NONE);
  }

  private boolean isDirty() {
    boolean isCommitDue = config.persistsCommit() || nowNanos() >= commitDueNanos;
    return hardStateDirty || (isCommitDue && commit > emittedCommit && !installing);
  }

  void persistIfDirty() {
    if (commit > emittedCommit) {
      commitDueNanos = Math.min(commitDueNanos, nowNanos() + COMMIT_DELAY_NANOS.get());
    }
    if (isDirty()) {
      persist(RaftEntries.NONE);
    }
  }

  /// Evicts durable entries from the in-memory cache.
  ///
  /// @param settled the last index that neither the state machine nor an up-to-date follower needs
  void trim(long settled) {
    log.trim(durability.durableIndex(), settled);
  }

  /// Resets the commit index after the applied state was rolled back. A higher commit index that
  /// was already sent to the journal is disregarded.
  void restartCommitAt(long index) {
    commit = index;
    emittedCommit = Math.min(emittedCommit, index);
    durableCommit.reset(index);
  }

  void send(NodeId to, RaftMessage message) {
    effects.add(new RaftEffect.Send(to, counted(message)));
  }

  /// Marks a response as non-voting if this replica is recovering lost state, so that it does not
  /// count toward a majority, or if it must report a loss.
  private RaftMessage counted(RaftMessage message) {
    return (behind || reportsLoss())
            && message instanceof RaftMessage.FollowerResponse answer
            && !Defect.COUNT_WHO_IS_BEHIND.isPlanted()
        ? new RaftMessage.NonVotingResponse(answer)
        : message;
  }

  /// Returns whether this replica reports a possible loss to its leader while it continues to vote.
  /// It does so only if a majority needs all voters, in which case its responses still count.
  boolean reportsLoss() {
    return hasUnrecordedLoss && quorum.needsAll();
  }

  /// Sends a message only after the state that it reports is durable.
  void sendOncePersisted(NodeId to, RaftMessage message, Defect earlySend) {
    if (earlySend.isPlanted()) {
      send(to, message);
      return;
    }
    persistIfDirty();
    effects.add(new RaftEffect.SendOncePersisted(to, counted(message)));
  }

  void announceRole() {
    RaftEffect.RoleChanged news = new RaftEffect.RoleChanged(role, term, leader);
    if (!news.equals(announced)) {
      announced = news;
      effects.add(news);
    }
  }

  /// Whether the leader, as far as this replica knows, is alive (Raft §4.2.3).
  boolean isLeaderFresh() {
    return role == RaftRole.LEADER
        || (leader != null && nowNanos() - leaderContactNanos < config.electionTimeoutMinNanos());
  }

  boolean hasMissedHeartbeats(long nowNanos) {
    return role != RaftRole.LEADER && nowNanos - leaderContactNanos > 2 * config.heartbeatNanos();
  }

  /// Returns whether to ignore the timer that just fired, because it is so late that this node's
  /// own loop must have stalled, for example on an overloaded machine. Messages from peers may then
  /// be waiting unread. Returns true only once in a row, so that a node that is always late does
  /// not wait indefinitely for a dead leader.
  boolean ignoresTimeout() {
    boolean ignores = !timeoutIgnored && lateNanos >= config.heartbeatNanos() / 2;
    timeoutIgnored |= ignores;
    return ignores;
  }

  void electionIn(long fromNanos, long toNanos) {
    electionDeadlineNanos = nowNanos() + entropy.between(fromNanos, toNanos);
    ensureElectionTimer();
  }

  void electionAfterTimeout() {
    leaderTimeoutNanos =
        entropy.between(config.electionTimeoutMinNanos(), config.electionTimeoutMaxNanos());
    electionDeadlineNanos = nowNanos() + leaderTimeoutNanos + roundTripNanos;
    ensureElectionTimer();
  }

  void ensureElectionTimer() {
    if (isPromotable()) {
      ensure(RaftTimer.ELECTION, electionDeadlineNanos);
    }
  }

  /// Ensures that a timer fires no later than the given time. Only an earlier deadline reschedules
  /// it. A postponed deadline costs nothing, because a timer that fires early is set again.
  void ensure(RaftTimer timer, long atNanos) {
    if (atNanos < timerDeadlines[timer.ordinal()]) {
      timerDeadlines[timer.ordinal()] = atNanos;
      effects.add(new RaftEffect.SetTimer(timer, atNanos));
    }
  }

  /// Returns whether a timer that has fired is due. One that is early, because of clock granularity
  /// or because it was replaced, is set again, since the node may no longer have it scheduled.
  boolean fired(RaftTimer timer) {
    long at = timerDeadlines[timer.ordinal()];
    if (nowNanos() < at) {
      if (at != NEVER) {
        effects.add(new RaftEffect.SetTimer(timer, at));
      }
      return false;
    }
    timerDeadlines[timer.ordinal()] = NEVER;
    lateNanos = nowNanos() - at;
    return true;
  }
}
