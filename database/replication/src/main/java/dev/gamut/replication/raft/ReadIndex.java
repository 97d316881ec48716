package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.message.RaftEffect;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Confirms leadership for linearizable reads (Raft §6.4). A read uses the commit index at the
/// start of a heartbeat round, and is served once a majority has responded to that round or a later
/// one. This proves that no newer leader had committed anything before the round started.
///
/// A round number is never reused: it only increases, and a response counts only in its own term,
/// in which a replica leads at most once. A number that was reused across retries or leaders would
/// let an old response confirm a new read.
///
/// Reads that arrive during a round share the next one. Between distant nodes, that one starts
/// before the first has ended, so that a read waits little more than one round trip.
final class ReadIndex {
  /// The minimum interval between overlapping rounds. Rounds that take less time do not overlap.
  private static final long OVERLAP_NANOS = 5_000_000;

  private final RaftState state;

  /// A heartbeat round that confirms leadership for a number of reads.
  ///
  /// @param commit the commit index when the round started, which must be applied before the reads
  ///   are served
  /// @param closes a log index at or above every write that was acknowledged before the round
  ///   started
  /// @param start when the round started
  private record Round(
      long number, long commit, long closes, HybridTime start, long startNanos, int reads) {}

  /// Rounds that began and are not confirmed, oldest first.
  private final ArrayDeque<Round> unconfirmed = new ArrayDeque<>();

  /// The IDs of pending reads: those of the unconfirmed rounds in order, then those that wait for
  /// the next round.
  private final LongQueue reads = new LongQueue();

  private int waiting;
  private long latest;
  private long latestStartNanos;

  /// How long the most recently confirmed round took.
  private long durationNanos;

  /// The staleness bound to send to followers: a time such that all writes acknowledged before it
  /// are committed. It is the start of the latest confirmed heartbeat round for which that holds.
  private final StalenessBound closed = new StalenessBound();

  ReadIndex(RaftState state) {
    this.state = state;
  }

  long latest() {
    return latest;
  }

  /// Returns the time that the leader sends to its followers so that they can bound the staleness
  /// of their reads: every write acknowledged before it is committed. It is the start of a
  /// heartbeat round that a majority has confirmed, and must not be sent with a commit index older
  /// than that round's.
  HybridTime closedTime() {
    closed.applied(state.commit);
    return closed.time();
  }

  void beginLeading() {
    closed.reset();
  }

  void endLeading(@Nullable NodeId leader) {
    while (!reads.isEmpty()) {
      state.effects.add(new RaftEffect.ReadRefused(reads.remove(), leader));
    }
    waiting = 0;
    unconfirmed.clear();
  }

  void requested(long id) {
    if (Defect.READ_WITHOUT_QUORUM.isPlanted() && hasCommittedOwn()) {
      state.effects.add(new RaftEffect.ReadReady(id, state.commit));
      return;
    }
    reads.add(id);
    waiting++;
  }

  /// Returns when to start a round for the waiting reads. Returns [Long#MAX_VALUE] if there are
  /// none, or if they wait for the round in progress or for this leader's first commit.
  long nextRoundNanos() {
    if (waiting == 0 || !hasCommittedOwn()) {
      return Long.MAX_VALUE;
    }
    if (reads.size() == waiting) {
      return state.nowNanos();
    }
    return durationNanos > OVERLAP_NANOS ? latestStartNanos + OVERLAP_NANOS : Long.MAX_VALUE;
  }

  /// Starts a round for the waiting reads. The caller sends the heartbeats.
  void begin() {
    if (latest == 0 || !Defect.REUSE_READ_ID.isPlanted()) {
      latest++;
    }
    if (hasCommittedOwn()) {
      HybridTime start = HybridTime.ofMillis(state.now.wallMillis());
      long closes = state.commit;
      if (state.config.reportsTails()) {
        // The clock may be set back, but later entries must not predate this round's start.
        closes = state.log.lastIndex();
        state.log.advanceTime(start);
      }
      latestStartNanos = state.nowNanos();
      unconfirmed.add(new Round(latest, state.commit, closes, start, latestStartNanos, waiting));
      waiting = 0;
    }
  }

  /// Releases the reads of all rounds up to `number`, to which a majority has responded.
  void confirmed(long number, long applied) {
    while (!unconfirmed.isEmpty() && unconfirmed.getFirst().number() <= number) {
      Round round = unconfirmed.removeFirst();
      durationNanos = state.nowNanos() - round.startNanos();
      for (int i = 0; i < round.reads(); i++) {
        state.effects.add(new RaftEffect.ReadReady(reads.remove(), round.commit()));
      }
      closed.learn(state.term, round.start(), round.closes(), state.commit);
      state.closed.learn(state.term, round.start(), round.closes(), applied);
    }
  }

  boolean hasCommittedOwn() {
    return state.commit >= state.ownFirstIndex || Defect.READ_BEFORE_OWN_COMMIT.isPlanted();
  }
}
