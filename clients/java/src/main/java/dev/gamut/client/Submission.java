package dev.gamut.client;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.Cancellation;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A call on its way from its thread to the loop, and its reply on the way back.
abstract class Submission implements Consumer<Reply> {
  final Call call;

  /// Null when nobody follows the call.
  final ObservedCalls.@Nullable Observed observed;

  /// Stops the writes of the call. Set before it is submitted.
  Cancellation cancellation = Cancellation.local();

  /// In whose name; null for the client itself. Set before it is submitted.
  @Nullable String principal;

  /// The one submitted before it, while both wait in the mailbox.
  @Nullable Submission before;

  /// Its neighbours among those that the core has and has not answered; touched by the loop only.
  @Nullable Submission earlier;

  @Nullable Submission later;

  /// Where it is one of those; null before and after.
  @Nullable Mailbox heldBy;

  private boolean isAnswered;

  Submission(Call call, ObservedCalls.@Nullable Observed observed) {
    this.call = observed == null ? call : observed.follow(call);
    this.observed = observed;
  }

  /// Takes the first reply: what is left of a call that a defect ended may bring another.
  @Override
  public final void accept(Reply reply) {
    if (isAnswered) {
      return;
    }
    isAnswered = true;
    if (reply instanceof Reply.Broken(Throwable defect)) {
      fail(new Breakage(defect, false));
    } else {
      if (observed != null) {
        observed.ended(reply, null);
      }
      answer(reply);
    }
    if (heldBy != null) {
      heldBy.release(this);
    }
  }

  /// Hands the reply to whoever waits.
  abstract void answer(Reply reply);

  /// There will be no reply.
  final void fail(Breakage breakage) {
    if (observed != null) {
      observed.ended(null, breakage.exception());
    }
    end(breakage);
  }

  /// Says to whoever waits that there will be no reply.
  abstract void end(Breakage breakage);

  /// A defect of the client.
  ///
  /// @param isWhole whether it ended the client, and not only this call
  record Breakage(Throwable defect, boolean isWhole) {
    GamutException.BrokenException exception() {
      return new GamutException.BrokenException(defect, isWhole);
    }
  }
}
