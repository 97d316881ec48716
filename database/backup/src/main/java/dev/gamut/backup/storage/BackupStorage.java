package dev.gamut.backup.storage;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.BackupPlatform;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// The files of a backup repository, by the names of [RepositoryLayout]. Thread-safe.
///
/// Leases rely on two properties: a write is atomic, and a read or listing sees every write and
/// deletion that has completed.
public interface BackupStorage extends AutoCloseable {
  /// Sorts after every file name.
  String LAST = "~";

  /// What a command is going to do with a repository.
  public enum Access {
    /// Neither writes nor deletes anything.
    READ,
    /// Adds a backup, and creates the repository if necessary.
    BACKUP,
    /// Adds restore points for as long as it is open, and creates the repository if necessary.
    ARCHIVE,
    /// Deletes backups.
    PRUNE;

    public boolean creates() {
      return this == BACKUP || this == ARCHIVE;
    }
  }

  /// @param millis the time of the last write, by the clock of the storage
  public record Stored(String name, long bytes, long millis) {}

  /// Receives the files of a listing. It may delete those that it has received.
  public interface Visitor {
    void visit(Stored file) throws IOException;
  }

  /// Returns the location as the user specified it.
  String location();

  default BackupPlatform platform() {
    return BackupPlatform.SYSTEM;
  }

  /// Returns the contents of a file, or no bytes if it is larger than any valid file of its kind.
  ///
  /// @throws java.nio.file.NoSuchFileException if the file does not exist
  byte[] read(String name) throws IOException;

  /// Creates or replaces a file.
  void write(String name, byte[] bytes) throws IOException;

  /// Lists the files below a directory such as `pieces/`, omitting those that Gamut did not write.
  default List<Stored> list(String directory) throws IOException {
    return list(directory, "", LAST);
  }

  /// Lists the files below a directory whose names are from `from` up to, but excluding, `to`.
  default List<Stored> list(String directory, String from, String to) throws IOException {
    List<Stored> files = new ArrayList<>();
    scan(directory, from, to, files::add);
    return files;
  }

  /// Like [#list], but does not hold the whole listing in memory. The order is unspecified.
  void scan(String directory, String from, String to, Visitor visitor) throws IOException;

  /// Returns the digest by which a chunk is named, in hexadecimal.
  default String digest(byte[] bytes) {
    return sha256(bytes);
  }

  /// Returns whether a chunk with these bytes can have this digest.
  default boolean hasDigest(byte[] bytes, String digest) {
    return digest(bytes).equals(digest);
  }

  /// Deletes a file if it exists, or a directory, whose name ends with a slash, if it is empty.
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
        "there are no backups in " + location,
        "Check the location for a mistyped or missing part.");
  }

  static String sha256(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
