package dev.gamut.jobs.migration;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.PartitionId;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.jobs.migration.MigrationRequestFanOut.Answer;
import dev.gamut.model.Cutover;
import dev.gamut.model.Cutover.Step;
import dev.gamut.model.LossReports;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.Table;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.CatalogChange.MigrationStep;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Result;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One attempt to replace a table with its migration target. Clients wait from the second step on:
///
///     start      the catalog numbers the attempt
///     lock       each partition of the table stops taking writes and finishes its transactions
///     converge   the replicas of a leaderless table synchronize
///     catch up   the target gets the last changes, while the last outcomes and losses are read
///     hand over  the target gets those outcomes, and the fencing tokens
///     open       each partition of the target has everything, and announces keys that lost values
///     replace    the catalog gives the target the name, unless the attempt took too long
///
/// Only the catalog decides. Whoever else fails in between, its leader aborts the attempt when the
/// budget of the [Cutover] is used up, and the table continues to serve.
///
/// Outcomes are read only after all partitions have confirmed their locks, because a locked
/// transaction coordinator can still abort transactions. Leaderless replicas share no log, so each
/// is locked individually and durably. Each replica of a leaderless target receives every item
/// directly, and their hashes are compared before the cutover.
final class CutoverRun {
  private static final long PAUSE_NANOS = 5_000_000;
  private static final RarePath ABORT = new RarePath("jobs.cutover-abort");
  private static final RarePath RESTART = new RarePath("jobs.copy-restart");

  private final MigrationJob job;
  private final JobContext context;
  private final Table target;
  private final MigrationRequestFanOut requests;
  private final OutcomeTransfer outcomes;

  /// The log index of each partition up to which the target already has the outcomes.
  private final Map<PartitionId, Long> transferred;

  /// As the catalog has it during the attempt.
  private Table source;

  /// Null for a migration that release 0.4.0 began.
  private @Nullable Cutover cutover;

  private long attempt;
  private long untilNanos;
  private Step step = Step.BEGIN;

  /// Behind what nothing was written, in each partition: an index of its log, or all its dots.
  private final Map<PartitionId, Long> lastIndexes = new TreeMap<>();

  private final Map<PartitionId, Frontier> allDots = new TreeMap<>();
  private HybridTime latest = HybridTime.ZERO;

  /// Concurrent tasks that must finish before the handover: one for changes, one for the rest.
  private int unfinished = 2;

  private boolean isDrained = true;
  private boolean hasAnnounced;

  CutoverRun(MigrationJob job, Map<PartitionId, Long> transferred) {
    this.job = job;
    this.context = job.lease.context();
    this.source = job.worker.source;
    this.target = job.worker.target;
    this.transferred = transferred;
    this.outcomes = new OutcomeTransfer(job);
    this.requests =
        new MigrationRequestFanOut(job.lease, () -> untilNanos - context.nowNanos(), this::unlock);
  }

  void begin() {
    job.change(MigrationStep.SWITCH, 0, () -> job.readCatalog((_, table) -> started(table)));
  }

  private void started(Table table) {
    source = table;
    cutover = Cutover.of(table.spec());
    attempt = TableState.of(table).cutoverAttempt();
    untilNanos = context.nowNanos() + Cutover.budgetNanos(table.spec());
    if (attempt == 0 || !job.mayCutOver(table)) {
      requests.abort();
    } else {
      lock();
    }
  }

  /// A step that starts after the budget is used up is not the one that failed.
  private void enter(Step next) {
    if (context.nowNanos() < untilNanos) {
      step = next;
    }
  }

  private void unlock() {
    job.change(MigrationStep.UNLOCK, attempt, this::reportFailure);
  }

  private void reportFailure() {
    Cutover failed = cutover;
    if (failed == null) {
      job.failed();
      return;
    }
    job.change(
        MigrationStep.REPORT_FAILURE,
        step.ordinal(),
        () -> job.change(MigrationStep.EXTEND_BUDGET, 2 * failed.budgetMillis(), job::failed));
  }

