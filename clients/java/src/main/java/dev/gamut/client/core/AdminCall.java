package dev.gamut.client.core;

import dev.gamut.base.Invariant;
import dev.gamut.wire.CatalogChange;

/// Changes the catalog like [Call.Change], but replies with [Reply.Confirmed] instead of
/// [Reply.Changed], so that the caller can report the nodes that were unreachable.
///
/// @param isForced whether to drop, rename or replace a table, or to lower its write quorum,
///   although unreachable nodes could continue to serve it as before
/// @param commitNanos the limit for each catalog entry of the change, within the timeout
public record AdminCall(CatalogChange change, boolean isForced, long timeoutNanos, long commitNanos)
    implements Call.OfCatalog {
  public AdminCall {
    Invariant.requireGiven(change, "change");
    Invariant.require(timeoutNanos > 0, "the timeout must be positive: %d ns", timeoutNanos);
    Invariant.require(commitNanos > 0, "the commit limit must be positive: %d ns", commitNanos);
  }

  /// Creates a call with no separate time limit for each catalog entry.
  public AdminCall(CatalogChange change, boolean isForced, long timeoutNanos) {
    this(change, isForced, timeoutNanos, Long.MAX_VALUE);
  }
}
