package dev.gamut.client;

import dev.gamut.client.core.Reply;
import dev.gamut.io.Loop;
import dev.gamut.world.ClientWorld;
import dev.gamut.world.Steps;
import java.util.HashMap;
import java.util.Map;
import java.util.ResourceBundle;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Runs blocking calls in a simulated world, where callers are [Steps] that execute one at a time.
/// A caller always resumes in a task of its own, never inside the code that completed its future.
final class SimulatedApiScheduler implements BlockingApiScheduler {
  /// How soon an unlimited wait notices that the application has called [Thread#interrupt].
  private static final long INTERRUPT_POLL_NANOS = 250_000_000;

  private final ClientWorld world;
  private final Steps steps;

  /// What ends the wait of each waiting thread. Only looked up.
  private final Map<Thread, Runnable> waiting = new HashMap<>();

  SimulatedApiScheduler(ClientWorld world, Steps steps) {
    this.world = world;
    this.steps = steps;
  }

  Steps steps() {
    return steps;
  }

  @Override
  public boolean isSimulated() {
    return true;
  }

  @Override
  public long nanoTime() {
    return world.clock().monotonicNanos();
  }

  @Override
  public long randomBelow(long bound) {
    return world.entropy().below(bound);
  }

  @Override
  public UUID randomUuid() {
    return new UUID(world.entropy().nextLong(), world.entropy().nextLong());
  }

  @Override
  public String processName() {
    return "a simulated process";
  }

  @Override
  public System.Logger logger() {
    return new SilentLogger();
  }

  @Override
  public void start(Runnable task) {
    world.loop().post(() -> steps.start(() -> task, Runnable::run));
  }

  @Override
  public void interrupt(Thread thread) {
    thread.interrupt();
    Runnable wake = waiting.get(thread);
    if (wake != null) {
      wake.run();
    }
  }

  @Override
  public void sleep(long nanos) throws InterruptedException {
    awaitCompletion(new CompletableFuture<>(), nanos);
  }

  @Override
  public <T> T get(CompletableFuture<T> future, long timeoutNanos)
      throws InterruptedException, ExecutionException, TimeoutException {
    awaitCompletion(future, timeoutNanos);
    if (!future.isDone()) {
      throw new TimeoutException();
    }
    return future.get();
  }

  @Override
  public <T> T get(CompletableFuture<T> future) throws InterruptedException, ExecutionException {
    do {
      awaitCompletion(future, INTERRUPT_POLL_NANOS);
    } while (!future.isDone());
    return future.get();
  }

  /// Waits for the reply to a call, as [BlockingSubmission#await()] does.
  Reply reply(CompletableFuture<Reply> future) {
    try {
      awaitCompletion(future);
      return future.get();
    } catch (InterruptedException unused) {
      Thread.currentThread().interrupt();
      throw new GamutException.InterruptedCallException("interrupted while waiting for a response");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof GamutException failure ? failure : new IllegalStateException(e);
    }
  }

  private void awaitCompletion(CompletableFuture<?> future, long timeoutNanos)
      throws InterruptedException {
    CompletableFuture<Boolean> isOver = new CompletableFuture<>();
    Loop.Timer timer =
        world.loop().schedule(nanoTime() + timeoutNanos, () -> isOver.complete(true));
    var unused = future.whenComplete((unused2, unused3) -> isOver.complete(true));
    awaitCompletion(isOver);
    timer.cancel();
  }

  /// As in the JDK, a completed future takes precedence over an interrupt.
  private void awaitCompletion(CompletableFuture<?> future) throws InterruptedException {
    Thread thread = Thread.currentThread();
    if (!thread.isInterrupted()) {
      Boolean unused =
          steps.await(
              resume -> {
                Runnable wake = () -> world.loop().post(() -> resume.accept(true));
                waiting.put(thread, wake);
                var unused2 = future.whenComplete((unused3, unused4) -> wake.run());
              });
      waiting.remove(thread);
    }
    if (!future.isDone() && Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /// Injected faults would fill the output of a campaign with warnings.
  private static final class SilentLogger implements System.Logger {
    @Override
    public String getName() {
      return Gamut.class.getName();
    }

    @Override
    public boolean isLoggable(Level level) {
      return false;
    }

    @Override
    public void log(
        Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable thrown) {}

    @Override
    public void log(
        Level level, @Nullable ResourceBundle bundle, String format, Object @Nullable ... values) {}
  }
}
