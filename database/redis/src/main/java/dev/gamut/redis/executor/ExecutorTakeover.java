package dev.gamut.redis.executor;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;

/// The log entries with which an executor has fenced off its predecessors.
///
/// @param origin identifies the partition's log
/// @param firstIndex the entry that determined the fencing token
/// @param fenceIndex the first entry with that token
public record ExecutorTakeover(long origin, long firstIndex, long fenceIndex) {
  /// Returns whether no executor can have written between another one and this one.
  public boolean directlyFollows(WatchHandover other) {
    return other.origin() == origin && directlyFollows(other.lastCommit());
  }

  /// Another executor takes two log entries, whereas a leader change takes one.
  private boolean directlyFollows(long index) {
    long otherEntries = fenceIndex - index - (firstIndex > index ? 2 : 1);
    return otherEntries >= 0 && otherEntries < 2;
  }

  /// Returns whether the log is too short to have had an earlier executor.
  public boolean isFirst() {
    return directlyFollows(0);
  }

  /// Appends the form that [#read] decodes.
  public void write(ByteWriter out) {
    out.i64(origin).varint(firstIndex).varint(fenceIndex);
  }

  /// Decodes the result of [#write].
  public static ExecutorTakeover read(ByteReader in) throws MalformedException {
    return new ExecutorTakeover(in.i64(), in.varint(), in.varint());
  }
}
