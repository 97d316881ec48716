import dev.gamut.cli.CommandException;
import dev.gamut.cli.Main;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import tools.jackson.databind.json.JsonMapper;

/// Runs `gamut` commands for `command_line.py` in one JVM, because a sequence has too many calls to
/// start one for each. Reads a JSON array of arguments per line, and writes the outcome per line.
public final class CommandRunner {
  private CommandRunner() {}

  public static void main(String[] unused) throws IOException {
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var output = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    System.setOut(System.err);
    JsonMapper json = new JsonMapper();
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      output.println(json.writeValueAsString(run(json.readValue(line, String[].class))));
    }
  }

  private static Map<String, Object> run(String[] arguments) {
    Map<String, Object> outcome = new HashMap<>();
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine root = Main.commandLine(new PrintWriter(out), new PrintWriter(err), arguments);
    var reporter = root.getExecutionExceptionHandler();
    root.setExecutionExceptionHandler(
        (failure, failed, parsed) -> {
          if (failure instanceof CommandException known && known.refusal() != null) {
            outcome.put("code", known.refusal().label());
          }
          return reporter.handleExecutionException(failure, failed, parsed);
        });
    outcome.put("exit", root.execute(arguments));
    outcome.put("out", out.toString());
    outcome.put("err", err.toString());
    var options = root.getParseResult().asCommandLineList().getLast().getCommandSpec().options();
    outcome.put("options", options.stream().map(OptionSpec::longestName).toList());
    return outcome;
  }
}
