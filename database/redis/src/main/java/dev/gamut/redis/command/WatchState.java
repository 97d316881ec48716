package dev.gamut.redis.command;

/// What has happened to a key since it was watched.
public enum WatchState {
  UNCHANGED,
  CHANGED,

  /// `EXEC` must fail with an error, because clients take a nil reply as proof of a change.
  UNKNOWN
}
