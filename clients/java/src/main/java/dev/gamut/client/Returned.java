package dev.gamut.client;

import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Outcome;
import dev.gamut.wire.ExtendedWrite;
import dev.gamut.wire.ReturnedItem;
import dev.gamut.wire.Returning;
import java.util.function.Function;

/// The outcome of a write of a [ReturningTable], and the item that it returned. Immutable.
///
/// @param result the [WriteResult] or [ChangeResult]. Check it before you use the item
/// @param item the old or new item. It is empty if the item did not exist at that time, and also if
///   the write is not known to have been applied
public record Returned<R>(R result, ReadResult item) {
  /// Converts the reply to a write that requested its item.
  ///
  /// @param result converts the reply without the item
  static <R> Returned<R> of(Reply reply, Returning requested, Function<Reply, R> result) {
    if (reply instanceof Reply.Written(Outcome.Changed sent, var receipt)) {
      ReturnedItem returned = ReturnedItem.of(sent, requested);
      return new Returned<>(
          result.apply(new Reply.Written(returned.outcome(), receipt)),
          new ReadResult(returned.item(), null));
    }
    if (reply instanceof Reply.Written(Outcome.Impossible impossible, var unused)
        && impossible.why().startsWith(ExtendedWrite.TOO_LARGE)) {
      throw ClientReplyConverter.failure(
          Reply.Failed.of(Failure.Reason.LIMIT, "not applied: " + impossible.why()));
    }
    return new Returned<>(result.apply(reply), new ReadResult(null, null));
  }
}
