package dev.gamut.wire;

/// The steps of an [Operation.SnapshotOperation]. The ordinals are part of the wire format.
public enum SnapshotStep {
  /// Holds back transaction decisions. Responds once all decided transactions have finished.
  HOLD,
  /// Opens a view, and responds with a [Result.ViewResult].
  OPEN,
  /// Releases the hold. Rejected if a transaction may have been decided in the meantime.
  RELEASE,
  /// Like [#OPEN], but succeeds beyond the limit of 100 views while its user has fewer than 10 such
  /// views of the partition. Only a snapshot with a scope has this step.
  OPEN_FOR_BACKUP;

  public boolean opensView() {
    return this == OPEN || this == OPEN_FOR_BACKUP;
  }
}
