package dev.gamut.cli.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.file.Path;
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
  void rejectedLinesOfAReadOnlyLocationAreSavedInANewTemporaryFile(@TempDir Path directory) {
    Path input = directory.resolve("missing/a.csv");
    Path rejects = ImportCommand.defaultRejects(input);
    assertEquals(Path.of(System.getProperty("java.io.tmpdir")), rejects.getParent());
    assertNotEquals(rejects, ImportCommand.defaultRejects(input));
  }
}
