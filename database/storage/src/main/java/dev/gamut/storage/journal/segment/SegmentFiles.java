package dev.gamut.storage.journal.segment;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Text;
import dev.gamut.io.Disk;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;

/// Creates, prepares and deletes segment files. A file is in use only once it has its full size on
/// the disk and its name is durable, so that writing to it later changes no metadata.
public final class SegmentFiles {
  static final String PREFIX = "journal-";
  private static final int READ_ATTEMPTS = 4;
  private static final Limit PIECE = new Limit("journal.zeroing-bytes", 1 << 20, 3_000, 10_000);

  private final Disk disk;
  private final long journal;

  public SegmentFiles(Disk disk, long journal) {
    this.disk = disk;
    this.journal = journal;
  }

  public static String name(int slot) {
    return Text.format("%s%06d", PREFIX, slot);
  }

  /// Renames segment files whose numbers are in non-Latin digits, which early releases wrote under
  /// locales such as Persian. Does nothing if a correctly named file exists, because that belongs
  /// to a newer journal. Returns whether any file was renamed.
  public static boolean renameFromOtherDigits(Disk disk, List<String> names) throws IOException {
    if (names.stream().anyMatch(name -> slot(name).isPresent())) {
      return false;
    }
    boolean isRenamed = false;
    for (String name : names) {
      String latin = name.startsWith(PREFIX) ? inLatinDigits(name) : name;
      if (!latin.equals(name) && slot(latin).isPresent()) {
        disk.rename(name, latin);
        isRenamed = true;
      }
    }
    if (isRenamed) {
      disk.syncDirectory();
    }
    return isRenamed;
  }

  private static String inLatinDigits(String name) {
    StringBuilder latin = new StringBuilder(name.length());
    name.codePoints()
        .map(c -> Character.isDigit(c) ? '0' + Character.digit(c, 10) : c)
        .forEach(latin::appendCodePoint);
    return latin.toString();
  }

  /// Returns the number in a segment file's name, or empty if the name is not that of a segment
  /// file.
  public static OptionalInt slot(String name) {
    if (name.length() != PREFIX.length() + 6
        || !name.startsWith(PREFIX)
        || !name.chars().skip(PREFIX.length()).allMatch(c -> c >= '0' && c <= '9')) {
      return OptionalInt.empty();
    }
    return OptionalInt.of(Integer.parseInt(name, PREFIX.length(), name.length(), 10));
  }

  /// Reads from a segment's file, with immediate retries. Returns the number of bytes read, which
  /// is less than `length` only at the end of the file.
  public static int read(
      Disk.File file, int slot, int position, byte[] target, int offset, int length)
      throws JournalReadException {
    for (int attempt = 1; ; attempt++) {
      try {
        return file.read(position, target, offset, length);
      } catch (IOException e) {
        if (attempt == READ_ATTEMPTS) {
          throw new JournalReadException(slot, e);
        }
      }
    }
  }

  public Segment create(int slot, int size) throws IOException {
    Disk.File file = disk.open(name(slot));
    try {
      file.allocate(size);
      writeFreeHeader(file, slot, size);
      file.sync();
      disk.syncDirectory();
      return new Segment(slot, size, file);
    } catch (IOException e) {
      discard(slot, file);
      throw e;
    }
  }

  /// Resets a segment that contains no valid data: fills it with zeros, marks it as free, and syncs
  /// it.
  public void wipe(Segment segment) throws IOException {
    zero(segment, 0);
    writeFreeHeader(segment.file(), segment.slot, segment.size);
    segment.file().sync();
    segment.number = 0;
    segment.end = JournalFormat.SEGMENT_HEADER_SIZE;
  }

  /// Rewrites and syncs the header of a free segment. A process that crashed while it wiped the
  /// segment may not have synced that header.
  public void free(Segment segment) throws IOException {
    writeFreeHeader(segment.file(), segment.slot, segment.size);
    segment.file().sync();
  }

  /// Overwrites everything from an offset on with zeros.
  void zero(Segment segment, int from) throws IOException {
    byte[] zeros = new byte[PIECE.cap(segment.size)];
    for (int at = from; at < segment.size; at += zeros.length) {
      segment.file().write(at, zeros, 0, Math.min(zeros.length, segment.size - at));
    }
  }

  public void delete(Segment segment) throws IOException {
    segment.file().close();
    disk.delete(name(segment.slot));
    disk.syncDirectory();
  }

  private void writeFreeHeader(Disk.File file, int slot, int size) throws IOException {
    byte[] header = new byte[JournalFormat.SEGMENT_HEADER_SIZE];
    JournalFormat.putSegmentHeader(
        header, new JournalFormat.SegmentHeader(journal, slot, 0, size, 0, 0, 0));
    file.write(0, header, 0, header.length);
  }

  /// Deletes a segment file that could not be prepared, to release its space. If that fails too,
  /// the next startup finds a file without a header and deletes it.
  private void discard(int slot, Disk.File file) {
    try {
      file.close();
      disk.delete(name(slot));
    } catch (IOException e) {
      // Nothing depends on it: see above.
    }
  }
}
