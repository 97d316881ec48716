package dev.gamut.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.gamut.base.Defect;
import dev.gamut.testing.InjectedBug.SeededScenario;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.opentest4j.TestAbortedException;

final class InjectedBugTest {
  private static final Defect BUG = Defect.SKIP_SYNC;
  private static final String CHECK = "a write was lost";

  @AfterEach
  void theBugIsDisabledAgain() {
    assertFalse(BUG.isPlanted());
  }

  private static long detect(String check, SeededScenario scenario) {
    return InjectedBug.assertDetected(BUG, check, 3, scenario);
  }

  private static void assertFails(String problem, SeededScenario scenario) {
    AssertionError error = assertThrows(AssertionError.class, () -> detect(CHECK, scenario));
    assertTrue(String.valueOf(error.getMessage()).contains(problem), error.getMessage());
  }

  @Test
  void theFirstSeedThatDetectsTheBugRunsAgainWithoutIt() {
    List<String> runs = new ArrayList<>();
    SeededScenario scenario =
        seed -> {
          runs.add(seed + (BUG.isPlanted() ? " with" : " without"));
          assertFalse(seed > 1 && BUG.isPlanted(), CHECK);
        };
    assertEquals(2, detect(CHECK, scenario));
    assertEquals(List.of("1 with", "2 with", "2 without"), runs);
  }

  @Test
  void theCheckMayBeTheCauseOfTheFailure() {
    SeededScenario scenario =
        unused -> {
          if (BUG.isPlanted()) {
            throw new IOException("the node stopped", new IllegalStateException(CHECK));
          }
        };
    assertEquals(1, detect(CHECK, scenario));
  }

  @Test
  void aBugThatIsNeverReachedFails() {
    assertFails("never reached", unused -> {});
  }

  @Test
  void aFailureThatDoesNotReachTheBugIsNoDetection() {
    assertFails("never reached", unused -> fail(CHECK));
  }

  @Test
  void otherBugsStayDisabled() {
    assertFails("never reached", unused -> assertFalse(Defect.VOTE_TWICE.isPlanted(), CHECK));
  }

  @Test
  void aBugThatIsReachedWithoutAFailureFails() {
    assertFails("reached 3 times but not detected", unused -> assertTrue(BUG.isPlanted()));
  }

  @Test
  void aFailureOfAnotherCheckIsNoDetection() {
    assertFails("not detected", unused -> assertFalse(BUG.isPlanted(), "the checker is undecided"));
  }

  @Test
  void aScenarioThatAlsoFailsWithoutTheBugFails() {
    assertFails("also fails without it", unused -> fail(CHECK + ", injected: " + BUG.isPlanted()));
  }

  @Test
  void aSkippedScenarioFails() {
    assertFails(
        "must not be skipped",
        unused -> {
          throw new TestAbortedException(CHECK);
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".", ".*", "lost|", "expected", "but was: <true>"})
  void aCheckThatMatchesUnrelatedFailuresIsRejected(String check) {
    SeededScenario scenario = unused -> assertFalse(BUG.isPlanted(), CHECK);
    AssertionError error = assertThrows(AssertionError.class, () -> detect(check, scenario));
    assertTrue(String.valueOf(error.getMessage()).contains("does not identify the check"));
  }
}
