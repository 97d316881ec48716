package dev.gamut.client.core.call;

/// Specifies when a [ChangeReader] checks that the replicas from which it reads a change feed are
/// up to date.
public enum FeedConfirmationPolicy {
  /// Checks that the replicas are up to date before returning an empty page, and also periodically.
  /// Only in this mode does an empty page prove that the reader has caught up.
  EVERY_POLL,

  /// Checks every few seconds that the replicas are up to date, so that a replica that is
  /// partitioned from the others does not stall the reader.
  PERIODIC,

  /// Checks that the replicas are up to date only at the end of the feed of a table that a
  /// migration has replaced. Intended for jobs that compare feed positions themselves.
  NEVER
}
