package dev.gamut.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ClosedLoopTest {
  private static final LoadPlan PLAN = new LoadPlan(8, 100, 64, Duration.ofMillis(100), 7);

  /// Uses a clock that advances when it is read, so that the machine's speed does not matter.
  private static LoadResult run(LoadPlan plan, ClosedLoop.Operation operation)
      throws InterruptedException {
    AtomicLong nanos = new AtomicLong();
    return ClosedLoop.run(plan, operation, () -> nanos.addAndGet(5_000));
  }

  @Test
  void answersThatAreThereAtOnceDoNotDeepenTheStack() throws InterruptedException {
    LoadPlan longer = PLAN.lasting(Duration.ofSeconds(1));
    LoadResult result = run(longer, (_, _) -> CompletableFuture.completedFuture(true));
    assertTrue(result.operations() > 1000, "only " + result.operations());
    assertEquals(0, result.failures());
  }

  @Test
  void eachClientHasOneOperationUnderWay() throws InterruptedException {
    AtomicInteger[] underWay = new AtomicInteger[PLAN.clients()];
    for (int i = 0; i < underWay.length; i++) {
      underWay[i] = new AtomicInteger();
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
      LoadResult result =
          run(
              PLAN,
              (client, key) -> {
                boolean alone = underWay[client].incrementAndGet() == 1;
                boolean known = key >= 0 && key < PLAN.keys();
                return CompletableFuture.supplyAsync(
                    () -> {
                      underWay[client].decrementAndGet();
                      return alone && known;
                    },
                    threads);
              });
      assertEquals(Optional.empty(), result.firstFailure());
      assertTrue(result.operations() > 0);
      assertTrue(result.p50Micros() <= result.p99Micros());
    }
  }

  @Test
  void aStallThatOutlastsTheLoadIsItsLongestOperation() throws InterruptedException {
    AtomicLong nanos = new AtomicLong();
    ClosedLoop.Operation stalls =
        (_, _) -> {
          nanos.addAndGet(nanos.get() < 50_000_000 ? 1_000_000 : 3_000_000_000L);
          return CompletableFuture.completedFuture(true);
        };
    LoadResult result = ClosedLoop.run(PLAN, stalls, nanos::get);
    assertEquals(50, result.operations());
    assertEquals(3e6, result.maxMicros(), 1e4);
  }

  @Test
  void wrongAnswersAndFailuresAreCountedAndNotMeasured() throws InterruptedException {
    LoadResult wrong = run(PLAN, (_, _) -> CompletableFuture.completedFuture(false));
    assertEquals(0, wrong.operations());
    assertEquals(Optional.of("a wrong answer"), wrong.firstFailure());
    LoadResult failed =
        run(PLAN, (_, _) -> CompletableFuture.failedFuture(new IllegalStateException("gone")));
    assertEquals(0, failed.operations());
    assertEquals(Optional.of("java.lang.IllegalStateException: gone"), failed.firstFailure());
  }

  @Test
  void theFirstFailureIsTheOneThatCameFirst() throws InterruptedException {
    AtomicInteger left = new AtomicInteger(999_999_999);
    LoadResult result =
        run(
            PLAN,
            (_, _) ->
                CompletableFuture.failedFuture(
                    new IllegalStateException("" + left.getAndDecrement())));
    assertEquals(Optional.of("java.lang.IllegalStateException: 999999999"), result.firstFailure());
    assertEquals(999_999_999 - left.get(), result.failures());
  }
}
