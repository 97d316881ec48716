package dev.gamut.cli;

import dev.gamut.iosystem.network.JvmDnsCache;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The `gamut` command.
@Command(
    name = "gamut",
    description = "A distributed key-value and document database with per-table replication.",
    customSynopsis = "gamut COMMAND [OPTIONS]",
    commandListHeading = "",
    footer = {
      "",
      "For help on a command, run gamut help COMMAND.",
      "Exit codes: 0 success; 1 rejected, not found, or a check failed; 2 invalid usage or input;"
          + " 3 the outcome is unknown; 4 unavailable, or incomplete output."
    })
public final class Main implements Runnable {
  /// Commands of modules that see this one, and so cannot be seen from here: those that prove,
  /// measure and teach.
  public interface MoreCommands {
    /// By name.
    Map<String, Class<?>> commands();
  }

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing command");
  }

  /// The commands, ready to execute these arguments; what they print goes to the two writers. Only
  /// what the first argument names is there, or all if it names none: to learn the options of every
  /// command takes longer than most of them.
  public static CommandLine commandLine(PrintWriter out, PrintWriter err, String... arguments) {
    CommandLine commandLine = new CommandLine(new Main());
    Commands.namedOrAll(arguments.length == 0 ? "" : arguments[0])
        .forEach(commandLine::addSubcommand);
    commandLine
        .getSubcommands()
        .forEach((name, command) -> Commands.withPrefix(name).forEach(command::addSubcommand));
    commandLine.getCommandSpec().version("gamut " + VersionCommand.version());
    commandLine
        .getCommandSpec()
        .addOption(
            OptionSpec.builder("--version")
                .versionHelp(true)
                .description("Show the version.")
                .build());
    HelpPages.install(commandLine);
    commandLine.setOut(out).setErr(err);
    commandLine.setColorScheme(Help.defaultColorScheme(Help.Ansi.OFF));
    commandLine.setUsageHelpAutoWidth(true);
    commandLine.setAbbreviatedOptionsAllowed(false);
    commandLine.setAllowSubcommandsAsOptionParameters(true);
    // A value @FILE is what is in the file, and not more of the command line.
    commandLine.setExpandAtFiles(false);
    commandLine.registerConverter(Path.class, LocalPaths::parse);
    Errors.install(commandLine);
    return commandLine;
  }

  public static void main(String[] decoded) throws IOException {
    PrintWriter out = OutputWriter.ofStandardOutput();
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    System.exit(execute(out, err, decoded));
  }

  /// Runs a command line and returns its exit code.
  ///
  /// @param decoded the arguments as the JVM decoded them
  static int execute(PrintWriter out, PrintWriter err, String... decoded) throws IOException {
    if (decoded.length > 0 && Commands.isClient(decoded[0])) {
      ClientPreloader.start();
    } else {
      JvmDnsCache.shorten();
    }
    try {
      String[] arguments = CommandResolver.resolve(Arguments.utf8(decoded));
      CommandLine commandLine = commandLine(out, err, arguments);
      commandLine.setColorScheme(Help.defaultColorScheme(Terminal.colours(Terminal.Stream.OUTPUT)));
      int exit = commandLine.execute(arguments);
      if (exit == ExitCode.DONE.code()) {
        out.flush();
      }
      return exit;
    } catch (CommandException unreadable) {
      return Errors.report(err, unreadable, List.of(decoded));
    } catch (OutputException lost) {
      return lost.isReaderGone()
          ? OutputException.READER_LEFT
          : Errors.report(err, lost.toCommandException(), List.of(decoded));
    }
  }
}
