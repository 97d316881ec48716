package dev.gamut.node.catalog;

import dev.gamut.base.RandomSource;
import dev.gamut.model.OperationId;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.OwnCall;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;

/// Issues client ids. The catalog leader normally grants them, by the time of its log. A node that
/// knows no leader issues a random id by its own clock, so that tables which need no catalog
/// majority stay writable for new clients.
///
/// Partitions expire ids by the latest grant that they have seen. They ignore grants by nodes
/// ([OperationId#catalogMillis]), because no majority has checked the clock of an isolated node.
public final class ClientGrants {
  private static final long LIFETIME_MILLIS_MIN = 10_000;
  private static final long LIFETIME_MILLIS_MAX = 24 * 3_600_000L;

  private ClientGrants() {}

  static Result grant(long client, long nowMillis, long lifetimeMillis) {
    long lifetime = Math.clamp(lifetimeMillis, LIFETIME_MILLIS_MIN, LIFETIME_MILLIS_MAX);
    return new Result.ClientGranted(client, OperationId.expiry(nowMillis, lifetime));
  }

  /// Wraps a request for a client id, so that this node grants it if it knows no catalog leader.
  /// Returns any other call unchanged.
  ///
  /// @param wallMillis the time at which the request arrived
  public static NodeCall withFallback(NodeCall call, long wallMillis, RandomSource entropy) {
    if (!(call.request().operation() instanceof CatalogChange.GrantClient(long lifetimeMillis))) {
      return call;
    }
    return OwnCall.of(
        call,
        (result, receipt) -> {
          if (result instanceof Result.Refused refused
              && refused.reason() == Result.Reason.NOT_LEADER
              && refused.leader() == null) {
            long client = WriteName.NODE_CLIENT_MIN | entropy.below(WriteName.NODE_CLIENT_MIN);
            call.answer(grant(client, wallMillis, lifetimeMillis), null);
          } else {
            call.answer(result, receipt);
          }
        });
  }
}
