package dev.gamut.checker.linearizability;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.RandomSource;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.HistoryReader;
import dev.gamut.checker.linearizability.model.Model;
import dev.gamut.checker.linearizability.problem.CheckOptions;
import dev.gamut.checker.linearizability.problem.KeyCheckResult.Verdict;
import dev.gamut.checker.linearizability.problem.LinearizationProblem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests the version-order witness. [DifferentialTest] also compares it with [BruteForce].
final class LinearizationValidatorTest {
  private static final long STEPS = 500_000;

  private final History.Builder history = History.builder();
  private int process;

  static LinearizationProblem compile(History history) {
    return Model.ITEM.specification().compile(history.operations(), CheckOptions.DEFAULT);
  }

  static int @Nullable [] proposedOrder(LinearizationProblem problem) {
    WitnessBuilder builder = new WitnessBuilder(problem);
    builder.run(Integer.MAX_VALUE);
    return builder.order();
  }

  private History.Pending invoke(String function, @Nullable Object argument) {
    return history.invoke(process++, 0, null, function, argument);
  }

  /// Returns the indexes of the operations in the witness.
  private List<Integer> witness() {
    LinearizationProblem problem = compile(history.build());
    int[] order = proposedOrder(problem);
    assertNotNull(order);
    assertTrue(LinearizationValidator.isValid(problem, order));
    return Arrays.stream(order).map(problem::source).boxed().toList();
  }

  /// The sample is one key of a simulated single-leader table (`lab/simulation/failures/`, seed
  /// 322), with the padding removed from its values.
  @Test
  void aRecordedHistoryThatExhaustsTheSearchIsDecided() throws IOException, HistoryFormatException {
    History sample;
    try (InputStream in =
        new GZIPInputStream(getClass().getResourceAsStream("many-indeterminate-writes.jsonl.gz"))) {
      sample = HistoryReader.read(new String(in.readAllBytes(), StandardCharsets.UTF_8), false);
    }
    assertEquals(
        LinearizationSearch.Status.RUNNING, new LinearizationSearch(compile(sample)).run(STEPS));
    CheckResult result = LinearizabilityChecker.check(sample, Model.ITEM, Limits.ofSteps(STEPS));
    assertEquals(Verdict.LINEARIZABLE, result.verdict());
    assertEquals(
        Verdict.UNDECIDED,
        LinearizabilityChecker.check(sample, Model.ITEM, Limits.ofSteps(100)).verdict(),
        "the limits apply to the witness too");
  }

  @Test
  void unobservedIndeterminateWritesAreLeftOut() {
    invoke("put", "lost").info(0);
    History.Pending second = invoke("put", "b");
    invoke("put", "a").ok("a", "ff-9", 0);
    second.ok("b", "100-1", 0);
    invoke("put-if-absent", "c").fail(0);
    assertEquals(List.of(2, 1, 3), witness());
  }

  @Test
  void anIndeterminateWriteIsUsedWhereAnObservationNeedsIt() {
    invoke("put", "a").ok("a", 1L, 0);
    invoke("delete", null).info(0);
    invoke("put", "lost").info(0);
    invoke("get", null).ok(null, 0);
    invoke("put-if-absent", "b").fail(0);
    invoke("put", "c").ok("c", 3L, 0);
    assertEquals(List.of(0, 1, 3, 2, 4, 5), witness());
  }

  @Test
  void aConditionalWriteMayFollowAVersionThatWasNeverRead() {
    invoke("put", "a").ok("a", 1L, 0);
    invoke("put", "b").info(0);
    invoke("put", "c").info(0);
    invoke("put-if-version", List.of(2L, "d")).ok("d", 3L, 0);
    invoke("delete-if-version", 3L).ok(null, 0);
    assertEquals(List.of(0, 1, 3, 4), witness());
  }

  @Test
  void theSearchDecidesWhenVersionsDoNotIncrease() {
    invoke("put", "a").ok("a", 2L, 0);
    invoke("put", "b").ok("b", 1L, 0);
    invoke("get", null).ok("b", 1L, 0);
    History decreasing = history.build();
    assertNull(proposedOrder(compile(decreasing)));
    assertEquals(
        Verdict.LINEARIZABLE,
        LinearizabilityChecker.check(decreasing, Model.ITEM, Limits.none()).verdict());
  }

  @Test
  void validationRejectsEveryKindOfWrongOrder() {
    invoke("put", "a").ok("a", 1L, 0);
    History.Pending read = invoke("get", null);
    invoke("put", "b").ok("b", 2L, 0);
    read.ok("a", 1L, 0);
    LinearizationProblem problem = compile(history.build());
    assertTrue(LinearizationValidator.isValid(problem, new int[] {0, 1, 2}));
    assertFalse(
        LinearizationValidator.isValid(problem, new int[] {0, 2, 1}), "the read is illegal");
    assertFalse(
        LinearizationValidator.isValid(problem, new int[] {2, 0, 1}),
        "real-time order is violated");
    assertFalse(LinearizationValidator.isValid(problem, new int[] {0, 1}), "a write is missing");
    assertFalse(
        LinearizationValidator.isValid(problem, new int[] {0, 1, 1, 2}), "the read occurs twice");
  }

  @Test
  void mostLongHistoriesWithTimeoutsNeedNoSearch() {
    RandomSource random = RandomSource.seeded(3);
    int found = 0;
    for (int i = 0; i < 50; i++) {
      RandomHistory.Shape shape = new RandomHistory.Shape(500, 2 + random.below(12), 0, 5, 0);
      LinearizationProblem problem =
          compile(
              RandomHistory.withAllVersions(random, shape, () -> new RealCell(RealCell.ITEM, 0)));
      int[] order = proposedOrder(problem);
      if (order != null) {
        assertTrue(LinearizationValidator.isValid(problem, order), "history " + i);
        found++;
      }
    }
    assertTrue(found >= 45, found + " of 50");
  }
}
