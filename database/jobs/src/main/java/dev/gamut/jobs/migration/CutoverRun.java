package dev.gamut.jobs.migration;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.PartitionId;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.jobs.migration.PartRequests.Answer;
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

/// An attempt to give a copy the place of its table. Callers wait from the second step on:
///
///     switch     the catalog numbers the attempt
///     lock       each partition of the table stops taking writes and finishes its transactions
///     converge   if it is leaderless: all its replicas come to have the same
///     catch up   the copy gets the last changes, while the last outcomes and losses are read
///     hand over  the copy gets those outcomes, and the fencing tokens
///     open       each partition of the copy has everything, and announces keys that lost values
///     replace    the catalog gives the copy the name, unless the attempt took too long
///
/// Only the catalog decides. Whoever else fails in between, its leader aborts the attempt when the
/// budget of the [Cutover] is used up, and the table continues to serve.
final class CutoverRun {
  private static final long PAUSE_NANOS = 5_000_000;
  private static final RarePath ABORT = new RarePath("jobs.cutover-abort");
  private static final RarePath RESTART = new RarePath("jobs.copy-restart");

  private final MigrationJob copying;
  private final JobContext surroundings;
  private final Table copy;
  private final PartRequests requests;
  private final OutcomeTransfer outcomes;

  /// The log index of each partition up to which the copy already has the outcomes.
  private final Map<PartitionId, Long> transferred;

  /// As the catalog has it during the attempt.
  private Table original;

  /// Null for a conversion that release 0.4.0 began.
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

  CutoverRun(MigrationJob copying, Map<PartitionId, Long> transferred) {
    this.copying = copying;
    this.surroundings = copying.turn.context();
    this.original = copying.worker.original;
    this.copy = copying.worker.copy;
    this.transferred = transferred;
    this.outcomes = new OutcomeTransfer(copying);
    this.requests =
        new PartRequests(copying.turn, () -> untilNanos - surroundings.nowNanos(), this::unlock);
  }

  void begin() {
    copying.change(MigrationStep.SWITCH, 0, () -> copying.look((_, table) -> begun(table)));
  }

  private void begun(Table table) {
    original = table;
    cutover = Cutover.of(table.spec());
    attempt = TableState.of(table).cutoverAttempt();
    untilNanos = surroundings.nowNanos() + Cutover.budgetNanos(table.spec());
    if (attempt == 0 || !copying.maySwitch(table)) {
      requests.abort();
    } else {
      lock();
    }
  }

  /// A step that starts after the budget is used up is not the one that failed.
  private void enter(Step next) {
    if (surroundings.nowNanos() < untilNanos) {
      step = next;
    }
  }

  private void unlock() {
    copying.change(MigrationStep.UNLOCK, attempt, this::reportFailure);
  }

  private void reportFailure() {
    Cutover failed = cutover;
    if (failed == null) {
      copying.failed();
      return;
    }
    copying.change(
        MigrationStep.REPORT_FAILURE,
        step.ordinal(),
        () ->
            copying.change(
                MigrationStep.EXTEND_BUDGET, 2 * failed.budgetMillis(), copying::failed));
  }

  /// Goes on in a moment, if there is time.
  private void again(long pauseNanos, Runnable next) {
    if (surroundings.nowNanos() + pauseNanos >= untilNanos) {
      requests.abort();
    } else {
      surroundings.later(pauseNanos, next);
    }
  }

  private void lock() {
    enter(Step.LOCK);
    List<MigrationPart> parts = MigrationPart.writing(original);
    if (readsOutcomesAfterLock()) {
      requests.ask(
          parts,
          _ -> new MigrationRequest.LockAll(attempt, 1, WriteName.NONE),
          answers -> locked(answers, this::drain));
    } else {
      requests.askPages(
          parts,
          (_, from) -> new MigrationRequest.LockAll(attempt, surroundings.entryBytes(), from),
          this::locked,
          original.spec().strategy().ordersWrites() ? this::drain : this::converge);
    }
  }

