package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.replication.leaderless.message.LogRecord;
import dev.gamut.replication.paxos.PaxosMessage;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Caches the content of a leaderless replica's log entries: a record, or a question of Paxos.
/// Those that this process has written itself it still has, and need not be read again to be
/// applied.
public final class LogRecordCache {
  private final PartitionId partition;

  /// By log index.
  private final Map<Long, LogRecord> expected = new HashMap<>();

  LogRecordCache(PartitionId partition) {
    this.partition = partition;
  }

  /// The entry of this index holds this record, and will come.
  public void expect(long index, LogRecord record) {
    expected.put(index, record);
  }

  /// The question in an entry; null for one that holds a record.
  @Nullable PaxosMessage question(LogEntry entry) {
    try {
      return PaxosRecord.decode(entry.payload());
    } catch (MalformedException e) {
      throw unreadable(entry, e);
    }
  }

  /// Returns the record of an entry, and removes it from the cache.
  LogRecord record(LogEntry entry) {
    LogRecord cached = expected.remove(entry.index());
    return cached != null ? cached : decode(entry);
  }

  /// Returns the record of an entry that will be applied later.
  LogRecord peek(LogEntry entry) {
    LogRecord cached = expected.get(entry.index());
    return cached != null ? cached : decode(entry);
  }

  private LogRecord decode(LogEntry entry) {
    try {
      return LogRecord.decode(entry.payload());
    } catch (MalformedException e) {
      throw unreadable(entry, e);
    }
  }

  private IllegalStateException unreadable(LogEntry entry, MalformedException cause) {
    return new IllegalStateException(
        "entry " + entry.index() + " of " + partition + " cannot be read", cause);
  }
}
