package dev.gamut.storage.journal.recovery;

import static dev.gamut.storage.journal.segment.JournalFormat.ALIGNMENT;
import static dev.gamut.storage.journal.segment.JournalFormat.BATCH_HEADER_SIZE;
import static dev.gamut.storage.journal.segment.JournalFormat.SEGMENT_HEADER_SIZE;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.storage.journal.segment.JournalFormat;
import dev.gamut.storage.journal.segment.JournalFormat.BatchHeader;
import dev.gamut.storage.journal.segment.Segment;
import dev.gamut.storage.journal.segment.SegmentFiles;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.ToLongFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A segment's content in memory, while the journal is being opened. The end that a truncated file
/// lacks is zeros, and remembered as missing.
final class SegmentImage {
  private static final Limit PIECE =
      new Limit("journal.recovery-read-bytes", 1 << 20, 3_000, 10_000);
  private static final byte[] ZEROS = new byte[4096];

  private final byte[] bytes;
  private final int size;
  private final int number;
  private final long journal;
  private final CRC32C checksum = new CRC32C();

  private int missingFrom = Integer.MAX_VALUE;

  private SegmentImage(byte[] bytes, int size, int number, long journal) {
    this.bytes = bytes;
    this.size = size;
    this.number = number;
    this.journal = journal;
  }

  /// Reads a segment, or `size` bytes of its beginning, into `buffer`, which must be large enough
  /// and is the image's from then on.
  static SegmentImage load(Segment segment, int size, long journal, byte[] buffer)
      throws IOException {
    SegmentImage image = new SegmentImage(buffer, size, segment.number, journal);
    Arrays.fill(buffer, 0, size, (byte) 0);
    for (int at = 0; at < size; at += PIECE.getInt()) {
      image.read(segment, at, PIECE.cap(size - at));
    }
    return image;
  }

  byte[] bytes() {
    return bytes;
  }

  int size() {
    return size;
  }

  CRC32C checksum() {
    return checksum;
  }

  /// Returns whether the file ends before `end`.
  boolean isTruncatedBefore(int end) {
    return missingFrom < end;
  }

  /// The batch header at an offset, or null when there is none of this segment.
  @Nullable BatchHeader headerAt(int offset) {
    BatchHeader header = anyHeaderAt(offset);
    return header != null && header.segment() == number ? header : null;
  }

