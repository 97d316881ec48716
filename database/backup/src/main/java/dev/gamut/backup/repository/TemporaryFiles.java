package dev.gamut.backup.repository;

import static java.util.Objects.requireNonNullElse;

import dev.gamut.backup.BackupException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Files in `TMPDIR` that are removed when they are closed or the process ends.
public final class TemporaryFiles {
  private TemporaryFiles() {}

  private static Path directory() {
    String chosen = requireNonNullElse(System.getenv("TMPDIR"), "");
    return Path.of(chosen.isEmpty() ? System.getProperty("java.io.tmpdir") : chosen);
  }

  /// Creates an empty file that only this user can read.
  public static FileChannel open() throws IOException {
    try {
      return FileChannel.open(
          Files.createTempFile(directory(), "gamut-changes", null),
          StandardOpenOption.READ,
          StandardOpenOption.WRITE,
          StandardOpenOption.DELETE_ON_CLOSE);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /// Returns a failure to write, with its remedy.
  public static IOException failure(IOException cause) {
    return new IOException(
        cause.getMessage(),
        BackupException.unavailable(
            "cannot write a temporary file in " + directory() + ": " + cause,
            "Free space there, or set TMPDIR to a directory with space for the changed items."));
  }
}
