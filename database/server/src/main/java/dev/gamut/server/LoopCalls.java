package dev.gamut.server;

import dev.gamut.io.Loop;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Evaluates functions on an event loop for other threads.
final class LoopCalls {
  private static final long ANSWER_SECONDS_MAX = 30;

  private LoopCalls() {}

  static <T> CompletableFuture<T> askSoon(Loop loop, Supplier<T> question) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    loop.post(
        () -> {
          try {
            answer.complete(question.get());
          } catch (RuntimeException e) {
            answer.completeExceptionally(e);
          }
        });
    return answer;
  }

  static <T> T ask(Loop loop, Supplier<T> question) throws IOException {
    CompletableFuture<T> answer = askSoon(loop, question);
    try {
      return answer.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for the node", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("the node does not respond: " + e.getMessage(), e);
    }
  }
}
