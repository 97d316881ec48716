package dev.gamut.checker.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.anomaly.ConsistencyVerdict.Answer;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.linearizability.Limits;
import dev.gamut.checker.linearizability.LinearizabilityChecker;
import dev.gamut.checker.linearizability.model.Model;
import dev.gamut.checker.linearizability.problem.CheckOptions;
import dev.gamut.checker.linearizability.problem.KeyCheckResult.Verdict;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class BoundedStalenessTest {
  private static final BoundedStaleness.Options HOW =
      new BoundedStaleness.Options(CheckOptions.DEFAULT, Limits.none());

  private static ConsistencyVerdict judge(History history, long boundNanos)
      throws HistoryFormatException {
    return BoundedStaleness.check(history, Model.REGISTER, boundNanos, HOW);
  }

  /// 2 was acknowledged at 40, and missed by reads that began at 90.
  @Test
  void aReadMayMissWhatWasAcknowledgedWithinTheBound() throws Exception {
    History.Builder builder = History.builder();
    builder.invoke(1, 10, "x", "write", 1).ok(null, 20);
    builder.invoke(1, 30, "x", "write", 2).ok(null, 40);
    builder.invoke(1, 50, "y", "write", 3).ok(null, 60);
    builder.invoke(2, 90, "x", "read", null).ok(1, 95);
    History history = builder.build();
    assertEquals(Answer.KEPT, judge(history, 50).answer());
    ConsistencyVerdict broken = judge(history, 49);
    assertEquals(Answer.BROKEN, broken.answer());
    assertEquals("not bounded=49ns", broken.verdict());
    assertEquals(
        "session 2 read x = 1 (at 0.000 s), which session 1 had replaced with 2 (at 0.000 s)"
            + " 0.000 s earlier",
        broken.sentence());
  }

  @Test
  void readsNeverReturnWhatWasNotWrittenYet() throws Exception {
    History.Builder builder = History.builder();
    builder.invoke(2, 10, "x", "read", null).ok(1, 20);
    builder.invoke(1, 30, "x", "write", 1).ok(null, 40);
    assertEquals(Answer.BROKEN, judge(builder.build(), 1_000).answer());
  }

  @Test
  void aBoundOfNothingIsLinearizability() throws Exception {
    Random random = new Random(5);
    for (int i = 0; i < 2_000; i++) {
      History history =
          SimulatedStore.run(SimulatedStore.Kind.SEQUENTIAL, random.nextLong(), 12, 3, 1);
      boolean linearizable =
          LinearizabilityChecker.check(history, Model.REGISTER, Limits.none()).verdict()
              == Verdict.LINEARIZABLE;
      assertEquals(linearizable, judge(history, 0).answer() == Answer.KEPT);
      assertEquals(Answer.KEPT, judge(history, 1_000).answer());
    }
  }

  @Test
  void timesAreNeeded() {
    History.Builder builder = History.builder();
    builder.invoke(1, 0, "x", "write", 1).ok(null, 0);
    assertThrows(HistoryFormatException.class, () -> judge(builder.build(), 10));
  }
}
