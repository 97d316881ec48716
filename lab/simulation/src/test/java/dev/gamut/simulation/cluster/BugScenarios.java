package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.gamut.base.Defect;
import dev.gamut.base.Text;
import dev.gamut.testing.InjectedBug;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/// Runs [BugScenario]s as tests. Two system properties help to write or repair a scenario:
///
/// - `-Dbugs=SKIP_SYNC,DROP_TAIL` runs only the scenarios of these bugs.
/// - `-DbugSeeds=20` runs that many seeds of each with and without the bug, and prints the
///   detection rate and the failures.
final class BugScenarios {
  /// Any code change gives a seed another run. A scenario that detects its bug in one run of six
  /// misses this many in a row once in 80 million changes.
  private static final int SEEDS_MAX = 100;

  private static final int MESSAGE_LENGTH_MAX = 260;

  private BugScenarios() {}

  static Stream<DynamicTest> tests(BugScenario... scenarios) {
    return Stream.of(scenarios)
        .filter(scenario -> isSelected(scenario.bug))
        .map(scenario -> dynamicTest(scenario.bug.name(), () -> test(scenario)));
  }

  private static boolean isSelected(Defect bug) {
    String names = System.getProperty("bugs");
    return names == null || Stream.of(names.split(",")).map(Defect::valueOf).anyMatch(bug::equals);
  }

  private static void test(BugScenario scenario) {
    Integer seeds = Integer.getInteger("bugSeeds");
    if (seeds != null) {
      measure(scenario, seeds);
      return;
    }
    InjectedBug.assertDetected(
        scenario.bug,
        scenario.check,
        SEEDS_MAX,
        seed -> {
          RunReport report = scenario.run(seed);
          assertTrue(report.passed(), report.failure());
        });
  }

  private static void measure(BugScenario scenario, int seeds) {
    Pattern check = Pattern.compile(scenario.check);
    List<String> failures = new ArrayList<>();
    int detected = 0;
    int reached = 0;
    long events = 0;
    for (int seed = 1; seed <= seeds; seed++) {
      Defect.plant(Set.of(scenario.bug));
      try {
        RunReport report = scenario.run(seed);
        reached += scenario.bug.hits() > 0 ? 1 : 0;
        events += report.events();
        String failure = report.failure();
        if (failure != null) {
          boolean isExpected = check.matcher(failure).find();
          detected += isExpected ? 1 : 0;
          String kind = isExpected ? "expected" : "other";
          failures.add(Text.format("  seed %d, %s check: %s", seed, kind, firstLine(failure)));
        }
      } finally {
        Defect.clear();
      }
      String control = scenario.run(seed).failure();
      if (control != null) {
        failures.add(Text.format("  seed %d, without the bug: %s", seed, firstLine(control)));
      }
    }
    System.out.println(
        Text.format(
            "%s: detected in %d and reached in %d of %d runs, %d events per run",
            scenario.bug, detected, reached, seeds, events / seeds));
    failures.forEach(System.out::println);
    assertTrue(detected > 0, scenario.bug + " was not detected");
  }

  private static String firstLine(String failure) {
    String line = failure.lines().findFirst().orElse("");
    String message = line.replaceAll("(dev\\.gamut|java\\.lang)[\\w.$]+: ", "");
    return message.substring(0, Math.min(message.length(), MESSAGE_LENGTH_MAX));
  }
}
