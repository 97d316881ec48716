package dev.gamut.storage.journal;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.DurationHistogram;
import dev.gamut.io.Clock;
import dev.gamut.io.Disk;
import dev.gamut.io.Worker;
import dev.gamut.storage.journal.recovery.JournalRecovery.JournalParts;
import dev.gamut.storage.journal.segment.GroupLog;
import dev.gamut.storage.journal.segment.JournalBatchBuffer;
import dev.gamut.storage.journal.segment.JournalBatchWriter;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.storage.journal.segment.JournalFormat;
import dev.gamut.storage.journal.segment.JournalIndex;
import dev.gamut.storage.journal.segment.JournalReadException;
import dev.gamut.storage.journal.segment.JournalTail;
import dev.gamut.storage.journal.segment.RecordReader;
import dev.gamut.storage.journal.segment.Segment;
import dev.gamut.storage.journal.segment.SegmentFiles;
import dev.gamut.storage.journal.segment.SegmentPool;
import dev.gamut.storage.journal.segment.SegmentSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes and syncs the journal on its writer thread. Each round writes the batches that the loops
/// have submitted, recycles segments, and syncs once for all of that. Batches that arrive during a
/// round wait for the next one.
///
/// All state is confined to the writer thread, after the thread that opens the journal has set it
/// up.
final class GroupCommit {
  /// [JournalAppender#canSpare] leaves the segment size divided by this unused, as a last reserve
  /// on a full disk.
  private static final int UNUSED_SEGMENT_DIVISOR = 8;

  private final Journal journal;
  private final JournalConfig config;
  private final JournalIndex index;
  private final SegmentSet segments;
  private final SegmentPool pool;
  private final SegmentFiles files;
  private final JournalTail tail;
  private final JournalBatchWriter writer;
  private final RecordReader recordReader;
  private final SegmentRecycler recycler;
  private final Worker reader;
  private final Clock clock;
  private final JournalBatchBuffer mark;

  private final List<LoopAppender> appenders = new ArrayList<>();
  private final PendingJournalBatches pending;
  private final List<JournalCommand.Fetch> deferredReads = new ArrayList<>();
  private final List<JournalCommand.Append> written = new ArrayList<>();
  private List<JournalEvent> notices = new ArrayList<>();
  private JournalDiskSpace room = JournalDiskSpace.OPEN;
  private String fault = "";
  private String writeFault = "";
  private String creationFault = "";
  private boolean stalled;
  private boolean tick;
  private boolean markBlocked;
  private int recyclerReadErrors;
  private long recyclerRetryNanos;
  private @Nullable Exception failure;

  /// Metrics since the journal was opened.
  private final DurationHistogram syncTimes = new DurationHistogram();

  private long batches;
  private long records;
  private long writtenBytes;
  private int batchBytesLast;

  /// The result of a round of writing and syncing.
  ///
  /// @param acknowledged how far each appender's batches are durable
  /// @param idleMarkWanted whether an empty batch (a mark) must still be written to record that the
  ///   last batch is durable
  /// @param probeWanted whether an operation has failed that may succeed later
  /// @param tight whether the journal is full, or large enough to compact old segments
  /// @param more whether recycling should continue immediately
  record GroupCommitResult(
      List<Acknowledged> acknowledged,
      List<JournalEvent> notices,
      boolean idleMarkWanted,
      boolean probeWanted,
      boolean tight,
      boolean more) {
    /// Every batch of the appender up to this number is durable.
    record Acknowledged(LoopAppender appender, long upTo) {}
  }

  GroupCommit(Journal journal, JournalParts opened, Journal.Dependencies dependencies) {
    this.journal = journal;
    this.clock = dependencies.clock();
    this.config = opened.config();
    this.index = opened.index();
    this.segments = opened.segments();
    this.pool = opened.supply();
    this.files = opened.files();
    this.tail = opened.tail();
    this.writer = opened.writer();
    this.reader = dependencies.reader();
    recordReader = new RecordReader(journal.id(), RecordReader.WINDOW_MAX.getInt());
    mark = new JournalBatchBuffer(config.blockBytes(), 64);
    pending = new PendingJournalBatches(config);
    recycler = new SegmentRecycler(opened, recordReader, notice -> notices.add(notice));
  }

