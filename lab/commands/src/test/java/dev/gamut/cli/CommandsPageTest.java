package dev.gamut.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Checks that the command-line reference matches the help texts. `-Dcommands.write=true`
/// regenerates it.
final class CommandsPageTest {
  private static final Path PAGES = Path.of("../../docs/reference/cli");

  @Test
  void theReferenceIsWithinItsBudget() {
    int words = String.join("\n", CommandsPage.write().values()).split("\\s+").length;
    assertTrue(words <= 14_000, words + " words");
  }

  @Test
  void thePagesMatchTheHelpTexts() throws IOException {
    for (var page : CommandsPage.write().entrySet()) {
      Path file = PAGES.resolve(page.getKey());
      if (Boolean.getBoolean("commands.write")) {
        Files.writeString(file, page.getValue());
      }
      assertEquals(
          page.getValue(),
          Files.readString(file),
          "out of date: run ./gamut test -pl :gamut-commands -am -Dtest=CommandsPageTest"
              + " -Dcommands.write=true");
    }
  }
}
