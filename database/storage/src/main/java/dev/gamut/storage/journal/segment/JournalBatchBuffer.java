package dev.gamut.storage.journal.segment;

import static dev.gamut.storage.journal.segment.JournalFormat.ALIGNMENT;
import static dev.gamut.storage.journal.segment.JournalFormat.BATCH_HEADER_SIZE;
import static dev.gamut.storage.journal.segment.JournalFormat.INT;
import static dev.gamut.storage.journal.segment.JournalFormat.LONG;
import static dev.gamut.storage.journal.segment.JournalFormat.RECORD_HEADER_SIZE;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// A batch under construction: records encoded consecutively into an array that later batches
/// reuse. Space before them is reserved for the batch header and for the partial block that the
/// previous batch left, so that one write covers everything.
///
/// One thread owns it at a time: the appending loop, then the writer, then the loop again.
public final class JournalBatchBuffer {
  private final int lead;
  private final CRC32C checksum = new CRC32C();
  private byte[] array;
  private int end;
  private int count;
  private boolean releasesRecords;

  public JournalBatchBuffer(int blockBytes, int capacity) {
    lead = blockBytes + BATCH_HEADER_SIZE;
    array = new byte[lead + capacity + blockBytes];
    end = lead;
  }

  public void clear() {
    end = lead;
    count = 0;
    releasesRecords = false;
  }

  public boolean isEmpty() {
    return count == 0;
  }

  public int count() {
    return count;
  }

  /// Returns whether a record in this batch makes older records obsolete, so that their segments
  /// can be recycled.
  public boolean releasesRecords() {
    return releasesRecords;
  }

  /// Bytes of the records, or of the padding of a batch that has none.
  public int length() {
    return end - lead;
  }

  /// Where the first record is in [#array].
  int recordsAt() {
    return lead;
  }

  int end() {
    return end;
  }

  public byte[] array() {
    return array;
  }

  CRC32C checksum() {
    return checksum;
  }

  public void add(JournalRecordKind kind, long group, long index, Bytes payload) {
    add(kind, group, index, payload.array(), payload.offset(), payload.length());
  }

  /// Adds a record. The writer assigns its offset and sequence later.
  public void add(
      JournalRecordKind kind, long group, long index, byte[] payload, int offset, int length) {
    Invariant.check(length <= JournalFormat.PAYLOAD_SIZE_MAX, "record of %d bytes", length);
    int at = end;
    int size = JournalFormat.recordSize(length);
    ensure(size);
    INT.set(array, at + 4, 0);
    INT.set(array, at + 8, kind.code << 24 | length);
    LONG.set(array, at + 12, group);
    LONG.set(array, at + 20, index);
    System.arraycopy(payload, offset, array, at + RECORD_HEADER_SIZE, length);
    for (int i = at + RECORD_HEADER_SIZE + length; i < at + size; i++) {
      array[i] = 0;
    }
    INT.set(array, at, JournalFormat.crc(checksum, array, at + 8, size - 8));
    end = at + size;
    count++;
    releasesRecords |= kind == JournalRecordKind.START || kind == JournalRecordKind.REMOVE;
  }

  /// Appends the records of another batch, so that both are written as one.
  public void addAll(JournalBatchBuffer other) {
    ensure(other.length());
    System.arraycopy(other.array, other.lead, array, end, other.length());
    end += other.length();
    count += other.count;
    releasesRecords |= other.releasesRecords;
  }

  /// Pads an empty batch with zeros, so that the next one starts at a later offset.
  public void pad(int length) {
    ensure(length);
    Arrays.fill(array, end, end + length, (byte) 0);
    end += length;
  }

  /// Returns the first index, from `from` on, at which these records change a group's log;
  /// [Long#MAX_VALUE] if they do not.
  public long changesFrom(long group, long from) {
    long first = Long.MAX_VALUE;
    for (int at = lead;
        at < end;
        at += JournalFormat.recordSize(JournalFormat.payloadLength(array, at))) {
      if (JournalFormat.group(array, at) == group) {
        first =
            switch (JournalRecordKind.of(JournalFormat.kindCode(array, at))) {
              case ENTRY -> Math.min(first, JournalFormat.index(array, at));
              case START -> JournalFormat.index(array, at) > from ? from : first;
              case STATE -> first;
              case null, default -> from;
            };
      }
    }
    return first;
  }

  /// Builds the block-aligned image of a write: the existing content of the last block, the header,
  /// the records, and zeros up to the end of the block. Returns its length.
  int image(byte[] carry, int carryLength, int blockBytes) {
    System.arraycopy(carry, 0, array, imageAt(carryLength), carryLength);
    int length = carryLength + BATCH_HEADER_SIZE + length();
    int whole = (length + blockBytes - 1) & -blockBytes;
    Arrays.fill(array, end, end + whole - length, (byte) 0);
    return whole;
  }

  /// Returns the offset in [#array] at which the block-aligned data that [#image] builds starts.
  int imageAt(int carryLength) {
    return lead - BATCH_HEADER_SIZE - carryLength;
  }

  private void ensure(int more) {
    int spare = lead - BATCH_HEADER_SIZE + ALIGNMENT;
    int needed = Math.addExact(Math.addExact(end, more), spare);
    if (needed > array.length) {
      array = Arrays.copyOf(array, Math.max(needed, array.length * 2));
    }
  }
}
