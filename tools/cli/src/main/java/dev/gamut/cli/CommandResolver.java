package dev.gamut.cli;

import dev.gamut.base.Text;
import dev.gamut.cli.backup.BackupCreateCommand;
import dev.gamut.cli.lock.LockedProgram;
import dev.gamut.cli.lock.LocksCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/// Rewrites a command line into the form that the parser knows.
///
/// 1. Moves the names of the command before the common options, as in `gamut --data DIR put`.
/// 2. Replaces the spellings in [CommandAliases].
/// 3. Decides whether the first operand is a subcommand, or a location or name. A word that was
///    probably meant as a subcommand is rejected, and the error shows the unambiguous spelling.
final class CommandResolver {
  private static final Set<String> WITH_VALUE =
      Set.of(
          "--credentials",
          "--data",
          "--output",
          "-o",
          "--priority",
          "--server",
          "--site",
          "--timeout");
  private static final Set<String> FLAGS = Set.of("--help", "-h");
  static final List<String> LOCK_VERBS = List.of("list", "release");
  static final List<String> RESTORE_VERBS = List.of("list", "abandon", "undo");

  private final List<String> path = new ArrayList<>();
  private final List<String> arguments;
  private Class<?> command = Main.class;
  private Map<String, Class<?>> subcommands = Map.of();

  private CommandResolver(String... typed) {
    arguments = new ArrayList<>(List.of(typed));
  }

  /// Returns the arguments for the parser.
  ///
  /// @throws CommandException if the command is unknown or ambiguous
  static String[] resolve(String... typed) {
    CommandResolver resolver = new CommandResolver(typed);
    resolver.subcommands = Commands.namedOrAll(resolver.nextWord());
    resolver.followSubcommands();
    resolver.resolveOperand();
    return Stream.concat(resolver.path.stream(), resolver.arguments.stream())
        .toArray(String[]::new);
  }

  private void followSubcommands() {
    while (true) {
      String name = CommandAliases.subcommand(name(), nextWord());
      Class<?> subcommand = subcommands.get(name);
      if (subcommand != null) {
        arguments.remove(skipCommonOptions());
        path.add(name);
        command = subcommand;
        subcommands = Commands.subcommandsOf(subcommand);
      } else if (name.equals("help") && requiresSubcommand()) {
        arguments.set(skipCommonOptions(), "--help");
      } else {
        replaceOptionAliases();
        return;
      }
    }
  }

  private void replaceOptionAliases() {
    for (int i = 0; i < arguments.size() && !arguments.get(i).equals("--"); i++) {
      arguments.set(i, CommandAliases.option(name(), arguments.get(i)));
    }
  }

  private void resolveOperand() {
    switch (name()) {
      case "backup" -> resolveBackup();
      case "restore" -> resolveRestore();
      case "lock", "elect" -> resolveLock();
      case "locks" -> removeVerb(0, "list", "show");
      case "repair" -> removeVerb(1, "status", "show", "list");
      case "losses", "conflicts" -> resolveLostWrites();
      default -> {
        if (name().equals("local") && nextWord().equals("status")) {
          path.set(0, arguments.remove(skipCommonOptions()));
        } else if (requiresSubcommand() && !nextWord().isEmpty() && !nextWord().startsWith("-")) {
          throw unknown(nextWord(), subcommands.keySet(), remedyForUnknownVerb());
        }
      }
    }
  }

  private String remedyForUnknownVerb() {
    return switch (name()) {
      case "set" -> "To write an item, use `gamut put`. ";
      case "backup schedule" -> "To change a schedule, set it again with all its options. ";
      default -> "";
    };
  }

  /// With two operands, the verb could be a table name, which only the command can determine.
  private void resolveLostWrites() {
    List<Integer> operands = operands(command);
    if (nextWord().equals("restore") && operands.size() == 3 && !arguments.contains("--")) {
      arguments.add(operands.getLast(), "--restore");
      arguments.remove(skipCommonOptions());
    } else {
      removeVerb(2, "list", "show");
    }
  }

  /// `backup LOCATION` is the spelling of `backup create LOCATION` up to release 0.5.0.
  private void resolveBackup() {
    List<Integer> operands = operands(BackupCreateCommand.class);
    if (operands.isEmpty()) {
      if (arguments.stream().noneMatch(FLAGS::contains)) {
        path.add("create");
      }
      return;
    }
    int first = operands.getFirst();
    String word = arguments.get(first);
    if (subcommands.containsKey(CommandAliases.subcommand(name(), word)) && !isEscaped(first)) {
      arguments.addFirst(arguments.remove(first));
      followSubcommands();
    } else if (isEscaped(first) || isBackupLocation(word)) {
      path.add("create");
    } else {
      throw unknown(
          word,
          subcommands.keySet(),
          "To back up to a directory with this name, run `gamut backup create " + word + "`. ");
    }
  }

  /// A bare word must not be a verb, and must name an existing directory or mention backups.
  private static boolean isBackupLocation(String word) {
    if (!word.matches("[A-Za-z-]+")) {
      return true;
    }
    if (Files.isDirectory(Path.of(word))) {
      return !CommandSuggestions.isVerb(word, List.of());
    }
    return word.matches("(?i).*backup.*")
        && !CommandSuggestions.isVerb(word.split("-", 2)[0], List.of());
  }

