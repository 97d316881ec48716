package dev.gamut.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Pastes the examples, as `--help` prints them, into a shell, and parses the resulting arguments.
final class HelpExamplesTest {
  /// Prints the arguments of each call on one line, separated by tabs.
  private static final String PRELUDE =
      """
      shopt -s failglob
      exec 3>&1
      gamut() { local IFS=$'\\t'; echo "$*" >&3; }
      ./gamut() { gamut "$@"; }
      PATH=
      """;

  @Test
  void everyExampleCanBePasted(@TempDir Path directory) throws IOException, InterruptedException {
    for (CommandLine command : CommandsPage.commands()) {
      List<String> examples =
          command
              .getUsageMessage()
              .lines()
              .dropWhile(line -> !line.startsWith("Example"))
              .skip(1)
              .takeWhile(line -> !line.isBlank())
              .toList();
      assertFalse(examples.isEmpty(), command.getCommandSpec().qualifiedName());
      for (String example : examples) {
        assertFalse(example.matches("[^#]*[^ #] {2,}[^ #].*"), "a remark needs #: " + example);
        paste(example, directory)
            .lines()
            .forEach(call -> assertDoesNotThrow(() -> parse(call), example));
      }
    }
  }

  private static String paste(String example, Path directory)
      throws IOException, InterruptedException {
    Process shell =
        new ProcessBuilder("bash", "-euc", PRELUDE + example)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String calls = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, shell.waitFor(), example + "\n" + calls);
    assertFalse(calls.isEmpty(), example);
    return calls;
  }

  private static void parse(String call) {
    String[] arguments = CommandResolver.resolve(call.split("\t"));
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    Main.commandLine(nowhere, nowhere, arguments).parseArgs(arguments);
  }
}
