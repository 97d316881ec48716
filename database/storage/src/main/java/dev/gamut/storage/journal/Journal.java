package dev.gamut.storage.journal;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.io.Clock;
import dev.gamut.io.Disk;
import dev.gamut.io.Loop;
import dev.gamut.io.Worker;
import dev.gamut.storage.journal.GroupCommit.GroupCommitResult;
import dev.gamut.storage.journal.recovery.JournalRecovery;
import dev.gamut.storage.journal.recovery.JournalRecovery.EntryEpoch;
import dev.gamut.storage.journal.recovery.JournalRecovery.JournalParts;
import dev.gamut.storage.journal.recovery.JournalRecovery.RecoveryReport;
import dev.gamut.storage.journal.recovery.RepairedDamage;
import dev.gamut.storage.journal.segment.GroupLog;
import dev.gamut.storage.journal.segment.GroupLog.LogConsumer;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.storage.journal.segment.JournalReadException;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The journal (write-ahead log) of a node: the records of all groups, in one sequence of recycled
/// segments.
///
///     open          read and verify the segments, and report damage for each group ([#open])
///     append        each loop encodes its records into batches and submits them
///                   ([JournalAppender])
///     commit        the writer thread assigns offsets, writes all waiting batches, and syncs once
///                   ([GroupCommit])
///     acknowledge   each loop learns up to which batch its records are durable
///     recycle       a segment is reused once its entries are no longer needed ([#keepFrom])
///
/// The writer thread owns the segments and the index of groups and entries, so nothing is locked
/// and a loop never waits. A batch is acknowledged only after it has been synced.
///
/// `Format` describes the layout, `JournalScan` how a torn write is distinguished from corruption,
/// and [SegmentRecycler] the lifetime of a segment.
public final class Journal implements AutoCloseable {
  private static final Limit ROUNDS_A_JOB_MAX = new Limit("journal.rounds-per-job", 64, 0, 2);

  /// How long one job of the writer thread may keep starting rounds of writing and syncing. Without
  /// this limit, the worker would report many ordinary syncs as one slow disk operation.
  private static final long JOB_NANOS_MAX = 100_000_000;

  private static final int FETCH_ATTEMPTS = 3;

  /// The services that the journal needs.
  ///
  /// @param writer writes and syncs; it should not be shared
  /// @param reader reads entries back and prepares segments; may be shared, and may be the writer
  /// @param entropy generates the id by which a new journal recognizes its own data
  public record Dependencies(
      Disk disk, Worker writer, Worker reader, Clock clock, RandomSource entropy) {}

  private final Dependencies dependencies;
  private final JournalConfig config;
  private final long id;
  private final ConcurrentLinkedQueue<JournalCommand> commands = new ConcurrentLinkedQueue<>();

  /// Whether a job is scheduled to process the commands. The thread that sets it submits the job,
  /// and the job clears it before it checks the queue for the last time. Every command is therefore
  /// either seen by a running job or followed by a new one.
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  private final GroupCommit groupCommit;
  // Published by the writer thread, and read by any thread.
  private volatile JournalMetrics stats;
  private volatile long spareBytesPerLoop = Long.MAX_VALUE;
  // Whether space may be short, so that a raised low-water mark should be processed immediately.
  private volatile boolean isTight;
  // The loop of the first appender, on which timers run. Read by any thread that wakes the journal.
  private final AtomicReference<@Nullable Loop> home = new AtomicReference<>();

  // Accessed only on the home loop.
  private boolean markArmed;
  private boolean probeArmed;
  private long outcomes;

  private Journal(Dependencies dependencies, JournalConfig config, JournalParts opened) {
    this.dependencies = dependencies;
    this.config = config;
    this.id = opened.journal();
    this.groupCommit = new GroupCommit(this, opened, dependencies);
    this.stats = groupCommit.stats();
  }

  /// Reads and verifies all segments. Blocks. The disk may contain other files; the names of the
  /// journal's start with `journal-`. Corruption is reported per group and does not fail this
  /// method. It fails on an I/O error, or if the files cannot be those of a journal.
  public static RecoveredJournal open(
      Dependencies dependencies, JournalConfig config, EntryEpoch epochs) throws IOException {
    long newJournal = dependencies.entropy.nextLong();
    JournalRecovery.Result result =
        new JournalRecovery(dependencies.disk, config, epochs, newJournal).run();
    Journal journal = new Journal(dependencies, config, result.opened());
    journal.groupCommit.recordCorruption(result.newlyDamaged());
    SortedMap<PartitionId, RecoveredGroup> groups = new TreeMap<>();
    boolean suspect = !result.report().damage().isEmpty();
    result.opened().index().groups().forEach(log -> groups.put(idOf(log), recovered(log, suspect)));
    return new RecoveredJournal(journal, groups, result.report());
  }

