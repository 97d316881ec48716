package dev.gamut.client.core.call;

/// When a [ChangeReader] confirms that the replicas from which it reads are current.
public enum Confirmation {
  /// Before it returns an empty page, and periodically. Only this makes "caught up" exact.
  EVERY_POLL,

  /// Every few seconds, so that a partitioned replica does not stall the reader.
  PERIODIC,

  /// Only at the end of a replaced table. For jobs that compare positions themselves.
  NEVER
}
