package dev.gamut.storage.journal.segment;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The journal's layout, format 1. Integers are little-endian. The test resource
/// `journal-format-1.golden` has a record of every kind.
///
///     journal  = segment*                    files journal-000001, …; any order, any gaps
///     segment  = header batch* rest          the rest is zeros, or data from an earlier use
///
///     header   offset 0   crc32c       u32   of bytes 4..64
///                     4   magic        u32   "GJS1"
///                     8   journal      u64   random ID, the same in all files, even free ones
///                    16   slot         u32   the number in the file name
///                    20   segment      u32   position in the log, from 1; 0 for a free file
///                    24   size         u32   of the file, a multiple of the block size
///                    28   oldest       u32   the oldest valid segment at the time of writing
///                    32   previousEnd  u32   where the log ends in the previous segment, or 0
///                    36   turn         u32   see SegmentHeader
///                    40   zero         u8[24]
///
///     batch    offset 0   crc32c       u32   of bytes 4..40, XOR the low half of the journal ID
///                     4   magic        u32   "GJB1"
///                     8   segment      u32   where it was written; a batch found elsewhere
///                    12   offset       u32   is left over from an earlier use
///                    16   length       u32   of the records, or of a mark's zero padding
///                    20   count        u32   of the records; 0 in a mark
///                    24   oldest       u32   as above
///                    28   nextTurn     u32   in a farewell, the next segment's turn; otherwise 0
///                    32   durable      u64   segment << 32 | offset: everything before it was
///                                            known to be durable at the time of writing
///                    40   records
///
///     record   offset 0   crc32c       u32   of bytes 8..end, XOR the mask of its position
///                     4   sequence     u31   counts the group's records, and wraps
///                                      u1    set in the group's first record
///                     8   length       u24   of the payload
///                    11   kind         u8    see JournalRecordKind
///                    12   group        u64   the partition number; 0 for the catalog
///                    20   index        u64
///                    28   payload      u8[length], then zeros up to a multiple of 8
///
/// A file name identifies only a slot. Segments are read in order of segment number, from the
/// oldest valid one, each up to the `previousEnd` of its successor. A batch contains what one event
/// loop appended in one iteration. `JournalTail` explains marks and farewells.
///
/// In every format, a segment starts with the checksum of bytes 4 to 64, and its magic ends with
/// the format number. A journal with a valid checksum and another format is rejected without being
/// modified. An unknown magic with an invalid checksum is corruption.
public final class JournalFormat {
  public static final int SEGMENT_HEADER_SIZE = 64;
  public static final int BATCH_HEADER_SIZE = 40;
  public static final int RECORD_HEADER_SIZE = 28;
  static final int SEQUENCE_MASK = 0x7fffffff;
  static final int PAYLOAD_SIZE_MAX = (1 << 24) - 1;
  public static final int ALIGNMENT = 8;

  /// The format number, which is the last character of both magics.
  public static final int VERSION = '1';

  static final int SEGMENT_MAGIC = 0x31534a47;
  static final int BATCH_MAGIC = 0x31424a47;
  private static final int MAGIC_NAME = 0xffffff;

  public static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  public static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private JournalFormat() {}

  /// The header of a segment file.
  ///
  /// @param segment 0 for a free file
  /// @param turn how many times a segment had been restarted in another file. Of two files with the
  ///   same segment number, the one with the higher turn is valid, and the other is free
  public record SegmentHeader(
      long journal, int slot, int segment, int size, int oldest, int previousEnd, int turn) {}

  /// The header of a batch of records.
  ///
  /// @param nextTurn in the empty batch that closes a segment, the next segment's
  ///   [SegmentHeader#turn]; otherwise 0
  public record BatchHeader(
      int segment, int offset, int length, int count, int oldest, int nextTurn, long durable) {
    public int end() {
      return offset + BATCH_HEADER_SIZE + length;
    }
  }

  public static long position(int segment, int offset) {
    return (long) segment << 32 | offset;
  }

  public static int segmentOf(long position) {
    return (int) (position >>> 32);
  }

  public static int offsetOf(long position) {
    return (int) position;
  }

  public static int recordSize(int payloadLength) {
    return (RECORD_HEADER_SIZE + payloadLength + ALIGNMENT - 1) & -ALIGNMENT;
  }

  /// Returns the mask that makes a record's checksum valid only in the journal, at the position and
  /// with the sequence for which it was written.
  static int mask(long journal, int segment, int offset, int stamp) {
    long mixed = journal ^ position(segment, offset);
    mixed = (mixed ^ (mixed >>> 32)) * 0x9e3779b97f4a7c15L;
    mixed ^= (stamp & 0xffffffffL) * 0xc2b2ae3d27d4eb4fL;
    mixed = (mixed ^ (mixed >>> 29)) * 0xbf58476d1ce4e5b9L;
    return (int) (mixed >>> 32);
  }

  static void putSegmentHeader(byte[] target, SegmentHeader header) {
    java.util.Arrays.fill(target, 0, SEGMENT_HEADER_SIZE, (byte) 0);
    INT.set(target, 4, SEGMENT_MAGIC);
    LONG.set(target, 8, header.journal);
    INT.set(target, 16, header.slot);
    INT.set(target, 20, header.segment);
    INT.set(target, 24, header.size);
    INT.set(target, 28, header.oldest);
    INT.set(target, 32, header.previousEnd);
    INT.set(target, 36, header.turn);
    INT.set(target, 0, crc(new CRC32C(), target, 4, SEGMENT_HEADER_SIZE - 4));
  }

