package dev.gamut.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class MutateCommandTest {
  @TempDir Path directory;

  private void assertRun(int code, String expected, String... arguments) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output);
    CommandLine command = new CommandLine(new MutateCommand(directory));
    assertEquals(code, command.setOut(writer).setErr(writer).execute(arguments), output::toString);
    assertTrue(output.toString().contains(expected), output::toString);
  }

  @Test
  void invalidOptionsAreUsageErrors() {
    assertRun(2, "--seeds must be at least 1", "--seeds", "0");
    assertRun(2, "--mutants must not be negative", "--mutants=-1");
    assertRun(2, "is not a file", "--report", directory.toString());
  }

  @Test
  void aReportSummarizesASampleOrNamesItsInvalidLine() throws IOException {
    Path file = directory.resolve("sample.tsv");
    Files.writeString(file, "detected\ta\tA.java:1\t\t\t\nnot-checked\tb\tA.java:2\t\t\t\n");
    assertRun(0, "detected 1 of 2", "--report", file.toString());
    assertRun(0, "\"A.java:2\"", "--report", file.toString(), "-o", "json");
    Files.writeString(file, "# comment\nkilled\ta\tA.java:1\t\t\t\n");
    assertRun(MutateCommand.INCOMPLETE, "line 2", "--report", file.toString());
  }
}
