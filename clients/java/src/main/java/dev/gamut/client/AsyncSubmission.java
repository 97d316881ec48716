package dev.gamut.client;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A call whose reply completes a future on the event loop.
final class AsyncSubmission<T> extends CallSubmission {
  final CompletableFuture<T> future;
  private final Function<Reply, T> result;

  AsyncSubmission(
      ClientCallQueue mailbox,
      Call call,
      ObservedCalls.@Nullable Observed observed,
      Function<Reply, T> result) {
    super(call, observed);
    this.result = result;
    future =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean mayInterrupt) {
            // Stopping the call produces a reply, which must find the future already canceled.
            boolean isCanceled = super.cancel(mayInterrupt);
            if (isCanceled) {
              mailbox.cancel(AsyncSubmission.this);
            }
            return isCanceled;
          }
        };
    if (observed != null) {
      // The call also ends for the observer if the caller cancels the future or lets it time out.
      var unused = future.whenComplete((unused2, failure) -> observed.ended(null, failure));
    }
  }

  @Override
  void deliver(Reply reply) {
    try {
      future.complete(result.apply(reply));
    } catch (GamutException e) {
      future.completeExceptionally(e);
    } catch (RuntimeException | AssertionError defect) {
      fail(new Breakage(defect, false));
    }
  }

  @Override
  void end(Breakage breakage) {
    future.completeExceptionally(breakage.exception());
  }
}
