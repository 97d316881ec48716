package dev.gamut.testing;

import static org.junit.jupiter.api.Assertions.fail;

import dev.gamut.base.Defect;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;
import org.opentest4j.TestAbortedException;

/// Asserts that a test scenario detects an injected bug, and that the expected check detects it.
public final class InjectedBug {
  /// Messages that do not identify a check: none at all, and JUnit's defaults.
  private static final List<String> UNSPECIFIC_MESSAGES =
      List.of("", "null", "expected: <true> but was: <false>", "expected: <false> but was: <true>");

  private InjectedBug() {}

  /// A randomized scenario that throws when one of its checks fails.
  @FunctionalInterface
  public interface SeededScenario {
    void run(long seed) throws Throwable;
  }

  /// Runs the scenario twice. With the bug it must fail, and without the bug it must pass.
  ///
  /// @param check a regular expression that must occur in the message of the failure or of a cause
  public static void assertDetected(Defect bug, String check, Executable scenario) {
    assertDetected(bug, check, 1, unused -> scenario.execute());
  }

  /// Runs seeds from 1 to `seeds` with the bug until one fails the expected check. That seed must
  /// then pass without the bug.
  ///
  /// @param check a regular expression that must occur in the message of the failure or of a cause
  /// @return the seed that detected the bug
  public static long assertDetected(Defect bug, String check, int seeds, SeededScenario scenario) {
    Pattern expected = Pattern.compile(check);
    if (UNSPECIFIC_MESSAGES.stream().anyMatch(expected.asPredicate())) {
      return fail("/" + check + "/ does not identify the check that must detect " + bug);
    }
    Throwable otherFailure = null;
    long hits = 0;
    for (long seed = 1; seed <= seeds; seed++) {
      Defect.plant(Set.of(bug));
      Throwable failure = failure(scenario, seed);
      boolean isReached = bug.hits() > 0;
      hits += bug.hits();
      Defect.clear();
      if (failure != null && isReached && matches(expected, failure)) {
        Throwable control = failure(scenario, seed);
        return control == null
            ? seed
            : fail("the scenario of " + bug + " also fails without it, with seed " + seed, control);
      }
      otherFailure = otherFailure == null ? failure : otherFailure;
    }
    if (hits == 0) {
      return fail(bug + " was never reached: its scenario is stale", otherFailure);
    }
    String problem = " was reached " + hits + " times but not detected by the check /" + check;
    return fail(bug + problem + "/ in " + seeds + " runs", otherFailure);
  }

  private static @Nullable Throwable failure(SeededScenario scenario, long seed) {
    try {
      scenario.run(seed);
      return null;
    } catch (TestAbortedException skipped) {
      Defect.clear();
      return fail("the scenario of an injected bug must not be skipped", skipped);
    } catch (Throwable failure) {
      return failure;
    }
  }

  private static boolean matches(Pattern expected, Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (expected.matcher(String.valueOf(cause.getMessage())).find()) {
        return true;
      }
    }
    return false;
  }
}
