package dev.gamut.storage.journal;

import dev.gamut.base.PartitionId;
import dev.gamut.storage.journal.segment.GroupLog.LogConsumer;
import java.util.List;

/// Receives the journal's events, on the event loop of the appender that it was registered with.
public interface JournalListener {
  /// Called when the journal's free space has changed to another state.
  void diskSpaceChanged(JournalDiskSpace room);

  /// Called when a sync has failed, or the journal has hit a bug. Nothing more is acknowledged, and
  /// the node must stop. Records written since the last acknowledgment may or may not be durable.
  void failed(Exception cause);

  /// Called when a durable record of a group can no longer be read. The replica must neither vote
  /// nor serve requests until it has been removed and rebuilt from its peers.
  void damaged(PartitionId group, String what);

  /// Called when the journal has grown beyond a threshold, with the groups whose entries prevent
  /// recycling its oldest segment. Flushing the store or sending a snapshot would release them. The
  /// journal does not wait for that before it copies needed entries to the end of the log.
  void pinned(List<SegmentPin> pins);

  /// A group whose entries prevent the oldest segment from being recycled.
  ///
  /// @param holder the consumer of the group's log that needs the oldest entries
  /// @param index the first entry that this consumer still needs
  /// @param last the group's last entry in the oldest segment
  /// @param bytes the size of the group's entries in the oldest segment
  record SegmentPin(PartitionId group, LogConsumer holder, long index, long last, long bytes) {}
}
