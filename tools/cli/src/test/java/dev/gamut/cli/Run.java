package dev.gamut.cli;

import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// What one command line gave.
public record Run(int exit, String out, String err) {
  public static Run gamut(String... typed) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Run run = into(OutputWriter.ofStandardOutput(out, () -> false), typed);
    return new Run(run.exit, out.toString(StandardCharsets.UTF_8), run.err);
  }

  /// With the standard output elsewhere.
  public static Run into(PrintWriter out, String... typed) {
    StringWriter err = new StringWriter();
    int exit;
    try {
      String[] arguments = CommandResolver.resolve(typed);
      exit = Main.commandLine(out, new PrintWriter(err), arguments).execute(arguments);
    } catch (CommandException unresolved) {
      exit = Errors.report(new PrintWriter(err), unresolved, List.of(typed));
    }
    return new Run(exit, "", err.toString());
  }
}
