package dev.gamut.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ThreadStepsTest {
  /// A loop that a test turns.
  private static final class HandLoop implements Loop {
    final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    @Override
    public void post(Runnable task) {
      tasks.add(task);
    }

    @Override
    public void atTurnEnd(Runnable task) {
      tasks.add(task);
    }

    @Override
    public Loop.Timer schedule(long atNanos, Runnable task) {
      throw new UnsupportedOperationException("no timers");
    }

    @Override
    public boolean isCurrent() {
      return true;
    }
  }

  private final HandLoop loop = new HandLoop();
  private final ThreadSteps steps = new ThreadSteps(loop);

  @Test
  void questionsAndTheResultComeToTheLoop() throws InterruptedException {
    BlockingQueue<String> results = new LinkedBlockingQueue<>();
    steps.start(
        () ->
            steps.<String>await(answer -> answer.accept("a"))
                + steps.<String>await(answer -> answer.accept("b")),
        results::add);
    for (int i = 0; i < 3; i++) {
      assertTrue(results.isEmpty());
      loop.tasks.take().run();
    }
    assertEquals("ab", results.remove());
  }

  @Test
  void whoWaitsForALoopThatEndedIsGivenUp() {
    CompletableFuture<Boolean> isGivenUp = new CompletableFuture<>();
    Consumer<Consumer<String>> unanswered = unused -> {};
    steps.start(
        () -> {
          try {
            return steps.await(unanswered);
          } catch (CancellationException e) {
            isGivenUp.complete(true);
            throw e;
          }
        },
        unused -> {});
    steps.end();
    assertTrue(isGivenUp.join());
  }
}