  /// Runs the first half of a round: everything but the sync.
  void write() {
    drainCommands();
    if (failure != null) {
      return;
    }
    try {
      if (!stalled) {
        writePending();
        recycleSegments();
        writeMark();
        retryDeferredReads();
      }
    } catch (IOException e) {
      // Nothing is lost: unwritten batches wait for the next tick.
      stalled = true;
      writeFault = describe(e);
    }
    tick = false;
  }

  /// Runs one step of segment recycling. After a read error, recycling pauses while appends
  /// continue.
  private void recycleSegments() throws IOException {
    if (recyclerReadErrors > 0 && clock.monotonicNanos() - recyclerRetryNanos < 0) {
      return;
    }
    try {
      recycler.step();
      recyclerReadErrors = 0;
    } catch (JournalReadException e) {
      recyclerRetryNanos = clock.monotonicNanos() + config.probeNanos();
      if (++recyclerReadErrors > JournalReadException.RETRIES_MAX) {
        fail(e);
      }
    }
  }

  /// Runs the second half of a round: syncs what was written, and returns the acknowledgements.
  GroupCommitResult sync() {
    if (failure == null) {
      try {
        syncDirty();
        tail.synced();
        recycler.synced();
      } catch (IOException e) {
        fail(e);
      }
    }
    maintainPool();
    reportDiskSpace();
    List<JournalEvent> events = notices;
    notices = new ArrayList<>();
    boolean probe =
        failure == null
            && (room != JournalDiskSpace.OPEN || pool.awaitsRetry() || recyclerReadErrors > 0);
    boolean markWanted = failure == null && tail.needsMark();
    boolean more = failure == null && !stalled && wantsMore();
    boolean tight = room != JournalDiskSpace.OPEN || segments.bytes() > pool.copyForwardBytes();
    return new GroupCommitResult(acknowledged(), events, markWanted, probe, tight, more);
  }

  /// Fails the journal permanently: nothing more is written or acknowledged.
  void fail(Exception cause) {
    if (failure == null) {
      failure = cause;
      written.clear();
      notices.add(new JournalEvent.Failed(cause));
    }
  }

  List<LoopAppender> appenders() {
    return appenders;
  }

  /// Returns how many bytes each event loop can certainly still append when the journal is down to
  /// its reserved space; [Long#MAX_VALUE] if it is not.
  long spareBytesPerLoop() {
    if (!pool.hasFailed() || pool.count() > pool.reserved()) {
      return Long.MAX_VALUE;
    }
    // Appends never get the last free segment.
    long left =
        pool.count() > 1
            ? (pool.count() - 1L) * config.segmentBytes()
            : segments.active().size - segments.active().end;
    return (left - config.segmentBytes() / UNUSED_SEGMENT_DIVISOR) / appenders.size();
  }

  JournalMetrics stats() {
    return new JournalMetrics(
        recycler.usedBytes() + pool.bytes(),
        segments.bytes(),
        segments.count(),
        pool.count(),
        recycler.recycled(),
        syncTimes.copy(),
        batches,
        records,
        writtenBytes,
        recycler.copiedBytes(),
        batchBytesLast,
        tail.durable());
  }

  /// Records the corruption found during recovery at the end of the log, before the corrupt
  /// segments can be recycled. Called once, after the journal is opened.
  void recordCorruption(List<GroupLog> logs) throws IOException {
    if (logs.isEmpty()) {
      return;
    }
    logs.forEach(recycler::state);
    write();
    sync();
    if (failure != null) {
      throw new IOException("the journal cannot be written", failure);
    }
  }

