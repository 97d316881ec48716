package dev.gamut.storage.journal;

import dev.gamut.base.DurationHistogram;

/// The journal's current sizes, and its counters since it was opened.
///
/// @param allocatedBytes the size of all segment files
/// @param usedBytes the size of the segments that are not free
/// @param recycled the number of segments that were freed for reuse
/// @param syncTimes a copy of the histogram of sync durations
/// @param durable the position up to which the log is durable. It never decreases, even across
///   restarts, unless the disk loses synced data
///
/// @param copiedBytes the size of the entries that were rewritten so that an old segment could be
///   recycled
public record JournalMetrics(
    long allocatedBytes,
    long usedBytes,
    int segmentsUsed,
    int segmentsFree,
    long recycled,
    DurationHistogram syncTimes,
    long batches,
    long records,
    long writtenBytes,
    long copiedBytes,
    int batchBytesLast,
    long durable) {
  public long syncs() {
    return syncTimes.total();
  }
}