  private static PartitionId idOf(GroupLog log) {
    return new PartitionId(log.group);
  }

  private static RecoveredGroup recovered(GroupLog log, boolean suspect) {
    return new RecoveredGroup(
        idOf(log), log.state, log.first(), log.last(), log.damaged, suspect, log.takeEpochs());
  }

  /// Stops later recoveries from reporting the damage in `report`. Groups that are marked as
  /// damaged remain so.
  ///
  /// @param done receives false after an I/O error
  public void markRepaired(RecoveryReport report, Loop replyTo, Consumer<Boolean> done) {
    dependencies.reader.submit(
        () -> {
          new RepairedDamage(dependencies.disk, id).record(report.damage());
          return true;
        },
        replyTo,
        result -> done.accept(result.failure() == null));
  }

  /// Creates a loop's appender. Must be called once, on that loop.
  public JournalAppender appender(Loop loop, JournalListener listener) {
    LoopAppender appender = new LoopAppender(this, loop, listener, config);
    home.compareAndSet(null, loop);
    offer(new JournalCommand.Joined(appender));
    wake();
    return appender;
  }

  /// Reads as many entries from `fromIndex` on as fit in `bytesMax`, but at least one. May be
  /// called on any loop. The result is empty if the first entry does not exist or is corrupt; the
  /// listeners are notified of corruption. An I/O error delays the result, and fails the journal if
  /// it persists. The read sees what the same loop has committed before. It waits for its first
  /// entry to be written, and ends before any other entry that is not written yet.
  public void read(
      PartitionId group,
      long fromIndex,
      long toExclusive,
      int bytesMax,
      Loop replyTo,
      Consumer<List<Bytes>> answer) {
    offer(
        new JournalCommand.Fetch(
            new EntryFetch.Range(group.value(), fromIndex, toExclusive, bytesMax),
            replyTo,
            answer,
            FETCH_ATTEMPTS,
            0));
    wake();
  }

  /// Retries a read after a pause, or fails the journal. Runs on the loop that awaits the result.
  void retry(JournalCommand.Fetch command, JournalReadException failure) {
    JournalCommand next =
        command.ioErrors() < JournalReadException.RETRIES_MAX
            ? command.afterIoError()
            : new JournalCommand.ReadFailed(failure);
    Runnable submit =
        () -> {
          offer(next);
          wake();
        };
    var _ =
        command
            .replyTo()
            .schedule(dependencies.clock.monotonicNanos() + config.probeNanos(), submit);
  }

  /// Reads entries synchronously, during node startup. Allowed only before an appender is created.
  public List<Bytes> readNow(PartitionId group, long fromIndex, long toExclusive, int bytesMax) {
    return groupCommit.readNow(
        new EntryFetch.Range(group.value(), fromIndex, toExclusive, bytesMax));
  }

  /// Sets a consumer's low-water mark: it needs a group's entries only from `index` on, or none for
  /// `Long.MAX_VALUE`. Thread-safe. Marks only rise, and entries below the lowest one may be
  /// discarded at any time. A consumer that has set no mark since the journal was opened needs all
  /// entries.
  public void keepFrom(PartitionId group, LogConsumer holder, long index) {
    offer(new JournalCommand.KeepFrom(group.value(), holder, index));
    if (isTight) {
      wake();
    }
  }

  /// Sets whether freed segments are retained for later writes, which is the default. On a full
  /// disk, other files need their space.
  public void keepSpare(boolean kept) {
    offer(new JournalCommand.KeepSpare(kept));
    wake();
  }

  /// Deletes a free segment to make room for other files, unless it is the last one. Blocks; only
  /// before the first appender is made.
  ///
  /// @return whether a segment was deleted
  public boolean deleteSpareNow() throws IOException {
    return groupCommit.deleteSpareNow();
  }

  /// Returns the metrics as of the last write. Thread-safe.
  public JournalMetrics stats() {
    return stats;
  }

  /// Closes the journal, after writing all submitted batches and a mark that covers them. The loops
  /// and workers must have stopped.
  @Override
  public void close() throws IOException {
    groupCommit.close();
  }

  long id() {
    return id;
  }

  long spareBytesPerLoop() {
    return spareBytesPerLoop;
  }

  void offer(JournalCommand command) {
    commands.add(command);
  }