  /// A locked home still aborts transactions that other partitions have prepared. Its outcomes are
  /// complete only once all partitions have confirmed their locks.
  private boolean readsOutcomesAfterLock() {
    return cutover != null && original.spec().strategy().ordersWrites();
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
        MigrationPart.writing(original),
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
            again(PAUSE_NANOS, this::converge);
          }
        });
  }

  /// A handoff node needs none.
  private boolean hasAllDots(Answer answer) {
    return !answer.part().partition().replicas().contains(answer.part().replica())
        || answer.seen().coversAll(allDots.getOrDefault(answer.partition(), Frontier.EMPTY));
  }

  /// Reads what the locked table still has for the copy. An abort waits for the changes that are
  /// being copied, because the turn continues with the same reader.
  private void drain() {
    enter(Step.CATCH_UP);
    PartRequests reads =
        new PartRequests(
            copying.turn, () -> untilNanos - surroundings.nowNanos(), () -> drained(false));
    readOutcomes(reads);
    catchUp();
  }

  private void readOutcomes(PartRequests reads) {
    if (!readsOutcomesAfterLock()) {
      readLosses(reads);
      return;
    }
    reads.askPages(
        MigrationPart.writing(original),
        (part, from) ->
            new MigrationRequest.ReadOutcomes(
                transferred.getOrDefault(part.partition().id(), 0L),
                surroundings.entryBytes(),
                from),
        (answers, next) -> {
          answers.forEach(each -> outcomes.add(each.partition(), each.state().state()));
          next.run();
        },
        () -> readLosses(reads));
  }

  /// A failover or a conflict may have happened since the probe.
  private void readLosses(PartRequests reads) {
    Cutover state = cutover;
    if (state == null || !LossReports.areKeptBy(original.spec())) {
      drained(true);
      return;
    }
    reads.ask(
        MigrationPart.writing(original),
        _ -> new MigrationRequest.ReadLosses(),
        answers -> copying.checkLosses(state, answers, () -> drained(true), reads::abort));
  }

  private void drained(boolean isComplete) {
    isDrained &= isComplete;
    unfinished--;
    if (unfinished > 0) {
      return;
    }
    if (isDrained && copying.wouldTearRedisCommit()) {
      enter(Step.REDIS_COMMIT);
      requests.abort();
    } else if (isDrained) {

      copying.applyExpirations(this::handOver);
    } else {
      requests.abort();
    }
  }

  private void handOver() {
    if (copying.maySwitch(original)) {
      enter(Step.HAND_OVER);
      outcomes.send(this::open);
    } else {
      requests.abort();
    }
  }

  /// Brings over what changed until the locks were there.
  private void catchUp() {
    copying.reader.next(
        0,
        found ->
            copying.follow(
                found.changes(),
                () -> {
                  boolean isRead = original.partitions().stream().allMatch(this::isRead);
                  long pauseNanos = found.changes().isEmpty() ? PAUSE_NANOS : 0;
                  if (isRead || Defect.READ_END_BEFORE_LOCK.isPlanted()) {
                    drained(true);
                  } else if (isDrained && surroundings.nowNanos() + pauseNanos < untilNanos) {
                    DefensiveBranch.CUTOVER_AWAITS_CHANGES.taken();
                    surroundings.later(pauseNanos, this::catchUp);
                  } else {
                    drained(false);
                  }
                }));
  }

  /// Whether everything up to the lock is read. A replica that is behind has none of it yet, and
  /// says that there is nothing more.
  private boolean isRead(PartitionDescriptor partition) {
    PartitionPosition read = copying.reader.positionIn(partition.id());
    return read != null
        && (partition.isLeaderless()
            ? read.seen().coversAll(allDots.getOrDefault(partition.id(), Frontier.EMPTY))
            : read.index() >= lastIndexes.getOrDefault(partition.id(), 0L));
  }

  /// From now on the partitions of the copy stamp later than those of the table have: whoever saw
  /// an item there, or that it had expired, sees nothing older here.
  private void open() {
    enter(Step.OPEN);
    MigrationRequest open =
        new MigrationRequest.Open(
            copying.writer.nextStep(), attempt, copying.watchUntilMillis(latest));
    requests.ask(
        MigrationPart.of(copy),
        _ -> open,
        answers -> {
          HybridTime earliest =
              Collections.min(answers.stream().map(each -> each.state().at().time()).toList());
          if (haveOtherItems(answers) || RESTART.isTaken()) {
            copying.restart();
          } else if (!hasAnnounced && !copying.keysToAnnounce().isEmpty()) {
            // Opening again is a later step, after which delayed announcements are rejected.
            hasAnnounced = true;
            copying.writer.announce(copy, copying.keysToAnnounce(), this::open);
          } else if (earliest.compareTo(latest) > 0) {
            replace();
          } else {
            DefensiveBranch.CUTOVER_AWAITS_CLOCK.taken();
            again((latest.millis() - earliest.millis() + 1) * 1_000_000, this::open);
          }
        });
  }

  /// The look at the catalog ends the turn if the copy has taken over.
  private void replace() {
    enter(Step.REPLACE);
    if (Defect.NEVER_COMMIT_CUTOVER.isPlanted() || ABORT.isTaken()) {
      requests.abort();
      return;
    }
    copying.change(
        copying.hasLeftOver() ? MigrationStep.REPLACE_AND_KEEP : MigrationStep.REPLACE,
        attempt,
        () -> copying.look((_, _) -> requests.abort()));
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
