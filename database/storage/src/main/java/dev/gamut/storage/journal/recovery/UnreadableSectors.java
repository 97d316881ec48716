package dev.gamut.storage.journal.recovery;

import dev.gamut.io.Disk;
import dev.gamut.storage.journal.segment.JournalReadException;
import dev.gamut.storage.journal.segment.Segment;
import dev.gamut.storage.journal.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;

/// Detects that a rescue copy may have removed the last batches of the log. Such a copy has zeros
/// in place of unreadable sectors, which at the end of the log look like unused space.
///
/// A failed recovery therefore lists the sectors in the file `journal-unreadable`, as ranges of
/// `slot i32 · from i32 · to i32`. If a later recovery finds zeros in one of them where the log
/// ends, it renames the file to `journal-zeroed`. That counts as damage until [RepairedDamage]
/// records the repair, even if the segment is recycled first.
final class UnreadableSectors {
  private static final String LIST = "journal-unreadable";
  private static final String ZEROED = "journal-zeroed";
  private static final int SECTOR_BYTES = 512;
  private static final int PIECE_BYTES = 64 << 10;
  private static final int ENTRY_BYTES = 3 * Integer.BYTES;

  /// A failing read can take seconds. After this many ranges, whole pieces are listed.
  private static final int EXACT_RANGES_MAX = 256;

  private record Range(int slot, int from, int to) {}

  private final Disk disk;

  UnreadableSectors(Disk disk) {
    this.disk = disk;
  }

  /// Searches all segments for unreadable sectors, and lists them. Does nothing if every sector is
  /// unreadable, because that is a failure of the whole device, which may be temporary.
  void record() throws IOException {
    List<Range> failed = new ArrayList<>();
    long totalBytes = 0;
    for (String name : disk.list()) {
      OptionalInt slot = SegmentFiles.slot(name);
      if (slot.isPresent()) {
        try (Disk.File file = disk.open(name)) {
          int size = (int) Math.min(file.size(), 1 << 30);
          totalBytes += size;
          search(file, new Range(slot.getAsInt(), 0, size), PIECE_BYTES, failed);
        }
      }
    }
    // An outage that has ended during the search must not count, because unused sectors are zeros.
    List<Range> unreadable = new ArrayList<>();
    for (Range range : failed) {
      try (Disk.File file = disk.open(SegmentFiles.name(range.slot()))) {
        search(file, range, range.to() - range.from(), unreadable);
      }
    }
    long unreadableBytes = unreadable.stream().mapToLong(each -> each.to() - each.from()).sum();
    if (unreadableBytes > 0 && unreadableBytes < totalBytes) {
      append(unreadable);
    }
  }

  private static void search(Disk.File file, Range range, int stepBytes, List<Range> found) {
    byte[] buffer = new byte[stepBytes];
    for (int from = range.from(); from < range.to(); from += stepBytes) {
      Range part = new Range(range.slot(), from, Math.min(range.to(), from + stepBytes));
      try {
        int _ = SegmentFiles.read(file, part.slot(), from, buffer, 0, part.to() - from);
      } catch (JournalReadException _) {
        if (stepBytes > SECTOR_BYTES && found.size() < EXACT_RANGES_MAX) {
          search(file, part, SECTOR_BYTES, found);
        } else {
          found.add(part);
        }
      }
    }
  }

  /// Earlier entries remain, because a copy may have zeroed them without a recovery since.
  private void append(List<Range> ranges) throws IOException {
    List<Range> known = listed();
    ByteBuffer entries = ByteBuffer.allocate(ranges.size() * ENTRY_BYTES);
    for (Range range : ranges) {
      if (!known.contains(range)) {
        entries.putInt(range.slot()).putInt(range.from()).putInt(range.to());
      }
    }
    try (Disk.File file = disk.open(LIST)) {
      file.write((long) known.size() * ENTRY_BYTES, entries.array(), 0, entries.position());
      file.sync();
    }
    disk.syncDirectory();
  }

  private List<Range> listed() throws IOException {
    List<Range> ranges = new ArrayList<>();
    if (disk.exists(LIST)) {
      try (Disk.File file = disk.open(LIST)) {
        byte[] bytes = new byte[Math.toIntExact(file.size())];
        ByteBuffer entries = ByteBuffer.wrap(bytes, 0, file.read(0, bytes, 0, bytes.length));
        while (entries.remaining() >= ENTRY_BYTES) {
          ranges.add(new Range(entries.getInt(), entries.getInt(), entries.getInt()));
        }
      } catch (IOException e) {
        throw new JournalReadException(LIST, e);
      }
    }
    return ranges;
  }

  /// Compares the listed sectors with the end of the log, and discards the list. Call it before the
  /// end is overwritten. Returns whether batches may be lost.
  ///
  /// @param files all segment files
  /// @param last the segment in which the log ends
  /// @param reach the end of the torn batches that follow the log, or of the next batch's header
  boolean compareWithEnd(List<Segment> files, Segment last, long reach) throws IOException {
    if (!disk.exists(LIST)) {
      return false;
    }
    List<Range> listed = listed();
    boolean isZeroed = false;
    for (int at = last.end & -SECTOR_BYTES; at < reach; at += SECTOR_BYTES) {
      isZeroed |= isZeroed(listed, last, at);
    }
    for (Segment file : files) {
      // The sector may have had the header and the first batches of a later segment.
      isZeroed |= isZeroed(listed, file, 0);
    }
    if (isZeroed) {
      disk.rename(LIST, ZEROED);
    } else {
      disk.delete(LIST);
    }
    disk.syncDirectory();
    return isZeroed;
  }

  private static boolean isZeroed(List<Range> listed, Segment segment, int offset)
      throws IOException {
    if (segment.isLost()
        || listed.stream()
            .noneMatch(
                each ->
                    each.slot() == segment.slot && each.from() <= offset && offset < each.to())) {
      return false;
    }
    byte[] bytes = new byte[SECTOR_BYTES];
    int _ = SegmentFiles.read(segment.file(), segment.slot, offset, bytes, 0, SECTOR_BYTES);
    return Arrays.equals(bytes, new byte[SECTOR_BYTES]);
  }

  /// Returns whether an earlier recovery has found such zeros.
  boolean wereZeroed() throws IOException {
    return disk.exists(ZEROED);
  }

  void forgetZeroed() throws IOException {
    if (wereZeroed()) {
      disk.delete(ZEROED);
    }
  }
}
