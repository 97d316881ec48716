package dev.gamut.storage.journal.recovery;

import dev.gamut.base.Bytes;
import dev.gamut.io.Disk;
import dev.gamut.storage.journal.recovery.SegmentImage.ImageBuffer;
import dev.gamut.storage.journal.recovery.SegmentSearch.Found;
import dev.gamut.storage.journal.segment.GroupLog;
import dev.gamut.storage.journal.segment.JournalBatchWriter;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.storage.journal.segment.JournalFormat;
import dev.gamut.storage.journal.segment.JournalFormat.SegmentHeader;
import dev.gamut.storage.journal.segment.JournalIndex;
import dev.gamut.storage.journal.segment.JournalReadException;
import dev.gamut.storage.journal.segment.JournalTail;
import dev.gamut.storage.journal.segment.Segment;
import dev.gamut.storage.journal.segment.SegmentFiles;
import dev.gamut.storage.journal.segment.SegmentPool;
import dev.gamut.storage.journal.segment.SegmentSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// Opens a journal: finds its segments, reads them, and leaves the disk as if everything that does
/// not count had never been written.
public final class JournalRecovery {
  private final Disk disk;
  private final JournalConfig config;
  private final EntryEpoch epochs;
  private final long newJournal;
  private final ImageBuffer images = new ImageBuffer();
  private final SegmentSearch search;
  private final UnreadableSectors unreadable;

  /// The result of opening a journal.
  public record Result(JournalParts opened, List<GroupLog> newlyDamaged, RecoveryReport report) {}

  /// The parts of a journal, as opening it leaves them.
  ///
  /// @param leaving segments that are no longer part of the log, while nothing durable says so
  public record JournalParts(
      long journal,
      JournalConfig config,
      JournalIndex index,
      SegmentSet segments,
      SegmentPool supply,
      SegmentFiles files,
      JournalTail tail,
      JournalBatchWriter writer,
      List<Segment> leaving) {}

  /// The findings at the opening of the journal.
  ///
  /// @param tornBytes dropped behind the last whole batch: never acknowledged
  /// @param damage what was durable and is bad or missing, a line each, for people; empty if all of
  ///   it is [RepairedDamage]
  /// @param unexplained a bad place may have held records of groups that nothing else mentions
  public record RecoveryReport(
      int segments,
      long batches,
      long records,
      long tornBytes,
      List<String> damage,
      boolean unexplained) {
    public RecoveryReport {
      damage = List.copyOf(damage);
    }
  }

  /// Of which epoch an entry is, in the words of those who write entries: a number that is mostly
  /// the same from one entry of a group to the next. A journal reads every entry when it opens, and
  /// tells where the epochs change, so that nobody has to read entries for that again.
  @FunctionalInterface
  public interface EntryEpoch {
    /// @param entry part of a larger array, and only for this call
    long of(Bytes entry);
  }

  public JournalRecovery(Disk disk, JournalConfig config, EntryEpoch epochs, long newJournal) {
    this.disk = disk;
    this.config = config;
    this.epochs = epochs;
    this.newJournal = newJournal;
    this.search = new SegmentSearch(disk, images);
    this.unreadable = new UnreadableSectors(disk);
  }

  /// Returns whether any segment is in use. If none is, opening the journal starts an empty one.
  /// Changes the content of no file.
  public static boolean hasUsedSegment(Disk disk) throws IOException {
    SegmentSearch search = new SegmentSearch(disk, new ImageBuffer());
    try {
      search.find();
      if (search.found().stream().anyMatch(file -> file.segment().number > 0)) {
        return true;
      }
      // A segment whose header is corrupt is recognized by its batches.
      int _ = search.nameSegments(search.journalOf(0));
      return !search.used().isEmpty();
    } finally {
      for (Found file : search.found()) {
        file.segment().file().close();
      }
    }
  }

  public Result run() throws IOException {
    try {
      return recover();
    } catch (JournalReadException failure) {
      try {
        unreadable.record();
      } catch (IOException e) {
        throw failure.unrecorded(e);
      }
      throw failure;
    }
  }

