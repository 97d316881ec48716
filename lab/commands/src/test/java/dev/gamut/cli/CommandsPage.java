package dev.gamut.cli;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Text;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Generates the pages in `docs/reference/cli` from the help texts of the commands.
final class CommandsPage {
  /// The options of `gamut get` that the index explains for all commands.
  private static final List<String> COMMON =
      List.of(
          "--help",
          "--output",
          "--data",
          "--server",
          "--credentials",
          "--timeout",
          "--site",
          "--priority");

  /// The file of each group, by the first command of the group.
  private static final Map<String, String> FILES =
      Map.of(
          "local", "local-cluster.md",
          "get", "data.md",
          "table", "tables.md",
          "status", "operations.md",
          "lock", "locks-and-flags.md",
          "lab", "lab.md");

  /// The page under `docs` that explains a command and its subcommands.
  private static final Map<String, String> GUIDES =
      Map.ofEntries(
          Map.entry("get", "how-to/develop/read-write"),
          Map.entry("put", "how-to/develop/read-write"),
          Map.entry("update", "how-to/develop/read-write"),
          Map.entry("scan", "how-to/develop/scan"),
          Map.entry("transaction", "how-to/develop/transactions"),
          Map.entry("query", "how-to/develop/secondary-indexes"),
          Map.entry("index", "how-to/develop/secondary-indexes"),
          Map.entry("sql", "how-to/develop/sql"),
          Map.entry("watch", "how-to/develop/change-feeds"),
          Map.entry("import", "how-to/develop/import-export"),
          Map.entry("export", "how-to/develop/import-export"),
          Map.entry("lock", "how-to/develop/locks"),
          Map.entry("elect", "how-to/develop/locks"),
          Map.entry("flag", "how-to/develop/feature-flags"),
          Map.entry("table create", "concepts/table-design"),
          Map.entry("table alter", "how-to/operate/migrate-tables"),
          Map.entry("status", "how-to/operate/monitor"),
          Map.entry("serve", "how-to/operate/deploy"),
          Map.entry("node", "how-to/operate/scale"),
          Map.entry("backup", "how-to/operate/backup"),
          Map.entry("restore", "how-to/operate/restore"),
          Map.entry("conflicts", "concepts/conflict-resolution"),
          Map.entry("cert", "how-to/operate/security"),
          Map.entry("user", "how-to/operate/security"));

  /// A longer description is reduced to its first line and a pointer to the help.
  private static final int PROSE_WORDS_MAX = 50;

  private static final int EXAMPLES_MAX = 3;

  private static final Pattern MARKUP = Pattern.compile("`[^`]*`|[<*\\[]");

  private final StringBuilder page = new StringBuilder();

