package dev.gamut.replication.raft.log;

import java.util.ArrayDeque;

/// Tracks the highest commit index that is durable in the journal.
///
/// Unless the group persists every commit, the index is written when it has advanced by 64, with
/// each term or vote, and within ten seconds.
public final class DurableCommit {
  private record Write(long sequence, long commit) {}

  private final ArrayDeque<Write> pending = new ArrayDeque<>(1);
  private long index;

  public long index() {
    return index;
  }

  /// Records that the journal write with this sequence number, which is in flight, contains the
  /// commit index `commit`. That index counts as durable once the write does.
  public void writing(long sequence, long commit) {
    pending.add(new Write(sequence, commit));
  }

  /// Records that all writes up to a sequence number are durable.
  public void persisted(long sequence) {
    while (!pending.isEmpty() && pending.element().sequence() <= sequence) {
      index = Math.max(index, pending.remove().commit());
    }
  }

  /// Sets the durable commit index to `durable`, and disregards the commit indexes in journal
  /// writes that are still in flight. `durable` must already survive a crash, as the index of an
  /// installed snapshot does.
  public void reset(long durable) {
    pending.clear();
    index = durable;
  }
}
