package dev.gamut.storage.journal;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;

/// The interface through which one loop appends to the journal. It must be used only on that loop,
/// and each group belongs to one appender.
///
/// Records are copied when they are appended, and [#commit] submits them in order. An appender
/// never rejects a record, so check [#room] before proposing.
public interface JournalAppender {
  /// Appends an entry. An index up to the group's last one replaces the log from there on. Any
  /// other index must directly follow the last one. A new group starts at 1, unless [#start]
  /// specified another index.
  void entry(PartitionId group, long index, Bytes record);

  /// Replaces the group's small persistent state, such as its term and vote.
  void state(PartitionId group, Bytes state);

  /// Permanently discards the entries below an index. An index beyond the end of the log restarts
  /// the log there, as after a snapshot. An index below the current first one has no effect.
  void start(PartitionId group, long firstIndex);

  /// Removes a group with all its records, including any record of corruption.
  void remove(PartitionId group);

  /// Submits all records appended since the last call as one batch. Call it at most once per loop
  /// iteration, at its end. `onPersisted` runs on this loop, in commit order, once they are
  /// durable.
  void commit(Runnable onPersisted);

  /// Returns the journal's free space, as last reported to this loop.
  JournalDiskSpace room();

  /// Returns whether this many more bytes can be appended without using the last part of the space
  /// that the journal reserves for a full disk. Always true unless only that reserve is left, and
  /// the journal has failed to create a segment.
  boolean canSpare(long bytes);

  /// Returns the I/O error that limits [#room], such as too many open files. Empty if there is
  /// room, or if the cause is a full disk or the journal's size limit.
  String fault();

  /// Returns the bytes that were appended, whether submitted or not, and are not yet durable.
  long pendingBytes();

  /// Returns whether the backlog is small enough to accept more data that its sender could resend.
  /// Without this check, a stalled disk would let more accumulate than the journal has space for.
  boolean isKeepingUp();

  /// Returns the most pending bytes with which the journal is still keeping up.
  long backlogBytesMax();

  /// Returns the size of the largest record that [#entry] accepts.
  int entryBytesMax();
}
