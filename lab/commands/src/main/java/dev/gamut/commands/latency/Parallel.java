package dev.gamut.commands.latency;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Runs a blocking task for each element of a list, on virtual threads. Every method returns or
/// throws only after all its tasks have ended, so that no write can follow the removal of its item.
final class Parallel {
  private Parallel() {}

  interface Task<T, R> {
    R run(T element) throws InterruptedException;
  }

  interface Action<T> {
    void run(T element) throws InterruptedException;
  }

  /// Returns the results in order, or throws the first failure. An interrupt reaches all tasks.
  static <T, R> List<R> map(List<T> elements, Task<T, R> task) throws InterruptedException {
    List<Future<R>> futures = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      elements.forEach(element -> futures.add(threads.submit(() -> task.run(element))));
    }
    checkInterrupt();
    List<R> results = new ArrayList<>();
    for (Future<R> future : futures) {
      if (future.state() == Future.State.FAILED) {
        throw unchecked(future.exceptionNow());
      }
      results.add(future.resultNow());
    }
    return results;
  }

  static <T> void each(List<T> elements, Action<T> action) throws InterruptedException {
    var _ =
        map(
            elements,
            element -> {
              action.run(element);
              return true;
            });
  }

  /// Like [#each], but an interrupt does not reach the tasks, and remains pending.
  static <T> void uninterruptibly(List<T> elements, Action<T> action) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    Thread.startVirtualThread(
        () -> {
          try {
            each(elements, action);
            done.complete(true);
          } catch (InterruptedException | RuntimeException | Error failure) {
            done.completeExceptionally(failure);
          }
        });
    if (!done.exceptionally(_ -> false).join()) {
      throw unchecked(done.exceptionNow());
    }
  }

  static void checkInterrupt() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  private static RuntimeException unchecked(Throwable failure) {
    return failure instanceof RuntimeException known ? known : new IllegalStateException(failure);
  }
}
