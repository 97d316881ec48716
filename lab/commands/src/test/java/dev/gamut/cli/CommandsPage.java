package dev.gamut.cli;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Text;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Generates the pages in `docs/reference/cli` from the help texts of the commands.
final class CommandsPage {
  /// Explained once, at the top.
  private static final List<String> COMMON =
      List.of("--help", "--output", "--data", "--server", "--credentials", "--timeout");

  /// The file of each group in `gamut --help`, by the first command of the group.
  private static final Map<String, String> FILES =
      Map.of(
          "local", "local-cluster.md",
          "get", "data.md",
          "table", "tables.md",
          "status", "operations.md",
          "lock", "locks-and-flags.md",
          "lab", "testing.md",
          "levels", "benchmarking.md");

  private static final Pattern MARKUP = Pattern.compile("`[^`]*`|[<*\\[]");

  private final StringBuilder page = new StringBuilder();

  private CommandsPage() {}

  static List<CommandLine> commands() {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    List<CommandLine> commands = new ArrayList<>();
    collect(Main.commandLine(nowhere, nowhere), commands);
    return commands;
  }

  private static void collect(CommandLine command, List<CommandLine> found) {
    for (CommandLine below : command.getSubcommands().values()) {
      if (below.getCommandSpec().usageMessage().footer().length > 0) {
        found.add(below);
      }
      if (Commands.withPrefix(below.getCommandName()).isEmpty()) {
        collect(below, found);
      }
    }
  }

  /// Returns the text of each page by its file name.
  static Map<String, String> write() {
    List<CommandLine> commands = commands();
    CommandsPage index = new CommandsPage();
    index.introduction(commands);
    Map<String, String> pages = new TreeMap<>();
    for (Commands.Group group : Commands.GROUPS) {
      List<CommandLine> members =
          commands.stream()
              .filter(command -> group.names().contains(topLevelName(command)))
              .toList();
      String file = requireNonNull(FILES.get(group.names().getFirst()), group.title());
      index.contents(group.title(), file, members);
      pages.put(file, new CommandsPage().group(group, members));
    }
    pages.put("index.md", index.page.toString());
    return pages;
  }

  private static String topLevelName(CommandLine command) {
    return command.getCommandSpec().qualifiedName().split(" ", 3)[1];
  }

  private String group(Commands.Group group, List<CommandLine> commands) {
    page.append("# Commands: ").append(group.title()).append("\n\n");
    if (!group.prefix().isEmpty()) {
      page.append(Text.format("These are also subcommands of `gamut %s`.%n", group.prefix()));
    }
    page.append("See the [command-line reference](index.md) for common options and exit codes.\n");
    commands.forEach(this::section);
    return page.toString();
  }

  private void introduction(List<CommandLine> commands) {
    page.append(
        """
        # Command-line reference

        These pages describe every `gamut` command. They are generated from the text that
        `gamut help COMMAND` prints. In a source checkout, run `./gamut`.

        ## Common options

        Most commands accept these options, before or after the command name.

        | Option | Description |
        |---|---|
        """);
    CommandSpec get =
        commands.stream()
            .filter(command -> command.getCommandName().equals("get"))
            .findFirst()
            .orElseThrow()
            .getCommandSpec();
    COMMON.forEach(name -> option(get.findOption(name)));
    page.append(
        """

        ## Exit codes

        | Code | Meaning |
        |---|---|
        | 0 | The command succeeded. |
        | 1 | The request was rejected, the object was not found, or a check failed. |
        | 2 | The command line or the input is invalid. |
        | 3 | The outcome is unknown, a check was inconclusive, or the result was not printed. |
        | 4 | A node or resource is unavailable, or the result or output is incomplete. |

        ## Commands

        """);
  }

  private void contents(String title, String file, List<CommandLine> commands) {
    page.append(Text.format("- **[%s](%s):**", title, file));
    String separator = " ";
    for (CommandLine command : commands) {
      String name = command.getCommandSpec().qualifiedName();
      page.append(separator).append('[').append(name.substring("gamut ".length())).append("](");
      page.append(file).append('#').append(name.replace(' ', '-')).append(')');
      separator = ", ";
    }
    page.append('\n');
  }

  private void section(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    String name = spec.qualifiedName();
    page.append("\n## ").append(name).append("\n\n```text\n").append(name).append(synopsis(spec));
    page.append("\n```\n\n");
    for (String line : spec.usageMessage().description()) {
      page.append(text(line)).append('\n');
    }
    List<OptionSpec> own =
        spec.options().stream()
            .filter(option -> COMMON.stream().noneMatch(List.of(option.names())::contains))
            .filter(option -> !option.hidden())
            .toList();
    List<PositionalParamSpec> parameters =
        spec.positionalParameters().stream().filter(each -> !each.hidden()).toList();
    if (!own.isEmpty() || !parameters.isEmpty()) {
      page.append("\n| Argument | Description |\n|---|---|\n");
      parameters.forEach(each -> row(each.paramLabel(), each));
      own.forEach(this::option);
    }
    footer(spec);
  }

  private static String synopsis(CommandSpec spec) {
    StringBuilder synopsis = new StringBuilder(" [OPTIONS]");
    for (PositionalParamSpec each : spec.positionalParameters()) {
      String label = each.paramLabel() + (each.arity().max() > 1 ? "…" : "");
      synopsis.append(each.arity().min() == 0 ? " [" + label + "]" : " " + label);
    }
    return synopsis.toString();
  }

  private void option(OptionSpec option) {
    Set<String> names = new TreeSet<>(List.of(option.names()));
    String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
    row(String.join(", ", names) + value, option);
  }

  private void row(String name, ArgSpec argument) {
    page.append("| `").append(name.replace("|", "\\|")).append("` | ");
    page.append(text(description(argument)).replace("|", "\\|")).append(" |\n");
  }

  private static String description(ArgSpec argument) {
    String fallback = argument instanceof OptionSpec option ? option.fallbackValue() : "";
    List<String> candidates = new ArrayList<>();
    if (argument.completionCandidates() != null) {
      argument.completionCandidates().forEach(candidates::add);
    }
    return String.join(" ", argument.description())
        .replace("${DEFAULT-VALUE}", String.valueOf(argument.defaultValue()))
        .replace("${FALLBACK-VALUE}", fallback)
        .replace("${COMPLETION-CANDIDATES}", String.join(", ", candidates));
  }

  /// Examples as code, and exit codes where the command has its own.
  private void footer(CommandSpec spec) {
    boolean code = false;
    for (String line : spec.usageMessage().footer()) {
      boolean example = line.startsWith("  ");
      if (example != code) {
        page.append(example ? "\n```sh\n" : "```\n\n");
        code = example;
      }
      if (example) {
        page.append(line.substring(2)).append('\n');
      } else if (!line.startsWith("Example")) {
        page.append(text(line)).append(line.isEmpty() ? "" : "\n");
      }
    }
    page.append(code ? "```\n" : "");
  }

  /// Converts a help text, which is a format string, to Markdown. Code spans are left unchanged.
  private static String text(String line) {
    return MARKUP
        .matcher(line.replace("%%", "%"))
        .replaceAll(
            found ->
                Matcher.quoteReplacement(
                    switch (found.group()) {
                      case "<" -> "&lt;";
                      case "*", "[" -> "\\" + found.group();
                      default -> found.group();
                    }));
  }
}
