package dev.gamut.cli;

import dev.gamut.base.NameSuggestions;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Recognizes words that were probably meant as subcommands, and suggests the right ones.
final class CommandSuggestions {
  /// Verbs with similar meanings. The first that a command has is suggested for the others.
  private static final List<List<String>> SYNONYMS =
      List.of(
          List.of("list", "ls"),
          List.of("show", "status", "list", "describe", "info", "inspect", "get"),
          List.of("create", "add", "set", "new", "take", "acquire"),
          List.of("drop", "remove", "delete", "prune", "release", "rm", "unlock"),
          List.of("alter", "set", "modify", "edit"),
          List.of("check", "verify", "validate"),
          List.of("abandon", "abort", "cancel"));

  /// Guesses whose counterpart is under another command, or is not a synonym in general.
  private static final Map<String, String> ELSEWHERE =
      Map.of(
          "backup status", "backup schedule show",
          "backup schedule off", "backup schedule drop",
          "backup schedule stop", "backup schedule drop",
          "backup schedule disable", "backup schedule drop",
          "backup restore", "restore",
          "backup key alter", "backup key rotate",
          "cert alter", "cert renew",
          "elect list", "lock list",
          "elect status", "lock list");

  private CommandSuggestions() {}

  /// Returns whether a word is a common verb, or one of `known` with at most a typing error.
  static boolean isVerb(String word, Collection<String> known) {
    String lower = word.toLowerCase(Locale.ROOT);
    return lower.matches("[a-z]+")
        && (SYNONYMS.stream().anyMatch(verbs -> verbs.contains(lower))
            || NameSuggestions.to(lower, known).isPresent());
  }

  /// Returns the error message for an unknown subcommand.
  ///
  /// @param parent the command that precedes the word, without `gamut`; empty at the top level
  /// @param known the subcommands of that command
  static String unknown(String parent, String word, Collection<String> known) {
    String lower = word.toLowerCase(Locale.ROOT);
    Optional<String> suggestion =
        Optional.ofNullable(ELSEWHERE.get(parent + " " + lower))
            .map(command -> "gamut " + command)
            .or(() -> parent.isEmpty() ? commandsWithVerb(lower) : synonym(lower, known))
            .or(() -> NameSuggestions.to(lower, known).map(name -> withPrefix(parent, name)));
    return "unknown command "
        + word
        + suggestion.map(each -> "; did you mean \"" + each + "\"?").orElse("");
  }

  private static String withPrefix(String parent, String name) {
    return parent.isEmpty() ? (Commands.prefixOf(name) + " " + name).strip() : name;
  }

  private static Optional<String> synonym(String word, Collection<String> known) {
    return SYNONYMS.stream()
        .filter(verbs -> verbs.contains(word))
        .flatMap(List::stream)
        .filter(known::contains)
        .findFirst();
  }

  private static Optional<String> commandsWithVerb(String verb) {
    return Commands.all().entrySet().stream()
        .filter(command -> Commands.isListed(command.getKey()))
        .filter(command -> Commands.subcommandsOf(command.getValue()).containsKey(verb))
        .map(command -> command.getKey() + " " + verb)
        .reduce((first, second) -> first + "\" or \"" + second);
  }
}
