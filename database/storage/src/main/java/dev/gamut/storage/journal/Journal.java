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
///     append        each loop encodes its records into batches and submits them ([Appender])
///     commit        the writer thread assigns offsets, writes all waiting batches, and syncs once
///                   ([GroupCommit])
///     acknowledge   each loop learns up to which batch its records are durable
///     recycle       a segment is reused once its entries are no longer needed ([#keepFrom])
///
/// The writer thread owns the segments and the index of groups and entries, so nothing is locked
/// and a loop never waits. A batch is acknowledged only after it has been synced.
///
/// See `docs/internals/formats/journal.md` for the layout, the lifetime of a record, and how a torn
/// write is distinguished from corruption.
public final class Journal implements AutoCloseable {
  private static final Limit ROUNDS_A_JOB_MAX = new Limit("journal.rounds-per-job", 64, 0, 2);

  /// A job starts no further round after this time. Its worker would otherwise report many ordinary
  /// syncs as one slow disk operation.
  private static final long JOB_NANOS_MAX = 100_000_000;

  private static final int FETCH_ATTEMPTS = 3;

  /// The services that the journal needs.
  ///
  /// @param writer writes and syncs; nobody else should use it
  /// @param reader reads entries back and prepares segments; may be shared, and may be the writer
  /// @param entropy for the number by which a new journal knows its own bytes
  public record Dependencies(
      Disk disk, Worker writer, Worker reader, Clock clock, RandomSource entropy) {}

  private final Dependencies dependencies;
  private final JournalConfig config;
  private final long id;
  private final ConcurrentLinkedQueue<JournalCommand> orders = new ConcurrentLinkedQueue<>();

  /// Whether the journal's thread has been asked to look at the orders. Whoever turns it on submits
  /// the job; the job turns it off before it looks for the last time. So an order is always either
  /// seen by a job that runs or followed by a job.
  private final AtomicBoolean asked = new AtomicBoolean();

  private final GroupCommit rounds;
  // Published by the journal's thread, read by any.
  private volatile JournalMetrics stats;
  private volatile long spareBytesPerLoop = Long.MAX_VALUE;
  // Whether space may be short, so that a raised low-water mark is worth a look at once.
  private volatile boolean isTight;
  // Set with the first appender; timers run there. Read by any thread that wakes the journal.
  private final AtomicReference<@Nullable Loop> home = new AtomicReference<>();

  // On the home loop only.
  private boolean markArmed;
  private boolean probeArmed;
  private long outcomes;

  private Journal(Dependencies dependencies, JournalConfig config, JournalParts opened) {
    this.dependencies = dependencies;
    this.config = config;
    this.id = opened.journal();
    this.rounds = new GroupCommit(this, opened, dependencies);
    this.stats = rounds.stats();
  }

