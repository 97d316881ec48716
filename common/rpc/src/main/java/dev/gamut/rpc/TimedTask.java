package dev.gamut.rpc;

/// A task that can be scheduled in a [DeadlineQueue]. It stores its own heap index, so that
/// rescheduling and removal need no search.
public abstract class TimedTask {
  long atNanos;
  int heapIndex = -1;

  /// Called when the task is due, after it was removed from the queue.
  public abstract void fire(long nowNanos);

  /// Called instead of [#fire] if the queue is closed.
  public void abandon() {}
}
