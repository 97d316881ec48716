package dev.gamut.resilience.guard;

import dev.gamut.resilience.guard.Guard.CallKind;
import dev.gamut.resilience.guard.GuardException.InterruptedCallException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// A call that waits for its result while its attempts run in threads of their own, two at once if
/// need be.
final class HedgedCall<T extends @Nullable Object, X extends Exception> {
  private final GuardCore core;
  private final CallKind kind;
  private final Guard.Call<T, X> call;

  HedgedCall(GuardCore core, CallKind kind, Guard.Call<T, X> call) {
    this.core = core;
    this.kind = kind;
    this.call = call;
  }

  T run() throws X {
    CompletableFuture<T> result = new AsyncGuardCall<T>(core, kind, this::inThread).start();
    try {
      return result.get();
    } catch (ExecutionException failure) {
      Throwable cause = failure.getCause();
      throw UncheckedExceptions.<X>rethrow(cause == null ? failure : cause);
    } catch (InterruptedException interrupted) {
      result.cancel(true);
      Thread.currentThread().interrupt();
      throw new InterruptedCallException(core.service(), interrupted);
    }
  }

  /// To cancel the future interrupts the thread.
  private CompletableFuture<T> inThread(Attempt attempt) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread thread =
        Thread.ofVirtual()
            .unstarted(
                () -> {
                  try {
                    result.complete(call.run(attempt));
                  } catch (Throwable failure) {
                    result.completeExceptionally(failure);
                  }
                });
    var unused =
        result.whenComplete(
            (unused2, unused3) -> {
              if (result.isCancelled()) {
                thread.interrupt();
              }
            });
    thread.start();
    return result;
  }
}
