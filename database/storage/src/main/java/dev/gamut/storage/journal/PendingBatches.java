package dev.gamut.storage.journal;

import dev.gamut.storage.journal.segment.BatchBuffer;
import dev.gamut.storage.journal.segment.JournalConfig;
import java.util.ArrayDeque;
import java.util.List;

/// The queue of batches that were submitted but not yet written.
///
/// Small batches are merged into one, because a write costs as much as the bytes of dozens of them.
final class PendingBatches {
  private final ArrayDeque<JournalCommand.Piece> pieces = new ArrayDeque<>();
  private final BatchBuffer joined;
  private final int joinedBytesMax;
  private int joinedPieces;

  PendingBatches(JournalConfig config) {
    joinedBytesMax = config.joinedBytesMax();
    joined = new BatchBuffer(config.blockBytes(), joinedBytesMax);
  }

  void add(JournalCommand.Piece piece) {
    pieces.add(piece);
  }

  boolean isEmpty() {
    return pieces.isEmpty();
  }

  /// Returns whether a pending batch releases older records once it is written.
  boolean letsGo() {
    return pieces.stream().anyMatch(piece -> piece.batch().letsGo());
  }

  /// Returns the first index of a group's log that cannot be read until the pending batches are
  /// written.
  long changesFrom(long group, long from) {
    long first = Long.MAX_VALUE;
    for (JournalCommand.Piece piece : pieces) {
      first = Math.min(first, piece.batch().changesFrom(group, from));
    }
    return first;
  }

  /// Returns the next batch to write. A single batch is not copied.
  BatchBuffer nextBatch() {
    joined.clear();
    joinedPieces = 0;
    for (JournalCommand.Piece piece : pieces) {
      if (joined.length() + piece.batch().length() > joinedBytesMax) {
        break;
      }
      if (pieces.size() > 1) {
        joined.addAll(piece.batch());
      }
      joinedPieces++;
    }
    return joinedPieces > 1 ? joined : pieces.element().batch();
  }

  /// Moves the batches that made up [#nextBatch] to `written`.
  void moveTo(List<JournalCommand.Piece> written) {
    for (int left = Math.max(1, joinedPieces); left > 0; left--) {
      written.add(pieces.remove());
    }
  }
}
