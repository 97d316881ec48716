package dev.gamut.integration;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// A call on a thread of its own.
record BlockedCall(Thread thread, CompletableFuture<String> ended) {
  /// Starts a call, and returns when it is waiting or has ended.
  static BlockedCall start(Runnable call) {
    CompletableFuture<String> ended = new CompletableFuture<>();
    Thread thread = Thread.ofPlatform().daemon().start(() -> ended.complete(outcomeOf(call)));
    while (thread.getState() == Thread.State.RUNNABLE
        || thread.getState() == Thread.State.BLOCKED) {
      LockSupport.parkNanos(100_000);
    }
    return new BlockedCall(thread, ended);
  }

  /// Returns "returned" or the name of the exception, followed by the interrupt status if it is
  /// set.
  static String outcomeOf(Runnable call) {
    String outcome = "returned";
    try {
      call.run();
    } catch (RuntimeException e) {
      Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
      outcome = cause.getClass().getSimpleName();
    }
    return Thread.interrupted() ? outcome + ", interrupted" : outcome;
  }

  String outcome() {
    return ended.completeOnTimeout("still waiting", 10, TimeUnit.SECONDS).join();
  }

  String interrupt() {
    thread.interrupt();
    return outcome();
  }
}
