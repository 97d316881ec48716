package dev.gamut.contract.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.RandomSource;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Compares the checker with an enumeration of all explanations of four writes and one strong read.
/// Sets of writes are bit masks.
final class BruteForceTest {
  private static final int WRITES = 4;
  private static final int READ = WRITES;
  private static final int SETS = 1 << WRITES;
  private static final int SEEDS = 200;

  private record Case(List<Integer> starts, List<Integer> ends, int deletes) {
    static Case draw(long seed) {
      RandomSource random = RandomSource.seeded(seed);
      List<Integer> starts =
          IntStream.rangeClosed(0, READ)
              .mapToObj(i -> 10 * random.below(i == READ ? 30 : 20) + i)
              .toList();
      return new Case(
          starts,
          starts.stream().map(start -> start + 5 + 10 * random.below(8)).toList(),
          random.below(SETS / 2));
    }

    boolean precedes(int one, int other) {
      return ends.get(one) < starts.get(other);
    }

    IntStream views(int operation) {
      return IntStream.range(0, SETS)
          .filter(
              view ->
                  IntStream.range(0, WRITES)
                      .allMatch(
                          write ->
                              has(view, write)
                                  ? !precedes(operation, write)
                                  : !precedes(write, operation)));
    }

    /// Returns what can remain of a view after its deletes, from `next` on, replace their views.
    IntStream remaining(int view, int next) {
      if (next == WRITES) {
        return IntStream.of(view & ~deletes);
      }
      return has(view & deletes, next)
          ? views(next).flatMap(seen -> remaining(view & ~(seen & ~deletes), next + 1))
          : remaining(view, next + 1);
    }

    /// Returns what the read can find in the serial orders that continue a prefix.
    IntStream serialResults(int done, int state) {
      return IntStream.rangeClosed(0, READ)
          .filter(
              next ->
                  !has(done, next)
                      && IntStream.rangeClosed(0, READ)
                          .allMatch(other -> has(done, other) || !precedes(other, next)))
          .flatMap(
              next ->
                  next == READ
                      ? IntStream.of(state)
                      : serialResults(done | (1 << next), (1 << next) & ~deletes));
    }

    boolean isAccepted(Script script, int result) {
      for (int i = 0; i <= READ; i++) {
        script.time = starts.get(i);
        script.duration = ends.get(i) - script.time;
        if (i == READ) {
          script.get(
              "",
              IntStream.range(0, WRITES)
                  .filter(write -> has(result, write))
                  .mapToObj(write -> "v" + write)
                  .toArray(String[]::new));
        } else if (has(deletes, i)) {
          script.delete();
        } else {
          script.put("v" + i);
        }
      }
      return script.check().violations().isEmpty();
    }
  }

  private static boolean has(int set, int element) {
    return ((set >> element) & 1) == 1;
  }

  @Test
  void orderedTablesPermitExactlyTheSerialResults() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Case history = Case.draw(seed);
      assertEquals(
          history.serialResults(0, 0).distinct().sorted().boxed().toList(),
          IntStream.range(0, SETS)
              .filter(result -> history.isAccepted(new Script(), result))
              .boxed()
              .toList(),
          history::toString);
    }
  }

  @Test
  void theBoundsOfEachSiblingAreExact() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Case history = Case.draw(seed);
      int[] results = history.views(READ).flatMap(view -> history.remaining(view, 0)).toArray();
      int always = Arrays.stream(results).reduce(SETS - 1, (one, other) -> one & other);
      int ever = Arrays.stream(results).reduce(0, (one, other) -> one | other);
      for (int result = 0; result < SETS; result++) {
        assertEquals(
            (result & always) == always && (result | ever) == ever,
            history.isAccepted(new Script("strategy=leaderless"), result),
            history + " returns " + result);
      }
    }
  }

  @Test
  void everyPolicyPermitsTheSerialResults() {
    for (String policy : List.of("last-writer-wins", "add-wins")) {
      for (int seed = 0; seed < SEEDS; seed++) {
        Case history = Case.draw(seed);
        assertTrue(
            history
                .serialResults(0, 0)
                .distinct()
                .allMatch(
                    result ->
                        history.isAccepted(
                            new Script("strategy=leaderless", "conflict=" + policy), result)),
            policy + " " + history);
      }
    }
  }
}
