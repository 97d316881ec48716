package dev.gamut.storage.journal.recovery;

import dev.gamut.io.Disk;
import dev.gamut.storage.journal.segment.JournalReadException;
import dev.gamut.storage.journal.segment.Segment;
import dev.gamut.storage.journal.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/// Detects that a rescue copy may have removed the last batches of the log. Such a copy has zeros
/// in place of unreadable sectors, which at the end of the log look like unused space.
///
/// A failed recovery therefore lists the sectors in the file `journal-unreadable`, as pairs of
/// `slot i32 · offset i32`. If a later recovery finds zeros in one of them where the log ends, it
/// renames the file to `journal-zeroed-SEGMENT`. Like a corrupt record, that counts as damage until
/// the segment is recycled.
final class UnreadableSectors {
  private static final String LIST = "journal-unreadable";
  private static final String ZEROED = "journal-zeroed-";
  private static final int SECTOR_BYTES = 512;
  private static final int PIECE_BYTES = 64 << 10;
  private static final int ENTRY_BYTES = 2 * Integer.BYTES;

  /// More unreadable sectors indicate a failure of the whole device, which may be temporary.
  private static final int COUNT_MAX = 256;

  private record Sector(int slot, int offset) {}

  private final Disk disk;

  UnreadableSectors(Disk disk) {
    this.disk = disk;
  }

  /// Searches all segments for unreadable sectors, and lists them. Does nothing if no sector, or
  /// every sector, is unreadable.
  void record() throws IOException {
    List<Sector> unreadable = new ArrayList<>();
    long totalBytes = 0;
    for (String name : disk.list()) {
      OptionalInt slot = SegmentFiles.slot(name);
      if (slot.isPresent()) {
        try (Disk.File file = disk.open(name)) {
          totalBytes += file.size();
          search(file, slot.getAsInt(), unreadable);
        }
      }
    }
    if (!unreadable.isEmpty()
        && unreadable.size() <= COUNT_MAX
        && (long) unreadable.size() * SECTOR_BYTES < totalBytes) {
      append(unreadable);
    }
  }

  private static void search(Disk.File file, int slot, List<Sector> found) throws IOException {
    int size = (int) Math.min(file.size(), 1 << 30);
    byte[] buffer = new byte[PIECE_BYTES];
    for (int piece = 0; piece < size && found.size() <= COUNT_MAX; piece += PIECE_BYTES) {
      int end = Math.min(size, piece + PIECE_BYTES);
      if (!isReadable(file, slot, piece, buffer, end - piece)) {
        for (int offset = piece; offset < end; offset += SECTOR_BYTES) {
          if (!isReadable(file, slot, offset, buffer, SECTOR_BYTES)) {
            found.add(new Sector(slot, offset));
          }
        }
      }
    }
  }

  private static boolean isReadable(
      Disk.File file, int slot, int offset, byte[] buffer, int length) {
    try {
      int _ = SegmentFiles.read(file, slot, offset, buffer, 0, length);
      return true;
    } catch (JournalReadException _) {
      return false;
    }
  }

  /// Earlier entries remain, because a copy may have zeroed them without a recovery since.
  private void append(List<Sector> sectors) throws IOException {
    List<Sector> known = listed();
    ByteBuffer entries = ByteBuffer.allocate(sectors.size() * ENTRY_BYTES);
    for (Sector sector : sectors) {
      if (!known.contains(sector)) {
        entries.putInt(sector.slot()).putInt(sector.offset());
      }
    }
    try (Disk.File file = disk.open(LIST)) {
      file.write((long) known.size() * ENTRY_BYTES, entries.array(), 0, entries.position());
      file.sync();
    }
    disk.syncDirectory();
  }

  private List<Sector> listed() throws IOException {
    List<Sector> sectors = new ArrayList<>();
    if (disk.exists(LIST)) {
      try (Disk.File file = disk.open(LIST)) {
        byte[] bytes = new byte[(int) Math.min(file.size(), PIECE_BYTES)];
        ByteBuffer entries = ByteBuffer.wrap(bytes, 0, file.read(0, bytes, 0, bytes.length));
        while (entries.remaining() >= ENTRY_BYTES) {
          sectors.add(new Sector(entries.getInt(), entries.getInt()));
        }
      }
    }
    return sectors;
  }

  /// Compares the listed sectors with the end of the log, and discards the list. Call it before the
  /// end is overwritten. Returns whether batches may be lost.
  ///
  /// @param files all segment files
  /// @param last the segment in which the log ends
  /// @param reach the end of the torn batches that follow the log, or of the next batch's header
  boolean judge(List<Segment> files, Segment last, long reach) throws IOException {
    if (!disk.exists(LIST)) {
      return false;
    }
    boolean mayHaveLostBatches = false;
    for (Sector sector : listed()) {
      boolean isAtEnd =
          sector.slot() == last.slot
              && sector.offset() + SECTOR_BYTES > last.end
              && sector.offset() < reach;
      // The first sector of any file may have had the header and the batches of a later segment.
      mayHaveLostBatches |= (isAtEnd || sector.offset() == 0) && isZero(files, sector);
    }
    if (mayHaveLostBatches) {
      disk.rename(LIST, ZEROED + last.number);
    } else {
      disk.delete(LIST);
    }
    disk.syncDirectory();
    return mayHaveLostBatches;
  }

  private static boolean isZero(List<Segment> files, Sector sector) throws IOException {
    byte[] bytes = new byte[SECTOR_BYTES];
    for (Segment each : files) {
      if (each.slot == sector.slot()) {
        int _ = SegmentFiles.read(each.file(), each.slot, sector.offset(), bytes, 0, SECTOR_BYTES);
      }
    }
    return ByteBuffer.wrap(bytes).equals(ByteBuffer.allocate(SECTOR_BYTES));
  }

  /// Returns whether an earlier recovery has found such zeros in a segment from `oldest` on, and
  /// forgets those in older segments.
  ///
  /// @param names the files in the directory
  boolean wereZeroed(List<String> names, int oldest) throws IOException {
    boolean isRetained = false;
    for (String name : names) {
      if (name.matches(ZEROED + "\\d{1,9}")) {
        if (Integer.parseInt(name.substring(ZEROED.length())) < oldest) {
          disk.delete(name);
        } else {
          isRetained = true;
        }
      }
    }
    return isRetained;
  }
}
