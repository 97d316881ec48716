package dev.gamut.client.core.call;

/// When a [ChangeReader] confirms that the replicas from which it reads are current.
public enum Confirmation {
  /// Confirms before each empty page, and periodically. Only with this mode does an empty page
  /// prove that the reader has caught up.
  EVERY_POLL,

  /// Confirms every few seconds, so that a replica that is cut off from the others does not stall
  /// the reader.
  PERIODIC,

  /// Confirms only at the end of a table that a migration has replaced. For jobs that compare
  /// positions themselves.
  NEVER
}