  private Result recover() throws IOException {
    search.find();
    long journal = search.journalOf(newJournal);
    SegmentFiles files = new SegmentFiles(disk, journal);
    SegmentSet segments = new SegmentSet();
    JournalIndex index = new JournalIndex(segments, journal);
    SegmentPool supply = new SegmentPool(config);
    JournalTail tail = new JournalTail(segments, index, journal, config.blockBytes());
    JournalBatchWriter writer = new JournalBatchWriter(config, index, supply, tail);
    List<Segment> leaving = new ArrayList<>();
    JournalParts opened =
        new JournalParts(journal, config, index, segments, supply, files, tail, writer, leaving);
    int oldest = search.nameSegments(journal);
    tail.setTurn(search.latestTurn());
    JournalReplay replay = new JournalReplay(index, epochs);
    JournalScan scan = scan(opened, oldest, replay);
    freeTheRest(opened, oldest);
    makeReady(opened);
    List<GroupLog> newlyDamaged = replay.judge();
    RepairedDamage repaired = new RepairedDamage(disk, journal);
    if (replay.damage().isEmpty()) {
      repaired.delete();
    }
    boolean isRepaired =
        newlyDamaged.isEmpty() && !replay.isEndDoubtful() && repaired.includes(replay.damage());
    RecoveryReport report =
        new RecoveryReport(
            segments.count(),
            scan.batches(),
            replay.records(),
            scan.tornBytes(),
            isRepaired ? List.of() : replay.damage(),
            !isRepaired && replay.isUnexplained());
    return new Result(opened, newlyDamaged, report);
  }

  private JournalScan scan(JournalParts opened, int oldest, JournalReplay replay)
      throws IOException {
    SegmentSet segments = opened.segments();
    NavigableMap<Integer, Found> used = search.used();
    int count = used.isEmpty() ? 0 : used.lastKey() - oldest + 1;
    int[] previousEnds = new int[count];
    for (int i = 0; i < count; i++) {
      Found file = used.get(oldest + i);
      segments.add(file == null ? Segment.lost(oldest + i, config.segmentBytes()) : file.segment());
      SegmentHeader header = file == null ? null : file.header();
      previousEnds[i] = header == null ? -1 : header.previousEnd();
    }
    JournalScan scan =
        new JournalScan(segments.list(), previousEnds, opened.journal(), replay, images);
    if (count > 0) {
      int counting = scan.run();
      if (counting > 0 && mayHaveLostEnd(segments.list().get(counting - 1), scan)) {
        replay.doubtfulEnd();
      }
      while (segments.count() > counting || (segments.count() > 0 && isUnused(segments.active()))) {
        segments.removeActive();
      }
      // Numbers that headers speak of are never given again.
      while (segments.count() > 0
          && segments.active().number < JournalFormat.segmentOf(scan.mark())) {
        segments.add(Segment.lost(segments.active().number + 1, config.segmentBytes()));
      }
      opened.tail().setOldest(oldest);
      opened.tail().setStatedOldest(statedOldest(segments, scan));
      settle(opened, scan);
      if (!replay.rollIsWhole()) {
        opened.writer().setRollCallDue();
      }
    }
    return scan;
  }

  private boolean mayHaveLostEnd(Segment last, JournalScan scan) throws IOException {
    boolean wasInDoubt = unreadable.wereZeroed();
    List<Segment> files = search.found().stream().map(Found::segment).toList();
    long reach = last.end + scan.tornBytes() + JournalFormat.BATCH_HEADER_SIZE;
    return unreadable.compareWithEnd(files, last, reach) || wasInDoubt;
  }

  /// The oldest segment as what counts of the log states it. What does not count may have stated a
  /// later one, rightly; but the next to read the log will not hear of it.
  private int statedOldest(SegmentSet segments, JournalScan scan) {
    int stated = scan.statedOldest();
    for (Segment segment : segments.list()) {
      Found file = search.used().get(segment.number);
      SegmentHeader header = file == null ? null : file.header();
      stated = Math.max(stated, header == null ? 0 : header.oldest());
    }
    return stated;
  }

