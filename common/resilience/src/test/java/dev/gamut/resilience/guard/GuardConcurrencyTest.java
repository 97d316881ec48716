package dev.gamut.resilience.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.resilience.CircuitBreaker.State;
import dev.gamut.resilience.guard.GuardException.DeadlineExceededException;
import dev.gamut.resilience.guard.GuardException.NotPermittedException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// With real threads and the system's clock. Every wait ends by an event, not by time.
@Timeout(60)
final class GuardConcurrencyTest {
  private static final int CALLERS = 64;
  private static final int CALLS = 500;
  private static final int PLACES = 8;

  /// Half of the answers are failures, some calls come as futures, and there are fewer places than
  /// callers: the counts must add up to what the callers saw, and no place may get lost.
  @Test
  void manyThreadsLoseNoCountAndNoPlace() throws Exception {
    List<StateChange> changes = new ArrayList<>(); // told one after the other, so no lock
    GuardOptions options =
        GuardOptions.defaults()
            .withConcurrency(PLACES)
            .withBreakerPause(Duration.ofNanos(10), Duration.ofMillis(1))
            .withListener(changes::add);
    Guard guard = Guard.of("stock", options);
    AtomicInteger running = new AtomicInteger();
    AtomicInteger refused = new AtomicInteger();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> callers = new ArrayList<>();
      for (int i = 0; i < CALLERS; i++) {
        int caller = i;
        callers.add(
            threads.submit(
                () -> {
                  for (int call = 0; call < CALLS; call++) {
                    boolean fails = (call + caller) % 2 == 0;
                    refused.addAndGet(callOnce(guard, running, fails) ? 0 : 1);
                  }
                }));
      }
      for (Future<?> caller : callers) {
        caller.get();
      }
    }
    GuardMetrics metrics = guard.metrics();
    assertEquals(0, metrics.running());
    assertEquals(refused.get(), metrics.refused());
    assertEquals(CALLERS * CALLS, metrics.calls() + metrics.refused());
    State state = State.CLOSED;
    for (StateChange change : changes) {
      assertEquals(state, change.from(), "out of order: " + change);
      state = change.to();
    }
    assertTrue(!changes.isEmpty(), "the breaker never opened");
  }

  /// Whether the call was permitted.
  private static boolean callOnce(Guard guard, AtomicInteger running, boolean fails) {
    try {
      guard.call(
          unused -> {
            assertTrue(running.incrementAndGet() <= PLACES, "too many at once");
            Thread.onSpinWait();
            running.decrementAndGet();
            if (fails) {
              throw new ConnectException();
            }
            return "";
          });
      return true;
    } catch (ConnectException failed) {
      return true;
    } catch (NotPermittedException refused) {
      return false;
    }
  }

  @Test
  void aCallThatHangsEndsAtItsDeadline() {
    Guard guard = Guard.of("stock").within(Duration.ofMillis(20));
    CountDownLatch never = new CountDownLatch(1);
    Guard.Call<String, RuntimeException> hang =
        unused -> {
          never.await();
          return "";
        };
    assertThrows(DeadlineExceededException.class, () -> guard.call(hang));
    assertThrows(DeadlineExceededException.class, () -> guard.hedged().call(hang));
    assertEquals(0, guard.metrics().running());
  }

  @Test
  void aCallWaitsForAPlaceIfItMay() throws Exception {
    GuardOptions options = GuardOptions.defaults().withConcurrency(1, Duration.ofMinutes(1));
    Guard guard = Guard.of("stock", options);
    CompletableFuture<String> first = new CompletableFuture<>();
    CompletableFuture<String> result = guard.callAsync(unused -> first);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<String> second = threads.submit(() -> guard.within(MINUTE).call(unused -> "second"));
      while (guard.waiting() == 0) {
        Thread.onSpinWait();
      }
      first.complete("first");
      assertEquals("first", result.join());
      assertEquals("second", second.get());
    }
  }

  private static final Duration MINUTE = Duration.ofMinutes(1);
}
