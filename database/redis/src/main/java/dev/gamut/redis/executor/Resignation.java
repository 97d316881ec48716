package dev.gamut.redis.executor;

import dev.gamut.base.Text;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Outcome;

/// Ends an executor that cannot read or write its table, or that a newer one has replaced. It is an
/// [Error], so that `pcall` in a script does not catch it.
final class Resignation extends Error {
  /// Whether the current group may have been committed.
  final boolean isInDoubt;

  Resignation(String reason, boolean isInDoubt) {
    super(reason, null, false, false);
    this.isInDoubt = isInDoubt;
  }

  static Resignation of(Reply reply) {
    return switch (reply) {
      case Reply.Failed(Failure failure) when failure.reason() == Failure.Reason.NO_SUCH_TABLE ->
          new Resignation("the table was dropped or replaced", false);
      case Reply.Failed(Failure failure) ->
          // The gateway decides whether its commands were executed.
          new Resignation(failure.message().replaceFirst("^not executed: ", ""), false);
      case Reply.Written(Outcome.Unknown(Outcome.Cause cause), _) ->
          new Resignation(
              "a write to the table was not confirmed (" + Text.label(cause) + ")", true);
      default -> new Resignation(reply.toString(), true);
    };
  }
}