  /// The command whose section explains an option, by the option's row.
  private final Map<String, String> explainedAt = new HashMap<>();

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
    index.introduction(common(commands));
    Map<String, String> pages = new TreeMap<>();
    for (Commands.Group group : Commands.GROUPS) {
      List<CommandLine> members =
          commands.stream()
              .filter(command -> group.names().contains(topLevelName(command)))
              .toList();
      String file = requireNonNull(FILES.get(group.names().getFirst()), group.title());
      index.contents(group, file, members);
      pages.put(file, new CommandsPage().group(group, members, common(commands)));
    }
    pages.put("index.md", index.page.toString());
    return pages;
  }

  private static String topLevelName(CommandLine command) {
    return command.getCommandSpec().qualifiedName().split(" ", 3)[1];
  }

  private static List<String> common(List<CommandLine> commands) {
    CommandSpec get =
        commands.stream()
            .filter(command -> command.getCommandName().equals("get"))
            .findFirst()
            .orElseThrow()
            .getCommandSpec();
    return COMMON.stream().map(name -> row(get.findOption(name))).toList();
  }

  private String group(Commands.Group group, List<CommandLine> commands, List<String> common) {
    page.append("# Commands: ").append(group.title()).append("\n\n");
    page.append("See the [command-line reference](index.md) for common options and exit codes.\n");
    if (group.prefix().equals("lab")) {
      summaries(commands);
    } else {
      commands.forEach(command -> section(command.getCommandSpec(), common));
    }
    return page.toString();
  }

  private void summaries(List<CommandLine> commands) {
    page.append("For a command's options and examples, run it with `--help`.\n");
    page.append("\n| Command | Description |\n|---|---|\n");
    for (CommandLine command : commands) {
      CommandSpec spec = command.getCommandSpec();
      page.append(row(CommandAliases.standardName(spec), spec.usageMessage().description()[0]));
    }
  }

  private void introduction(List<String> common) {
    page.append(
        """
        # Command-line reference

        These pages list the `gamut` commands and their arguments. They are generated from
        `gamut help COMMAND`, which has more explanations and examples. In a source checkout, run
        `./gamut`. The words `local` and `lab` can be omitted before a subcommand.

        ## Common options

        Most commands accept these options, before or after the command name.

        | Option | Description |
        |---|---|
        """);
    common.forEach(page::append);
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

  private void contents(Commands.Group group, String file, List<CommandLine> commands) {
    List<String> names =
        commands.stream()
            .map(command -> path(command.getCommandSpec()).split(" ", 2)[0])
            .distinct()
            .map(name -> "`" + name + "`")
            .toList();
    page.append(Text.format("- [%s](%s): %s%n", group.title(), file, String.join(", ", names)));
  }

  /// Returns the standard name of a command, without `gamut`.
  private static String path(CommandSpec command) {
    return CommandAliases.standardName(command).substring("gamut ".length());
  }

  private void section(CommandSpec command, List<String> common) {
    page.append(
        Text.format("%n## gamut %s%n%n```text%n%s%n```%n%n", path(command), synopsis(command)));
    String[] description = command.usageMessage().description();
    page.append(text(isShort(description) ? String.join("\n", description) : description[0]));
    List<String> notes = List.of(command.usageMessage().footer());
    boolean isComplete =
        isShort(description) && notes.stream().allMatch(CommandsPage::isStandardNote);
    page.append(isComplete ? "" : pointer(path(command))).append('\n');
    arguments(command, common);
    footer(notes);
  }

  private static boolean isShort(String[] prose) {
    return String.join(" ", prose).split(" +").length <= PROSE_WORDS_MAX;
  }

  private static boolean isStandardNote(String line) {
    return line.matches("|Examples?:|Exit codes.*|  .*");
  }

  private static String pointer(String path) {
    String guide = GUIDES.getOrDefault(path, GUIDES.get(path.split(" ", 2)[0]));
    return Text.format(
        " See %s`gamut help %s`.",
        guide == null ? "" : "the [guide](../../" + guide + ".md) and ", path);
  }

  private static String synopsis(CommandSpec command) {
    String[] custom = command.usageMessage().customSynopsis();
    if (custom.length > 0) {
      return String.join("\n", Stream.of(custom).map(String::strip).toList());
    }
    StringBuilder synopsis = new StringBuilder("gamut " + path(command));
    synopsis.append(command.subcommands().isEmpty() ? " [OPTIONS]" : " COMMAND");
    for (PositionalParamSpec each : command.positionalParameters()) {
      String label = each.paramLabel() + (each.arity().max() > 1 ? "…" : "");
      synopsis.append(each.arity().min() == 0 ? " [" + label + "]" : " " + label);
    }
    return synopsis.toString();
  }

  /// Lists the arguments. An option that the page has already explained gets a link instead.
  private void arguments(CommandSpec command, List<String> common) {
    StringBuilder rows = new StringBuilder();
    command.positionalParameters().stream()
        .filter(each -> !each.hidden() && !description(each).matches("The \\w+ name\\."))
        .forEach(each -> rows.append(row(each.paramLabel(), description(each))));
    Map<String, List<String>> shared = new LinkedHashMap<>();
    for (OptionSpec option : command.options()) {
      String row = row(option);
      if (option.hidden() || common.contains(row)) {
        continue;
      }
      String first = explainedAt.putIfAbsent(row, path(command));
      if (first == null) {
        rows.append(row);
        // `table alter` has the options of `table create`, without their defaults.
        explainedAt.putIfAbsent(row.replaceFirst(" Default: .*", " |"), path(command));
      } else {
        shared.computeIfAbsent(first, _ -> new ArrayList<>()).add(option.longestName());
      }
    }
    shared.forEach(
        (first, names) ->
            rows.append(
                Text.format(
                    "| `%s` | See [%s](#gamut-%s). |%n",
                    String.join("`, `", names), first, first.replace(' ', '-'))));
    page.append(rows.isEmpty() ? "" : "\n| Argument | Description |\n|---|---|\n" + rows);
  }

  private static String row(OptionSpec option) {
    String names = String.join(", ", Stream.of(option.names()).sorted().toList());
    return row(
        names + (option.arity().max() == 0 ? "" : " " + option.paramLabel()), description(option));
  }

  private static String row(String name, String description) {
    return Text.format(
        "| `%s` | %s |%n", name.replace("|", "\\|"), text(description).replace("|", "\\|"));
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

  /// Appends the first examples and the exit codes.
  private void footer(List<String> lines) {
    page.append("\n```sh\n");
    lines.stream()
        .dropWhile(line -> !line.startsWith("Example"))
        .skip(1)
        .takeWhile(line -> line.startsWith("  "))
        .limit(EXAMPLES_MAX)
        .forEach(line -> page.append(line.substring(2)).append('\n'));
    page.append("```\n");
    lines.stream()
        .filter(line -> line.startsWith("Exit codes"))
        .forEach(line -> page.append('\n').append(text(line)).append('\n'));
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
