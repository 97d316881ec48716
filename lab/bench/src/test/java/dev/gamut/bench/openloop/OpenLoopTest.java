package dev.gamut.bench.openloop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.bench.mix.MixedLoadRunner;
import dev.gamut.bench.mix.OperationMix;
import dev.gamut.bench.openloop.OpenLoop.Arrivals;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopPlan;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopResult;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopResult.End;
import dev.gamut.bench.openloop.OpenLoop.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// By a clock that goes on when somebody waits, or when an answer takes its time.
final class OpenLoopTest {
  private static final long MILLI = 1_000_000;

  private long now = 5;

  private final Timeline time =
      new Timeline() {
        @Override
        public long nanos() {
          return now;
        }

        @Override
        public void awaitUntil(long nanos) {
          now = Math.max(now, nanos);
        }
      };

  private OpenLoopResult run(double perSecond, MixedLoadRunner.Target target)
      throws InterruptedException {
    OpenLoopPlan plan =
        new OpenLoopPlan(
            perSecond, OperationMix.parse("get=1"), 10, Duration.ZERO, Duration.ofSeconds(10), 3);
    return new OpenLoop(plan, target, time).run();
  }

  private static CompletableFuture<String> done() {
    return CompletableFuture.completedFuture("");
  }

  @Test
  void operationsBecomeDueAtRandomTimesOfTheRate() {
    Arrivals arrivals = new Arrivals(1_000, new SplittableRandom(1));
    List<Long> gaps = new ArrayList<>();
    long last = 0;
    for (int i = 0; i < 100_000; i++) {
      long next = arrivals.next();
      gaps.add(next - last);
      last = next;
    }
    assertEquals(100, last / 1e9, 1);
    // Of an exponential distribution, 1 - 1/e are below the mean.
    double below = gaps.stream().filter(gap -> gap < MILLI).count() / 1e5;
    assertEquals(1 - 1 / Math.E, below, 0.01);
  }

  @Test
  void whatBecomesDueWhileTheSystemStandsStillCountsAsSlow() throws InterruptedException {
    long begun = now;
    boolean[] stood = {false};
    OpenLoopResult result =
        run(
            100,
            (_, _, _) -> {
              if (!stood[0] && now - begun > 5_000 * MILLI) {
                stood[0] = true;
                now += 500 * MILLI;
              }
              return done();
            });
    // 50 of 1,000 operations became due in that half second, and waited for a part of it each.
    assertEquals(End.DONE, result.end());
    assertEquals(1_000, (double) result.due(), 100);
    assertEquals(500, result.latency().max() / 1e6, 5);
    assertTrue(result.latency().p99() > 300 * MILLI, () -> result.toString());
    assertEquals(0, result.latency().p50());
  }

  @Test
  void operationsThatAreNeverAnsweredEndTheLoadAndAreCounted() throws InterruptedException {
    OpenLoopResult result = run(1_000, (_, _, _) -> new CompletableFuture<>());
    assertEquals(End.UNANSWERED, result.end());
    assertEquals(501, result.errors().get("no answer at all"));
    assertEquals(0, result.servedPerSecond());
  }

  @Test
  void aClientThatCannotSendAsFastSaysSo() throws InterruptedException {
    OpenLoopResult result =
        run(
            1_000,
            (_, _, _) -> {
              now += 2 * MILLI;
              return done();
            });
    assertEquals(End.CLIENT_LATE, result.end());
    assertEquals(500, result.servedPerSecond(), 20);
  }

  @Test
  void errorsAreCountedByTheirKindAndNotTimed() throws InterruptedException {
    OpenLoopResult result =
        run(
            100,
            (_, _, key) -> key == 0 ? CompletableFuture.completedFuture("overloaded") : done());
    assertEquals(result.due(), result.failures() + result.latency().count());
    assertEquals(Set.of("overloaded"), result.errors().keySet());
  }
}
