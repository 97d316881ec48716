package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.paxos.PaxosMessage;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decodes the entries of a leaderless replica's log, each of which is a [LeaderlessLogRecord] or a
/// Paxos request. Records that this process has appended are cached, so they need not be decoded.
public final class LogRecordCache {
  private final PartitionId partition;

  /// The records that are appended but not yet applied, by log index.
  private final Map<Long, LeaderlessLogRecord> expected = new HashMap<>();

  LogRecordCache(PartitionId partition) {
    this.partition = partition;
  }

  /// Caches the record of an entry until it is applied.
  public void expect(long index, LeaderlessLogRecord record) {
    expected.put(index, record);
  }

  /// Returns the Paxos request in an entry, or null if the entry has another format.
  @Nullable PaxosMessage paxosRequest(LogEntry entry) {
    try {
      return PaxosRecord.decode(entry.payload());
    } catch (MalformedException e) {
      throw unreadable(entry, e);
    }
  }

  /// Returns the record of an entry, and removes it from the cache.
  LeaderlessLogRecord record(LogEntry entry) {
    LeaderlessLogRecord cached = expected.remove(entry.index());
    return cached != null ? cached : decode(entry);
  }

  /// Returns the record of an entry that will be applied later.
  LeaderlessLogRecord peek(LogEntry entry) {
    LeaderlessLogRecord cached = expected.get(entry.index());
    return cached != null ? cached : decode(entry);
  }

  private LeaderlessLogRecord decode(LogEntry entry) {
    try {
      return LeaderlessLogRecord.decode(entry.payload());
    } catch (MalformedException e) {
      throw unreadable(entry, e);
    }
  }

  private IllegalStateException unreadable(LogEntry entry, MalformedException cause) {
    return new IllegalStateException(
        "entry " + entry.index() + " of " + partition + " cannot be read", cause);
  }
}
