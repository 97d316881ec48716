package dev.gamut.cli.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.cli.Main;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.MissingParameterException;

final class TokenArgumentTest {
  private static String parse(String line, String option) {
    String[] arguments = line.split(" ", -1);
    PrintWriter discarded = new PrintWriter(Writer.nullWriter());
    var parsed = Main.commandLine(discarded, discarded, arguments).parseArgs(arguments);
    return parsed.subcommand().commandSpec().findOption(option).getValue();
  }

  @ParameterizedTest
  @CsvSource({"get t k,--session", "delete t k,--context", "watch t,--from"})
  void aTokenCanStartLikeAnOption(String command, String option) {
    String prefix = command + " " + option;
    for (String token : List.of("-orO_AEAAAAAAAAB", "-htkRAAAxpCI0aIB", "--tkRAAAxpCI0aIB")) {
      assertEquals(token, parse(prefix + " " + token + " -o json", option));
      assertEquals(token, parse(prefix + "=" + token, option));
    }
    for (String rest : List.of("", " -ojson", " --credentials admin")) {
      assertThrows(MissingParameterException.class, () -> parse(prefix + rest, option));
    }
  }
}
