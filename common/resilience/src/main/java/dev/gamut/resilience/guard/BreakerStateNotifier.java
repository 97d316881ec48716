package dev.gamut.resilience.guard;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// Tells a listener of changes one after the other, while other calls go on.
final class BreakerStateNotifier {
  private final Consumer<? super StateChange> listener;
  private final Queue<StateChange> untold = new ConcurrentLinkedQueue<>();
  private final ReentrantLock telling = new ReentrantLock();

  BreakerStateNotifier(Consumer<? super StateChange> listener) {
    this.listener = listener;
  }

  void add(StateChange change) {
    untold.add(change);
  }

  /// Whoever tells looks again after it has let go of the lock, so no change is left behind by a
  /// thread that found the lock taken.
  void tell() {
    while (!untold.isEmpty() && telling.tryLock()) {
      try {
        StateChange change = untold.poll();
        if (change != null) {
          tell(change);
        }
      } finally {
        telling.unlock();
      }
    }
  }

  /// A listener that fails must not fail the call that happened to meet it.
  private void tell(StateChange change) {
    try {
      listener.accept(change);
    } catch (RuntimeException failure) {
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    }
  }
}
