package dev.gamut.backup.storage;

import dev.gamut.backup.BackupException;
import java.io.IOException;
import java.util.List;

/// The files of a backup repository, by the names of [Layout]. Thread-safe.
///
/// Leases rely on two properties: a write is atomic, and a read or listing sees every write and
/// deletion that has completed.
public interface BackupStorage extends AutoCloseable {
  /// What a command is going to do with a repository.
  public enum Access {
    /// Neither writes nor deletes anything.
    READ,
    /// Adds a backup, and creates the repository if necessary.
    BACKUP,
    /// Deletes backups.
    PRUNE
  }

  /// @param millis the time of the last write, by the clock of the storage
  public record Stored(String name, long bytes, long millis) {}

  /// Returns the location as the user specified it.
  String location();

  /// @throws java.nio.file.NoSuchFileException if the file does not exist
  byte[] read(String name) throws IOException;

  /// Creates or replaces a file.
  void write(String name, byte[] bytes) throws IOException;

  /// Lists the files below a directory such as `pieces/`, omitting those that Gamut did not write.
  List<Stored> list(String directory) throws IOException;

  /// Deletes a file if it exists.
  void delete(String name) throws IOException;

  /// Makes completed writes and deletions below a directory durable, also those of other processes.
  void sync(String directory) throws IOException;

  @Override
  void close() throws IOException;

  /// Returns whether a location has the form `gs://bucket`, `s3:bucket` or `user@host:path`.
  static boolean looksRemote(String location) {
    return location.matches("(?i)[a-z][a-z0-9+.-]+:/.*|(s3|gs|b2|azure|sftp):.*|[^/@]+@[^/@:]+:.*");
  }

  /// Returns the error for a location without backups.
  static BackupException noBackups(String location) {
    return BackupException.refused(
        "there are no backups in " + location, "Create one with `gamut backup " + location + "`.");
  }
}
