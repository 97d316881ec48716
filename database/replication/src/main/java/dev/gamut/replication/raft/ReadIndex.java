package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.message.RaftEffect;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Linearizable reads by read index (Raft §6.4). A read takes the commit index at the beginning of
/// a round, and is served when a majority has answered a message of that round or a later one: then
/// nobody else can have led, and committed, before the round began.
///
/// The number of a round is never used twice: it only rises, and an answer counts in its own term
/// alone, in which a replica leads once. A number reused across retries or leaders lets an old
/// answer confirm a new read.
final class ReadIndex {
  private final RaftState state;

  /// @param closes up to here is everything that was acknowledged before it began
  private record Round(long number, long commit, long closes, HybridTime start, int reads) {}

  /// Rounds that began and are not confirmed, oldest first.
  private final ArrayDeque<Round> unconfirmed = new ArrayDeque<>();

  /// Reads of the unconfirmed rounds in their order, then those that wait for the next one.
  private final LongQueue reads = new LongQueue();

  private int waiting;
  private long latest;

  /// What followers may be told: how far this leader has committed what confirmed rounds closed.
  private final StalenessBound closed = new StalenessBound();

  ReadIndex(RaftState state) {
    this.state = state;
  }

  long latest() {
    return latest;
  }

  /// Of the last confirmed round; never said with an older commit index than that round's.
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

  /// Whether reads wait and no round with reads is under way that they might follow.
  boolean wantsRound() {
    return waiting > 0 && reads.size() == waiting && hasCommittedOwn();
  }

  /// Begins a round; the caller tells the followers.
  void begin() {
    if (latest == 0 || !Defect.REUSE_READ_ID.isPlanted()) {
      latest++;
    }
    if (hasCommittedOwn()) {
      HybridTime start = HybridTime.ofMillis(state.now.wallMillis());
      long closes = state.commit;
      if (state.config.reportsTails()) {
        // Clocks may be set back: what is not acknowledged yet must not seem to be older.
        closes = state.log.lastIndex();
        state.log.advanceTime(start);
      }
      unconfirmed.add(new Round(latest, state.commit, closes, start, waiting));
      waiting = 0;
    }
  }

  /// A majority has answered this round or a later one.
  void confirmed(long number, long applied) {
    while (!unconfirmed.isEmpty() && unconfirmed.getFirst().number() <= number) {
      Round round = unconfirmed.removeFirst();
      for (int i = 0; i < round.reads(); i++) {
        state.effects.add(new RaftEffect.ReadReady(reads.remove(), round.commit()));
      }
      closed.learn(round.start(), round.closes(), state.commit);
      state.closed.learn(round.start(), round.closes(), applied);
    }
  }

  private boolean hasCommittedOwn() {
    return state.commit >= state.ownFirstIndex || Defect.READ_BEFORE_OWN_COMMIT.isPlanted();
  }
}