  @Nullable JournalCommand poll() {
    return commands.poll();
  }

  /// The loop on which the journal's own callbacks run.
  Loop home() {
    Loop loop = home.get();
    if (loop == null) {
      throw new IllegalStateException("the journal has no appender yet");
    }
    return loop;
  }

  /// Ensures that queued commands are processed soon. Thread-safe.
  void wake() {
    if (home.get() != null && !isScheduled.get() && isScheduled.compareAndSet(false, true)) {
      submit();
    }
  }

  private void submit() {
    if (config.splitWriteAndSync()) {
      dependencies.writer.submit(this::write, home(), result -> {});
      dependencies.writer.submit(this::sync, home(), this::finish);
    } else {
      dependencies.writer.submit(this::runRounds, home(), this::finish);
    }
  }

  private boolean write() {
    groupCommit.write();
    return true;
  }

  private JobEnd sync() {
    GroupCommitResult outcome = completeRound();
    return new JobEnd(outcome, outcome.more() || tryContinue());
  }

  /// Runs rounds of group commit until no work is left or the job's limits are reached. Each round
  /// is acknowledged immediately, except the last, which is acknowledged when the job completes.
  private JobEnd runRounds() {
    long startNanos = dependencies.clock.monotonicNanos();
    for (int left = ROUNDS_A_JOB_MAX.getInt(); ; left--) {
      groupCommit.write();
      GroupCommitResult outcome = completeRound();
      boolean more = outcome.more() || !commands.isEmpty() || tryContinue();
      if (left == 0 || !more || dependencies.clock.monotonicNanos() - startNanos >= JOB_NANOS_MAX) {
        return new JobEnd(outcome, more);
      }
      acknowledge(outcome);
    }
  }

  /// Prepares to end the job. Returns true if more commands have arrived, and this job is still
  /// responsible for them.
  private boolean tryContinue() {
    isScheduled.set(false);
    return !commands.isEmpty() && isScheduled.compareAndSet(false, true);
  }

  private GroupCommitResult completeRound() {
    GroupCommitResult outcome = groupCommit.sync();
    stats = groupCommit.stats();
    spareBytesPerLoop = groupCommit.spareBytesPerLoop();
    isTight = outcome.tight();
    // Always sent from this thread, so that each loop receives them in order.
    for (JournalEvent notice : outcome.notices()) {
      broadcast(notice);
    }
    return outcome;
  }

  private void broadcast(JournalEvent notice) {
    for (LoopAppender appender : groupCommit.appenders()) {
      appender.loop().post(() -> appender.deliver(notice));
    }
  }

  /// Handles the completion of a job, on the home loop.
  private void finish(Worker.Result<JobEnd> result) {
    if (result.failure() != null) {
      broadcast(new JournalEvent.Failed(result.failure()));
      return;
    }
    GroupCommitResult outcome = result.get().outcome;
    acknowledge(outcome);
    outcomes++;
    if (result.get().again) {
      submit();
    }
    if (outcome.idleMarkWanted()) {
      armMark();
    }
    if (outcome.probeWanted()) {
      armProbe();
    }
  }

  private static void acknowledge(GroupCommitResult outcome) {
    for (GroupCommitResult.Acknowledged done : outcome.acknowledged()) {
      LoopAppender appender = done.appender();
      if (appender.loop().isCurrent()) {
        appender.acknowledge(done.upTo());
      } else {
        appender.loop().post(() -> appender.acknowledge(done.upTo()));
      }
    }
  }

  /// Schedules an empty batch (a *mark*) for when the journal has been idle for a while. It records
  /// that the last batch is durable, so that recovery can tell its corruption from a torn write.
  private void armMark() {
    if (markArmed) {
      return;
    }
    markArmed = true;
    long armedAt = outcomes;
    after(
        config.idleMarkNanos(),
        () -> {
          markArmed = false;
          if (outcomes == armedAt) {
            tick();
          } else {
            armMark();
          }
        });
  }

  private void armProbe() {
    if (!probeArmed) {
      probeArmed = true;
      after(
          config.probeNanos(),
          () -> {
            probeArmed = false;
            tick();
          });
    }
  }

  private void tick() {
    offer(new JournalCommand.Tick());
    wake();
  }

  private void after(long nanos, Runnable task) {
    var _ = home().schedule(dependencies.clock.monotonicNanos() + nanos, task);
  }

  /// The result of a job of the writer thread.
  ///
  /// @param again whether the job is still responsible for the queued commands, and must be
  ///   resubmitted
  private record JobEnd(GroupCommitResult outcome, boolean again) {}
}
