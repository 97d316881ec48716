package dev.gamut.checker.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.Operation;
import dev.gamut.testing.Cases;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Verdicts of small random transactions against trying every order of them.
@Tag("randomized")
final class SerializabilityDifferentialTest {
  private static final int HISTORIES = Cases.count(5_000);

  private final Random random = new Random(Long.getLong("seed", 3));

  @Test
  void listsAreJudgedAsAllOrdersDo() throws Exception {
    int broken = 0;
    for (int i = 0; i < HISTORIES; i++) {
      History history = random(true);
      for (Isolation level : List.of(Isolation.SERIALIZABLE, Isolation.STRICT_SERIALIZABLE)) {
        ConsistencyVerdict judgement =
            TransactionChecker.check(history, TransactionModel.LIST_APPEND, level);
        boolean right = explains(history, level, new ArrayList<>());
        assertEquals(
            right, judgement.anomalies().isEmpty(), () -> level + " " + shown(history, judgement));
        broken += right ? 0 : 1;
      }
    }
    assertTrue(broken > HISTORIES / 10 && broken < 2 * HISTORIES * 9 / 10, "broken: " + broken);
  }

  /// Which of two writes came first is not always known, so some anomalies go unnoticed.
  @Test
  void whatIsFoundOfRegistersIsWrongInEveryOrder() throws Exception {
    int broken = 0;
    for (int i = 0; i < HISTORIES; i++) {
      History history = random(false);
      for (Isolation level : List.of(Isolation.SERIALIZABLE, Isolation.STRICT_SERIALIZABLE)) {
        ConsistencyVerdict judgement =
            TransactionChecker.check(history, TransactionModel.RW_REGISTER, level);
        if (!judgement.anomalies().isEmpty()) {
          broken++;
          assertTrue(!explains(history, level, new ArrayList<>()), () -> shown(history, judgement));
        }
      }
    }
    assertTrue(broken > HISTORIES / 20, "broken: " + broken);
  }

  private static String shown(History history, ConsistencyVerdict judgement) {
    StringBuilder text = new StringBuilder(judgement.sentence());
    history.operations().forEach(each -> text.append('\n').append(each.describe()));
    return text.toString();
  }

  /// Transactions run one after another, but some read an older state of some keys.
  private History random(boolean lists) {
    History.Builder history = History.builder();
    List<Map<String, @Nullable Object>> states = new ArrayList<>(List.of(Map.of()));
    int transactions = 2 + random.nextInt(4);
    History.@Nullable Pending[] open = new History.@Nullable Pending[transactions];
    List<List<Object>> results = new ArrayList<>();
    for (int i = 0; i < transactions; i++) {
      Map<String, @Nullable Object> state = new HashMap<>(states.getLast());
      Map<String, @Nullable Object> own = new HashMap<>();
      List<Object> steps = new ArrayList<>();
      for (int j = 1 + random.nextInt(3); j > 0; j--) {
        String key = random.nextBoolean() ? "x" : "y";
        if (random.nextBoolean()) {
          int value = i * 10 + j;
          own.put(key, write(lists, own.getOrDefault(key, state.get(key)), value));
          state.put(key, write(lists, state.get(key), value));
          steps.add(List.of(lists ? "append" : "w", key, value));
        } else {
          Map<String, @Nullable Object> seen =
              random.nextInt(3) > 0 ? state : states.get(random.nextInt(states.size()));
          own.putIfAbsent(key, seen.get(key));
          steps.add(Arrays.asList("r", key, own.get(key)));
        }
      }
      states.add(state);
      results.add(steps);
      open[i] = history.invoke(i, 0, null, "txn", steps);
      for (int j = 0; j <= i; j++) {
        History.Pending pending = open[j];
        if (pending != null && random.nextBoolean()) {
          pending.ok(results.get(j), 0);
          open[j] = null;
        }
      }
    }
    for (int i = 0; i < transactions; i++) {
      History.Pending pending = open[i];
      if (pending != null) {
        pending.ok(results.get(i), 0);
      }
    }
    return history.build();
  }

  private static Object write(boolean lists, @Nullable Object before, Object value) {
    if (!lists) {
      return value;
    }
    List<Object> list = before == null ? new ArrayList<>() : new ArrayList<>((List<?>) before);
    list.add(value);
    return list;
  }

  private static boolean explains(History history, Isolation level, List<Operation> order) {
    List<Operation> all = history.operations();
    if (order.size() == all.size()) {
      return true;
    }
    for (Operation next : all) {
      boolean late =
          level == Isolation.STRICT_SERIALIZABLE
              && all.stream()
                  .anyMatch(
                      each ->
                          !order.contains(each)
                              && each.completion().event() < next.invocation().event());
      if (!order.contains(next) && !late) {
        order.add(next);
        boolean found = runs(order) && explains(history, level, order);
        order.removeLast();
        if (found) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean runs(List<Operation> order) {
    Map<@Nullable Object, @Nullable Object> state = new HashMap<>();
    for (Operation each : order) {
      for (Object step : Objects.requireNonNull((List<?>) each.completion().value())) {
        List<?> parts = (List<?>) step;
        Object held = state.get(parts.get(1));
        if (!parts.get(0).equals("r")) {
          state.put(parts.get(1), write(parts.get(0).equals("append"), held, parts.get(2)));
        } else if (!Objects.equals(held, parts.get(2))) {
          return false;
        }
      }
    }
    return true;
  }
}
