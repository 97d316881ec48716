package dev.gamut.model;

import org.jspecify.annotations.Nullable;

/// The state of a synchronous or unique index, and the progress of its build. Immutable.
///
/// @param documents the number of documents that the build has processed
/// @param percent an estimate of the completed share of the build
/// @param conflict one of the conflicts that keep the index from becoming ready; null unless the
///   state is `CONFLICTS`
public record IndexStatus(
    IndexSpec index,
    boolean isUnique,
    SynchronousIndex.State state,
    long documents,
    int percent,
    @Nullable IndexDuplicate conflict) {
  /// Returns whether the index can be queried.
  public boolean isReady() {
    return state == SynchronousIndex.State.READY;
  }
}
