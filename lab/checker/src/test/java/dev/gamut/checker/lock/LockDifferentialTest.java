package dev.gamut.checker.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.checker.anomaly.Anomaly;
import dev.gamut.checker.history.History;
import dev.gamut.testing.Cases;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The rules that small random histories break, against those of [PlainRules].
@Tag("randomized")
final class LockDifferentialTest {
  private static final int HISTORIES = Cases.count(10_000);
  private static final List<String> FUNCTIONS =
      List.of("acquire", "acquire", "release", "lost", "write", "write");

  @Test
  void findsWhatThePlainRulesFind() throws Exception {
    Random random = new Random(Long.getLong("seed", 7));
    Map<String, Integer> found = new TreeMap<>();
    for (int i = 0; i < HISTORIES; i++) {
      int permits = 1 + random.nextInt(2);
      History history = random(random, 3 + random.nextInt(14));
      Set<String> broken =
          LockChecker.check(history, permits).anomalies().stream()
              .map(Anomaly::name)
              .collect(Collectors.toCollection(TreeSet::new));
      assertEquals(
          PlainRules.broken(history, permits), broken, () -> permits + "\n" + history.operations());
      found.merge(broken.toString(), 1, Integer::sum);
    }
    assertTrue(found.size() > 8, "only these combinations came up: " + found);
    assertTrue(found.getOrDefault("[]", 0) > HISTORIES / 20, found.toString());
  }

  /// Four sessions with operations that overlap, and tokens that mostly rise.
  private static History random(Random random, int operations) {
    History.Builder history = History.builder();
    Map<Integer, History.Pending> open = new HashMap<>();
    Map<Integer, Boolean> acquires = new HashMap<>();
    long next = 3;
    for (int begun = 0; begun < operations; ) {
      int session = random.nextInt(4);
      History.Pending pending = open.remove(session);
      if (pending == null) {
        String function = FUNCTIONS.get(random.nextInt(FUNCTIONS.size()));
        boolean named = function.equals("write") || random.nextInt(4) == 0;
        boolean acquire = function.equals("acquire");
        Long token = named && !acquire ? (Long) (next - random.nextInt(3)) : null;
        open.put(session, history.invoke(session, 0, random.nextInt(5) / 4, function, token));
        acquires.put(session, acquire);
        begun++;
      } else {
        int outcome = random.nextInt(12);
        switch (outcome) {
          case 0 -> pending.info(0);
          case 1 -> pending.fail(0);
          default -> {
            boolean acquire = acquires.getOrDefault(session, false);
            next += acquire ? 1 : 0;
            long token = random.nextInt(10) == 0 ? next - random.nextInt(3) : next;
            pending.ok(acquire ? (Long) token : null, 0);
          }
        }
      }
    }
    return history.build();
  }

  /// A lock with leases as it should be: sessions that are given it in turns, stall, and find out
  /// that they lost it before the next one gets it.
  @Test
  void acceptsWhatARightLockDoes() throws Exception {
    Random random = new Random(Long.getLong("seed", 8));
    for (int i = 0; i < 300; i++) {
      assertEquals(List.of(), LockChecker.check(right(random)).anomalies());
    }
  }

  private static History right(Random random) {
    History.Builder history = History.builder();
    List<History.Pending> waiting = new ArrayList<>();
    for (long token = 1; token < 50; token++) {
      int holder = random.nextInt(3);
      int stalled = 3 + random.nextInt(3);
      History.Pending acquire = history.invoke(holder, 0, null, "acquire", null);
      waiting.forEach(each -> each.ok(null, 0));
      waiting.clear();
      acquire.ok(token, 0);
      history.invoke(holder, 0, null, "write", token).ok(null, 0);
      history.invoke(stalled, 0, null, "write", token - 1).fail(0);
      String end = random.nextBoolean() ? "release" : "lost";
      waiting.add(history.invoke(holder, 0, null, end, random.nextBoolean() ? token : null));
      if (random.nextBoolean()) {
        waiting.removeFirst().info(0);
      }
      waiting.forEach(each -> each.ok(null, 0));
      waiting.clear();
    }
    return history.build();
  }
}
