package dev.gamut.io;

import dev.gamut.world.Steps;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Steps of a world where one thing happens at a time: whoever works has the baton, and all others
/// wait. So all happens in one order, the same every time. Work runs as if on the loop that began
/// or answered it.
///
/// A switch takes 2 µs between virtual threads, and 50 µs when the world runs on a thread of the
/// operating system: see [#onVirtualThread].
public final class BatonSteps implements Steps {
  private final Set<Strand> waiting = new LinkedHashSet<>();
  private @Nullable Strand current;
  private boolean isEnded;

  /// Unwinds work whose process has ended.
  private static final class Ended extends Error {
    private static final long serialVersionUID = 1;

    Ended() {
      super("the process has ended", null, false, false);
    }
  }

  private final class Strand {
    private final Thread thread;
    private volatile boolean hasBaton;
    private @Nullable Thread other;
    private @Nullable Throwable thrown;

    Strand(Runnable work) {
      thread =
          Thread.ofVirtual()
              .unstarted(
                  () -> {
                    try {
                      work.run();
                    } catch (Ended unused) {
                      // Nothing is left to do.
                    } catch (Throwable e) {
                      thrown = e;
                    }
                    handBack();
                  });
    }

    /// Lets it work until it waits or ends.
    void go() {
      Strand before = current;
      current = this;
      other = Thread.currentThread();
      hasBaton = true;
      if (thread.getState() == Thread.State.NEW) {
        thread.start();
      } else {
        LockSupport.unpark(thread);
      }
      // An interrupted thread does not park. It would keep the processor that the work needs.
      boolean isInterrupted = false;
      while (hasBaton) {
        LockSupport.park(this);
        isInterrupted |= Thread.interrupted();
      }
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
      current = before;
      switch (thrown) {
        case null -> {}
        case Error error -> throw error;
        case Throwable failure -> throw (RuntimeException) failure;
      }
    }

    void handBack() {
      Thread next = other;
      hasBaton = false;
      LockSupport.unpark(next);
    }

    void pause() {
      waiting.add(this);
      handBack();
      boolean isInterrupted = false;
      while (!hasBaton) {
        LockSupport.park(this);
        isInterrupted |= Thread.interrupted();
      }
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
      waiting.remove(this);
      if (isEnded) {
        throw new Ended();
      }
    }
  }

  /// Runs a world where its work of several steps costs least.
  public static <T> T onVirtualThread(Supplier<T> world) {
    if (Thread.currentThread().isVirtual()) {
      return world.get();
    }
    FutureTask<T> task = new FutureTask<>(world::get);
    Thread unused = Thread.startVirtualThread(task);
    try {
      return task.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while a world ran", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException("a world failed", e.getCause());
    }
  }

  @Override
  public <T> void start(Supplier<T> work, Consumer<T> done) {
    new Strand(() -> done.accept(work.get())).go();
  }

  @Override
  public <T> T await(Consumer<Consumer<T>> question) {
    if (isEnded) {
      throw new Ended();
    }
    Strand strand = Objects.requireNonNull(current, "only work of several steps may wait");
    List<T> answer = new ArrayList<>(1);
    question.accept(
        value -> {
          if (answer.isEmpty()) {
            answer.add(value);
            if (waiting.contains(strand)) {
              strand.go();
            }
          }
        });
    if (answer.isEmpty()) {
      strand.pause();
    }
    return answer.getFirst();
  }

  /// Ends all that is under way.
  public void end() {
    isEnded = true;
    List.copyOf(waiting).forEach(Strand::go);
  }
}