  /// Reads and checks everything; blocks. The disk may hold other files: the journal's begin with
  /// `journal-`. Damage does not fail the opening but is reported group by group; it fails when the
  /// disk does, or when the files cannot be a journal's.
  public static RecoveredJournal open(
      Dependencies dependencies, JournalConfig config, EntryEpoch epochs) throws IOException {
    long newJournal = dependencies.entropy.nextLong();
    JournalRecovery.Result result =
        new JournalRecovery(dependencies.disk, config, epochs, newJournal).run();
    Journal journal = new Journal(dependencies, config, result.opened());
    journal.rounds.stateDamage(result.newlyDamaged());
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

  /// A loop's way in; from that loop, once.
  public Appender appender(Loop loop, JournalListener listener) {
    LoopAppender appender = new LoopAppender(this, loop, listener, config);
    home.compareAndSet(null, loop);
    offer(new JournalCommand.Joined(appender));
    wake();
    return appender;
  }

  /// Reads entries from `fromIndex` on, as many as fit in `bytesMax` but at least one; from any
  /// loop. The answer is empty when the first of them is not (or no longer) there, or is corrupt
  /// (then the listeners hear of the damage). An I/O error delays the answer, and fails the journal
  /// if it persists. Sees what was committed before by the same loop, but ends before what is not
  /// written yet, unless that is the first.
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

  /// Repeats a read after a pause, or fails the journal; on the loop that awaits the answer.
  void retry(JournalCommand.Fetch order, JournalReadException failure) {
    JournalCommand next =
        order.ioErrors() < JournalReadException.RETRIES_MAX
            ? order.afterIoError()
            : new JournalCommand.ReadFailed(failure);
    Runnable submit =
        () -> {
          offer(next);
          wake();
        };
    var _ =
        order.replyTo().schedule(dependencies.clock.monotonicNanos() + config.probeNanos(), submit);
  }

  /// The same, blocking, for the start of a node: only before the first appender is made.
  public List<Bytes> readNow(PartitionId group, long fromIndex, long toExclusive, int bytesMax) {
    return rounds.readNow(new EntryFetch.Range(group.value(), fromIndex, toExclusive, bytesMax));
  }

  /// Says that a holder needs a group's entries from an index on and none below; from any thread.
  /// `Long.MAX_VALUE`: it needs none. Marks only rise. Entries below the lowest mark may vanish at
  /// any time. A holder that has said nothing since the journal was opened needs everything.
  public void keepFrom(PartitionId group, LogConsumer holder, long index) {
    offer(new JournalCommand.KeepFrom(group.value(), holder, index));
    if (isTight) {
      wake();
    }
  }

  /// Whether segments that become free are kept for later writes, as they are at first: on a full
  /// disk others need the room.
  public void keepSpare(boolean kept) {
    offer(new JournalCommand.KeepSpare(kept));
    wake();
  }

  /// Deletes a free segment to make room for other files, unless it is the last one. Blocks; only
  /// before the first appender is made.
  ///
  /// @return whether a segment was deleted
  public boolean deleteSpareNow() throws IOException {
    return rounds.deleteSpareNow();
  }

  /// From any thread; as of the last write.
  public JournalMetrics stats() {
    return stats;
  }

  /// Ends the journal once the loops and workers have stopped: writes what was handed over, and a
  /// mark that covers it.
  @Override
  public void close() throws IOException {
    rounds.close();
  }

  long id() {
    return id;
  }

  long spareBytesPerLoop() {
    return spareBytesPerLoop;
  }

  void offer(JournalCommand order) {
    orders.add(order);
  }

  @Nullable JournalCommand poll() {
    return orders.poll();
  }

  /// The loop on which the journal's own callbacks run.
  Loop home() {
    Loop loop = home.get();
    if (loop == null) {
      throw new IllegalStateException("the journal has no appender yet");
    }
    return loop;
  }

  /// Sees to it that orders are taken soon; from any thread.
  void wake() {
    if (home.get() != null && !asked.get() && asked.compareAndSet(false, true)) {
      submit();
    }
  }

  private void submit() {
    if (config.splitWriteAndSync()) {
      dependencies.writer.submit(this::write, home(), result -> {});
      dependencies.writer.submit(this::sync, home(), this::finish);
    } else {
      dependencies.writer.submit(this::round, home(), this::finish);
    }
  }

  private boolean write() {
    rounds.write();
    return true;
  }

  private JobEnd sync() {
    GroupCommitResult outcome = completeRound();
    return new JobEnd(outcome, outcome.more() || rest());
  }

  /// Rounds until there is nothing more to do. All but the last are told from here; the last is
  /// told by the job's end.
  private JobEnd round() {
    long startNanos = dependencies.clock.monotonicNanos();
    for (int left = ROUNDS_A_JOB_MAX.getInt(); ; left--) {
      rounds.write();
      GroupCommitResult outcome = completeRound();
      boolean more = outcome.more() || !orders.isEmpty() || rest();
      if (left == 0 || !more || dependencies.clock.monotonicNanos() - startNanos >= JOB_NANOS_MAX) {
        return new JobEnd(outcome, more);
      }
      acknowledge(outcome);
    }
  }

  /// The job is about to end. True when orders came meanwhile and it is still the one to do them.
  private boolean rest() {
    asked.set(false);
    return !orders.isEmpty() && asked.compareAndSet(false, true);
  }

  private GroupCommitResult completeRound() {
    GroupCommitResult outcome = rounds.sync();
    stats = rounds.stats();
    spareBytesPerLoop = rounds.spareBytesPerLoop();
    isTight = outcome.tight();
    // From here in every case, so that a loop hears them in their order.
    for (JournalEvent notice : outcome.notices()) {
      tell(notice);
    }
    return outcome;
  }

  private void tell(JournalEvent notice) {
    for (LoopAppender appender : rounds.appenders()) {
      appender.loop().post(() -> appender.hear(notice));
    }
  }

  /// On the home loop: a job has ended.
  private void finish(Worker.Result<JobEnd> result) {
    if (result.failure() != null) {
      tell(new JournalEvent.Failed(result.failure()));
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

  /// A mark is written once nothing has happened for a while.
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

  /// @param again whether this job is still the one that takes orders, and must be submitted again
  private record JobEnd(GroupCommitResult outcome, boolean again) {}
}
