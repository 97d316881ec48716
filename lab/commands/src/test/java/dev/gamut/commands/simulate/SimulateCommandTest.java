package dev.gamut.commands.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Defect;
import dev.gamut.cli.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class SimulateCommandTest {
  @Test
  void aCampaignReportsBothSpeedsInTextAndJson() {
    Run text = Run.gamut("simulate", "--seeds", "2", "--workers", "2");
    assertEquals(0, text.exit(), text.err());
    assertTrue(text.out().contains("2 seeds, 0 failed"), text.out());
    assertTrue(text.out().contains(" seeds per CPU minute"), text.out());
    assertTrue(text.out().contains("speed, five nodes without faults at "), text.out());
    assertTrue(text.out().contains("events per second; per CPU second:"), text.out());
  }

  @Test
  void aCampaignEndsWhenItsTimeIsUpAndItsSummaryFitsOnAScreen() {
    Run run = Run.gamut("simulate", "--minutes", "0.001", "--workers", "1", "--fault", "paused");
    assertEquals(0, run.exit(), run.err());
    assertTrue(run.out().startsWith("1 seeds, 0 failed"), run.out());
    assertTrue(run.out().lines().count() < 24, run.out());
    assertTrue(run.out().lines().allMatch(line -> line.length() <= 120), run.out());
  }

  @Test
  void aSeedRunsWithTheSelectedKindAndPoints() {
    Run run = Run.gamut("simulate", "--seed=1", "--kind=contract", "--points=none");
    assertEquals(0, run.exit(), run.err());
    assertTrue(run.out().contains("contract run: "), run.out());
    assertFalse(run.out().contains("buggify points"), run.out());
    assertFalse(run.out().contains("after healing"), run.out());
  }

  /// Almost every run detects this bug, so the test does not depend on particular seeds.
  @Test
  void theFirstFailureEndsACampaignAndIsNotRecordedIfTheBugWasInjected(@TempDir Path directory) {
    Path records = directory.resolve("records");
    Defect.plant(EnumSet.of(Defect.IGNORE_OUTCOMES));
    try {
      String[] found = {
        "simulate",
        "--strategy=ordered",
        "--fault=connection_reset",
        "--workers=1",
        "--stop-at-first"
      };
      Run text = Run.gamut(with(found, "--failures=" + records));
      assertEquals(1, text.exit(), text.err());
      assertTrue(text.out().contains("FAILED: "), text.out());
      assertTrue(text.err().contains("replay it with: gamut lab simulate --seed "), text.err());
      assertTrue(text.err().contains(" --strategy ordered --fault connection_reset"), text.err());
      assertTrue(text.err().contains("not recorded, because a bug was injected"), text.err());
      assertFalse(Files.exists(records));
    } finally {
      Defect.clear();
    }
  }

  @Test
  @Tag("slow")
  void aResumedCampaignHasTheSummaryOfAnUninterruptedOne(@TempDir Path directory) {
    String[] whole = {"simulate", "--seeds=2", "--strategy=all", "--pairs", "--workers=1"};
    String[] saved = with(whole, "--resume=" + directory.resolve("campaign"));
    Run first = Run.gamut(with(saved, "--minutes=0.0001"));
    assertTrue(first.out().startsWith("1 seeds, 0 failed"), first.out());
    Run rest = Run.gamut(saved);
    assertTrue(rest.err().contains("resuming after 1 seeds"), rest.err());
    assertEquals(withoutMeasurements(Run.gamut(whole)), withoutMeasurements(rest));
  }

  /// Branches are counted for the whole JVM, which includes abandoned runs.
  private static List<String> withoutMeasurements(Run run) {
    return run.out()
        .lines()
        .filter(line -> !line.contains("simulated seconds") && !line.contains("branches"))
        .toList();
  }

  private static String[] with(String[] arguments, String last) {
    String[] all = Arrays.copyOf(arguments, arguments.length + 1);
    all[arguments.length] = last;
    return all;
  }

  @Test
  void theSteadyFigureCanBeAskedForAlone() {
    Run json = Run.gamut("simulate", "--steady", "5", "--output", "json");
    assertEquals(0, json.exit(), json.err());
    for (String field :
        new String[] {
          "\"simulatedSecondsPerSecond\"",
          "\"eventsPerSecond\"",
          "\"simulatedSecondsPerCpuSecond\"",
          "\"passed\""
        }) {
      assertTrue(json.out().contains(field), json.out());
    }
  }

  @Test
  void stalenessIsReportedALineATimeAndTheExitCodeSaysWhetherItIsAsPredicted() {
    Run json = Run.gamut("simulate", "pbs", "--profile", "lnkd-ssd", "--trials", "9", "-o", "json");
    boolean agrees = json.out().startsWith("{\"agrees\":true");
    assertEquals(agrees ? 0 : 1, json.exit(), json.err());
    assertTrue(json.out().contains("\"afterMillis\":0.25,\"simulated\":"), json.out());
    Run text = Run.gamut("simulate", "pbs", "--profile", "lnkd-ssd", "--trials", "9");
    assertEquals(json.exit(), text.exit(), text.err());
    assertTrue(text.out().contains("lnkd-ssd, N=3, R=2, W=1: P(consistent)"), text.out());
    assertTrue(text.out().contains("  0.25 ms  "), text.out());
  }

  @Test
  void aStalenessThatCannotBeMeasuredIsRefusedWithAHint() {
    assertEquals(2, Run.gamut("simulate", "pbs", "--trials", "0").exit());
    assertEquals(2, Run.gamut("simulate", "pbs", "--workers", "0").exit());
    Run unknown = Run.gamut("simulate", "pbs", "--profile", "floppy");
    assertEquals(2, unknown.exit());
    assertTrue(unknown.err().contains("lnkd-disk"), unknown.err());
    assertTrue(Run.gamut("simulate", "pbs", "--help").out().contains("--profile ymmr"));
  }

  @Test
  void whatCannotBeRunIsRefusedWithAHint() {
    assertEquals(2, Run.gamut("simulate", "--seeds", "0").exit());
    assertEquals(2, Run.gamut("simulate", "--workers", "0").exit());
    assertEquals(2, Run.gamut("simulate", "--steady", "0").exit());
    assertEquals(2, Run.gamut("simulate", "--minutes", "0").exit());
    assertEquals(2, Run.gamut("simulate", "--html", "why.html").exit());
    Run fault = Run.gamut("simulate", "--fault", "disk_replacd");
    assertTrue(fault.err().contains("did you mean \"disk_replaced\"?"), fault.err());
    Run both = Run.gamut("simulate", "--steady", "--seed", "3");
    assertEquals(2, both.exit());
    assertTrue(both.err().contains("Omit --seed"), both.err());
  }

  @Test
  void aFallacyIsShownByNameAndItsExitCodeSaysWhetherWhatIsPromisedHeld() {
    Run text = Run.gamut("simulate", "fallacies", "--only", "secure");
    assertEquals(0, text.exit(), text.err());
    assertTrue(text.out().contains("\n4. the network is secure\n"), text.out());
    assertTrue(text.out().lines().allMatch(line -> line.length() <= 100), text.out());
    Defect.plant(EnumSet.of(Defect.IGNORE_OUTCOMES));
    try {
      Run json = Run.gamut("simulate", "fallacies", "--only", "4", "-o", "json");
      assertEquals(1, json.exit(), json.err());
      assertTrue(json.out().startsWith("{\"holds\":false"), json.out());
    } finally {
      Defect.clear();
    }
  }
}
