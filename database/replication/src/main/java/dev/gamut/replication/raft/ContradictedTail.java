package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftMessage.LostTail;
import dev.gamut.replication.raft.message.RaftMessage.LostTailTaken;
import java.util.List;

/// The end of this log that its leader's contradicts, in a group that may have acknowledged writes
/// before they were committed. It is told to the leader, a message at a time, and given up only
/// once that has all of it durably: until then this replica takes no entries.
///
/// Nothing of it need survive a restart: what has not been given up is told again.
final class ContradictedTail {
  private final RaftState state;

  /// Up to which entry of this log some leader has it. An entry's index and term name the whole log
  /// before it.
  private long toldIndex;

  private long toldTerm;

  /// The first entry of the message under way, and when it was sent.
  private long sentFrom;

  private long sentNanos;

  /// The first index asked of the journal, 0 when none is.
  private long loadingFrom;

  ContradictedTail(RaftState state) {
    this.state = state;
  }

  /// Whether entries from an index on may be given up. If not, the leader is told of them, and has
  /// to repeat what it said.
  boolean mayGo(long from) {
    long last = state.log.lastIndex();
    if (!state.config.reportsTails() || from > last || Defect.DROP_TAIL.isPlanted()) {
      return true;
    }
    boolean isTold = toldIndex >= from && state.log.has(toldIndex, toldTerm);
    long next = isTold ? toldIndex + 1 : from;
    if (next > last) {
      return true;
    }
    boolean isUnderWay = state.nowNanos() - sentNanos < 2 * state.config.heartbeatNanos();
    if (next != sentFrom || !isUnderWay) {
      DefensiveBranch.TAIL_REPORTED_BEFORE_TRUNCATION.taken();
      tell(next);
    }
    return false;
  }

  private void tell(long from) {
    sentFrom = from;
    sentNanos = state.nowNanos();
    long end = state.log.lastIndex() + 1;
    if (from < state.log.cachedFrom()) {
      loadingFrom = from;
      long to = Math.min(end, state.log.cachedFrom());
      state.effects.add(new RaftEffect.LoadEntries(from, to, state.config.appendBytesMax()));
    } else {
      send(state.log.slice(from, end, state.config.appendBytesMax()));
    }
  }

  void loaded(long from, List<Entry> entries) {
    if (from == loadingFrom) {
      loadingFrom = 0;
      if (entries.stream().allMatch(entry -> state.log.has(entry.index(), entry.term()))) {
        send(entries);
      }
    }
  }

  private void send(List<Entry> entries) {
    if (state.leader != null && !entries.isEmpty()) {
      state.send(state.leader, new LostTail(state.term, entries));
    }
  }

  void taken(LostTailTaken upTo) {
    if (state.log.has(upTo.index(), upTo.indexTerm())) {
      toldIndex = upTo.index();
      toldTerm = upTo.indexTerm();
      if (toldIndex < state.log.lastIndex()) {
        tell(toldIndex + 1);
      }
    }
  }
}
