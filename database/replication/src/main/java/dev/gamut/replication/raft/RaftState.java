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
import dev.gamut.replication.raft.log.Durability;
import dev.gamut.replication.raft.log.DurableCommit;
import dev.gamut.replication.raft.log.Entries;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.HardState;
import dev.gamut.replication.raft.message.InitialState;
import dev.gamut.replication.raft.message.MemberLists;
import dev.gamut.replication.raft.message.Quorum;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftMessage.Electorate;
import dev.gamut.replication.raft.message.RaftTimer;
import dev.gamut.replication.raft.message.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state that all roles share: the state of figure 3.1 of Raft, the log, and the way out for
/// effects. The roles themselves decide; this only keeps the books.
final class RaftState {
  private static final long NEVER = Long.MAX_VALUE;

  /// How far the commit index goes on before it is written by itself.
  private static final Limit COMMITS_PER_WRITE = new Limit("raft.commits-per-write", 64, 1, 8);

  /// How long the commit index can remain unwritten. A replica that restarts without a leader
  /// serves `eventual` reads only up to the written index.
  private static final Limit COMMIT_DELAY_NANOS =
      new Limit("raft.commit-write-delay", ofSeconds(10), ofMillis(100), ofSeconds(2));

  final NodeId self;
  final RaftConfig config;

  /// Changed by [#follow] alone.
  MemberLists members;

  /// Of the present lists.
  Quorum quorum;

  final Log log;
  final Durability durability;
  final DurableCommit durableCommit = new DurableCommit();

  /// When each timer fires, as the node knows it; [#NEVER] for one that is not set.
  private final long[] setFor = new long[RaftTimer.values().length];

  /// How late the last one fired.
  private long lateNanos;

  final StalenessBound closed = new StalenessBound();
  final RandomSource entropy;

  Role role = Role.FOLLOWER;
  long term;
  @Nullable NodeId vote;
  @Nullable NodeId leader;
  long commit;

  /// The first index of this leader's own term: until it is committed, the commit index may be
  /// older than what another leader has acknowledged.
  long ownFirstIndex;

  /// The state here is a part of a snapshot: this replica has nothing to count or lead with.
  boolean installing;

  /// The end of the log that was given up for that snapshot, of a replica that was not behind: it
  /// goes on to vote by that, since it is what the replica may have been counted for. Otherwise
  /// null.
  @Nullable SnapshotPoint givenUp;

  /// This replica lost some of what it had acknowledged: a snapshot, or what is left, may be older
  /// than that. It does not vote or count until it has recovered, see [Recovery]. The node keeps
  /// that this is so, across restarts, until it hears of [RaftEffect.CaughtUp].
  boolean behind;

  /// This replica began with nothing, and cannot tell whether it ever had something.
  final boolean blank;

  /// Up to where this log, durable or not, is known to be that of the present term's leader.
  long verified;

  /// The first entry that some replica needs after its snapshot, see [LogRetention].
  long firstRetained = LogRetention.NONE;

  /// When the leader was heard last.
  long leaderContactNanos;

  /// How long this follower lets its leader be silent: drawn for each leader, since every message
  /// puts the deadline off.
  long patienceNanos;

  /// See [Raft#setRoundTrip].
  long roundTripNanos;

  Supplier<ClusterVersion> clusterVersion = () -> ClusterVersion.LATEST;

  /// When a follower or candidate campaigns.
  long electionDeadlineNanos;

  /// Whether a silence of others was excused by a standstill of this node, and nobody was heard
  /// since: it is excused once.
  boolean excused;

  /// The step being made.
  Now now;

  List<RaftEffect> effects = new ArrayList<>();

  /// Whether term or vote changed since they were emitted last.
  private boolean hardStateDirty;

  private long emittedCommit;

  /// When the commit index must be written at the latest; [Long#MAX_VALUE] if it has not advanced.
  private long commitDueNanos = Long.MAX_VALUE;

  /// What the node was told last.
  private RaftEffect.@Nullable RoleChanged announced;

  RaftState(InitialState start, Now now) {
    Arrays.fill(setFor, NEVER);
    self = start.self();
    config = start.config();
    log = new Log(start);
    durability = new Durability(start.lastIndex());
    entropy = RandomSource.seeded(start.seed());
    term = start.hardState().term();
    vote = start.hardState().vote();
    blank = start.standing() == InitialState.Standing.BLANK;
    installing = start.standing() == InitialState.Standing.INSTALLING;
    givenUp = start.givenUp();
    behind = start.standing() != InitialState.Standing.WHOLE && givenUp == null;
    long known = Math.min(start.hardState().commit(), start.lastIndex());
    commit = Math.max(known, start.appliedIndex());
    emittedCommit = commit;
    durableCommit.reset(commit);
    members = membersAtStart(start);
    quorum = new Quorum(members, self);
    this.now = now;
    Invariant.check(log.lastTerm() <= term, "log of term %d, state of %d", log.lastTerm(), term);
  }

