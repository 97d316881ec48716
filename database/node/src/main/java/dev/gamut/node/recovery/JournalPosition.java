package dev.gamut.node.recovery;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;

/// Identifies a node's disk and how far its journal reaches, so that an outdated copy of the disk
/// can be detected. Encoded as `journal i64 · generation varint · durable i64`.
///
/// @param journal the journal's id, which a copy shares
/// @param generation rises whenever the node continues from an empty disk or an older copy
/// @param durable the position up to which the journal is durable
record JournalPosition(long journal, long generation, long durable) {
  static JournalPosition read(ByteReader in) throws MalformedException {
    return new JournalPosition(in.i64(), in.varint(), in.i64());
  }

  void write(ByteWriter out) {
    out.i64(journal).varint(generation).i64(durable);
  }

  JournalPosition at(long position) {
    return new JournalPosition(journal, generation, position);
  }

  boolean isOfSameDisk(JournalPosition other) {
    return journal == other.journal && generation == other.generation;
  }

  /// Returns whether the disk in the state `other` may contain writes that it lacks in this state,
  /// so that this one is outdated.
  boolean isBefore(JournalPosition other) {
    return isOfSameDisk(other) ? durable < other.durable : generation <= other.generation;
  }
}
