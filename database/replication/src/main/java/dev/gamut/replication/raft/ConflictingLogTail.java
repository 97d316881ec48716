package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftMessage.LostTail;
import dev.gamut.replication.raft.message.RaftMessage.LostTailTaken;
import java.util.List;

/// Reports a follower's conflicting log entries (its tail) to the leader before they are truncated,
/// in a group that may acknowledge writes before they are committed. The entries are sent one
/// message at a time. Until the leader has recorded all of them durably, the follower retains them
/// and accepts no new entries.
///
/// This state need not survive a restart, because entries that were not truncated are reported
/// again.
///
/// If the leader fails before it has replicated those records, they are in its own tail, and it
/// reports them in turn.
final class ConflictingLogTail {
  private final RaftState state;

  /// The index and term of the last conflicting entry that a leader has confirmed recording as
  /// lost. Together they identify this follower's entire log up to that entry.
  private long toldIndex;

  private long toldTerm;

  /// The first index of the conflicting entries that were last reported to the leader, and when
  /// that report was sent.
  private long sentFrom;

  private long sentNanos;

  /// The first index of the pending journal read; 0 if no read is pending.
  private long loadingFrom;

  ConflictingLogTail(RaftState state) {
    this.state = state;
  }

  /// Returns whether this follower may discard its log entries from index `from` on, which conflict
  /// with the leader's. If they may be acknowledged writes, the leader must first have recorded
  /// them as lost. Until then, this reports them to the leader and returns false, and the leader
  /// must later resend the message that conflicted with them.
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