  /// A pending list counts only if its entry is in the log: what follows a snapshot, or was lost,
  /// may be another.
  private MemberLists membersAtStart(InitialState start) {
    MemberLists lists = start.hardState().members();
    if (lists == null) {
      return MemberLists.first(start.membership());
    }
    MemberLists.Listed pending = lists.pending();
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

  void advanceCommit(long index) {
    Invariant.check(index <= log.lastIndex(), "commit %d, last %d", index, log.lastIndex());
    commit = Math.max(commit, index);
    if (members.pending() != null) {
      follow(members.commit(commit));
    }
  }

  void append(Entry entry) {
    log.append(entry);
    if (entry.kind() == Entry.Kind.MEMBERS) {
      follow(members.append(MemberLists.Listed.of(entry)));
    }
  }

  /// Goes by other lists of members from now on. They are written with the next entries, or at the
  /// end of the step.
  void follow(MemberLists next) {
    if (!next.equals(members)) {
      members = next;
      boolean late = Defect.USE_COMMITTED_MEMBERS.isPlanted();
      quorum = new Quorum(late ? next.truncateFrom(0) : next, self);
      hardStateDirty = true;
      if (role != Role.LEADER) {
        ensureElectionTimer();
      }
    }
  }

  /// Who elects this replica.
  Electorate electorate() {
    if (!members.haveChanged()) {
      return Electorate.UNCHANGED;
    }
    return quorum.needsAll() ? Electorate.ALL : Electorate.MAJORITY;
  }

  /// Writes entries that were just appended to the log, with the hard state when it changed. The
  /// commit index alone is not worth a write an entry: a restarted replica learns it anew.
  void persist(List<Entry> entries) {
    HardState state = null;
    if (isDirty() || COMMITS_PER_WRITE.isReachedBy(commit - emittedCommit)) {
      state = new HardState(term, vote, commit, members.haveChanged() ? members : null);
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

  /// Also when it has not changed.
  void persistHardState() {
    hardStateDirty = true;
    persist(Entries.NONE);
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
      persist(Entries.NONE);
    }
  }

  /// Lets go of entries in memory.
  ///
  /// @param settled as for [Log#trim]
  void trim(long settled) {
    log.trim(durability.durableIndex(), settled);
  }

  /// The commit index fell back with the state: what was emitted of it does not count.
  void restartCommitAt(long index) {
    commit = index;
    emittedCommit = Math.min(emittedCommit, index);
    durableCommit.reset(index);
  }

  void send(NodeId to, RaftMessage message) {
    effects.add(new RaftEffect.Send(to, counted(message)));
  }

  /// What a replica that is behind says of itself must not make up a majority.
  private RaftMessage counted(RaftMessage message) {
    return behind
            && message instanceof RaftMessage.FollowerResponse answer
            && !Defect.COUNT_WHO_IS_BEHIND.isPlanted()
        ? new RaftMessage.NonVotingResponse(answer)
        : message;
  }

  /// For what must not be said before it is true of the disk. The write comes first.
  void sendOncePersisted(NodeId to, RaftMessage message, Defect hurry) {
    if (hurry.isPlanted()) {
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
    return role == Role.LEADER
        || (leader != null && nowNanos() - leaderContactNanos < config.electionTimeoutMinNanos());
  }

  boolean hasMissedHeartbeats(long nowNanos) {
    return role != Role.LEADER && nowNanos - leaderContactNanos > 2 * config.heartbeatNanos();
  }

  /// Whether the timer that just fired says nothing of others, because it is so late that this
  /// node's own loop must have stood still: on an overloaded machine, say. What others said
  /// meanwhile lies unread. True once: who is always late must not wait for a dead leader for ever.
  boolean excusesSilence() {
    boolean excuses = !excused && lateNanos >= config.heartbeatNanos() / 2;
    excused |= excuses;
    return excuses;
  }

  void electionIn(long fromNanos, long toNanos) {
    electionDeadlineNanos = nowNanos() + entropy.between(fromNanos, toNanos);
    ensureElectionTimer();
  }

  void electionAfterTimeout() {
    patienceNanos =
        entropy.between(config.electionTimeoutMinNanos(), config.electionTimeoutMaxNanos());
    electionDeadlineNanos = nowNanos() + patienceNanos + roundTripNanos;
    ensureElectionTimer();
  }

  void ensureElectionTimer() {
    if (isPromotable()) {
      ensure(RaftTimer.ELECTION, electionDeadlineNanos);
    }
  }

  /// Timers are lazy: a deadline that moves away costs nothing, because the timer that fires early
  /// is set again; only one that comes nearer is set at once.
  void ensure(RaftTimer timer, long atNanos) {
    if (atNanos < setFor[timer.ordinal()]) {
      setFor[timer.ordinal()] = atNanos;
      effects.add(new RaftEffect.SetTimer(timer, atNanos));
    }
  }

  /// Whether its time has come. One that is early, by the grain of a clock or because it was
  /// replaced, is set again: the node may have forgotten it.
  boolean fired(RaftTimer timer) {
    long at = setFor[timer.ordinal()];
    if (nowNanos() < at) {
      if (at != NEVER) {
        effects.add(new RaftEffect.SetTimer(timer, at));
      }
      return false;
    }
    setFor[timer.ordinal()] = NEVER;
    lateNanos = nowNanos() - at;
    return true;
  }
}
