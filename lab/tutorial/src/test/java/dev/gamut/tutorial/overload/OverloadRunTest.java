package dev.gamut.tutorial.overload;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Defect;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A short overload; `gamut simulate overload` has one of any length.
@Tag("slow")
final class OverloadRunTest {
  /// A tenth by the budget, and what was saved before.
  private static final double RETRY_SHARE_MAX = 0.2;

  private static final OverloadPlan SHORT = new OverloadPlan(3, 8, 8, 1);

  private static double retryShare(OverloadReport report) {
    return report.during().retries() / report.during().offered();
  }

  @Test
  void aClusterStaysUsefulUnderThreeTimesWhatItCanServeAndIsWellAtOnceAfterwards() {
    OverloadReport report = new OverloadRun(SHORT, OverloadProtections.ALL).run();
    String told = report.during() + ", then " + report.after();
    assertTrue(report.during().share() >= OverloadReport.GOODPUT_SHARE_MIN, told);
    assertTrue(report.recoverySeconds() >= 0, "not normal again: " + told);
    assertTrue(report.recoverySeconds() <= OverloadReport.RECOVERY_SECONDS_MAX, told);
    assertTrue(report.holds());
    assertTrue(retryShare(report) < RETRY_SHARE_MAX, told);
  }

  @Test
  void withoutAdmissionAndRetryBudgetItStaysDownWhenTheLoadIsNormalAgain() {
    OverloadReport report = new OverloadRun(SHORT, OverloadProtections.NONE).run();
    assertTrue(report.before().share() > 0.65, () -> "before: " + report.before());
    assertTrue(report.during().share() < 0.25, () -> "during: " + report.during());
    assertTrue(report.after().share() < 0.25, () -> "after: " + report.after());
    assertEquals(-1, report.recoverySeconds());
    assertFalse(report.holds());
  }

  @Test
  void aBudgetThatCountsNothingIsFound() {
    assertDetected(
        Defect.SPEND_NO_RETRY_BUDGET,
        "retries exceed the budget",
        () -> {
          OverloadReport report = new OverloadRun(SHORT, OverloadProtections.ALL).run();
          assertTrue(
              retryShare(report) < RETRY_SHARE_MAX,
              "retries exceed the budget: " + report.during());
        });
  }
}
