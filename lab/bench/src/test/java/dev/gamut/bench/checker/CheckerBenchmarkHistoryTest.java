package dev.gamut.bench.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.bench.checker.CheckerBenchmarkHistory.Workload;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryReader;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.checker.linearizability.Limits;
import dev.gamut.checker.linearizability.LinearizabilityChecker;
import dev.gamut.checker.linearizability.model.Model;
import dev.gamut.checker.linearizability.problem.KeyCheckResult.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class CheckerBenchmarkHistoryTest {
  private static CheckerBenchmarkHistory.Shape shape(Workload workload, int lost, boolean wrong) {
    return new CheckerBenchmarkHistory.Shape(workload, 200, 1, 10, lost, wrong);
  }

  private static History history(CheckerBenchmarkHistory.Shape shape, long seed) throws Exception {
    return HistoryReader.read(String.join("\n", CheckerBenchmarkHistory.lines(shape, seed)), false);
  }

  static List<Workload> workloads() {
    return Workload.ALL;
  }

  /// With a bound on the steps, so that a search that has become slow again is a failure: without
  /// what is known of appended texts, `kv` takes a thousand times as many.
  @ParameterizedTest
  @MethodSource("workloads")
  void whatReallyRanIsRightAndSoonFoundToBe(Workload workload) throws Exception {
    for (int lost : List.of(0, 10, 30)) {
      for (long seed = 1; seed <= 5; seed++) {
        History history = history(shape(workload, lost, false), seed);
        Limits limits = Limits.ofSteps(workload.values() == 0 ? 10_000 : 2_000_000);
        assertEquals(
            Verdict.LINEARIZABLE,
            LinearizabilityChecker.check(history, Model.named(workload.model()), limits).verdict(),
            workload.name() + ", " + lost + " % lost, seed " + seed);
      }
    }
  }

  @Test
  void aStaleReadOfWhatWasWrittenOnceIsWrongAndSoonFoundToBe() throws Exception {
    for (Workload workload : List.of(Workload.APPEND, Workload.KV)) {
      for (long seed = 1; seed <= 10; seed++) {
        History history = history(shape(workload, 10, true), seed);
        assertEquals(
            Verdict.NOT_LINEARIZABLE,
            LinearizabilityChecker.check(history, Model.KV, Limits.ofSteps(20_000)).verdict(),
            workload.name() + ", seed " + seed);
      }
    }
  }

  @Test
  void theSameSeedMakesTheSameHistory() {
    CheckerBenchmarkHistory.Shape shape = shape(Workload.CAS_REGISTER, 10, false);
    assertEquals(CheckerBenchmarkHistory.lines(shape, 7), CheckerBenchmarkHistory.lines(shape, 7));
    assertNotEquals(
        CheckerBenchmarkHistory.lines(shape, 7), CheckerBenchmarkHistory.lines(shape, 8));
  }

  @Test
  void asManyAreIndeterminateAsAsked() throws Exception {
    CheckerBenchmarkHistory.Shape shape =
        new CheckerBenchmarkHistory.Shape(Workload.KV, 5000, 100, 10, 30, false);
    History history = history(shape, 1);
    long lost =
        history.operations().stream()
            .filter(each -> each.outcome() == RecordedOutcome.INFO)
            .count();
    assertEquals(5000, history.operations().size());
    assertTrue(lost > 1300 && lost < 1700, lost + " of 5000");
    assertEquals(100, history.operations().stream().map(each -> each.key()).distinct().count());
  }
}
