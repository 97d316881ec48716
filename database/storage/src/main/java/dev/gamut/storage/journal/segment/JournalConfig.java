package dev.gamut.storage.journal.segment;

import static dev.gamut.base.Invariant.require;

import dev.gamut.base.Buggify.Limit;

/// The size limits and intervals of the journal.
///
/// @param segmentBytes the size of a segment file, which is the unit of recycling. Large segments
///   need fewer headers and group lists; with small ones, a slow group retains less space
///
/// @param segmentsPreallocated the number of empty segments to keep ready in addition to the
///   reserve
///
/// @param retainedBytesMax the limit on the total size of all segment files. Beyond it, the journal
///   is full, and grows only to write records that release older ones. Free files are retained
///   while the total is below half of it
///
/// @param copyForwardBytes the size of the segments in use above which the oldest segment's needed
///   entries, if few, are rewritten to the newest so that it can be recycled. This limits what a
///   node must read at startup
///
/// @param reserveBytes the space allocated at startup for essential writes on a full disk
/// @param batchBytesMax the largest batch in one write, and therefore the largest record
/// @param blockBytes the alignment of writes. In production it is the page size, so that the kernel
///   need not read a page of a recycled file to change a part of it
///
/// @param idleMarkNanos how long the journal is idle before it writes an empty batch that records
///   that the last batch is durable
///
/// @param probeNanos how often a full journal checks for free space
/// @param splitWriteAndSync whether writing and syncing are separate jobs, so that a simulated
///   crash can occur between them; this costs an extra hand-off
public record JournalConfig(
    int segmentBytes,
    int segmentsPreallocated,
    long retainedBytesMax,
    long copyForwardBytes,
    long reserveBytes,
    int batchBytesMax,
    int blockBytes,
    long idleMarkNanos,
    long probeNanos,
    boolean splitWriteAndSync) {
  private static final Limit BACKLOG_BYTES_MAX =
      new Limit("journal.backlog-bytes", 16 << 20, 2_000, 8_000);

  public JournalConfig {
    require(segmentBytes >= 4096, "segment of %d bytes: at least 4096", segmentBytes);
    require(segmentBytes <= 1 << 30, "segment of %d bytes: at most 1 GiB", segmentBytes);
    require(segmentsPreallocated >= 1, "no segment preallocated");
    require(reserveBytes >= 0, "reserve negative: %d", reserveBytes);
    require(
        Integer.bitCount(blockBytes) == 1 && blockBytes >= 128 && segmentBytes % blockBytes == 0,
        "blocks of %d bytes: a power of two that divides the segment's size",
        blockBytes);
    require(
        batchBytesMax >= 1024 && batchBytesMax <= segmentBytes / 2,
        "batches of %d bytes in segments of %d: at most half of it",
        batchBytesMax,
        segmentBytes);
    require(idleMarkNanos > 0 && probeNanos > 0, "times not positive");
    require(copyForwardBytes <= retainedBytesMax, "copying forward begins beyond the bound");
    require(
        retainedBytesMax >= (long) segmentBytes * (segmentsPreallocated + 3) + reserveBytes,
        "%d bytes hold too few segments of %d",
        retainedBytesMax,
        segmentBytes);
  }

  /// Returns the size of the segments in use above which the consumers that need the oldest segment
  /// are asked to release it.
  public long releaseBytes() {
    return retainedBytesMax / 2;
  }

  /// Returns the size up to which submitted batches are merged into one write. A batch that does
  /// not fit starts a new segment, so this much of a segment can remain unused because of merging.
  public int joinedBytesMax() {
    return Math.min(batchBytesMax, segmentBytes / 16);
  }

  /// Returns how many bytes may wait to be written before the node applies backpressure.
  public long backlogBytesMax() {
    return BACKLOG_BYTES_MAX.cap(retainedBytesMax / 8);
  }

  /// Returns the configuration for a server: segments of 64 MiB, and 2 GiB in total.
  public static JournalConfig production() {
    return production(64 << 20);
  }

  /// Returns the configuration for a server, with 2 GiB in total.
  ///
  /// @param segmentBytes at least 16 MiB; one segment is read into memory when the journal opens
  public static JournalConfig production(int segmentBytes) {
    return new JournalConfig(
        segmentBytes,
        2,
        2L << 30,
        256L << 20,
        segmentBytes,
        8 << 20,
        4096,
        5_000_000,
        500_000_000,
        false);
  }

  /// Returns the configuration for a node that is embedded in an application, which preallocates
  /// less so that it starts quickly.
  ///
  /// @param bytesMax the limit on the total size of all segments
  public static JournalConfig embedded(int segmentBytes, long bytesMax) {
    return new JournalConfig(
        segmentBytes,
        1,
        bytesMax,
        bytesMax / 2,
        segmentBytes,
        segmentBytes / 2,
        4096,
        5_000_000,
        500_000_000,
        false);
  }

  /// Returns the configuration for simulations and tests: segments of 16 KiB and 256 KiB in total,
  /// so that rare events such as recycling happen often.
  ///
  /// @param apart whether writing and syncing are separate jobs
  public static JournalConfig tiny(boolean apart) {
    return new JournalConfig(
        16 << 10, 2, 256 << 10, 96 << 10, 16 << 10, 8 << 10, 512, 50_000_000, 50_000_000, apart);
  }

  /// Returns a copy with another limit on the total size of all segments.
  public JournalConfig retaining(long bytesMax) {
    return new JournalConfig(
        segmentBytes,
        segmentsPreallocated,
        bytesMax,
        copyForwardBytes,
        reserveBytes,
        batchBytesMax,
        blockBytes,
        idleMarkNanos,
        probeNanos,
        splitWriteAndSync);
  }
}