  /// The next offset at which a batch header may begin. A segment is mostly zeros at first, and a
  /// header is not: looking at each place of a new journal would take a node a second to start.
  private int skipZeros(int at) {
    for (int from = at; from < size; from += ZEROS.length) {
      int count = Math.min(ZEROS.length, size - from);
      int other = Arrays.mismatch(bytes, from, from + count, ZEROS, 0, count);
      if (other >= 0) {
        int before = from + other - at - (BATCH_HEADER_SIZE - 1);
        return before <= 0 ? at : at + (before + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
      }
    }
    return size;
  }

  /// The offset of the first batch header at or behind `from`, or -1.
  int nextHeader(int from) {
    for (int at = skipZeros(from); at <= size - BATCH_HEADER_SIZE; at = skipZeros(at + ALIGNMENT)) {
      if (headerAt(at) != null) {
        return at;
      }
    }
    return -1;
  }

  /// Whether every record of a batch is there.
  boolean isWhole(BatchHeader header) {
    if (header.count() == 0) {
      return true;
    }
    int at = header.offset() + BATCH_HEADER_SIZE;
    int count = 0;
    while (at < header.end() && isRecord(at, header.end())) {
      at += JournalFormat.recordSize(JournalFormat.payloadLength(bytes, at));
      count++;
    }
    return at == header.end() && count == header.count();
  }

  boolean isRecord(int at, int limit) {
    if (!JournalFormat.isRecord(
        bytes, at, limit, journal, JournalFormat.position(number, at), checksum)) {
      return false;
    }
    // The zeros that replace the missing bytes may match the checksum, but a later read of the
    // record would fail.
    return !isTruncatedBefore(
        at + JournalFormat.recordSize(JournalFormat.payloadLength(bytes, at)));
  }

  /// The highest position that a header at or behind `from` says is durable.
  long highestMark(int from) {
    return highest(from, BatchHeader::durable);
  }

  /// The highest of what batch headers say is the oldest segment that counts.
  int highestOldest() {
    return (int) highest(0, BatchHeader::oldest);
  }

  /// The turn of the segment that follows, as farewells state it.
  int nextTurn() {
    return (int) highest(0, BatchHeader::nextTurn);
  }

  private long highest(int from, ToLongFunction<BatchHeader> what) {
    long highest = 0;
    for (int at = nextHeader(from); at >= 0; at = nextHeader(at + ALIGNMENT)) {
      BatchHeader header = headerAt(at);
      highest = Math.max(highest, header == null ? 0 : what.applyAsLong(header));
    }
    return highest;
  }

  /// The latest segment that the file's batches say they belong to; 0 when there are none.
  int numberByBatches() {
    int latest = 0;
    for (int at = skipZeros(0); at <= size - BATCH_HEADER_SIZE; at = skipZeros(at + ALIGNMENT)) {
      BatchHeader header = anyHeaderAt(at);
      latest = Math.max(latest, header == null ? 0 : header.segment());
    }
    return latest;
  }

  /// Whether there is a batch of a segment behind the place of its first.
  boolean continues(int segment) {
    for (int at = skipZeros(SEGMENT_HEADER_SIZE + ALIGNMENT);
        at <= size - BATCH_HEADER_SIZE;
        at = skipZeros(at + ALIGNMENT)) {
      BatchHeader header = anyHeaderAt(at);
      if (header != null && header.segment() == segment) {
        return true;
      }
    }
    return false;
  }

  /// Whether there is something like a batch, of whatever journal.
  boolean looksUsed() {
    for (int at = 0; at <= size - BATCH_HEADER_SIZE; at += ALIGNMENT) {
      if (JournalFormat.looksLikeBatch(bytes, at)) {
        return true;
      }
    }
    return false;
  }

  boolean isZero(int from) {
    for (int at = from; at < size; at++) {
      if (bytes[at] != 0) {
        return false;
      }
    }
    return true;
  }

  private @Nullable BatchHeader anyHeaderAt(int offset) {
    if (offset < SEGMENT_HEADER_SIZE || offset > size - BATCH_HEADER_SIZE) {
      return null;
    }
    BatchHeader header = JournalFormat.batchHeader(bytes, offset, journal, checksum);
    int room = size - offset - BATCH_HEADER_SIZE;
    boolean fits = header != null && header.length() >= 0 && header.length() <= room;
    return fits ? header : null;
  }

  private void read(Segment segment, int from, int length) throws IOException {
    int count = SegmentFiles.read(segment.file(), segment.slot, from, bytes, from, length);
    if (count < length) {
      // A file was made in its full size: what it lacks has been lost.
      missingFrom = Math.min(missingFrom, from + Math.max(0, count));
    }
  }

  /// Where segments are read while a journal opens: one after the other, and so into one buffer. An
  /// image ends with the next one.
  static final class ImageBuffer {
    /// Batches fill a segment from its start, so its first ones tell which segment a file is: as
    /// much as holds the largest batch behind another one.
    private static final int BEGINNING_SIZE = 16 << 20;

    private byte[] buffer = new byte[0];

    SegmentImage load(Segment segment, long journal) throws IOException {
      return load(segment, segment.size, journal);
    }

    /// Looks whether a segment is in use: at the whole of it, or only at its beginning.
    SegmentImage look(Segment segment, boolean whole, long journal) throws IOException {
      int size = whole ? segment.size : Math.min(segment.size, BEGINNING_SIZE);
      return load(segment, size, journal);
    }

    private SegmentImage load(Segment segment, int size, long journal) throws IOException {
      if (buffer.length < size) {
        buffer = new byte[size];
      }
      return SegmentImage.load(segment, size, journal, buffer);
    }
  }
}
