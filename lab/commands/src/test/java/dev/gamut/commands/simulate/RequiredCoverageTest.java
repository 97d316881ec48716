package dev.gamut.commands.simulate;

import static dev.gamut.commands.simulate.RunSelectionTest.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.DefensiveBranch;
import dev.gamut.cli.Run;
import dev.gamut.simulation.cluster.Campaign;
import dev.gamut.simulation.cluster.CampaignTotals;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SimulationSpeed;
import dev.gamut.simulation.pairs.FeaturePairCounts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RequiredCoverageTest {
  private static final String FAULT = "a fault type was never injected";
  private static final String FORWARDING = "no node forwarded a request";
  private static final String BRANCH = "a defensive branch was never taken";
  private static final String POINT = "a buggify point never fired";

  /// Returns the gaps of a campaign that reached a point, and everything else, so many times.
  private static List<String> gaps(int seeds, long point, long others, String... arguments) {
    Campaign.Report report =
        new Campaign.Report(
            seeds,
            List.of(),
            1,
            1,
            1,
            others,
            new SimulationSpeed(1, 1, 1, 1),
            Map.of(),
            others == 0 ? List.of(FaultKind.PAUSED) : List.of(),
            Map.of(DefensiveBranch.values()[0], others),
            Map.of("a.common", 9L, "a.rare", point),
            new FeaturePairCounts());
    return RequiredCoverage.gaps(report, parse(arguments));
  }

  @Test
  void aLargeCampaignFailsIfAPointNeverFires() {
    assertEquals(List.of(POINT), gaps(1_000, 0, 1));
    assertEquals(List.of(), gaps(1_000, 1, 1));
    assertEquals(List.of(), gaps(999, 0, 0));
  }

  @Test
  void aRestrictedCampaignMustReachOnlyWhatItsRunsCan() {
    assertEquals(List.of(FAULT, FORWARDING, BRANCH, POINT), gaps(1_000, 0, 0));
    assertEquals(List.of(FAULT, FORWARDING, BRANCH), gaps(1_000, 0, 0, "--strategy=all"));
    for (String option :
        List.of("--strategy=ordered", "--fault=paused", "--kind=cluster", "--points=none")) {
      assertEquals(List.of(FAULT, FORWARDING), gaps(1_000, 0, 0, option), option);
    }
    assertEquals(List.of(), gaps(1_000, 0, 0, "--kind=contract"));
  }

  @Test
  @Tag("slow")
  void aGapIsReportedAndSetsTheExitCode(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("campaign");
    Campaign.Plan plan = new Campaign.Plan(1, 1_000, 1, parse(), Long.MAX_VALUE, false, false);
    new CampaignCheckpoint(file, BuildFingerprint.compute(), plan)
        .save(new CampaignCheckpoint.State(new CampaignTotals(Map.of("seeds", 1_000L)), List.of()));

    Run run = Run.gamut("simulate", "--seeds=1000", "--resume=" + file);

    assertEquals(1, run.exit(), run.err());
    assertTrue(run.out().contains("failed: " + FAULT), run.out());
    Run json = Run.gamut("simulate", "--seeds=1000", "--resume=" + file, "--output=json");
    assertTrue(json.out().contains("\"coverageGaps\":[\"" + FAULT), json.out());
  }
}
