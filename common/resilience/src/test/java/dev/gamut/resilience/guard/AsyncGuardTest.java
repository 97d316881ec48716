package dev.gamut.resilience.guard;

import static dev.gamut.resilience.guard.GuardTest.ms;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.RandomSource;
import dev.gamut.resilience.CircuitBreaker.State;
import dev.gamut.resilience.guard.GuardException.DeadlineExceededException;
import dev.gamut.resilience.guard.GuardException.NotPermittedException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class AsyncGuardTest {
  private final TestTimers time = new TestTimers();
  private final Guard guard =
      Guard.of("stock", GuardOptions.defaults(), time, RandomSource.seeded(7));

  /// What the service was asked, to be answered by the test.
  private final List<CompletableFuture<String>> asked = new ArrayList<>();

  private CompletableFuture<String> ask(Attempt attempt) {
    assertEquals(asked.size(), attempt.previousAttempts());
    CompletableFuture<String> answer = new CompletableFuture<>();
    asked.add(answer);
    return answer;
  }

  private static void refuse(CompletableFuture<String> answer) {
    answer.completeExceptionally(new ConnectException("Connection refused"));
  }

  @Test
  void aFailedCallIsRepeatedAfterAPause() {
    CompletableFuture<String> result = guard.idempotent().callAsync(this::ask);
    refuse(asked.get(0));
    assertEquals(1, asked.size());
    time.pass(ms(100));
    asked.get(1).complete("3 apples");
    assertEquals("3 apples", result.join());
    assertEquals(0, time.pending(), "timers are left");
    assertEquals(new GuardMetrics(State.CLOSED, 0, 1, 0, 0, 0, 1, 0), guard.metrics());
  }

  @Test
  void theLastFailureIsTheResultsOwn() {
    CompletableFuture<String> result = guard.callAsync(this::ask);
    refuse(asked.get(0));
    assertInstanceOf(ConnectException.class, result.exceptionNow());
  }

  @Test
  void atTheDeadlineTheCallIsCancelledAndCounted() {
    CompletableFuture<String> result = guard.within(ms(300)).callAsync(this::ask);
    time.pass(ms(300));
    assertInstanceOf(DeadlineExceededException.class, result.exceptionNow());
    assertTrue(asked.get(0).isCancelled());
    assertEquals(new GuardMetrics(State.CLOSED, 0, 1, 1, 0, 0, 0, 0), guard.metrics());
  }

  @Test
  void aServiceThatNeverAnswersOpensTheBreaker() {
    for (int i = 0; i < 20; i++) {
      var unused = guard.within(ms(10)).callAsync(unused2 -> new CompletableFuture<>());
    }
    time.pass(ms(10));
    CompletableFuture<String> refused = guard.callAsync(this::ask);
    assertInstanceOf(NotPermittedException.class, refused.exceptionNow());
  }

  @Test
  void aTestForFailuresThatThrowsEndsTheCall() {
    IllegalStateException broken = new IllegalStateException("a defect of the program's");
    GuardOptions options =
        GuardOptions.defaults()
            .withFailureIf(
                String.class,
                unused -> {
                  throw broken;
                });
    Guard guard = Guard.of("stock", options, time, RandomSource.seeded(7));
    CompletableFuture<String> result = guard.callAsync(this::ask);
    asked.get(0).complete("3 apples");
    assertEquals(broken, result.exceptionNow());
    assertEquals(0, guard.metrics().running());
  }

  @Test
  void whoCancelsACallGivesItsPlaceBack() {
    CompletableFuture<String> result = guard.callAsync(this::ask);
    assertEquals(1, guard.metrics().running());
    result.cancel(true);
    assertTrue(asked.get(0).isCancelled());
    assertEquals(new GuardMetrics(State.CLOSED, 0, 1, 0, 0, 0, 0, 0), guard.metrics());
  }

  /// Hedged calls must be known before a slow one is told from the others.
  private void answerTwentyWithin10Millis() {
    for (int i = 0; i < 20; i++) {
      CompletableFuture<String> result = guard.hedged().callAsync(this::ask);
      time.pass(ms(10));
      asked.removeFirst().complete("");
      assertEquals("", result.join());
    }
  }

  @Test
  void aSlowHedgedCallIsMadeTwiceAndTheFirstAnswerCounts() {
    answerTwentyWithin10Millis();
    CompletableFuture<String> result = guard.hedged().callAsync(this::ask);
    time.pass(ms(9));
    assertEquals(1, asked.size());
    time.pass(ms(2));
    assertEquals(2, asked.size());
    asked.get(1).complete("3 apples");
    assertEquals("3 apples", result.join());
    assertTrue(asked.get(0).isCancelled());
    assertEquals(new GuardMetrics(State.CLOSED, 0, 21, 0, 0, 0, 0, 1), guard.metrics());
  }

  @Test
  void aFailureBesideAHedgedCallIsNotTheEnd() {
    answerTwentyWithin10Millis();
    CompletableFuture<String> result = guard.hedged().callAsync(this::ask);
    time.pass(ms(11));
    refuse(asked.get(1));
    assertFalse(result.isDone());
    asked.get(0).complete("3 apples");
    assertEquals("3 apples", result.join());
  }
}
