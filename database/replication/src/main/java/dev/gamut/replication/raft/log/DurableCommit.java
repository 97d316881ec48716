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

  /// Records that the write with this sequence number contains a commit index.
  public void writing(long sequence, long commit) {
    pending.add(new Write(sequence, commit));
  }

  /// Records that all writes up to a sequence number are durable.
  public void persisted(long sequence) {
    while (!pending.isEmpty() && pending.element().sequence() <= sequence) {
      index = Math.max(index, pending.remove().commit());
    }
  }

  /// Restarts from an index that is already durable, such as that of a snapshot.
  public void reset(long durable) {
    pending.clear();
    index = durable;
  }
}
