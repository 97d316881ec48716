package dev.gamut.cli;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.item.ExportedItemFields;
import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.base.NameSuggestions;
import dev.gamut.client.core.WriteFailure;
import dev.gamut.importing.records.InputException;
import dev.gamut.iosystem.tls.CredentialsException;
import dev.gamut.model.FailureReason;
import dev.gamut.model.Key;
import dev.gamut.model.internal.DuplicateValue;
import dev.gamut.server.config.ConfigException;
import dev.gamut.sql.QueryException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.UnmatchedArgumentException;

/// The one place where a failure becomes a message and an exit code.
final class Errors {
  private Errors() {}

  static void install(CommandLine commandLine) {
    commandLine.setParameterExceptionHandler((failure, _) -> usage(failure));
    commandLine.setExecutionExceptionHandler(Errors::execution);
    commandLine.setExecutionStrategy(result -> execute(commandLine, result));
  }

  /// Of a page of help that cannot be written the handler would not hear.
  private static int execute(CommandLine command, ParseResult result) {
    ClientPreloader.await();
    try {
      return new RunLast().execute(result);
    } catch (OutputException lost) {
      throw new ExecutionException(command, "the help", lost);
    }
  }

  private static int usage(ParameterException failure) {
    CommandLine command = failure.getCommandLine();
    String name = CommandAliases.standardName(command.getCommandSpec());
    String message = String.valueOf(failure.getMessage());
    if (failure instanceof UnmatchedArgumentException unmatched) {
      message = unmatched(command, unmatched);
    }
    ParseResult result = command.getParseResult();
    boolean json = result != null && asksForJson(result.originalArgs());
    return say(command, json, CommandException.usage(message, "See `" + name + " --help`."));
  }

  /// For a failure before there was a command.
  static int report(PrintWriter err, CommandException failure, List<String> arguments) {
    boolean json = asksForJson(arguments);
    return say(err, json, failure, Ansi.OFF);
  }

  /// Whether `--output` is json, also on a command line that could not be parsed to its end: a key
  /// or a value may have that name too.
  private static boolean asksForJson(List<String> arguments) {
    for (int i = 0; i < arguments.size() && !arguments.get(i).equals("--"); i++) {
      String argument = arguments.get(i);
      if (argument.equals("-o") || argument.equals("--output")) {
        return i + 1 < arguments.size() && arguments.get(i + 1).equals("json");
      }
      if (argument.matches("(--output=|-o=?)json")) {
        return true;
      }
    }
    return false;
  }

  private static String unmatched(CommandLine command, UnmatchedArgumentException failure) {
    String unknown = failure.getUnmatched().getFirst();
    CommandSpec spec = command.getCommandSpec();
    if (unknown.startsWith("-")) {
      return "unknown option "
          + unknown
          + NameSuggestions.hint(unknown, spec.optionsMap().keySet());
    }
    return spec.subcommands().isEmpty()
        ? "unexpected argument " + unknown
        : CommandSuggestions.unknown(spec.name(), unknown, spec.subcommands().keySet());
  }

  private static int execution(Exception failure, CommandLine command, ParseResult result) {
    if (failure instanceof UncheckedIOException wrapped && wrapped.getCause() != null) {
      return execution(wrapped.getCause(), command, result);
    }
    boolean json = asksForJson(result.originalArgs());
    if (failure instanceof CommandException expected) {
      return say(command, json, withCommandHint(expected, result));
    }
    if (failure instanceof BackupException expected) {
      return say(command, json, CommandException.of(expected));
    }
    if (failure instanceof QueryException expected) {
      return say(command, json, withCommandHint(CommandException.of(expected), result));
    }
    if (failure instanceof InputException expected) {
      return say(command, json, CommandException.of(expected));
    }
    if (failure instanceof OutputException lost) {
      return lost.isReaderGone()
          ? OutputException.READER_LEFT
          : say(command, json, lost.toCommandException());
    }
    if (failure instanceof IOException world) {
      if (world.getCause() instanceof BackupException explained) {
        return say(command, json, CommandException.of(explained));
      }
      if (world instanceof ConfigException || world instanceof CredentialsException) {
        String remedy = "Correct the file, or specify a different one.";
        return say(command, json, CommandException.usage(text(world), remedy));
      }
      String remedy = "Check the file, directory or address, and try again.";
      return say(command, json, CommandException.unavailable(text(world), remedy));
    }
    if (failure instanceof InterruptedException) {
      return say(command, json, CommandException.unknown("interrupted", ""));
    }
    // Nobody foresaw this: the stack is what a report of it needs.
    failure.printStackTrace(command.getErr());
    String message = "internal error: " + failure;
    String remedy = "This is a bug in Gamut. Please report it with the stack trace above.";
    return say(command, json, CommandException.unknown(message, remedy));
  }

