package dev.gamut.storage.journal.segment;

import dev.gamut.base.Buggify.Limit;
import java.util.zip.CRC32C;

/// Reads individual records from the journal, and verifies that each is the expected one. Adjacent
/// records are fetched in one read. Not thread-safe.
public final class RecordReader {
  public static final Limit WINDOW_MAX = new Limit("journal.read-window-bytes", 1 << 16, 1, 1_000);
  private static final int ATTEMPTS = 4;

  private final long journal;
  private final int readAtOnce;
  private final CRC32C checksum = new CRC32C();
  private byte[] window = new byte[0];
  private int segment;
  private int from;
  private int to;

  /// Creates a reader.
  ///
  /// @param readAtOnce the bytes to fetch in one read, at most [#WINDOW_MAX]; a longer record is
  ///   still read completely
  public RecordReader(long journal, int readAtOnce) {
    this.journal = journal;
    this.readAtOnce = readAtOnce;
  }

  /// Returns the buffer that contains the record from the last [#find]. It is valid until the next
  /// call.
  public byte[] array() {
    return window;
  }

  /// Reads an entry's record, and returns its offset in [#array], or -1 if it is corrupt or has
  /// been overwritten.
  public int find(Segment source, long group, long index, long place, int length)
      throws JournalReadException {
    int size = JournalFormat.recordSize(length);
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      int at =
          load(
              source,
              JournalFormat.segmentOf(place),
              JournalFormat.offsetOf(place),
              size,
              attempt > 0);
      if (at >= 0
          && JournalFormat.payloadLength(window, at) == length
          && JournalFormat.group(window, at) == group
          && JournalFormat.index(window, at) == index
          && JournalFormat.isRecord(window, at, at + size, journal, place, checksum)) {
        return at;
      }
    }
    return -1;
  }

  private int load(Segment source, int number, int offset, int size, boolean again)
      throws JournalReadException {
    if (!again && segment == number && offset >= from && offset + size <= to) {
      return offset - from;
    }
    int wanted = again ? size : Math.max(size, Math.min(readAtOnce, source.size - offset));
    if (window.length < wanted) {
      window = new byte[wanted];
    }
    segment = 0;
    int count;
    try {
      count = SegmentFiles.read(source.file(), source.slot, offset, window, 0, wanted);
    } catch (JournalReadException e) {
      if (wanted == size) {
        throw e;
      }
      // Perhaps only a neighbour cannot be read: the second attempt reads the record alone.
      return -1;
    }
    segment = number;
    from = offset;
    to = offset + count;
    return count >= size ? 0 : -1;
  }
}
