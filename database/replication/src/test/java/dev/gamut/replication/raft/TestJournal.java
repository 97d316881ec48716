package dev.gamut.replication.raft;

import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEvent;
import java.util.ArrayList;
import java.util.List;

/// Reads entries back as a node's journal does.
final class TestJournal {
  private TestJournal() {}

  /// @param durable the entries after `baseIndex`
  static RaftEvent.EntriesLoaded load(
      RaftEffect.LoadEntries load, long baseIndex, List<Entry> durable) {
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    for (long index = load.from(); index < load.toExclusive(); index++) {
      int position = (int) (index - baseIndex - 1);
      if (position < 0 || position >= durable.size()) {
        break;
      }
      Entry entry = durable.get(position);
      bytes += entry.sizeBytes();
      if (bytes > load.bytesMax() && !entries.isEmpty()) {
        break;
      }
      entries.add(entry);
    }
    return new RaftEvent.EntriesLoaded(load.from(), entries);
  }
}
