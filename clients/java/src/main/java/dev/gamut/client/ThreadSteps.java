package dev.gamut.client;

import dev.gamut.world.Loop;
import dev.gamut.world.Steps;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Steps on virtual threads beside a loop.
final class ThreadSteps implements Steps {
  private final Loop loop;

  /// Gives up each of such threads that waits.
  private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();

  private volatile boolean isEnded;

  ThreadSteps(Loop loop) {
    this.loop = loop;
  }

  @Override
  public <T> void start(Supplier<T> work, Consumer<T> done) {
    Thread unused =
        Thread.startVirtualThread(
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
  void end() {
    isEnded = true;
    waiting.forEach(Runnable::run);
  }
}
