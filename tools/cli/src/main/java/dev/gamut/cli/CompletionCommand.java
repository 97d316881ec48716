package dev.gamut.cli;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Text;
import dev.gamut.iosystem.program.ExternalPrograms;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Parameters;

@Command(
    name = "completion",
    description = {
      "Generate shell completion for commands, options, tables and nodes.",
      "",
      "Add the line for your shell to ~/.bashrc or ~/.zshrc. In a source checkout, use the full"
          + " path of ./gamut. Completing table names requires curl."
    },
    footer = {
      "",
      "Examples:",
      "  source <(gamut completion bash)",
      "  source <(gamut completion zsh)  # after compinit",
      "  gamut completion bash > gamut.bash  # sourcing this file is faster",
      "",
      "Exit codes: 0 success; 2 unsupported shell."
    })
final class CompletionCommand implements Callable<Integer> {
  /// Shells that can be completed.
  enum Shell {
    bash,
    zsh
  }

  @Mixin private OutputOptions output = new OutputOptions();

  @Parameters(paramLabel = "bash|zsh", description = "The shell to generate the script for.")
  private Shell shell = Shell.bash;

  @Override
  public Integer call() {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    String script = CompletionScript.of(Main.commandLine(nowhere, nowhere));
    String whole =
        shell == Shell.zsh ? "autoload -U +X bashcompinit && bashcompinit\n" + script : script;
    output.say(whole.stripTrailing(), Map.of("script", whole));
    return ExitCode.DONE.code();
  }

  /// A shell function that completes commands, options and their values. Names of nodes and tables
  /// are looked up by the shell itself, because starting this program would take too long for a key
  /// press.
  static final class CompletionScript {
    /// In zsh this runs after `bashcompinit`.
    private static final String TEMPLATE =
        ExternalPrograms.resource(CompletionScript.class, "completion.sh");

    /// Subcommands that [CommandResolver] handles instead of the parser.
    private static final Map<String, List<String>> VERBS =
        Map.of(
            "lock", CommandResolver.LOCK_VERBS,
            "restore", CommandResolver.RESTORE_VERBS,
            "repair", List.of("status"));

    /// The parser's commands for those of [#VERBS] that have their own arguments.
    private static final String VERB_COMMANDS =
        """
              'lock list') name=locks ;;
              'lock release') name=locks/release ;;
              'repair status') name=repair/status ;;
        """;

    private final StringBuilder names = new StringBuilder(VERB_COMMANDS);
    private final StringBuilder commands = new StringBuilder();

    /// What completes the value of an option, by its name.
    private final Map<String, String> values = new TreeMap<>();

    private CompletionScript() {}

    static String of(CommandLine root) {
      CompletionScript script = new CompletionScript();
      script.add("", root);
      script.add("repair/status", requireNonNull(root.getSubcommands().get("repair")));
      Map<String, List<String>> byWords = new TreeMap<>();
      script.values.forEach(
          (option, words) -> byWords.computeIfAbsent(words, _ -> new ArrayList<>()).add(option));
      StringBuilder completed = new StringBuilder();
      byWords.forEach(
          (words, options) ->
              completed.append(
                  Text.format("    %s) words='%s' ;;%n", String.join("|", options), words)));
      String withValue =
          Text.format("          %s) skip=yes ;;%n", String.join("|", script.values.keySet()));
      return TEMPLATE
          .replace("@NAMES@\n", script.names)
          .replace("@SKIPPED@\n", withValue)
          .replace("@COMMANDS@\n", script.commands)
          .replace("@VALUES@\n", completed);
    }

    private void add(String path, CommandLine command) {
      CommandSpec spec = command.getCommandSpec();
      List<String> options = new ArrayList<>();
      for (OptionSpec option : spec.options()) {
        if (!option.hidden()) {
          options.add(option.longestName());
        }
        if (option.arity().max() > 0) {
          List.of(option.names()).forEach(name -> values.merge(name, words(option), this::either));
        }
      }
      List<String> first = new ArrayList<>(command.getSubcommands().keySet());
      first.removeIf(name -> path.isEmpty() && !Commands.isListed(name));
      first.addAll(VERBS.getOrDefault(path, List.of()));
      for (PositionalParamSpec parameter : spec.positionalParameters()) {
        if (parameter.index().min() == 0 && !VERBS.containsKey(path)) {
          first.add(words(parameter));
        }
      }
      commands.append(
          Text.format(
              "    '%s') first='%s' options='%s' ;;%n",
              path, String.join(" ", first).strip(), String.join(" ", options)));
      command
          .getSubcommands()
          .forEach(
              (name, below) -> {
                String longer = path.isEmpty() ? name : path + "/" + name;
                names.append(Text.format("      '%s %s') name=%s ;;%n", path, name, longer));
                add(longer, below);
              });
    }

    /// Options of the same name in several commands mostly mean the same.
    private String either(String one, String other) {
      return one.isEmpty() ? other : one;
    }

    /// `text|json` names the values themselves; for files the shell knows best.
    private static String words(ArgSpec argument) {
      String label = argument.paramLabel();
      return switch (label) {
        case "NODE" -> "nodes";
        case "SITE" -> "sites";
        case "TABLE" -> "tables";
        default -> label.contains("|") ? label.replace('|', ' ') : "";
      };
    }
  }
}
