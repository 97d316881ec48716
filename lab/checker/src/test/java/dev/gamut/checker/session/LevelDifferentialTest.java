package dev.gamut.checker.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.history.History;
import dev.gamut.testing.Cases;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Verdicts of small random histories against those of [BruteForce].
@Tag("randomized")
final class LevelDifferentialTest {
  private static final int HISTORIES = Cases.count(10_000);

  @ParameterizedTest
  @EnumSource
  void judgesAsAllOrdersDo(SessionLevel level) throws Exception {
    Random random = new Random(Long.getLong("seed", 7) + level.ordinal());
    int broken = 0;
    for (int i = 0; i < HISTORIES; i++) {
      History history = random(random);
      ConsistencyVerdict judgement = SessionChecker.check(history, level);
      boolean keeps = BruteForce.keeps(history, level);
      assertEquals(
          keeps ? ConsistencyVerdict.Answer.KEPT : ConsistencyVerdict.Answer.BROKEN,
          judgement.answer(),
          () -> history.operations() + "\n" + judgement.sentence());
      broken += keeps ? 0 : 1;
    }
    assertTrue(broken > HISTORIES / 1000 && broken < HISTORIES * 99 / 100, "broken: " + broken);
  }

  /// Which delete a read of nothing saw is not always known, so this may stay undecided.
  @Test
  void deletesAreJudgedAsAllOrdersDoOrNotAtAll() throws Exception {
    Random random = new Random(Long.getLong("seed", 7));
    int decided = 0;
    for (int i = 0; i < HISTORIES; i++) {
      History history = deleting(random);
      ConsistencyVerdict judgement = SessionChecker.check(history, SessionLevel.SEQUENTIAL);
      if (judgement.answer() != ConsistencyVerdict.Answer.UNDECIDED) {
        decided++;
        assertEquals(
            BruteForce.keeps(history, SessionLevel.SEQUENTIAL),
            judgement.answer() == ConsistencyVerdict.Answer.KEPT,
            () -> history.operations() + "\n" + judgement.sentence());
      }
    }
    assertTrue(decided > HISTORIES * 3 / 4, "decided: " + decided);
  }

  private static History deleting(Random random) {
    History.Builder history = History.builder();
    Integer held = null;
    Integer before = null;
    for (int i = 1; i <= 8; i++) {
      int session = random.nextInt(3);
      int kind = random.nextInt(4);
      if (kind < 2) {
        Integer seen = random.nextInt(4) == 0 ? before : held;
        history.invoke(session, 0, "x", "read", null).ok(seen, 0);
      } else {
        before = held;
        held = kind == 2 ? i : null;
        history.invoke(session, 0, "x", kind == 2 ? "write" : "delete", held).ok(null, 0);
      }
    }
    return history.build();
  }

  /// Reads return any value that was written before, or nothing; some writes have no known end.
  private static History random(Random random) {
    History.Builder history = History.builder();
    Map<String, List<Integer>> written = new HashMap<>();
    int sessions = 2 + random.nextInt(2);
    int operations = 4 + random.nextInt(6);
    for (int i = 1; i <= operations; i++) {
      String key = random.nextInt(5) < 2 ? "y" : "x";
      List<Integer> values = written.computeIfAbsent(key, _ -> new ArrayList<>());
      int session = random.nextInt(sessions);
      if (random.nextBoolean()) {
        History.Pending write = history.invoke(session, 0, key, "write", i);
        if (random.nextInt(5) == 0) {
          write.info(0);
        } else {
          write.ok(null, 0);
        }
        values.add(i);
      } else {
        int which = random.nextInt(values.size() + 1);
        Integer value = which == values.size() ? null : values.get(which);
        history.invoke(session, 0, key, "read", null).ok(value, 0);
      }
    }
    return history.build();
  }
}
