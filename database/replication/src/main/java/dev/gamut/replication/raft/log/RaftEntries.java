package dev.gamut.replication.raft.log;

import java.util.AbstractList;
import java.util.RandomAccess;

/// An immutable list of consecutive log entries, shared by all effects and messages that carry
/// them. It wraps an array directly, to avoid the copies that the JDK's immutable lists make.
public final class RaftEntries extends AbstractList<Entry> implements RandomAccess {
  public static final RaftEntries NONE = new RaftEntries(new Entry[0], 0);

  private final Entry[] entries;
  private final long bytes;

  /// Takes ownership of the array, which the caller must not modify afterward.
  public RaftEntries(Entry[] entries, long bytes) {
    this.entries = entries;
    this.bytes = bytes;
  }

  @Override
  public Entry get(int position) {
    return entries[position];
  }

  @Override
  public int size() {
    return entries.length;
  }

  /// Returns the total size of the entries; see [Entry#sizeBytes].
  public long bytes() {
    return bytes;
  }
}
