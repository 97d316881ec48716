package dev.gamut.client;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.Cancellation;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A call that an application thread passes to the event loop, and the receiver of its reply.
abstract class CallSubmission implements Consumer<Reply> {
  final Call call;

  /// The observer that is notified of this call's progress; null if there is none.
  final ObservedCalls.@Nullable Observed observed;

  /// Stops the writes of the call. Set before it is submitted.
  Cancellation cancellation = Cancellation.local();

  /// The user on whose behalf the call runs; null for the client's own. Set before submission.
  @Nullable String principal;

  /// The link to the adjacent submission while both are queued in the mailbox.
  @Nullable CallSubmission queueLink;

  /// The links in the mailbox's list of calls in progress. Accessed only on the loop.
  @Nullable CallSubmission earlier;

  @Nullable CallSubmission later;

  /// The mailbox that tracks this call while it is in progress; otherwise null.
  @Nullable ClientCallQueue trackedBy;

  private boolean hasReply;

  CallSubmission(Call call, ObservedCalls.@Nullable Observed observed) {
    this.call = observed == null ? call : observed.follow(call);
    this.observed = observed;
  }

  /// Delivers the first reply and ignores later ones. A call that an unexpected exception has ended
  /// can still produce another reply.
  @Override
  public final void accept(Reply reply) {
    if (hasReply) {
      return;
    }
    hasReply = true;
    if (reply instanceof Reply.Broken(Throwable defect)) {
      fail(new Breakage(defect, false));
    } else {
      if (observed != null) {
        observed.ended(reply, null);
      }
      deliver(reply);
    }
    if (trackedBy != null) {
      trackedBy.release(this);
    }
  }

  /// Delivers the reply to the caller.
  abstract void deliver(Reply reply);

  /// Ends the call without a reply, and notifies its observer.
  final void fail(Breakage breakage) {
    if (observed != null) {
      observed.ended(null, breakage.exception());
    }
    end(breakage);
  }

  /// Notifies the caller that no reply will arrive.
  abstract void end(Breakage breakage);

  /// An unexpected exception in the client.
  ///
  /// @param isFatal whether it stopped the whole client, and not only this call
  record Breakage(Throwable defect, boolean isFatal) {
    GamutException.BrokenException exception() {
      return new GamutException.BrokenException(defect, isFatal);
    }
  }
}
