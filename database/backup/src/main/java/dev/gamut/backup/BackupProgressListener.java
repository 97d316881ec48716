package dev.gamut.backup;

/// Receives the progress of a long operation.
public interface BackupProgressListener {
  /// Reports a message.
  void progress(String line);

  /// Reports a status that the next one may overwrite.
  void progressInPlace(String line);

  /// Retains the last status.
  void endProgress();
}
