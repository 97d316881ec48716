package dev.gamut.client.core;

import static dev.gamut.base.Invariant.requireGiven;

/// A write that only the replicas of one site may execute. Intended for gateways. The caller
/// declares that every earlier attempt had the same scope, so a retry needs no other site.
///
/// The scope applies to unconditional writes to leaderless and multi-leader tables. A caller cannot
/// resend part of a batch as a first attempt, so a batch that would leave the scope is rejected
/// before any item is sent. The client can predict that only for multi-leader tables, so batches
/// for other tables are not confined.
public record ConfinedCall(Call.Named call, SiteScope scope) implements Call.OfNodes {
  /// The reply if the write needs a replica outside its scope. The caller then resends the write
  /// without a scope.
  public static final Reply REJECTED =
      Reply.Failed.of(
          Failure.Reason.UNAVAILABLE,
          "the write cannot be confined to the requested site: send it without Gamut-Site-Token");

  public ConfinedCall {
    requireGiven(call, "call");
    requireGiven(scope, "scope");
  }

  @Override
  public String table() {
    return call.table();
  }

  @Override
  public long timeoutNanos() {
    return call.timeoutNanos();
  }
}
