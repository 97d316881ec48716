package dev.gamut.cli.importing;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ImportCommandTest {
  @Test
  void rejectedLinesAreSavedNextToTheInput(@TempDir Path directory) {
    assertEquals(
        directory.resolve("a.csv.rejects"),
        ImportCommand.defaultRejects(directory.resolve("a.csv")));
  }

  /// A missing directory is not writable for any user, including root.
  @Test
  void rejectedLinesOfAReadOnlyLocationAreSavedInAPrivateDirectory(@TempDir Path directory)
      throws IOException {
    Path input = directory.resolve("missing/a.csv");
    Path rejects = ImportCommand.defaultRejects(input);
    Path created = requireNonNull(rejects.getParent());
    assertEquals(Path.of(System.getProperty("java.io.tmpdir")), created.getParent());
    assertEquals(
        "rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(created)));
    assertNotEquals(rejects, ImportCommand.defaultRejects(input));
  }
}
