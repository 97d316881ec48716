package dev.gamut.client;

import dev.gamut.client.core.Reply;
import dev.gamut.world.ClientWorld;
import dev.gamut.world.Loop;
import dev.gamut.world.Steps;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Runs blocking calls in a simulated world, where callers are [Steps] that execute one at a time.
/// A caller always resumes in a task of its own, never inside the code that completed its future.
record SimulatedScheduler(ClientWorld world, Steps steps) implements Scheduler {
  @Override
  public long nanoTime() {
    return world.clock().monotonicNanos();
  }

  @Override
  public long randomBelow(long bound) {
    return world.entropy().below(bound);
  }

  @Override
  public void sleep(long nanos) {
    Boolean _ = steps.await(resume -> schedule(nanos, () -> resume.accept(true)));
  }

  @Override
  public <T> T get(CompletableFuture<T> future, long timeoutNanos)
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture<Boolean> isDone = new CompletableFuture<>();
    Loop.Timer timer = schedule(timeoutNanos, () -> isDone.complete(false));
    var _ = future.whenComplete((_, _) -> isDone.complete(true));
    awaitCompletion(isDone);
    timer.cancel();
    if (!isDone.join()) {
      throw new TimeoutException();
    }
    return future.get();
  }

  @Override
  public <T> T get(CompletableFuture<T> future) throws InterruptedException, ExecutionException {
    awaitCompletion(future);
    return future.get();
  }

  /// Waits for the reply to a call, as [BlockingSubmission#await()] does.
  Reply reply(CompletableFuture<Reply> future) {
    awaitCompletion(future);
    try {
      return future.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof GamutException failure ? failure : e;
    }
  }

  private void awaitCompletion(CompletableFuture<?> future) {
    Boolean _ =
        steps.await(
            resume -> {
              var _ = future.whenComplete((_, _) -> world.loop().post(() -> resume.accept(true)));
            });
  }

  private Loop.Timer schedule(long nanos, Runnable task) {
    return world.loop().schedule(nanoTime() + nanos, task);
  }
}
