package dev.gamut.resilience.guard;

/// The time, and what is to happen at some time: the system's, or a test's.
interface GuardTimers {
  long nanoTime();

  /// Since 1970, for dates that others name.
  long currentTimeMillis();

  /// Lets the calling thread wait.
  void pause(long nanos) throws InterruptedException;

  /// Runs something later, in a thread where it may take its time. Returns what calls it off.
  Runnable schedule(long nanos, Runnable task);
}
