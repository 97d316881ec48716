package dev.gamut.replication.raft;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.EntryCache;
import dev.gamut.replication.raft.log.RaftEntries;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.log.TermRuns;
import dev.gamut.replication.raft.log.TermRuns.TermRun;
import dev.gamut.replication.raft.message.RaftInitialState;

/// A replica's in-memory view of the log: the terms of all entries, and a cache of the newest
/// entries. `RaftLogDurability` tracks how much of the log is durable.
final class Log {
  private static final RarePath EVICTION = new RarePath("raft.entry-evicted");

  private final TermRuns runs = new TermRuns();
  private final EntryCache cache;
  private final long cachedBytesMax;

  /// The log starts after this index, whose term is `baseTerm`.
  private long baseIndex;

  private long baseTerm;
  private long lastIndex;
  private long lastTerm;

  /// An upper bound on the [HybridTime] of every entry that was ever in this log, so that a
  /// leader's timestamps increase even after a truncation.
  private long lastTime;

  /// The result of the latest [#slice], which is reused for other followers that need the same
  /// entries.
  private RaftEntries sliced = RaftEntries.NONE;

  private long slicedFrom;
  private long slicedTo;
  private long slicedBytesMax;

  Log(RaftInitialState start) {
    cachedBytesMax = start.config().cachedBytesMax();
    baseIndex = start.snapshot().index();
    baseTerm = start.snapshot().term();
    for (TermRun run : start.terms()) {
      runs.append(run.firstIndex(), run.term());
    }
    lastIndex = start.lastIndex();
    lastTerm = runs.isEmpty() ? baseTerm : runs.termAt(lastIndex);
    lastTime = start.lastTime().value();
    cache = new EntryCache(lastIndex + 1);
  }

  long baseIndex() {
    return baseIndex;
  }

  long lastIndex() {
    return lastIndex;
  }

  long lastTerm() {
    return lastTerm;
  }

  HybridTime lastTime() {
    return new HybridTime(lastTime);
  }

  /// The first index whose entry is in memory.
  long cachedFrom() {
    return cache.first();
  }

  long cachedBytes() {
    return cache.bytes();
  }

  /// The term of the entry at an index from `baseIndex` to `lastIndex`.
  long termAt(long index) {
    return index == lastIndex ? lastTerm : index == baseIndex ? baseTerm : runs.termAt(index);
  }

  boolean has(long index, long term) {
    return index >= baseIndex && index <= lastIndex && termAt(index) == term;
  }

  SnapshotPoint end() {
    return new SnapshotPoint(lastIndex, lastTerm, lastTime());
  }

  void append(Entry entry) {
    assert cache.isEmpty() || cache.get(lastIndex).time().compareTo(entry.time()) < 0
        : "time does not rise at " + entry.index();
    cache.append(entry);
    runs.append(entry.index(), entry.term());
    lastIndex = entry.index();
    lastTerm = entry.term();
    advanceTime(entry.time());
  }

  void truncateFrom(long index) {
    Invariant.check(index > baseIndex, "truncation at %d, base at %d", index, baseIndex);
    cache.truncateFrom(index);
    runs.truncateFrom(index);
    lastIndex = index - 1;
    lastTerm = runs.isEmpty() ? baseTerm : runs.termAt(lastIndex);
    sliced = RaftEntries.NONE;
  }

  void compact(long index) {
    baseTerm = termAt(index);
    cache.dropUpTo(index);
    runs.dropUpTo(index, lastIndex);
    baseIndex = index;
    sliced = RaftEntries.NONE;
  }

  /// Discards all entries, and restarts the log after a snapshot.
  void reset(SnapshotPoint point) {
    baseIndex = point.index();
    baseTerm = point.term();
    lastIndex = baseIndex;
    lastTerm = baseTerm;
    runs.truncateFrom(0);
    cache.reset(lastIndex + 1);
    sliced = RaftEntries.NONE;
    advanceTime(point.time());
  }

  /// Ensures that future entries have timestamps later than the given time.
  void advanceTime(HybridTime time) {
    if (time.compareTo(lastTime()) > 0) {
      lastTime = time.value();
    }
  }

  /// Evicts durable entries from the cache: those that are no longer needed, and more while the
  /// cache exceeds its limit. Evicted entries can be read back from the journal.
  ///
  /// @param settled the last index that neither the state machine nor an up-to-date follower needs
  void trim(long durableIndex, long settled) {
    while (!cache.isEmpty()
        && cache.first() <= durableIndex
        && (cache.first() <= settled || cache.bytes() > cachedBytesMax || EVICTION.isTaken())) {
      cache.dropFirst();
    }
  }

  /// Returns as many entries as fit in `bytesMax`, but at least one. `from` must be cached.
  RaftEntries slice(long from, long toExclusive, long bytesMax) {
    boolean same = slicedFrom == from && slicedTo == toExclusive && slicedBytesMax == bytesMax;
    if (!same || sliced.isEmpty()) {
      sliced = cache.slice(from, toExclusive, bytesMax);
      slicedFrom = from;
      slicedTo = toExclusive;
      slicedBytesMax = bytesMax;
    }
    return sliced;
  }

  /// Returns the largest index up to `index` whose term is at most `term`. No later entry can match
  /// a log whose entry at `index` has that term. Returns one less than the base index if no entry
  /// can match, in which case a snapshot is needed.
  long lastIndexUpToTerm(long index, long term) {
    long candidate = Math.min(index, lastIndex);
    while (candidate > baseIndex) {
      if (runs.termAt(candidate) <= term) {
        return candidate;
      }
      candidate = runs.firstOfRun(candidate) - 1;
    }
    return candidate == baseIndex && baseTerm <= term
        ? baseIndex
        : Math.min(candidate, baseIndex - 1);
  }
}
