package dev.gamut.storage.journal;

import dev.gamut.storage.journal.segment.JournalBatchBuffer;
import dev.gamut.storage.journal.segment.JournalConfig;
import java.util.ArrayDeque;
import java.util.List;

/// The queue of batches that were submitted but not yet written.
///
/// Small batches are merged into one, because a write costs as much as the bytes of dozens of them.
final class PendingJournalBatches {
  private final ArrayDeque<JournalCommand.Append> appends = new ArrayDeque<>();
  private final JournalBatchBuffer merged;
  private final int mergedBytesMax;
  private int mergedCount;

  PendingJournalBatches(JournalConfig config) {
    mergedBytesMax = config.joinedBytesMax();
    merged = new JournalBatchBuffer(config.blockBytes(), mergedBytesMax);
  }

  void add(JournalCommand.Append append) {
    appends.add(append);
  }

  boolean isEmpty() {
    return appends.isEmpty();
  }

  /// Returns whether a pending batch makes older records obsolete once it is written, so that their
  /// segments can be recycled.
  boolean releasesRecords() {
    return appends.stream().anyMatch(append -> append.batch().releasesRecords());
  }

  /// Returns the first index of a group's log that cannot be read until the pending batches are
  /// written.
  long changesFrom(long group, long from) {
    long first = Long.MAX_VALUE;
    for (JournalCommand.Append append : appends) {
      first = Math.min(first, append.batch().changesFrom(group, from));
    }
    return first;
  }

  /// Returns the next batch to write. A single batch is not copied.
  JournalBatchBuffer nextBatch() {
    merged.clear();
    mergedCount = 0;
    for (JournalCommand.Append append : appends) {
      if (merged.length() + append.batch().length() > mergedBytesMax) {
        break;
      }
      if (appends.size() > 1) {
        merged.addAll(append.batch());
      }
      mergedCount++;
    }
    return mergedCount > 1 ? merged : appends.element().batch();
  }

  /// Moves the batches that made up [#nextBatch] to `written`.
  void moveTo(List<JournalCommand.Append> written) {
    for (int left = Math.max(1, mergedCount); left > 0; left--) {
      written.add(appends.remove());
    }
  }
}