  /// Continues after a short pause, if there is time.
  private void retryAfter(long pauseNanos, Runnable next) {
    if (context.nowNanos() + pauseNanos >= untilNanos) {
      requests.abort();
    } else {
      context.later(pauseNanos, next);
    }
  }

  private void lock() {
    enter(Step.LOCK);
    List<MigrationDestination> parts = MigrationDestination.writing(source);
    if (readsOutcomesAfterLock()) {
      requests.ask(
          parts,
          _ -> new MigrationRequest.LockAll(attempt, 1, WriteName.NONE),
          answers -> locked(answers, this::drain));
    } else {
      requests.askPages(
          parts,
          (_, from) -> new MigrationRequest.LockAll(attempt, context.entryBytes(), from),
          this::locked,
          source.spec().strategy().ordersWrites() ? this::drain : this::converge);
    }
  }

  /// A locked home still aborts transactions that other partitions have prepared. Its outcomes are
  /// complete only once all partitions have confirmed their locks.
  private boolean readsOutcomesAfterLock() {
    return cutover != null && source.spec().strategy().ordersWrites();
  }

  private void locked(List<Answer> answers, Runnable then) {
    for (Answer answer : answers) {
      outcomes.add(answer.partition(), answer.state().state());
      lastIndexes.put(answer.partition(), answer.state().at().dot().sequence());
      stamped(answer.state());
    }
    then.run();
  }

  private void stamped(Result.MigrationState state) {
    latest = state.at().time().compareTo(latest) > 0 ? state.at().time() : latest;
  }

  /// Waits until each replica has what any has: then the changes of any of them are all there are,
  /// also for those who follow them later.
  private void converge() {
    enter(Step.CONVERGE);
    requests.ask(
        MigrationDestination.writing(source),
        _ -> new MigrationRequest.Converge(attempt),
        answers -> {
          for (Answer answer : answers) {
            allDots.merge(answer.partition(), answer.seen(), Frontier::join);
            stamped(answer.state());
          }
          if (answers.stream().allMatch(this::hasAllDots)) {
            drain();
          } else {
            DefensiveBranch.CUTOVER_AWAITS_CONVERGENCE.taken();
            retryAfter(PAUSE_NANOS, this::converge);
          }
        });
  }

  /// A handoff node needs none.
  private boolean hasAllDots(Answer answer) {
    return !answer.part().partition().replicas().contains(answer.part().replica())
        || answer.seen().coversAll(allDots.getOrDefault(answer.partition(), Frontier.EMPTY));
  }

  /// Reads what the locked table still has for the target. An abort waits for the changes that are
  /// being copied, because the lease continues with the same reader.
  private void drain() {
    enter(Step.CATCH_UP);
    MigrationRequestFanOut reads =
        new MigrationRequestFanOut(
            job.lease, () -> untilNanos - context.nowNanos(), () -> drained(false));
    readOutcomes(reads);
    catchUp();
  }

  private void readOutcomes(MigrationRequestFanOut reads) {
    if (!readsOutcomesAfterLock()) {
      readLosses(reads);
      return;
    }
    reads.askPages(
        MigrationDestination.writing(source),
        (part, from) ->
            new MigrationRequest.ReadOutcomes(
                transferred.getOrDefault(part.partition().id(), 0L), context.entryBytes(), from),
        (answers, next) -> {
          answers.forEach(each -> outcomes.add(each.partition(), each.state().state()));
          next.run();
        },
        () -> readLosses(reads));
  }

  /// A failover or a conflict may have happened since the probe.
  private void readLosses(MigrationRequestFanOut reads) {
    Cutover state = cutover;
    if (state == null || !LossReports.areKeptBy(source.spec())) {
      drained(true);
      return;
    }
    reads.ask(
        MigrationDestination.writing(source),
        _ -> new MigrationRequest.ReadLosses(),
        answers -> job.checkLosses(state, answers, () -> drained(true), reads::abort));
  }

