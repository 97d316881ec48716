package dev.gamut.simulation.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.simulation.cluster.Campaign;
import dev.gamut.simulation.cluster.CampaignTotals;
import dev.gamut.simulation.cluster.RunOptions;
import dev.gamut.simulation.cluster.RunReport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs a campaign in a test, and records its failing seeds in the checkout.
public final class RecordedCampaign implements Campaign.Listener {
  /// Tests run in the directory of their module.
  static final SourceTree CHECKOUT = new SourceTree(Path.of("../..").toAbsolutePath().normalize());

  private static final int WORKERS = Runtime.getRuntime().availableProcessors();

  private final RunOptions options;
  private final FailureRecorder recorder;
  private final List<String> failures = new ArrayList<>();

  private RecordedCampaign(RunOptions options) throws InterruptedException {
    this.options = options;
    this.recorder = new FailureRecorder(CHECKOUT, null);
  }

  /// Runs the seeds, and fails if one of them does.
  public static Campaign.Report assertPasses(
      long firstSeed, int seeds, RunOptions options, boolean withPairs)
      throws InterruptedException {
    RecordedCampaign listener = new RecordedCampaign(options);
    Campaign.Plan plan =
        new Campaign.Plan(firstSeed, seeds, WORKERS, options, Long.MAX_VALUE, false, withPairs);
    Campaign.Report report = new Campaign(plan).resume(new CampaignTotals(), listener);
    assertEquals(List.of(), listener.failures);
    return report;
  }

  @Override
  public void failed(RunReport run) {
    String headline = String.valueOf(run.failure()).lines().findFirst().orElse("");
    String replay = "./gamut " + options.replayArguments(run.seed());
    failures.add(replay + ": " + headline + "\n" + recorder.record(run, options));
    IO.println(failures.getLast());
  }
}
