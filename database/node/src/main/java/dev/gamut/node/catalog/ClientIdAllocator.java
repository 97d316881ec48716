package dev.gamut.node.catalog;

import dev.gamut.base.RandomSource;
import dev.gamut.model.OperationId;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;

/// Issues client ids. The catalog leader normally grants them, by the time of its log. A node that
/// knows no leader issues a random id by its own clock, so that tables which need no catalog
/// majority stay writable for new clients.
///
/// Partitions use the time of the latest grant that they have seen to decide which ids have
/// expired. They distrust the time of an id that a single node issued
/// ([OperationId#trustedMillis]), because no majority has checked the clock of an isolated node.
public final class ClientIdAllocator {
  private static final long LIFETIME_MILLIS_MIN = 10_000;
  private static final long LIFETIME_MILLIS_MAX = 24 * 3_600_000L;

  /// Caps the time that is part of a client id, so that the ids that the catalog grants stay below
  /// 2^53, and are exact in every language.
  private static final long CLIENT_MILLIS_MAX = 1L << 42;

  private static final long CLIENTS_PER_MILLI = 1_024;

  /// How much earlier than the actual grant of a client id [OperationId#grantedMillis] can be,
  /// because of rounding.
  private static final long ROUNDING_MILLIS = 2_000;

  private ClientIdAllocator() {}

  /// Returns the client ID for the catalog's grant with the given number.
  ///
  /// Every cluster counts its grants from 1, so the ID also includes the time and the cluster's
  /// random instance ID. A client that outlives its cluster then does not share its ID with a
  /// client of the next one. IDs increase, and are never stored in the catalog.
  static long clientId(long instance, long number, long grantedMillis) {
    return (instance >>> 13)
        + Math.min(grantedMillis, CLIENT_MILLIS_MAX) * CLIENTS_PER_MILLI
        + number;
  }

  /// Returns whether the client id in `id` could have been issued by the cluster with this instance
  /// id, whose catalog has granted `count` ids so far.
  static boolean isOf(OperationId id, long instance, long count) {
    long millis = OperationId.grantedMillis(id.expires());
    return id.client() >= clientId(instance, 0, millis)
        && id.client() <= clientId(instance, count, millis + ROUNDING_MILLIS);
  }

  static Result grant(long client, long nowMillis, long lifetimeMillis) {
    long lifetime = Math.clamp(lifetimeMillis, LIFETIME_MILLIS_MIN, LIFETIME_MILLIS_MAX);
    return new Result.ClientGranted(client, OperationId.expiry(nowMillis, lifetime));
  }

  /// Wraps a request for a client ID so that it succeeds even without a catalog leader. If the
  /// request is rejected because this node knows no leader, the node responds with a random ID of
  /// its own instead. Returns any other call unchanged.
  ///
  /// @param wallMillis the time at which the request arrived, from which that ID's lifetime counts
  public static NodeCall withFallback(NodeCall call, long wallMillis, RandomSource entropy) {
    if (!(call.request().operation() instanceof CatalogChange.GrantClient(long lifetimeMillis))) {
      return call;
    }
    return InternalCall.of(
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
