package dev.gamut.io;

import dev.gamut.world.Steps;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Steps on threads beside a loop.
public final class ThreadSteps implements Steps {
  private final Loop loop;
  private final Executor threads;

  /// Gives up each of such threads that waits.
  private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();

  private volatile boolean isEnded;

  /// Runs each piece of work on a virtual thread.
  public ThreadSteps(Loop loop) {
    this(loop, Thread::startVirtualThread);
  }

  /// @param threads must have a thread for each running task
  public ThreadSteps(Loop loop, Executor threads) {
    this.loop = loop;
    this.threads = threads;
  }

  @Override
  public <T> void start(Supplier<T> work, Consumer<T> done) {
    threads.execute(
        () -> {
          T result = work.get();
          loop.post(() -> done.accept(result));
        });
  }

  @Override
  public <T> T await(Consumer<Consumer<T>> question) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    Runnable giveUp = () -> answer.cancel(false);
    waiting.add(giveUp);
    if (isEnded) {
      giveUp.run();
    } else {
      loop.post(() -> question.accept(answer::complete));
    }
    try {
      return answer.join();
    } finally {
      waiting.remove(giveUp);
    }
  }

  /// The loop does nothing more: whoever waits for it is given up with a
  /// [java.util.concurrent.CancellationException].
  public void end() {
    isEnded = true;
    waiting.forEach(Runnable::run);
  }
}
