package dev.gamut.simulation.backup;

import dev.gamut.backup.BackupPlatform;
import dev.gamut.io.Loop;
import dev.gamut.simulation.world.SimulatedProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Runs the blocking code of backups and restores in a simulated process, one thread at a time.
record SimulatedPlatform(SimulatedProcess process) implements BackupPlatform {
  /// Returns the true time, so that the times of restore points are comparable to those of writes.
  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(process.machine().world().wallMillis());
  }

  @Override
  public long nanoTime() {
    return process.clock().monotonicNanos();
  }

  @Override
  public long processId() {
    return 0;
  }

  @Override
  public long randomLong() {
    return process.entropy().nextLong();
  }

  @Override
  public void sleep(long millis) {
    Boolean _ =
        process
            .steps()
            .await(
                resume ->
                    loop().schedule(nanoTime() + millis * 1_000_000, () -> resume.accept(true)));
  }

  @Override
  public int fittingHeap(long bytesEach, int max) {
    return 1 + process.entropy().below(max);
  }

  @Override
  public ExecutorService newThreads(String name, int count) {
    return new Threads(count);
  }

  /// Never runs the task. A lease is renewed inside a monitor, on which simulated threads cannot
  /// wait.
  @Override
  public Runnable repeat(Duration period, Runnable task) {
    return () -> {};
  }

  Loop loop() {
    return process.loops().getFirst();
  }

  void start(Runnable task) {
    loop()
        .post(
            () ->
                process
                    .steps()
                    .start(
                        () -> {
                          task.run();
                          return true;
                        },
                        _ -> {}));
  }

  /// Returns a future whose `get` and `join` wait in virtual time.
  <T> CompletableFuture<T> newFuture() {
    return new CompletableFuture<>() {
      @Override
      public T get() throws InterruptedException, ExecutionException {
        await(this);
        return super.get();
      }

      @Override
      public T join() {
        await(this);
        return super.join();
      }
    };
  }

  private void await(CompletableFuture<?> future) {
    if (!future.isDone()) {
      Boolean _ =
          process
              .steps()
              .await(
                  resume -> {
                    var _ = future.whenComplete((_, _) -> loop().post(() -> resume.accept(true)));
                  });
    }
  }

  private final class Threads extends DirectExecutor {
    private final ArrayDeque<Runnable> queue = new ArrayDeque<>();
    private final int countMax;
    private int running;

    Threads(int countMax) {
      this.countMax = countMax;
    }

    @Override
    public Future<?> submit(Runnable task) {
      return submit(Executors.callable(task));
    }

    /// Unlike the JDK, lets an error propagate, which fails the run or unwinds a killed process.
    @Override
    public <T> Future<T> submit(Callable<T> task) {
      CompletableFuture<T> result = newFuture();
      execute(
          () -> {
            try {
              if (!result.isCancelled()) {
                result.complete(task.call());
              }
            } catch (Exception e) {
              result.completeExceptionally(e);
            }
          });
      return result;
    }

    @Override
    public void execute(Runnable task) {
      queue.add(task);
      if (running < countMax) {
        running++;
        start(this::drain);
      }
    }

    private void drain() {
      while (!queue.isEmpty()) {
        queue.remove().run();
      }
      running--;
    }

    @Override
    public void close() {
      while (running > 0) {
        sleep(10);
      }
    }
  }
}
