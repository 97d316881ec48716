package dev.gamut.wire;

/// The steps of an [Operation.SnapshotOperation]. The ordinals are part of the wire format.
public enum SnapshotStep {
  /// Decide no transaction from now on; answered once all that were decided before are finished.
  HOLD,
  /// Open a view; answered with a [Result.ViewResult].
  OPEN,
  /// Decide them again; refused if one may have been decided since.
  RELEASE,
  /// Like [#OPEN], but may use the views that are reserved for backups. Only in a cut with a scope.
  OPEN_FOR_BACKUP;

  public boolean opensView() {
    return this == OPEN || this == OPEN_FOR_BACKUP;
  }
}