  /// The subcommands of `restore` are hidden options to the parser.
  private void resolveRestore() {
    List<Integer> operands = operands(command);
    if (operands.isEmpty() || isEscaped(operands.getFirst())) {
      return;
    }
    String word = arguments.get(operands.getFirst());
    boolean selectsData = operands.size() > 1 || arguments.contains("--cluster");
    if (!word.matches("[A-Za-z]+") || (selectsData && Files.isDirectory(Path.of(word)))) {
      return;
    }
    String verb = CommandAliases.subcommand(name(), word);
    if (RESTORE_VERBS.contains(verb)) {
      arguments.set(operands.getFirst(), "--" + verb);
      // The tables are the values of that option, so no other option may separate them.
      for (int i = 1; i < operands.size(); i++) {
        arguments.add(operands.getFirst() + i, arguments.remove((int) operands.get(i)));
      }
    } else if (CommandSuggestions.isVerb(word, RESTORE_VERBS)
        || !(selectsData || isBackupLocation(word))) {
      throw unknown(word, RESTORE_VERBS, "If it is a directory, write ./" + word + ". ");
    }
  }

  /// A verb is a lock name only if what follows is evidently a program: it comes after `--`, is a
  /// path, or has arguments.
  private void resolveLock() {
    List<Integer> operands = operands(LocksCommand.ReleaseCommand.class);
    if (operands.isEmpty()
        || operands.size() > 2
        || hasOtherOptions(LocksCommand.ReleaseCommand.class)) {
      return;
    }
    int first = operands.getFirst();
    String word = arguments.get(first);
    String next = operands.size() == 2 ? arguments.get(operands.getLast()) : "";
    if (next.contains("/") || !CommandSuggestions.isVerb(word, LOCK_VERBS)) {
      return;
    }
    String toRun =
        Text.format("To run a program under the lock '%s', write -- before the program. ", word);
    List<String> verbs = name().equals("lock") ? LOCK_VERBS : List.of();
    if (!verbs.contains(word)) {
      throw unknown(word, verbs, toRun);
    }
    if (LockedProgram.exists(next)) {
      throw CommandException.usage(
          Text.format("`gamut lock %s %s` is ambiguous: %s is a program", word, next, next),
          toRun + "Otherwise, use `gamut locks " + word + "`.");
    }
    arguments.remove(first);
    path.set(0, "locks");
    if (word.equals("release")) {
      path.add(word);
    }
  }

  /// Removes a verb that only states what the command does anyway.
  private void removeVerb(int operandCount, String... verbs) {
    if (List.of(verbs).contains(nextWord()) && operands(command).size() == 1 + operandCount) {
      arguments.remove(skipCommonOptions());
    }
  }

  private CommandException unknown(String word, Collection<String> known, String remedy) {
    return CommandException.usage(
        CommandSuggestions.unknown(name(), word, known),
        remedy + "See `" + ("gamut " + name()).strip() + " --help`.");
  }

  private String name() {
    return String.join(" ", path);
  }

  /// Commands that do work of their own return an exit code, and are therefore callable.
  private boolean requiresSubcommand() {
    return !Callable.class.isAssignableFrom(command);
  }

  private boolean isEscaped(int index) {
    return arguments.subList(0, index).contains("--");
  }

  /// Returns the first argument after the common options, or an empty string.
  private String nextWord() {
    int index = skipCommonOptions();
    return index < arguments.size() ? arguments.get(index) : "";
  }

  private int skipCommonOptions() {
    int next = 0;
    while (next < arguments.size()) {
      String argument = arguments.get(next);
      if (WITH_VALUE.contains(argument)) {
        next += 2;
      } else if (FLAGS.contains(argument) || WITH_VALUE.contains(argument.split("=", 2)[0])) {
        next++;
      } else {
        break;
      }
    }
    return next;
  }

  /// Returns whether the arguments contain `--`, or an option that this command does not have.
  private boolean hasOtherOptions(Class<?> type) {
    Set<String> known = new CommandLine(type).getCommandSpec().optionsMap().keySet();
    return arguments.stream()
        .filter(argument -> argument.startsWith("-") && !FLAGS.contains(argument))
        .anyMatch(option -> known.stream().noneMatch(option::startsWith));
  }

  /// Returns the indexes of the arguments that are neither options of a command nor their values.
  private List<Integer> operands(Class<?> type) {
    Map<String, OptionSpec> options = new CommandLine(type).getCommandSpec().optionsMap();
    List<Integer> operands = new ArrayList<>();
    int valuesLeft = 0;
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      if (argument.startsWith("-") && !isEscaped(i)) {
        OptionSpec option = options.get(argument.split("=", 2)[0]);
        valuesLeft = option == null ? 0 : option.arity().max() - (argument.contains("=") ? 1 : 0);
      } else if (valuesLeft > 0) {
        valuesLeft--;
      } else {
        operands.add(i);
      }
    }
    return operands;
  }
}
