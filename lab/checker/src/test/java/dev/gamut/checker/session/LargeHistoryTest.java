package dev.gamut.checker.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.history.History;
import org.junit.jupiter.api.Test;

/// Long histories of 50 sessions. `-Doperations=100000` makes them as long as the documented
/// figures.
final class LargeHistoryTest {
  private static final int OPERATIONS = Integer.getInteger("operations", 20_000);

  private static void keeps(SimulatedStore.Kind kind, SessionLevel... levels) throws Exception {
    History history = SimulatedStore.run(kind, 11, OPERATIONS, 50, 200);
    for (SessionLevel level : levels) {
      ConsistencyVerdict judgement = SessionChecker.check(history, level);
      assertEquals(ConsistencyVerdict.Answer.KEPT, judgement.answer(), judgement.sentence());
    }
  }

  @Test
  void aStoreOfOneCopyKeepsAllLevels() throws Exception {
    keeps(SimulatedStore.Kind.LINEARIZABLE, SessionLevel.values());
  }

  @Test
  void aLaggingLogIsSequential() throws Exception {
    keeps(SimulatedStore.Kind.SEQUENTIAL, SessionLevel.values());
  }

  @Test
  void aStoreThatMergesCopiesIsCausal() throws Exception {
    keeps(
        SimulatedStore.Kind.CAUSAL,
        SessionLevel.CAUSAL,
        SessionLevel.SESSION,
        SessionLevel.READ_YOUR_WRITES,
        SessionLevel.MONOTONIC_READS,
        SessionLevel.MONOTONIC_WRITES,
        SessionLevel.WRITES_FOLLOW_READS);
  }

  @Test
  void aFewCarelessReadsAreFound() throws Exception {
    History history = SimulatedStore.run(SimulatedStore.Kind.CARELESS, 11, OPERATIONS, 50, 200);
    for (SessionLevel level : SessionLevel.values()) {
      ConsistencyVerdict judgement = SessionChecker.check(history, level);
      assertEquals(ConsistencyVerdict.Answer.BROKEN, judgement.answer(), level.word());
      assertTrue(judgement.anomalies().getFirst().operations().size() <= 12, judgement.sentence());
    }
  }

  /// Copies that are merged may see concurrent writes to two keys in different orders.
  @Test
  void aStoreThatMergesCopiesIsNotSequential() throws Exception {
    History history = SimulatedStore.run(SimulatedStore.Kind.CAUSAL, 11, OPERATIONS, 50, 200);
    ConsistencyVerdict judgement = SessionChecker.check(history, SessionLevel.SEQUENTIAL);
    assertEquals(ConsistencyVerdict.Answer.BROKEN, judgement.answer());
  }
}
