package dev.gamut.client.core;

import dev.gamut.base.Invariant;
import dev.gamut.wire.CatalogChange;

/// Changes the catalog like [Call.Change], but replies with [Reply.Confirmed] instead of
/// [Reply.Changed], so that the caller can report the nodes that were unreachable.
///
/// @param isForced whether a table may lose its name although unreachable nodes could serve it
public record AdminCall(CatalogChange change, boolean isForced, long timeoutNanos)
    implements Call.OfCatalog {
  public AdminCall {
    Invariant.requireGiven(change, "change");
    Invariant.require(timeoutNanos > 0, "the timeout must be positive: %d ns", timeoutNanos);
  }
}
