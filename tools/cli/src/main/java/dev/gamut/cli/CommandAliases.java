package dev.gamut.cli;

import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;

/// The alternative spellings of commands and options. They are accepted on input, and appear in
/// neither the lists of a help page nor completion. A released spelling is never removed.
final class CommandAliases {
  /// The subcommand that an alias stands for.
  private static final Map<String, String> SUBCOMMANDS =
      Map.ofEntries(
          Map.entry("backup show", "list"),
          Map.entry("backup schedule create", "set"),
          Map.entry("backup schedule list", "show"),
          Map.entry("backup schedule remove", "drop"),
          Map.entry("cert show", "list"),
          Map.entry("flag alter", "set"),
          Map.entry("flag create", "set"),
          Map.entry("flag get", "show"),
          Map.entry("flag remove", "drop"),
          Map.entry("index show", "list"),
          Map.entry("node create", "add"),
          Map.entry("node drop", "remove"),
          Map.entry("restore show", "list"),
          Map.entry("set show", "list"),
          Map.entry("user delete", "drop"));

  /// The option that an alias stands for.
  private static final Map<String, String> OPTIONS =
      Map.ofEntries(
          Map.entry("backup cat --backup", "--backup-id"),
          Map.entry("backup check --backup", "--backup-id"),
          Map.entry("cert renew --authority", "--rotate-ca"),
          Map.entry("delete --expect", "--if-value"),
          Map.entry("put --bytes", "--text"),
          Map.entry("put --expect", "--if-value"),
          Map.entry("repair --status", "--quiet"),
          Map.entry("restore --backup", "--backup-id"),
          Map.entry("sql --backup", "--backup-location"),
          Map.entry("sql --id", "--backup-id"),
          Map.entry("table alter --back", "--revert"),
          Map.entry("update --expect", "--if-value"),
          Map.entry("user alter --backup", "--backup-role"),
          Map.entry("user create --backup", "--backup-role"),
          Map.entry("user grant --backup", "--backup-role"),
          Map.entry("user revoke --backup", "--backup-role"));

  /// Standard names that the parser cannot represent, because the verb could also be an operand.
  private static final Map<String, String> STANDARD_NAMES =
      Map.of("locks", "lock list", "locks release", "lock release", "repair", "repair status");

  private CommandAliases() {}

  /// Returns the subcommand that a word after `parent` stands for, or the word itself.
  static String subcommand(String parent, String word) {
    return SUBCOMMANDS.getOrDefault(parent + " " + word, word);
  }

  /// Returns an argument of a command, such as `--expect=1`, with the standard name of its option.
  static String option(String command, String argument) {
    String name = argument.split("=", 2)[0];
    String standard = name.startsWith("--") ? OPTIONS.get(command + " " + name) : null;
    return standard == null ? argument : standard + argument.substring(name.length());
  }

  /// Describes each alias of a command's options, as in `--expect for --if-value`.
  static List<String> renamedOptions(CommandSpec command) {
    String prefix = command.qualifiedName().replaceFirst("^\\S+ ", "") + " ";
    return OPTIONS.entrySet().stream()
        .filter(alias -> alias.getKey().startsWith(prefix + "--"))
        .map(alias -> alias.getKey().substring(prefix.length()) + " for " + alias.getValue())
        .sorted()
        .toList();
  }

  /// Returns the name under which a command is documented, such as `gamut local up`.
  static String standardName(CommandSpec command) {
    String[] words = command.qualifiedName().split(" ", 3);
    if (words.length == 1) {
      return words[0];
    }
    String path = command.qualifiedName().substring(words[0].length() + 1);
    String prefix = Commands.prefixOf(words[1]);
    return words[0]
        + (prefix.isEmpty() ? " " : " " + prefix + " ")
        + STANDARD_NAMES.getOrDefault(path, path);
  }
}
