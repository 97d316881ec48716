package dev.gamut.commands.scale;

/// The steps of a scale test, in order.
enum ScaleTestStep {
  LOAD,
  GET,
  STEADY,
  COUNT,
  BACKUP,
  RESTORE,
  INDEX,
  CONVERT,
  ARCHIVE,
  RECLAIM,
  REBUILD
}
