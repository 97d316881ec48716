package dev.gamut.storage.journal;

import dev.gamut.base.PartitionId;
import dev.gamut.storage.journal.JournalListener.SegmentPin;
import java.util.List;

/// An event that the journal's writer thread sends to every appender's listener.
sealed interface JournalEvent {
  /// Reports a change in the journal's free space.
  ///
  /// @param fault the I/O error that limits the space, if any; see [JournalAppender#fault]
  record RoomChanged(JournalDiskSpace room, String fault) implements JournalEvent {}

  record Failed(Exception cause) implements JournalEvent {}

  record Damaged(PartitionId group, String what) implements JournalEvent {}

  record Pinned(List<SegmentPin> pins) implements JournalEvent {
    public Pinned {
      pins = List.copyOf(pins);
    }
  }
}
