package dev.gamut.replication.raft;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Defect;
import dev.gamut.base.Invariant;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.RaftEntries;
import dev.gamut.replication.raft.message.RaftEffect;
import java.util.List;

/// Passes committed entries to the node to apply, each once and in order, with a limit on the bytes
/// that await application. An entry is applied only once it is locally durable, even if other
/// replicas have committed it, because the store must never be ahead of its own journal.
///
/// A follower's state is needed only for reads, and a batch costs little more than one entry when
/// the CPU cache is cold. By default, a follower therefore applies entries when 64 are committed,
/// when one has waited 500 ms, or when a read arrives. If it is connected to the leader and its
/// disk keeps up, an eventual read misses at most the writes of the last 50 ms, the longest delay
/// of a commit notification. Such a read never waits for disk I/O, however: while entries wait for
/// the old value of a conditional write, it returns the state before them.
final class CommittedEntries {
  private static final RarePath EARLY_APPLY = new RarePath("raft.early-apply");
  private static final long NOTHING = Long.MAX_VALUE;

  private final RaftState state;

  /// The sizes of the entries that were passed to the node and that it has not applied yet.
  private final InflightBytes given = new InflightBytes();

  /// The index of the last entry passed to the node to apply.
  private long emitted;

  private long applied;

  /// The first index of the pending journal read; 0 if no read is pending.
  private long loadingFrom;

  /// When the oldest of the committed entries that a follower is batching started to wait to be
  /// applied; [#NOTHING] if none is waiting.
  private long gatheringNanos = NOTHING;

  public CommittedEntries(RaftState state, long applied) {
    this.state = state;
    this.emitted = applied;
    this.applied = applied;
  }

  long applied() {
    return applied;
  }

  /// Returns the index of the last entry passed to the node to apply.
  long given() {
    return emitted;
  }

  /// Returns whether committed, durable entries are waiting to be passed to the node.
  boolean isGathering() {
    return limit() > emitted;
  }

  /// Applies a follower's committed entries once the batch is large or old enough. No client waits
  /// for them unless it reads from this follower, and a batch incurs the CPU cache misses of an
  /// idle state machine only once.
  void runOnceMuch() {
    long limit = limit();
    if (limit == emitted) {
      return;
    }
    gatheringNanos = Math.min(gatheringNanos, state.nowNanos());
    boolean isMuch =
        limit - emitted >= state.config.gatheredEntriesMax()
            || state.log.cachedBytes() > state.config.cachedBytesMax() / 2;
    boolean isOld = state.nowNanos() - gatheringNanos >= state.config.gatheringNanos();
    if (isMuch || isOld || EARLY_APPLY.isTaken()) {
      run();
    }
  }

  void run() {
    gatheringNanos = NOTHING;
    long limit = limit();
    while (emitted < limit && given.bytes() < state.config.applyBytesMax() && loadingFrom == 0) {
      long next = emitted + 1;
      if (next < state.log.cachedFrom()) {
        load(next, limit);
        return;
      }
      RaftEntries entries = state.log.slice(next, limit + 1, state.config.appendBytesMax());
      give(entries, entries.bytes());
    }
  }

  void loaded(long from, List<Entry> entries) {
    if (from != loadingFrom || state.installing) {
      return;
    }
    Invariant.check(!entries.isEmpty(), "the journal lacks entry %d, which is not applied", from);
    int count = (int) Math.min(entries.size(), limit() - emitted);
    long bytes = 0;
    for (int i = 0; i < count; i++) {
      Entry entry = entries.get(i);
      Invariant.check(
          entry.index() == from + i, "the journal gave entry %d for %d", entry.index(), from + i);
      if (!state.log.has(entry.index(), entry.term())) {
        // An earlier read, for a follower or a conflicting tail, returned an entry that has been
        // replaced since. The read of the committed entries is still in progress.
        return;
      }
      bytes += entry.sizeBytes();
    }
    loadingFrom = 0;
    give(count == entries.size() ? entries : entries.subList(0, count), bytes);
    run();
  }

  void applied(long index) {
    if (index > applied) {
      Invariant.check(index <= emitted, "applied %d, given up to %d", index, emitted);
      applied = index;
      given.releaseUpTo(index);
      state.closed.applied(index);
    }
    run();
  }

  /// Continues after the given index, once a snapshot up to that index has been installed.
  void reset(long index) {
    emitted = index;
    applied = index;
    loadingFrom = 0;
    given.clear();
    state.closed.reset();
  }

  private long limit() {
    if (state.installing) {
      return emitted;
    }
    long durable =
        Defect.APPLY_BEFORE_DURABLE.isPlanted()
            ? state.log.lastIndex()
            : state.durability.durableIndex();
    long commit = state.config.persistsCommit() ? state.durableCommit.index() : state.commit;
    return Math.min(commit, durable);
  }

  private void load(long from, long limit) {
    loadingFrom = from;
    long to = Math.min(state.log.cachedFrom(), limit + 1);
    state.effects.add(new RaftEffect.LoadEntries(from, to, state.config.appendBytesMax()));
  }

  private void give(List<Entry> entries, long bytes) {
    emitted += entries.size();
    given.add(emitted, bytes);
    state.effects.add(new RaftEffect.Apply(entries));
  }
}
