package dev.gamut.cli;

import dev.gamut.backup.storage.BackupStorage;
import java.nio.file.Path;
import picocli.CommandLine.TypeConversionException;

/// Keeps a URL on the command line from being taken for a relative path, such as `./gs:/bucket`.
public final class LocalPaths {

  private LocalPaths() {}

  /// Converts every option and parameter of the type [Path].
  static Path parse(String argument) {
    if (argument.contains("://") && BackupStorage.looksRemote(argument)) {
      throw new TypeConversionException(
          argument + " is a URL, and only local paths are supported here");
    }
    return Path.of(argument);
  }
}
