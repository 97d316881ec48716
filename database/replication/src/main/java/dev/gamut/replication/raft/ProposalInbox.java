package dev.gamut.replication.raft;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.HybridTime;
import dev.gamut.base.LogClock;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.LogAdoptionPayload;
import dev.gamut.replication.raft.log.RaftEntries;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEffect.ProposalRefusal;
import dev.gamut.replication.raft.message.RaftEvent.Proposal;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates a leader's entries. It accepts proposals up to the limit on uncommitted bytes (Raft
/// §3.5), and responds to each. It also creates the entries that record the state of other
/// replicas' logs.
final class ProposalInbox {
  private static final RarePath LOG_FULL = new RarePath("raft.proposal-rejected");

  private final RaftState state;
  private final LeadershipTransfer transfer;
  private final EntryTimes times;

  /// The index and term of the last conflicting entry of a replica that this leader has recorded as
  /// lost. They are used to recognize a repeated report.
  private long lostIndex;

  private long lostTerm;
  private long notedTerm;

  ProposalInbox(RaftState state, LeadershipTransfer transfer, EntryTimes times) {
    this.state = state;
    this.transfer = transfer;
    this.times = times;
  }

  /// Returns the first entry of a term, through which the leader can commit earlier entries.
  RaftEntries firstEntry() {
    if (!state.config.reportsTails()) {
      return entry(Entry.Kind.NOOP, Bytes.EMPTY);
    }
    List<NodeId> voters = state.members.latest().members().voters();
    boolean isUpgraded = state.clusterVersion.get().isAtLeast(ClusterVersion.V0_6);
    // Only the previous leader's time bounds the timestamps of its lost writes. An earlier leader's
    // clock may have been ahead.
    HybridTime known = state.closed.timeOf(state.term - 1);
    return joined(
        new LogAdoptionPayload(state.self, state.hasUnrecordedLoss, known, voters, isUpgraded));
  }

  /// Returns a `LogAdoptionPayload` entry once a follower has first acknowledged an entry of this
  /// term, and otherwise no entries.
  ///
  /// Only groups that may acknowledge uncommitted writes need this record. Until a former leader
  /// has joined the new term, it may still have acknowledged writes that the new leader does not
  /// know about.
  RaftEntries joined(FollowerProgress follower) {
    if (follower.joined
        || !state.config.reportsTails()
        || follower.matchIndex < state.ownFirstIndex) {
      return RaftEntries.NONE;
    }
    follower.joined = true;
    follower.joinedIndex = state.log.lastIndex() + 1;
    return joined(LogAdoptionPayload.of(follower.node, follower.hasLostLog));
  }

  /// Returns the log entry to append when a member is removed before it has reported the entries of
  /// its log that conflict with this leader's. It will never report them, so the entry (a
  /// `LogAdoptionPayload`) records that its log is lost. Returns no entries if it has already
  /// reported, or if the group acknowledges only committed writes.
  RaftEntries removed(@Nullable FollowerProgress follower) {
    return follower == null || follower.joined || !state.config.reportsTails()
        ? RaftEntries.NONE
        : joined(LogAdoptionPayload.of(follower.node, true));
  }

  private RaftEntries joined(LogAdoptionPayload joined) {
    return entry(Entry.Kind.JOINED, joined.encode());
  }

  RaftEntries members(Membership members) {
    return entry(Entry.Kind.MEMBERS, members.encode());
  }

  private RaftEntries entry(Entry.Kind kind, Bytes payload) {
    Entry entry = new Entry(state.log.lastIndex() + 1, state.term, times.next(), kind, payload);
    return new RaftEntries(new Entry[] {entry}, entry.sizeBytes());
  }

  /// Returns the entries for a batch of proposals, which are persisted and replicated together.
  RaftEntries accept(List<Proposal> proposals, InflightBytes uncommitted) {
    Entry[] entries = new Entry[proposals.size()];
    long budget = state.config.uncommittedBytesMax() - uncommitted.bytes();
    long bytes = 0;
    int count = 0;
    while (count < entries.length) {
      Proposal proposal = proposals.get(count);
      long index = state.log.lastIndex() + 1 + count;
      Entry entry = entryFor(proposal, index, count == 0 ? null : entries[count - 1]);
      boolean fits = bytes + entry.sizeBytes() <= budget;
      boolean alone = count == 0 && uncommitted.count() == 0;
      if (transfer.isUnderWay() || (!alone && (!fits || LOG_FULL.isTaken()))) {
        break;
      }
      entries[count] = entry;
      bytes += entry.sizeBytes();
      state.effects.add(
          new RaftEffect.ProposalAppended(proposal.id(), entry.index(), state.term, entry.time()));
      count++;
    }
    reject(proposals, count);
    if (count == 0) {
      return RaftEntries.NONE;
    }
    return new RaftEntries(
        count == entries.length ? entries : Arrays.copyOf(entries, count), bytes);
  }

  /// Returns entries that record a replica's conflicting entries as lost, or none for a repeated
  /// report. The limit on uncommitted bytes does not apply: the replica accepts no entries until
  /// these are recorded, and there may be no majority without it.
  RaftEntries lost(List<Entry> tail) {
    Entry last = tail.getLast();
    if (last.index() == lostIndex && last.term() == lostTerm && notedTerm == state.term) {
      return RaftEntries.NONE;
    }
    notedTerm = state.term;
    lostIndex = last.index();
    lostTerm = last.term();
    Entry[] entries = new Entry[tail.size()];
    long bytes = 0;
    for (int i = 0; i < entries.length; i++) {
      long index = state.log.lastIndex() + 1 + i;
      HybridTime time = i == 0 ? times.next() : times.after(entries[i - 1].time());
      ByteWriter payload = new ByteWriter((int) tail.get(i).sizeBytes());
      tail.get(i).write(payload);
      entries[i] = new Entry(index, state.term, time, Entry.Kind.LOST, payload.take());
      bytes += entries[i].sizeBytes();
    }
    return new RaftEntries(entries, bytes);
  }

  private void reject(List<Proposal> proposals, int from) {
    ProposalRefusal reason =
        transfer.isUnderWay() ? ProposalRefusal.TRANSFERRING : ProposalRefusal.TOO_MUCH_UNCOMMITTED;
    for (int i = from; i < proposals.size(); i++) {
      state.effects.add(
          new RaftEffect.ProposalRefused(proposals.get(i).id(), reason, state.leader));
    }
  }

  private Entry entryFor(Proposal proposal, long index, @Nullable Entry before) {
    HybridTime time = before == null ? times.next() : times.after(before.time());
    return new Entry(index, state.term, time, Entry.Kind.COMMAND, proposal.payload());
  }

  /// Assigns timestamps to a leader's entries.
  static final class EntryTimes {
    private final RaftState state;
    private final LogClock clock = new LogClock();

    EntryTimes(RaftState state) {
      this.state = state;
    }

    void beginLeading() {
      clock.reset(state.log.lastTime(), state.nowNanos());
    }

    /// Returns the timestamp for the first entry of a batch.
    HybridTime next() {
      return after(state.log.lastTime());
    }

    HybridTime after(HybridTime last) {
      return clock.next(last, state.now.wallMillis(), state.nowNanos());
    }
  }
}
