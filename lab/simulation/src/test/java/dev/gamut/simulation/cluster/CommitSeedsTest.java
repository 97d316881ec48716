package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.simulation.failure.RecordedCampaign;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs 20 seeds derived from the commit hash, spread over every strategy, and records those that
/// fail. `-DcommitSeeds=N` runs more.
@Tag("bug-search")
final class CommitSeedsTest {
  private static final int SEEDS = Integer.getInteger("commitSeeds", 20);

  @Test
  void theSeedsOfThisCommitHold() throws InterruptedException {
    long first = Commit.number();
    IO.println("seeds of this commit: " + first + " to " + (first + SEEDS - 1));
    RunOptions options = new RunOptions(RunOptions.ALL_STRATEGIES, Set.of());
    Campaign.Report report = RecordedCampaign.assertPasses(first, SEEDS, options, false);
    assertTrue(report.succeeded() > 100L * SEEDS, "too little traffic: " + report.succeeded());
    IO.println(
        Text.format(
            "%,d operations, %,.0f simulated seconds a second, %,.0f events a second",
            report.operations(),
            report.speed().simulatedSecondsPerSecond(),
            report.speed().eventsPerSecond()));
  }
}