  private static boolean isUnused(Segment segment) {
    return !segment.isLost() && segment.end == JournalFormat.SEGMENT_HEADER_SIZE;
  }

  /// Makes the end of the log durable as it was read, and what is behind it zeros. What a process
  /// before this one wrote and could not sync may be in the kernel's cache only, and not even be
  /// written by another sync: so it is written again.
  private void settle(JournalParts opened, JournalScan scan) throws IOException {
    SegmentSet segments = opened.segments();
    for (Segment segment : segments.list()) {
      boolean isActive = segment == segments.active();
      boolean isCovered = segment.number < JournalFormat.segmentOf(scan.mark());
      if (segment.isLost() || (isCovered && !isActive)) {
        continue;
      }
      SegmentImage image = images.load(segment, opened.journal());
      int block = config.blockBytes();
      int from =
          segment.number == JournalFormat.segmentOf(scan.mark())
              ? JournalFormat.offsetOf(scan.mark())
              : 0;
      from &= -block;
      int to = segment.end;
      if (isActive) {
        opened.tail().resume(image.bytes());
        to = image.isZero(segment.end) ? to : segment.size;
        Arrays.fill(image.bytes(), segment.end, segment.size, (byte) 0);
      }
      if (to > from) {
        segment.file().write(from, image.bytes(), from, to - from);
      }
      segment.file().sync();
    }
  }

  private void freeTheRest(JournalParts opened, int oldest) throws IOException {
    for (Found file : search.found()) {
      Segment segment = file.segment();
      if (opened.segments().list().contains(segment)) {
        opened.supply().know(segment.slot);
        continue;
      }
      boolean dropped = segment.number > 0 && isBeyond(opened, segment.number);
      if (file.header() == null || segment.size != config.segmentBytes() || dropped) {
        renew(opened, segment);
      } else {
        opened.supply().know(segment.slot);
        addIfFree(opened, segment, oldest);
      }
    }
    opened.leaving().sort(Comparator.comparingInt(segment -> segment.number));
  }

  private static void addIfFree(JournalParts opened, Segment segment, int oldest)
      throws IOException {
    if (segment.number == 0) {
      opened.files().free(segment);
      opened.supply().add(segment);
    } else if (segment.number < oldest && segment.number >= opened.tail().statedOldest()) {
      opened.leaving().add(segment);
    } else {
      opened.supply().add(segment);
    }
  }

  private static boolean isBeyond(JournalParts opened, int number) {
    return opened.segments().count() == 0 || number > opened.segments().active().number;
  }

  /// A file that cannot be used as it is.
  private void renew(JournalParts opened, Segment segment) throws IOException {
    if (segment.size == config.segmentBytes()) {
      opened.files().wipe(segment);
      opened.supply().know(segment.slot);
      opened.supply().add(segment);
    } else {
      opened.files().delete(segment);
    }
  }

  private void makeReady(JournalParts opened) throws IOException {
    SegmentPool supply = opened.supply();
    long usedBytes = opened.segments().bytes();
    for (Segment segment : opened.leaving()) {
      usedBytes += segment.size;
    }
    for (var task = supply.next(usedBytes, false);
        task != null;
        task = supply.next(usedBytes, false)) {
      switch (task) {
        case SegmentPool.Task.Create(int slot) -> supply.created(create(opened, slot));
        case SegmentPool.Task.Delete(Segment segment) -> {
          opened.files().delete(segment);
          supply.deleted(segment, true);
        }
      }
    }
    SegmentSet segments = opened.segments();
    boolean nowhere = segments.count() == 0 || segments.active().isLost();
    if (nowhere && !opened.writer().begin(true)) {
      throw new Disk.DiskFullException("not enough disk space for the journal's first segment");
    }
  }

  private @Nullable Segment create(JournalParts opened, int slot) throws IOException {
    try {
      return opened.files().create(slot, config.segmentBytes());
    } catch (Disk.DiskFullException e) {
      return null;
    }
  }
}
