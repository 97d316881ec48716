package dev.gamut.checker.transaction;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.testing.Cases;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares verdicts on small random histories with queries and deletes with a search of all serial
/// orders.
@Tag("randomized")
final class PredicateDifferentialTest {
  private static final int HISTORIES = Cases.count(5_000);
  private static final int KEYS = 3;

  private final Random random = new Random(Long.getLong("seed", 3));

  @Test
  void everyAnomalyIsRealAndFewAreMissed() throws Exception {
    int invalid = 0;
    int detected = 0;
    for (int i = 0; i < HISTORIES; i++) {
      History history = randomHistory(false);
      for (Isolation level : List.of(Isolation.SERIALIZABLE, Isolation.STRICT_SERIALIZABLE)) {
        ConsistencyVerdict verdict =
            TransactionChecker.check(history, TransactionModel.RW_REGISTER, level);
        boolean isValid = hasSerialOrder(history.operations(), level, new TreeMap<>());
        assertFalse(isValid && !verdict.anomalies().isEmpty(), () -> describe(verdict));
        invalid += isValid ? 0 : 1;
        detected += verdict.anomalies().isEmpty() ? 0 : 1;
      }
    }
    assertTrue(invalid > HISTORIES / 10, "invalid: " + invalid);
    assertTrue(detected > invalid * 0.95, detected + " of " + invalid);
  }

  @Test
  void snapshotIsolationIsNeverReportedAsViolated() throws Exception {
    for (int i = 0; i < HISTORIES; i++) {
      ConsistencyVerdict verdict =
          TransactionChecker.check(
              randomHistory(true), TransactionModel.RW_REGISTER, Isolation.SNAPSHOT_ISOLATION);
      assertTrue(verdict.anomalies().isEmpty(), () -> describe(verdict));
    }
  }

  private static String describe(ConsistencyVerdict verdict) {
    StringBuilder text = new StringBuilder(verdict.sentence());
    verdict.history().operations().forEach(each -> text.append('\n').append(each.describe()));
    return text.toString();
  }

  /// Runs transactions one after another, each on a snapshot that may be stale.
  ///
  /// @param firstCommitterWins whether to abort a transaction that overwrites what it did not see
  private History randomHistory(boolean firstCommitterWins) {
    History.Builder history = History.builder();
    List<NavigableMap<Object, Object>> states = new ArrayList<>(List.of(new TreeMap<>()));
    Map<Object, Integer> writtenAt = new TreeMap<>();
    List<Runnable> completions = new ArrayList<>();
    for (int process = 2 + random.nextInt(5); process > 0; process--) {
      int snapshot = Math.max(0, states.size() - 1 - random.nextInt(3));
      NavigableMap<Object, Object> view = new TreeMap<>(states.get(snapshot));
      List<List<?>> steps = new ArrayList<>();
      for (int i = 1 + random.nextInt(3); i > 0; i--) {
        steps.add(run(randomStep(process * 10 + i), view));
      }
      List<List<?>> writes = steps.stream().filter(step -> "w".equals(step.get(0))).toList();
      History.Pending pending = history.invoke(process, 0, null, "txn", steps);
      boolean conflicts =
          writes.stream().anyMatch(write -> writtenAt.getOrDefault(write.get(1), 0) > snapshot);
      if (firstCommitterWins && conflicts) {
        pending.fail(0);
        continue;
      }
      boolean isUnknown = random.nextInt(8) == 0;
      if (!isUnknown || random.nextBoolean()) {
        NavigableMap<Object, Object> state = new TreeMap<>(states.getLast());
        writes.forEach(write -> writtenAt.put(run(write, state).get(1), states.size()));
        states.add(state);
      }
      completions.add(isUnknown ? () -> pending.info(0) : () -> pending.ok(steps, 0));
      while (!completions.isEmpty() && random.nextBoolean()) {
        completions.remove(random.nextInt(completions.size())).run();
      }
    }
    completions.forEach(Runnable::run);
    return history.build();
  }

  private List<?> randomStep(int id) {
    int key = random.nextInt(KEYS);
    return switch (random.nextInt(7)) {
      case 0 -> Arrays.asList("r", key, null);
      case 1 -> Arrays.asList("w", key, null);
      case 2, 3 -> List.of("w", key, Map.of("id", id, "color", random.nextInt(2)));
      default -> {
        Map<String, Object> predicate = new TreeMap<>();
        predicate.put("from", random.nextInt(2));
        predicate.put("limit", 1 + random.nextInt(KEYS));
        predicate.put("descending", random.nextBoolean());
        if (random.nextBoolean()) {
          predicate.put("where", Map.of("color", 1));
        }
        yield Arrays.asList("query", predicate, null);
      }
    };
  }

  /// Executes a step, and returns it with its result.
  private static List<?> run(List<?> step, NavigableMap<Object, Object> state) {
    Object key = step.get(1);
    if (key instanceof Map<?, ?> predicate) {
      NavigableMap<Object, Object> range = state.tailMap(predicate.get("from"), true);
      boolean descending = Boolean.TRUE.equals(predicate.get("descending"));
      List<List<Object>> results =
          (descending ? range.descendingMap() : range)
              .entrySet().stream()
                  .filter(
                      item ->
                          !predicate.containsKey("where")
                              || Objects.equals(((Map<?, ?>) item.getValue()).get("color"), 1))
                  .limit((Integer) Objects.requireNonNull(predicate.get("limit")))
                  .map(item -> List.of(item.getKey(), item.getValue()))
                  .toList();
      return List.of("query", predicate, results);
    }
    if ("w".equals(step.get(0))) {
      state.compute(key, (_, _) -> step.get(2));
    }
    return Arrays.asList(step.get(0), key, state.get(key));
  }

  private static boolean hasSerialOrder(
      List<Operation> remaining, Isolation level, NavigableMap<Object, Object> state) {
    if (remaining.stream().allMatch(each -> each.outcome() == RecordedOutcome.INFO)) {
      return true;
    }
    for (Operation next : remaining) {
      boolean isPossible =
          level != Isolation.STRICT_SERIALIZABLE
              || remaining.stream().allMatch(each -> each.deadline() > next.invocation().event());
      NavigableMap<Object, Object> after = new TreeMap<>(state);
      for (Object step : Objects.requireNonNull((List<?>) next.argument())) {
        isPossible &=
            run((List<?>) step, after).equals(step) || next.outcome() == RecordedOutcome.INFO;
      }
      List<Operation> rest = remaining.stream().filter(each -> !each.equals(next)).toList();
      if (isPossible && hasSerialOrder(rest, level, after)) {
        return true;
      }
    }
    return false;
  }
}