  private void drained(boolean isComplete) {
    isDrained &= isComplete;
    unfinished--;
    if (unfinished > 0) {
      return;
    }
    if (isDrained && job.wouldTearRedisCommit()) {
      enter(Step.REDIS_COMMIT);
      requests.abort();
    } else if (isDrained) {

      job.applyExpirations(this::handOver);
    } else {
      requests.abort();
    }
  }

  private void handOver() {
    if (job.mayCutOver(source)) {
      enter(Step.HAND_OVER);
      outcomes.send(this::open);
    } else {
      requests.abort();
    }
  }

  /// Brings over what changed until the locks were there.
  private void catchUp() {
    job.reader.next(
        0,
        found ->
            job.follow(
                found.changes(),
                () -> {
                  boolean isRead = source.partitions().stream().allMatch(this::isRead);
                  long pauseNanos = found.changes().isEmpty() ? PAUSE_NANOS : 0;
                  if (isRead || Defect.READ_END_BEFORE_LOCK.isPlanted()) {
                    drained(true);
                  } else if (isDrained && context.nowNanos() + pauseNanos < untilNanos) {
                    DefensiveBranch.CUTOVER_AWAITS_CHANGES.taken();
                    context.later(pauseNanos, this::catchUp);
                  } else {
                    drained(false);
                  }
                }));
  }

  /// Whether everything up to the lock is read. A replica that is behind has none of it yet, and
  /// says that there is nothing more.
  private boolean isRead(PartitionDescriptor partition) {
    PartitionPosition read = job.reader.positionIn(partition.id());
    return read != null
        && (partition.isLeaderless()
            ? read.seen().coversAll(allDots.getOrDefault(partition.id(), Frontier.EMPTY))
            : read.index() >= lastIndexes.getOrDefault(partition.id(), 0L));
  }

  /// From now on the partitions of the target stamp later than those of the table have: whoever saw
  /// an item there, or that it had expired, sees nothing older here.
  private void open() {
    enter(Step.OPEN);
    MigrationRequest open =
        new MigrationRequest.Open(job.writer.nextStep(), attempt, job.watchUntilMillis(latest));
    requests.ask(
        MigrationDestination.of(target),
        _ -> open,
        answers -> {
          HybridTime earliest =
              Collections.min(answers.stream().map(each -> each.state().at().time()).toList());
          if (haveOtherItems(answers) || RESTART.isTaken()) {
            job.restart();
          } else if (!hasAnnounced && !job.keysToAnnounce().isEmpty()) {
            // Opening again is a later step, after which delayed announcements are rejected.
            hasAnnounced = true;
            job.writer.announce(target, job.keysToAnnounce(), this::open);
          } else if (earliest.compareTo(latest) > 0) {
            replace();
          } else {
            DefensiveBranch.CUTOVER_AWAITS_CLOCK.taken();
            retryAfter((latest.millis() - earliest.millis() + 1) * 1_000_000, this::open);
          }
        });
  }

  /// The look at the catalog ends the lease if the target has taken over.
  private void replace() {
    enter(Step.REPLACE);
    if (Defect.NEVER_COMMIT_CUTOVER.isPlanted() || ABORT.isTaken()) {
      requests.abort();
      return;
    }
    job.change(
        job.hasLeftOver() ? MigrationStep.REPLACE_AND_KEEP : MigrationStep.REPLACE,
        attempt,
        () -> job.readCatalog((_, _) -> requests.abort()));
  }

  /// Whether the replicas of a leaderless copy differ. One of them may have got a write from a
  /// copier that ended then, and the only replica of the table that had it may be lost.
  private static boolean haveOtherItems(List<Answer> answers) {
    Map<PartitionId, Bytes> hashes = new TreeMap<>();
    answers.forEach(each -> hashes.put(each.partition(), each.state().state()));
    return answers.stream()
        .anyMatch(each -> !each.state().state().equals(hashes.get(each.partition())));
  }
}