  public static @Nullable SegmentHeader segmentHeader(byte[] source) {
    if ((int) INT.get(source, 4) != SEGMENT_MAGIC
        || (int) INT.get(source, 0) != crc(new CRC32C(), source, 4, SEGMENT_HEADER_SIZE - 4)) {
      return null;
    }
    return new SegmentHeader(
        (long) LONG.get(source, 8),
        (int) INT.get(source, 16),
        (int) INT.get(source, 20),
        (int) INT.get(source, 24),
        (int) INT.get(source, 28),
        (int) INT.get(source, 32),
        (int) INT.get(source, 36));
  }

  /// Returns the format number, as a character, of an intact segment header in another format, and
  /// otherwise 0.
  public static char otherVersion(byte[] source) {
    int magic = (int) INT.get(source, 4);
    boolean isOther =
        (magic & MAGIC_NAME) == (SEGMENT_MAGIC & MAGIC_NAME)
            && magic >>> 24 != VERSION
            && (int) INT.get(source, 0) == crc(new CRC32C(), source, 4, SEGMENT_HEADER_SIZE - 4);
    return isOther ? (char) (magic >>> 24) : 0;
  }

  static void putBatchHeader(
      byte[] target, int at, BatchHeader header, long journal, CRC32C checksum) {
    INT.set(target, at + 4, BATCH_MAGIC);
    INT.set(target, at + 8, header.segment);
    INT.set(target, at + 12, header.offset);
    INT.set(target, at + 16, header.length);
    INT.set(target, at + 20, header.count);
    INT.set(target, at + 24, header.oldest);
    INT.set(target, at + 28, header.nextTurn);
    LONG.set(target, at + 32, header.durable);
    int crc = crc(checksum, target, at + 4, BATCH_HEADER_SIZE - 4);
    INT.set(target, at, crc ^ (int) journal);
  }

  /// Returns the batch header at offset `at` of a segment, or null if there is no valid one.
  public static @Nullable BatchHeader batchHeader(
      byte[] source, int at, long journal, CRC32C checksum) {
    if (!looksLikeBatch(source, at)) {
      return null;
    }
    int crc = crc(checksum, source, at + 4, BATCH_HEADER_SIZE - 4);
    if ((int) INT.get(source, at) != (crc ^ (int) journal)) {
      return null;
    }
    return new BatchHeader(
        (int) INT.get(source, at + 8),
        at,
        (int) INT.get(source, at + 16),
        (int) INT.get(source, at + 20),
        (int) INT.get(source, at + 24),
        (int) INT.get(source, at + 28),
        (long) LONG.get(source, at + 32));
  }

  public static boolean looksLikeBatch(byte[] source, int at) {
    return (int) INT.get(source, at + 4) == BATCH_MAGIC && (int) INT.get(source, at + 12) == at;
  }

  public static int crc(CRC32C checksum, byte[] source, int offset, int length) {
    checksum.reset();
    checksum.update(source, offset, length);
    return (int) checksum.getValue();
  }

  public static int payloadLength(byte[] source, int at) {
    return (int) INT.get(source, at + 8) & PAYLOAD_SIZE_MAX;
  }

  public static int kindCode(byte[] source, int at) {
    return source[at + 11];
  }

  /// Returns a record's *stamp*: its sequence number within its group, with the flag that marks the
  /// group's first record.
  static int stamp(byte[] source, int at) {
    return (int) INT.get(source, at + 4);
  }

  public static int sequence(byte[] source, int at) {
    return stamp(source, at) & SEQUENCE_MASK;
  }

  public static boolean isFirst(byte[] source, int at) {
    return stamp(source, at) < 0;
  }

  public static int nextSequence(int sequence) {
    return (sequence + 1) & SEQUENCE_MASK;
  }

  /// Returns the stamp of a group's first record. It is derived from the position, so that the
  /// records of a removed group and of its successor are unlikely to form one sequence.
  static int firstStamp(int segment, int offset) {
    return mask(0x5eedL, segment, offset, 0) | ~SEQUENCE_MASK;
  }

  public static long group(byte[] source, int at) {
    return (long) LONG.get(source, at + 12);
  }

  public static long index(byte[] source, int at) {
    return (long) LONG.get(source, at + 20);
  }

  /// Returns whether an intact record that was written for this position starts at `at` and ends by
  /// `limit`.
  public static boolean isRecord(
      byte[] source, int at, int limit, long journal, long place, CRC32C checksum) {
    if (limit - at < RECORD_HEADER_SIZE || JournalRecordKind.of(kindCode(source, at)) == null) {
      return false;
    }
    int size = recordSize(payloadLength(source, at));
    if (size > limit - at) {
      return false;
    }
    int mask = mask(journal, segmentOf(place), offsetOf(place), stamp(source, at));
    return ((int) INT.get(source, at) ^ mask) == crc(checksum, source, at + 8, size - 8);
  }
}
