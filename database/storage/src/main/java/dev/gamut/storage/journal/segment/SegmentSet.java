package dev.gamut.storage.journal.segment;

import dev.gamut.base.Invariant;
import java.util.ArrayList;
import java.util.List;

/// The segments that make up the log, oldest first and consecutively numbered. New batches are
/// written to the last one.
public final class SegmentSet {
  private final ArrayList<Segment> segments = new ArrayList<>();
  private long bytes;

  public void add(Segment segment) {
    Invariant.check(
        segments.isEmpty() || segment.number == active().number + 1,
        "segment %d out of line",
        segment.number);
    segments.add(segment);
    bytes += segment.size;
  }

  public Segment oldest() {
    return segments.getFirst();
  }

  public Segment active() {
    return segments.getLast();
  }

  public int count() {
    return segments.size();
  }

  public long bytes() {
    return bytes;
  }

  public List<Segment> list() {
    return segments;
  }

  public Segment get(int number) {
    return segments.get(number - segments.getFirst().number);
  }

  boolean contains(Segment segment) {
    int at = segment.number - segments.getFirst().number;
    return at >= 0 && at < segments.size() && segments.get(at).slot == segment.slot;
  }

  public Segment removeOldest() {
    Segment oldest = segments.removeFirst();
    bytes -= oldest.size;
    return oldest;
  }

  /// Removes and returns the newest segment, which has turned out to contain no valid data.
  public Segment removeActive() {
    Segment dropped = segments.removeLast();
    bytes -= dropped.size;
    return dropped;
  }

  /// Adjusts the number and size of the needed entries in the segment that contains the position
  /// `place`. Negative values subtract.
  public void count(long place, int entries, long entryBytes) {
    Segment segment = get(JournalFormat.segmentOf(place));
    segment.liveEntries += entries;
    segment.liveBytes += entryBytes;
  }
}
