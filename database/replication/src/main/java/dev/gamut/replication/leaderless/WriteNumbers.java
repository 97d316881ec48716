package dev.gamut.replication.leaderless;

import dev.gamut.model.WriteName;

/// The durable record of applications' write numbers, which outlasts [RecentWrites].
public interface WriteNumbers {
  /// For a replica whose record is missing or incomplete.
  WriteNumbers UNKNOWN = new WriteNumbers() {};

  /// Returns whether a write may have been applied, or promised to another node.
  default boolean mayBeUsed(WriteName name) {
    return true;
  }

  /// Like [#mayBeUsed], but returns false for a number that is not tracked exactly.
  default boolean isUsed(WriteName name) {
    return false;
  }

  /// Returns whether a number is too low to be tracked exactly, and not known to be unused.
  default boolean isUntracked(WriteName name) {
    return false;
  }

  /// Returns whether the ID of a used number may never have been in this process's memory.
  default boolean mayHaveForgotten(WriteName name) {
    return false;
  }
}
