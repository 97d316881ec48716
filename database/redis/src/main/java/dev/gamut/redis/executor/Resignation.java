package dev.gamut.redis.executor;

import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;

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
    return reply instanceof Reply.Failed(Failure failure)
        ? new Resignation(failure.message(), false)
        : new Resignation(reply.toString(), true);
  }
}
