package dev.gamut.simulation.cluster;

import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Invariant;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SimulationSpeed;
import dev.gamut.simulation.event.Stopwatch;
import dev.gamut.simulation.pairs.FeaturePairCounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Runs many seeds, several at a time, and adds up what came of them. A campaign counts only if
/// every kind of fault happened at least once, nodes passed requests on, and every run made
/// progress afterwards.
///
/// Each run has a thread to itself and shares nothing with the others, so what comes of a seed does
/// not depend on who runs beside it; and the reports come in the order of the seeds.
public final class Campaign {
  /// Runs begun for each worker before the oldest has ended: one that takes long holds back the
  /// reports of those behind it, and not the runs.
  private static final int AHEAD = 8;

  private final Plan plan;
  private final LongFunction<RunReport> runner;

  /// Which seeds are run, and until when.
  ///
  /// @param seeds how many at the most, from the first on
  /// @param workers threads, each with a run at a time
  /// @param nanosMax after so much time of the wall no more runs are waited for, once one has ended
  /// @param untilFailure whether the first run that fails is the last
  /// @param withPairs whether it is noted which features meet
  public record Plan(
      long firstSeed,
      int seeds,
      int workers,
      RunOptions options,
      long nanosMax,
      boolean untilFailure,
      boolean withPairs) {
    public Plan {
      Invariant.require(seeds > 0 && workers > 0, "%d seeds, %d workers", seeds, workers);
    }
  }

  /// Receives the results of a campaign, on the thread that runs it.
  public interface Listener {
    /// Called as soon as a run has failed, even if runs of earlier seeds are still in progress.
    default void failed(RunReport run) {}

    /// Called for every run, in the order of the seeds.
    ///
    /// @param totals up to and including this run
    default void counted(RunReport run, CampaignTotals totals) {}
  }

  public Campaign(Plan plan) {
    this(plan, seed -> run(plan, seed));
  }

  /// @param runner runs one seed
  Campaign(Plan plan, LongFunction<RunReport> runner) {
    this.plan = plan;
    this.runner = runner;
  }

  /// What came of all of them.
  ///
  /// @param forwarded requests that a node passed on to another, which carried them out
  /// @param seeds how many were run
  /// @param failed the runs that failed; of a resumed campaign, only those since it was resumed
  /// @param branches how often each was taken, including by runs that the campaign abandoned
  /// @param points in how many runs each declared buggify point fired
  /// @param silent kinds of fault that never happened, though drawn mixes can have them
  /// @param pairs of features that have met, if that was noted
  /// @param speed of the runs, judgement included; its time of cores is that of all workers
  public record Report(
      int seeds,
      List<RunReport> failed,
      long operations,
      long succeeded,
      long invariantChecks,
      long forwarded,
      SimulationSpeed speed,
      Map<FaultKind, Long> faults,
      List<FaultKind> silent,
      Map<DefensiveBranch, Long> branches,
      Map<String, Long> points,
      FeaturePairCounts pairs) {
    public Report {
      failed = List.copyOf(failed);
      silent = List.copyOf(silent);
    }

    public double seedsPerCpuMinute() {
      return seeds * 60e9 / Math.max(1, speed.cpuNanos());
    }
  }

  /// @param progress hears of every run, on this thread
  public Report run(Consumer<RunReport> progress) throws InterruptedException {
    return resume(
        new CampaignTotals(),
        new Listener() {
          @Override
          public void counted(RunReport run, CampaignTotals totals) {
            progress.accept(run);
          }
        });
  }

  /// Runs the seeds of the plan that `earlier` does not include, and reports the sum of both.
  public Report resume(CampaignTotals earlier, Listener listener) throws InterruptedException {
    Stopwatch watch = Stopwatch.start();
    BranchCoverage coverage = new BranchCoverage();
    CampaignTotals totals = new CampaignTotals(earlier.counters());
    List<RunReport> failed = new ArrayList<>();
    ExecutorService pool =
        Executors.newFixedThreadPool(plan.workers(), Thread.ofVirtual().factory());
    try {
      RunQueue runs = new RunQueue(pool, totals.seeds(), listener);
      boolean isTimeUp = false;
      boolean isOver = false;
      while (totals.seeds() < plan.seeds() && !isOver) {
        if (!isTimeUp) {
          runs.startAhead(totals.seeds());
        }
        RunReport run = runs.await(totals.seeds());
        totals.add(run);
        if (!run.passed()) {
          failed.add(run);
        }
        listener.counted(run, totals.with(watch, coverage));
        isTimeUp = watch.wallNanos() >= plan.nanosMax();
        // A failure that was announced must be in the report, even if the time is up.
        isOver =
            (isTimeUp && !runs.hasUncountedFailure()) || (plan.untilFailure() && !run.passed());
      }
    } finally {
      pool.shutdownNow();
    }
    return totals.with(watch, coverage).report(failed);
  }

  private static RunReport run(Plan plan, long seed) {
    Simulation run = plan.options().newRun(seed);
    if (plan.withPairs()) {
      run.recordPairs();
    }
    return plan.options().run(run);
  }

  /// Starts runs ahead of the one that is awaited, and restores the order of their reports.
  private final class RunQueue {
    private final CompletionService<RunReport> completions;
    private final Listener listener;
    private final Map<Long, RunReport> finished = new HashMap<>();
    private int started;

    RunQueue(ExecutorService pool, int started, Listener listener) {
      this.completions = new ExecutorCompletionService<>(pool);
      this.started = started;
      this.listener = listener;
    }

    /// @param index of the seed in the plan
    void startAhead(int index) {
      while (started < plan.seeds() && started - index < (long) plan.workers() * AHEAD) {
        long seed = plan.firstSeed() + started++;
        var _ = completions.submit(() -> runSeed(seed));
      }
    }

    private RunReport runSeed(long seed) {
      try {
        return runner.apply(seed);
      } catch (RuntimeException | Error e) {
        throw new IllegalStateException("in the run of seed " + seed, e);
      }
    }

    RunReport await(int index) throws InterruptedException {
      RunReport report;
      while ((report = finished.remove(plan.firstSeed() + index)) == null) {
        collect(completions.take());
      }
      return report;
    }

    private void collect(Future<RunReport> completed) throws InterruptedException {
      try {
        RunReport report = completed.get();
        finished.put(report.seed(), report);
        if (!report.passed()) {
          listener.failed(report);
        }
      } catch (ExecutionException e) {
        throw new IllegalStateException("a run ended without a report", e.getCause());
      }
    }

    boolean hasUncountedFailure() {
      return finished.values().stream().anyMatch(report -> !report.passed());
    }
  }
}
