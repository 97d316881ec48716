package dev.gamut.commands.simulate;

import static dev.gamut.base.Text.format;

import dev.gamut.base.Json;
import dev.gamut.cli.OutputOptions;
import dev.gamut.commands.simulate.CampaignCheckpoint.FailedSeed;
import dev.gamut.simulation.cluster.Campaign;
import dev.gamut.simulation.cluster.CampaignTotals;
import dev.gamut.simulation.cluster.RunReport;
import dev.gamut.simulation.failure.FailureRecorder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Follows a running campaign: prints and records each failure immediately, saves the checkpoint
/// after each seed, and prints the number of finished seeds every two seconds.
final class CampaignProgress implements Campaign.Listener {
  private static final long EVERY_NANOS = 2_000_000_000L;

  private final OutputOptions output;
  private final Campaign.Plan plan;
  private final FailureRecorder recorder;
  private final @Nullable CampaignCheckpoint checkpoint;
  private final List<FailedSeed> failedSeeds = new ArrayList<>();
  private final long startNanos = System.nanoTime();
  private long shownNanos = startNanos;
  private boolean hasSaveFailed;

  CampaignProgress(
      OutputOptions output,
      Campaign.Plan plan,
      FailureRecorder recorder,
      @Nullable CampaignCheckpoint checkpoint) {
    this.output = output;
    this.plan = plan;
    this.recorder = recorder;
    this.checkpoint = checkpoint;
  }

  /// Runs the seeds that the checkpoint does not include.
  Campaign.Report run() throws InterruptedException {
    CampaignCheckpoint.State saved =
        checkpoint == null ? CampaignCheckpoint.State.empty() : checkpoint.open();
    if (saved.totals().seeds() > 0) {
      output.progress("resuming after " + saved.totals().seeds() + " seeds");
    }
    failedSeeds.addAll(saved.failed());
    failedSeeds.forEach(failed -> output.progress(failed.notice()));
    Campaign.Report report = new Campaign(plan).resume(saved.totals(), this);
    output.endProgress();
    return report;
  }

  /// Returns all failed seeds, including those from before an interruption.
  List<FailedSeed> failedSeeds() {
    return failedSeeds;
  }

  @Override
  public void failed(RunReport run) {
    output.progress(notice(run));
    output.progress(recorder.record(run, plan.options()).indent(2).stripTrailing());
  }

  private String notice(RunReport run) {
    return format(
        "seed %d FAILED: %s%n  replay it with: gamut lab %s%s",
        run.seed(),
        SimulationFormatter.firstLine(run),
        plan.options().replayArguments(run.seed()),
        run.misorder() == null ? "" : " --html why.html");
  }

  @Override
  public void counted(RunReport run, CampaignTotals totals) {
    if (!run.passed()) {
      failedSeeds.add(
          new FailedSeed(run.seed(), notice(run), Json.write(SimulationFormatter.fields(run))));
    }
    if (checkpoint != null) {
      save(checkpoint, totals);
    }
    if (System.nanoTime() - shownNanos > EVERY_NANOS) {
      shownNanos = System.nanoTime();
      output.progressInPlace(
          format(
              "  %d %s, %d failed, %d s",
              totals.seeds(),
              plan.seeds() == Integer.MAX_VALUE ? "seeds" : "of " + plan.seeds() + " seeds",
              failedSeeds.size(),
              (shownNanos - startNanos) / 1_000_000_000));
    }
  }

  /// A checkpoint that cannot be saved does not stop the campaign: the previous one remains valid.
  private void save(CampaignCheckpoint target, CampaignTotals totals) {
    try {
      target.save(new CampaignCheckpoint.State(totals, failedSeeds));
      hasSaveFailed = false;
    } catch (IOException e) {
      if (!hasSaveFailed) {
        output.progress("warning: cannot save the checkpoint " + target.file() + ": " + e);
      }
      hasSaveFailed = true;
    }
  }
}
