package dev.gamut.resilience.guard;

import static dev.gamut.resilience.guard.GuardTest.REFUSED;
import static dev.gamut.resilience.guard.GuardTest.ms;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.RandomSource;
import dev.gamut.resilience.CircuitBreaker.State;
import dev.gamut.resilience.guard.GuardException.DeadlineExceededException;
import dev.gamut.resilience.guard.GuardException.InterruptedCallException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Deadlines of calls that wait, and interrupts.
final class GuardDeadlineTest {
  private final TestTimers time = new TestTimers();

  private Guard guard(GuardOptions options) {
    return Guard.of("stock", options, time, RandomSource.seeded(7));
  }

  @Test
  void noRetryBeginsAfterTheDeadline() {
    GuardOptions options = GuardOptions.defaults().withAttempts(1_000);
    Guard guard = guard(options.withRetryBudget(1_000, 0)).idempotent().within(ms(500));
    long begun = time.nanoTime();
    List<Duration> left = new ArrayList<>();
    assertThrows(
        IOException.class,
        () ->
            guard.call(
                attempt -> {
                  left.add(attempt.timeLeft());
                  time.pass(ms(10));
                  return REFUSED.run(attempt);
                }));
    assertTrue(time.nanoTime() - begun <= 510_000_000);
    assertEquals(ms(500), left.getFirst());
    assertTrue(left.size() > 2 && left.getLast().compareTo(ms(400)) < 0, left.toString());
  }

  @Test
  void aCallIsInterruptedAtItsDeadlineAndItsThreadGoesOnWithout() {
    Guard guard = guard(GuardOptions.defaults()).within(ms(300));
    DeadlineExceededException late =
        assertThrows(
            DeadlineExceededException.class,
            () ->
                guard.call(
                    unused -> {
                      time.pass(ms(299));
                      assertFalse(Thread.currentThread().isInterrupted());
                      time.pass(ms(1));
                      assertTrue(Thread.currentThread().isInterrupted());
                      throw new InterruptedException();
                    }));
    assertFalse(Thread.currentThread().isInterrupted());
    assertEquals(
        "stock did not respond within 300 ms; it may have executed the request", late.getMessage());
    assertInstanceOf(InterruptedException.class, late.getCause());
    assertEquals(1, guard.metrics().failed());
  }

  @Test
  void anAnswerThatComesInSpiteOfTheInterruptIsGiven() {
    Guard guard = guard(GuardOptions.defaults()).within(ms(300));
    assertEquals(
        "late",
        guard.call(
            unused -> {
              time.pass(ms(400));
              return "late";
            }));
    assertFalse(Thread.currentThread().isInterrupted());
  }

  @Test
  void withNoTimeLeftNothingIsCalled() {
    Guard guard = guard(GuardOptions.defaults()).within(Duration.ofMillis(-3));
    DeadlineExceededException late =
        assertThrows(DeadlineExceededException.class, () -> guard.call(unused -> "never asked"));
    assertEquals("stock was not called: the deadline had already passed", late.getMessage());
  }

  @Test
  void anInterruptOfTheProgramsStaysAndSaysNothingOfTheService() {
    Guard guard = guard(GuardOptions.defaults()).idempotent();
    assertThrows(
        InterruptedCallException.class,
        () ->
            guard.call(
                unused -> {
                  throw new InterruptedException();
                }));
    assertTrue(Thread.interrupted());
    assertEquals(new GuardMetrics(State.CLOSED, 0, 1, 0, 0, 0, 0, 0), guard.metrics());
  }
}