  /// Explains a missing table whose name was probably meant as a subcommand, as in `losses list`.
  private static CommandException withCommandHint(CommandException failure, ParseResult root) {
    ParseResult result = root.asCommandLineList().getLast().getParseResult();
    if (result.matchedPositionals().isEmpty() || failure.exit() != ExitCode.REFUSED) {
      return failure;
    }
    CommandSpec spec = result.commandSpec();
    Set<String> subcommands = spec.subcommands().keySet();
    String word = String.join(" ", result.matchedPositionals().getFirst().originalStringValues());
    if (!failure.text().startsWith("table " + word + " does not exist")
        || !CommandSuggestions.isVerb(word, subcommands)) {
      return failure;
    }
    return failure.adding(
        "`"
            + CommandAliases.standardName(spec)
            + "` has no subcommand "
            + word
            + " either"
            + NameSuggestions.to(word, subcommands).map(name -> ", but it has " + name).orElse("")
            + ".");
  }

  /// The exceptions of files say which file, and only their names say what is wrong with it.
  private static String text(IOException failure) {
    return switch (failure) {
      case AccessDeniedException denied -> "permission denied: " + denied.getMessage();
      case NoSuchFileException missing -> "no such file or directory: " + missing.getMessage();
      case FileAlreadyExistsException other -> other.getMessage() + " already exists";
      default -> String.valueOf(failure.getMessage());
    };
  }

  private static int say(CommandLine command, boolean json, CommandException failure) {
    boolean coloured =
        command.getColorScheme().ansi().enabled() && Terminal.Stream.ERROR.isTerminal();
    return say(command.getErr(), json, failure, coloured ? Ansi.ON : Ansi.OFF);
  }

  /// Adds the members with which the HTTP API describes the violation of a unique index.
  private static void putDuplicate(Map<String, Object> fields, String message) {
    if (DuplicateValue.parse(message) instanceof DuplicateValue(String index, Key existing)) {
      fields.put("index", index);
      Map<String, Object> key = new LinkedHashMap<>();
      ExportedItemFields.put(key, existing);
      key.forEach(
          (name, value) ->
              fields.put(
                  "existing" + Character.toUpperCase(name.charAt(0)) + name.substring(1), value));
    }
  }

  private static int say(PrintWriter err, boolean json, CommandException failure, Ansi ansi) {
    String remedy = failure.remedy();
    if (json) {
      Map<String, Object> fields =
          JsonFields.of(
              "error", failure.text(),
              "remedy", remedy != null ? remedy : JsonFields.NONE,
              "exit", failure.exit().code());
      if (failure.writeFailure() instanceof WriteFailure(FailureReason cause, var table, Key key)) {
        fields.put("cause", cause.label());
        if (table != null && key != null) {
          fields.put("table", table);
          ExportedItemFields.put(fields, key);
        }
        putDuplicate(fields, failure.text());
      }
      err.println(Json.write(fields));
    } else {
      err.println(ansi.string("@|bold,red gamut:|@ ") + failure.text());
      if (remedy != null) {
        err.println("       " + remedy.replace("\n", "\n       "));
      }
    }
    err.flush();
    return failure.exit().code();
  }
}
