package dev.gamut.resilience.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.RandomSource;
import dev.gamut.resilience.CircuitBreaker.State;
import dev.gamut.resilience.guard.GuardException.NotPermittedException;
import dev.gamut.resilience.guard.GuardException.NotPermittedException.Reason;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GuardTest {
  private final TestTimers time = new TestTimers();

  private Guard guard(GuardOptions options) {
    return Guard.of("stock", options, time, RandomSource.seeded(7));
  }

  static final Guard.Call<String, IOException> REFUSED =
      unused -> {
        throw new ConnectException("Connection refused");
      };

  private static void fail(Guard guard, int times) {
    for (int i = 0; i < times; i++) {
      assertThrows(IOException.class, () -> guard.call(REFUSED));
    }
  }

  @Test
  void aCallReturnsItsResultAndThrowsWhatItThrows() {
    Guard guard = guard(GuardOptions.defaults());
    assertEquals("3 apples", guard.call(unused -> "3 apples"));
    IllegalStateException thrown = new IllegalStateException("sold out");
    assertEquals(
        thrown,
        assertThrows(
            IllegalStateException.class,
            () ->
                guard.call(
                    unused -> {
                      throw thrown;
                    })));
    assertEquals(0, time.pending(), "timers are left");
  }

  @Test
  void aServiceThatFailsIsNotCalledUntilATrialHasSucceeded() {
    List<StateChange> changes = new ArrayList<>();
    Guard guard = guard(GuardOptions.defaults().withListener(changes::add));
    fail(guard, 20);

    NotPermittedException refused =
        assertThrows(NotPermittedException.class, () -> guard.call(unused -> "never asked"));
    assertEquals(Reason.BREAKER_OPEN, refused.reason());
    assertTrue(refused.retryAfter().isPositive());
    assertTrue(
        message(refused)
            .startsWith(
                "stock was not called: its circuit breaker is open, because 20 of 20 attempts"
                    + " failed (last failure: java.net.ConnectException: Connection refused); next"
                    + " trial in "),
        message(refused));

    time.pass(refused.retryAfter());
    assertEquals("back", guard.call(unused -> "back"));
    assertEquals(
        List.of(State.OPEN, State.HALF_OPEN, State.CLOSED),
        changes.stream().map(StateChange::to).toList());
    GuardMetrics metrics = guard.metrics();
    assertEquals(new GuardMetrics(State.CLOSED, 0, 21, 20, 0, 1, 0, 0), metrics);
  }

  @Test
  void aTrialThatFailsOpensTheBreakerForLonger() {
    Guard guard = guard(GuardOptions.defaults());
    fail(guard, 20);
    time.pass(Duration.ofSeconds(1));
    fail(guard, 1);
    NotPermittedException refused =
        assertThrows(NotPermittedException.class, () -> guard.call(unused -> "never asked"));
    assertTrue(refused.retryAfter().toMillis() >= 1_000, message(refused));
    assertTrue(message(refused).contains("a trial call failed"), message(refused));
  }

  @Test
  void answersThatACallerDislikesNeverOpenTheBreaker() {
    Guard guard = guard(GuardOptions.defaults());
    for (int i = 0; i < 100; i++) {
      assertThrows(
          FileNotFoundException.class,
          () ->
              guard.call(
                  unused -> {
                    throw new FileNotFoundException("http://localhost/no-such-order");
                  }));
      assertThrows(
          IllegalArgumentException.class,
          () ->
              guard.call(
                  unused -> {
                    throw new IllegalArgumentException("order rejected");
                  }));
    }
    assertEquals(State.CLOSED, guard.metrics().state());
    assertEquals(0, guard.metrics().failed());
  }

  @Test
  void aProgramSaysWhatAFailureIs() {
    GuardOptions options =
        GuardOptions.defaults()
            .withFailureIf(String.class, "try later"::equals)
            .withFailureIf(ConnectException.class, unused -> false);
    Guard guard = guard(options);
    fail(guard, 20);
    assertEquals(State.CLOSED, guard.metrics().state());
    for (int i = 0; i < 20; i++) {
      assertEquals("try later", guard.call(unused -> "try later"));
    }
    assertEquals(State.OPEN, guard.metrics().state());
  }

  @Test
  void aWrappedFailureIsAFailure() {
    Guard guard = guard(GuardOptions.defaults());
    assertThrows(
        IllegalStateException.class,
        () ->
            guard.call(
                unused -> {
                  throw new IllegalStateException(
                      new UncheckedIOException(new ConnectException("Connection refused")));
                }));
    assertEquals(1, guard.metrics().failed());
  }

  @Test
  void onlyIdempotentCallsAreRepeatedAfterPausesThatGrow() throws IOException {
    Guard guard = guard(GuardOptions.defaults());
    fail(guard, 1);
    assertEquals(0, guard.metrics().retries());
    List<Integer> attempts = new ArrayList<>();
    String result =
        guard
            .idempotent()
            .call(
                attempt -> {
                  attempts.add(attempt.previousAttempts());
                  return attempts.size() < 3 ? REFUSED.run(attempt) : "at last";
                });
    assertEquals("at last", result);
    assertEquals(List.of(0, 1, 2), attempts);
    assertEquals(2, time.pauses().size());
    assertTrue(time.pauses().get(0) <= 100_000_000 && time.pauses().get(1) <= 200_000_000);
    assertEquals(2, guard.metrics().retries());
    assertEquals(1, guard.metrics().failed(), "a call that a retry has saved did not fail");
  }

  @Test
  void retriesEndWithTheirBudget() {
    GuardOptions options = GuardOptions.defaults().withBreaker(1, 1_000_000, Duration.ofSeconds(1));
    Guard guard = guard(options.withRetryBudget(0.1, 0).withBackoff(Duration.ofNanos(1), ms(1)));
    fail(guard.idempotent(), 1_000);
    assertEquals(100, (double) guard.metrics().retries(), 1);
  }

  @Test
  void slowAnswersOpenTheBreakerWhereTheProgramSaysSo() {
    Guard guard = guard(GuardOptions.defaults().withSlowAfter(ms(100)));
    for (int i = 0; i < 20; i++) {
      guard.call(
          unused -> {
            time.pass(ms(120));
            return "slow";
          });
    }
    assertEquals(20, guard.metrics().slow());
    NotPermittedException refused =
        assertThrows(NotPermittedException.class, () -> guard.call(unused -> "never asked"));
    assertTrue(message(refused).contains("a response after 120 ms"), message(refused));
  }

  @Test
  void moreCallsThanMayRunAtOnceAreRefused() {
    Guard guard = guard(GuardOptions.defaults().withConcurrency(1));
    NotPermittedException refused =
        guard.call(
            unused ->
                assertThrows(
                    NotPermittedException.class, () -> guard.call(unused2 -> "never asked")));
    assertEquals(Reason.BULKHEAD_FULL, refused.reason());
    assertTrue(message(refused).contains("1 calls to it are in flight"), message(refused));
    assertEquals("free again", guard.call(unused -> "free again"));
  }

  @Test
  void aListenerThatFailsDoesNotFailTheCall() {
    List<Throwable> seen = new ArrayList<>();
    Thread.currentThread().setUncaughtExceptionHandler((unused, failure) -> seen.add(failure));
    Guard guard =
        guard(
            GuardOptions.defaults()
                .withListener(
                    unused -> {
                      throw new IllegalStateException("no log");
                    }));
    fail(guard, 20);
    Thread.currentThread().setUncaughtExceptionHandler(null);
    assertEquals(1, seen.size());
  }

  private static String message(Throwable thrown) {
    return String.valueOf(thrown.getMessage());
  }

  static Duration ms(long millis) {
    return Duration.ofMillis(millis);
  }
}
