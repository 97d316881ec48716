package dev.gamut.jobs.migration;

import dev.gamut.base.PartitionId;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.jobs.lease.JobLease;
import dev.gamut.jobs.migration.MigrationRequestFanOut.Answer;
import dev.gamut.model.Cutover;
import dev.gamut.model.Table;
import dev.gamut.wire.CatalogChange.MigrationStep;
import dev.gamut.wire.MigrationRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The work that precedes each [CutoverRun], while the table still serves requests:
///
///     probe      every partition or replica that the attempt needs responds, and no former leader
///                has writes to report; otherwise the table is not locked at all
///     estimate   the budget is raised if the probe's round trip shows that it cannot suffice
///     transfer   the target gets the fencing tokens and write outcomes known so far, so that only
///                the rest is sent under the lock
final class CutoverPreparation {
  /// An attempt takes about eight round trips like the probe's.
  private static final int BUDGET_ROUND_TRIPS = 10;

  private final MigrationJob job;
  private final JobContext context;
  private final Table original;
  private final Cutover cutover;
  private final MigrationRequestFanOut requests;
  private final Consumer<Map<PartitionId, Long>> done;

  /// The log index of each partition up to which the target has the outcomes.
  private final Map<PartitionId, Long> transferred = new TreeMap<>();

  /// @param done gets [#transferred] if an attempt may begin
  /// @param notReady runs otherwise
  CutoverPreparation(
      MigrationJob job,
      Table original,
      Cutover cutover,
      Consumer<Map<PartitionId, Long>> done,
      Runnable notReady) {
    this.job = job;
    this.context = job.lease.context();
    this.original = original;
    this.cutover = cutover;
    this.done = done;
    this.requests = new MigrationRequestFanOut(job.lease, () -> JobLease.TIMEOUT_NANOS, notReady);
  }

  void begin() {
    List<MigrationDestination> parts = new ArrayList<>(MigrationDestination.writing(original));
    parts.addAll(MigrationDestination.of(job.worker.target));
    long beganNanos = context.nowNanos();
    requests.ask(
        parts,
        _ -> new MigrationRequest.ReadLosses(),
        answers -> {
          long roundTripMillis = (context.nowNanos() - beganNanos) / 1_000_000;
          job.checkLosses(cutover, answers, () -> estimate(roundTripMillis), requests::abort);
        });
  }

  private void estimate(long roundTripMillis) {
    long neededMillis = BUDGET_ROUND_TRIPS * roundTripMillis;
    if (cutover.withBudgetAtLeast(neededMillis).equals(cutover)) {
      transfer();
    } else {
      job.change(MigrationStep.EXTEND_BUDGET, neededMillis, this::transfer);
    }
  }

  private void transfer() {
    job.fences.prepare(requests, this::transferOutcomes);
  }

  /// A leaderless replica has a bounded number of outcomes, which it reports under the lock.
  private void transferOutcomes() {
    if (!original.spec().strategy().ordersWrites()) {
      done.accept(transferred);
      return;
    }
    OutcomeTransfer outcomes = new OutcomeTransfer(job);
    requests.askPages(
        MigrationDestination.writing(original),
        (_, from) -> new MigrationRequest.ReadOutcomes(0, context.entryBytes(), from),
        (answers, next) -> {
          for (Answer answer : answers) {
            transferred.putIfAbsent(answer.partition(), answer.state().at().dot().sequence());
            outcomes.add(answer.partition(), answer.state().state());
          }
          outcomes.sendPages(next);
        },
        () -> done.accept(transferred));
  }
}
