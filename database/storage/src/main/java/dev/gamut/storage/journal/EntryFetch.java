package dev.gamut.storage.journal;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.io.Worker;
import dev.gamut.storage.journal.segment.GroupLog;
import dev.gamut.storage.journal.segment.JournalFormat;
import dev.gamut.storage.journal.segment.JournalIndex;
import dev.gamut.storage.journal.segment.JournalReadException;
import dev.gamut.storage.journal.segment.RecordReader;
import dev.gamut.storage.journal.segment.Segment;
import dev.gamut.storage.journal.segment.SegmentSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Reads log entries on a reader thread, at the journal positions that were indexed when the read
/// was requested. A segment can be recycled concurrently. Its records then fail validation, and the
/// first of them is looked up again on the journal's thread.
final class EntryFetch implements Worker.Job<List<Bytes>> {
  private static final RarePath SHORT_READ = new RarePath("journal.short-read");

  /// The limit on read amplification: entries are read in one large read only if it covers at most
  /// this many times their size.
  private static final int SPREAD_MAX = 4;

  private final Journal journal;
  private final long group;
  private final long fromIndex;
  private final Segment[] segments;
  private final long[] places;
  private final int[] lengths;
  private final RecordReader reader;
  private boolean stoppedEarly;

  /// A range of one group's log entries to read, with a limit on their total size.
  record Range(long group, long fromIndex, long toExclusive, int bytesMax) {
    Range before(long index) {
      return new Range(group, fromIndex, Math.min(toExclusive, index), bytesMax);
    }
  }

  private EntryFetch(
      Journal journal, Range range, Segment[] segments, long[] places, int[] lengths) {
    this.journal = journal;
    this.group = range.group();
    this.fromIndex = range.fromIndex();
    this.segments = segments;
    this.places = places;
    this.lengths = lengths;
    this.reader = new RecordReader(journal.id(), readAtOnce(places, lengths));
  }

  /// Returns the size of the window in which adjacent entries are read together, or 0 to read them
  /// individually. With hundreds of groups, one group's entries are far apart, and a window would
  /// mostly contain other groups' records.
  private static int readAtOnce(long[] places, int[] lengths) {
    long wanted = 0;
    long extent = 0;
    for (int i = 0; i < places.length; i++) {
      int size = JournalFormat.recordSize(lengths[i]);
      boolean follows =
          i > 0 && JournalFormat.segmentOf(places[i]) == JournalFormat.segmentOf(places[i - 1]);
      wanted += size;
      extent += follows ? Math.max(size, places[i] - places[i - 1]) : size;
    }
    return extent > SPREAD_MAX * wanted ? 0 : (int) RecordReader.WINDOW_MAX.cap(extent);
  }

  /// Looks up the journal positions of a range of entries, and returns the job that reads them.
  /// Runs on the journal's thread.
  static EntryFetch of(Journal journal, Range range, GroupLog log, SegmentSet segments) {
    Segment[] found = new Segment[16];
    long[] places = new long[16];
    int[] lengths = new int[16];
    int count = 0;
    long bytes = 0;
    for (long index = range.fromIndex(); index < range.toExclusive(); index++) {
      long place = log.place(index);
      if (place == GroupLog.MISSING
          || (count > 0
              && (bytes + log.length(index) > range.bytesMax() || SHORT_READ.isTaken()))) {
        break;
      }
      if (count == places.length) {
        found = Arrays.copyOf(found, count * 2);
        places = Arrays.copyOf(places, count * 2);
        lengths = Arrays.copyOf(lengths, count * 2);
      }
      found[count] = segments.get(JournalFormat.segmentOf(place));
      places[count] = place;
      lengths[count++] = log.length(index);
      bytes += log.length(index);
    }
    return new EntryFetch(
        journal,
        range,
        Arrays.copyOf(found, count),
        Arrays.copyOf(places, count),
        Arrays.copyOf(lengths, count));
  }

  boolean isEmpty() {
    return places.length == 0;
  }

  @Override
  public List<Bytes> run() throws JournalReadException {
    List<Bytes> entries = new ArrayList<>(places.length);
    for (int i = 0; i < places.length; i++) {
      int at = reader.find(segments[i], group, fromIndex + i, places[i], lengths[i]);
      if (at < 0) {
        stoppedEarly = true;
        break;
      }
      entries.add(JournalIndex.payload(reader.array(), at, 0, lengths[i]));
    }
    return entries;
  }

  void submit(Worker worker, JournalCommand.Fetch order) {
    worker.submit(
        this,
        order.replyTo(),
        result -> {
          if (result.failure() instanceof JournalReadException failure) {
            journal.retry(order, failure);
            return;
          }
          List<Bytes> entries = result.failure() == null ? result.get() : List.of();
          if (!stoppedEarly || !askAgain(order, entries.size())) {
            order.answer().accept(entries);
          }
        });
  }

  /// Reports an unreadable entry to the journal's thread. If it is the first entry and attempts
  /// remain, retries the read and returns true, because the entry may only have been relocated.
  private boolean askAgain(JournalCommand.Fetch order, int bad) {
    boolean again = bad == 0 && order.attempts() > 1;
    journal.offer(new JournalCommand.Suspected(group, fromIndex + bad, places[bad]));
    if (again) {
      journal.offer(order.again());
    }
    journal.wake();
    return again;
  }
}