  /// Writes all submitted batches and a mark, and closes the files.
  void close() throws IOException {
    tick = true;
    write();
    sync();
    tick = true;
    write();
    sync();
    for (Segment segment : segments.list()) {
      if (!segment.isLost()) {
        segment.file().close();
      }
    }
    pool.close();
    if (failure != null) {
      throw new IOException("the journal could not be closed cleanly", failure);
    }
  }

  /// Reads entries on this thread.
  List<Bytes> readNow(EntryFetch.Range range) {
    GroupLog log = index.groups().get(range.group());
    try {
      return log == null ? List.of() : EntryFetch.of(journal, range, log, segments).run();
    } catch (JournalReadException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean deleteSpareNow() throws IOException {
    Segment spare = pool.takeForAppends();
    if (spare != null) {
      files.delete(spare);
      pool.deleted(spare, true);
    }
    return spare != null;
  }

  private void drainCommands() {
    for (JournalCommand command = journal.poll(); command != null; command = journal.poll()) {
      handle(command);
    }
  }

  private void handle(JournalCommand command) {
    switch (command) {
      case JournalCommand.Append append -> pending.add(append);
      case JournalCommand.Joined(var appender) -> join(appender);
      case JournalCommand.KeepFrom(var id, var by, var from) ->
          index.groupOf(id).keepFrom(by, from);
      case JournalCommand.KeepSpare(boolean kept) -> pool.keepSpare(kept);
      case JournalCommand.Fetch fetch -> fetch(fetch);
      case JournalCommand.Suspected(long group, long entry, long place) ->
          suspect(group, entry, place);
      case JournalCommand.ReadFailed(var cause) -> fail(cause);
      case JournalCommand.Tick() -> tick();
      case JournalCommand.Created(var segment, var cause) -> {
        pool.created(segment);
        creationFault = cause == null ? "" : describe(cause);
      }
      case JournalCommand.Deleted(Segment segment, boolean done) -> pool.deleted(segment, done);
    }
  }

  private void tick() {
    tick = true;
    stalled = false;
    pool.retry();
  }

  private void join(LoopAppender appender) {
    appenders.add(appender);
    recycler.reportPinsAgain();
    if (room != JournalDiskSpace.OPEN) {
      notices.add(new JournalEvent.RoomChanged(room, fault));
    }
    if (failure != null) {
      notices.add(new JournalEvent.Failed(failure));
    }
  }

  private void writePending() throws IOException {
    while (!pending.isEmpty()) {
      JournalBatchBuffer batch = pending.nextBatch();
      if (!writer.write(batch, false)) {
        return;
      }
      pending.moveTo(written);
      batches++;
      records += batch.count();
      batchBytesLast = batch.length();
      writtenBytes += batch.length();
    }
  }

  private boolean wantsMore() {
    return recycler.wantsMore() || (recycler.mustStateOldest() && !markBlocked);
  }

  /// Writes a mark: an empty batch whose header records what is durable and which segments are
  /// live. A mark that covers the tail is repeated in the next sector, so that damage to the last
  /// batch cannot also destroy all evidence of it.
  private void writeMark() throws IOException {
    boolean covers = tick && tail.needsMark();
    if (covers || recycler.mustStateOldest()) {
      mark.clear();
      mark.pad(covers ? tail.bytesToNextSector() : 0);
      markBlocked = !writer.write(mark, true);
    }
    if (covers && !markBlocked) {
      mark.clear();
      writer.write(mark, true);
    }
  }

  private void syncDirty() throws IOException {
    for (Segment segment : tail.dirty()) {
      segment.dirty = false;
      if (!Defect.SKIP_SYNC.isPlanted()) {
        long startNanos = clock.monotonicNanos();
        segment.file().sync();
        syncTimes.add(clock.monotonicNanos() - startNanos);
      }
    }
    tail.dirty().clear();
  }

  private List<GroupCommitResult.Acknowledged> acknowledged() {
    if (written.isEmpty()) {
      return List.of();
    }
    List<GroupCommitResult.Acknowledged> result = new ArrayList<>(1);
    for (LoopAppender appender : appenders) {
      long upTo = 0;
      for (JournalCommand.Append append : written) {
        upTo = append.appender() == appender ? append.number() : upTo;
      }
      if (upTo > 0) {
        result.add(new GroupCommitResult.Acknowledged(appender, upTo));
      }
    }
    written.clear();
    return result;
  }

  private void reportDiskSpace() {
    JournalDiskSpace now = room();
    String cause = now == JournalDiskSpace.OPEN ? "" : stalled ? writeFault : creationFault;
    if (now != room || !cause.equals(fault)) {
      room = now;
      fault = cause;
      notices.add(new JournalEvent.RoomChanged(now, cause));
    }
  }

  /// Describes an I/O failure for [JournalAppender#fault], or returns an empty string for a full
  /// disk. Includes the exception's class, because some exceptions have only a path as their
  /// message.
  private static String describe(Exception failure) {
    if (failure instanceof Disk.DiskFullException) {
      return "";
    }
    return failure.getCause() instanceof IOException cause
        ? describe(cause)
        : failure.getClass().getSimpleName() + ": " + failure.getMessage();
  }

  private JournalDiskSpace room() {
    if (stalled || !pending.isEmpty()) {
      return JournalDiskSpace.NONE;
    }
    return pool.isSecured(recycler.usedBytes()) ? JournalDiskSpace.OPEN : JournalDiskSpace.RESERVE;
  }

  /// Starts a read. Written entries are readable even while later batches are pending, because on a
  /// full disk those may have to wait until these entries have been read and released.
  private void fetch(JournalCommand.Fetch command) {
    EntryFetch.Range range = command.range();
    long waitsFrom = pending.changesFrom(range.group(), range.fromIndex());
    if (waitsFrom <= range.fromIndex()) {
      deferredReads.add(command);
      return;
    }
    GroupLog log = index.groups().get(range.group());
    EntryFetch fetch =
        log == null ? null : EntryFetch.of(journal, range.before(waitsFrom), log, segments);
    if (fetch == null || fetch.isEmpty()) {
      command.replyTo().post(() -> command.answer().accept(List.of()));
    } else {
      fetch.submit(reader, command);
    }
  }

  private void retryDeferredReads() {
    List<JournalCommand.Fetch> again = List.copyOf(deferredReads);
    deferredReads.clear();
    again.forEach(this::fetch);
  }

  /// Verifies an entry that a reader could not read. It may only have been relocated since.
  private void suspect(long group, long entry, long place) {
    GroupLog log = index.groups().get(group);
    if (log == null || log.place(entry) != place) {
      return;
    }
    Segment segment = segments.get(JournalFormat.segmentOf(place));
    try {
      if (recordReader.find(segment, group, entry, place, log.length(entry)) < 0) {
        recycler.lose(log, entry);
      }
    } catch (JournalReadException _) {
      // The suspicion is unproven. The next read of the entry raises it again.
    }
  }

  private void maintainPool() {
    boolean running = failure == null && !appenders.isEmpty();
    SegmentPool.Task task =
        running ? pool.next(recycler.usedBytes(), pending.releasesRecords()) : null;
    switch (task) {
      case null -> {}
      case SegmentPool.Task.Create(int slot) ->
          reader.submit(
              () -> files.create(slot, config.segmentBytes()),
              journal.home(),
              result -> submit(new JournalCommand.Created(result.value(), result.failure())));
      case SegmentPool.Task.Delete(Segment segment) ->
          reader.submit(
              () -> {
                files.delete(segment);
                return segment;
              },
              journal.home(),
              result -> submit(new JournalCommand.Deleted(segment, result.failure() == null)));
    }
  }

  private void submit(JournalCommand command) {
    journal.offer(command);
    journal.wake();
  }
}
