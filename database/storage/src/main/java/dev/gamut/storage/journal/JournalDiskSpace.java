package dev.gamut.storage.journal;

/// How much space the journal has left. The journal never rejects an append, so the node must check
/// this before it accepts and proposes a write.
public enum JournalDiskSpace {
  /// The journal has space for all writes.
  OPEN,
  /// The journal cannot guarantee another segment, because the disk is full or the journal has
  /// reached its size limit. Only records that free space or keep the groups running may be
  /// appended: deletes, compaction, terms and votes. They use reserved space, as do writes that
  /// were already in flight.
  RESERVE,
  /// The reserved space is exhausted too, or writes fail. Appended records wait in memory,
  /// unacknowledged, until space is available.
  NONE
}
