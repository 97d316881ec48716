package dev.gamut.storage.journal.segment;

import dev.gamut.base.Invariant;
import dev.gamut.io.Disk;
import org.jspecify.annotations.Nullable;

/// A segment file and its metadata. Only the journal's writer thread modifies it. Reader threads
/// use only the file and the final fields.
public final class Segment {
  /// The number in the file's name; -1 for a segment whose file is lost.
  public final int slot;

  public final int size;
  private final Disk.@Nullable File file;

  /// The segment's sequence number in the log; 0 while it is free.
  public int number;

  /// The offset after the segment's last batch.
  public int end = JournalFormat.SEGMENT_HEADER_SIZE;

  public int liveEntries;
  public long liveBytes;
  public boolean dirty;

  public Segment(int slot, int size, Disk.@Nullable File file) {
    this.slot = slot;
    this.size = size;
    this.file = file;
  }

  /// Returns a placeholder for a segment of the log whose file is missing.
  public static Segment lost(int number, int size) {
    Segment segment = new Segment(-1, size, null);
    segment.number = number;
    segment.end = size;
    return segment;
  }

  public boolean isLost() {
    return file == null;
  }

  public Disk.File file() {
    if (file == null) {
      throw Invariant.unreachable("segment " + number + " has no file");
    }
    return file;
  }
}
