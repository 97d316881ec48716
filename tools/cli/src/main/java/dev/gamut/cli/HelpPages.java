package dev.gamut.cli;

import dev.gamut.base.Text;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/// Lays out the pages of `--help`.
final class HelpPages {
  private static final int COMMAND_COLUMNS = 14;

  private HelpPages() {}

  static void install(CommandLine root) {
    addHelp(root);
    root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, HelpPages::groups);
  }

  private static void addHelp(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    spec.addOption(
        OptionSpec.builder("-h", "--help").usageHelp(true).description("Show this help.").build());
    spec.usageMessage().abbreviateSynopsis(true).parameterListHeading("%n").optionListHeading("%n");
    command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_FOOTER, HelpPages::footer);
    command.getSubcommands().values().forEach(HelpPages::addHelp);
  }

  /// Wraps prose, but not the indented examples: a wrapped example is two commands to a shell.
  private static String footer(Help help) {
    UsageMessageSpec usage = help.commandSpec().usageMessage();
    StringBuilder page = new StringBuilder();
    for (String format : usage.footer()) {
      String line = format.replace("%%", "%");
      if (line.startsWith("  ")) {
        page.append(line).append('\n');
      } else {
        Help.TextTable prose =
            Help.TextTable.forColumns(
                help.colorScheme(), new Column(usage.width(), 0, Column.Overflow.WRAP));
        prose.indentWrappedLines = 0;
        prose.addRowValues(line);
        page.append(prose);
      }
    }
    return page.toString();
  }

  private static String groups(Help help) {
    StringBuilder page = new StringBuilder();
    for (Commands.Group group : Commands.GROUPS) {
      page.append(Text.format("%n%s:%n", group.title()));
      List<String> prefixed = new ArrayList<>();
      for (String name : group.names()) {
        Help command = help.subcommands().get(name);
        if (command == null) {
          continue;
        }
        if (group.prefix().isEmpty() || group.prefix().equals(name)) {
          page.append(row(help, name, command.commandSpec().usageMessage().description()[0]));
        } else {
          prefixed.add(name);
        }
      }
      if (!prefixed.isEmpty()) {
        page.append(row(help, group.prefix() + " ...", String.join(", ", prefixed)));
      }
    }
    return page.toString();
  }

  private static Help.TextTable row(Help help, String name, String description) {
    int rest = help.commandSpec().usageMessage().width() - COMMAND_COLUMNS;
    Help.TextTable row =
        Help.TextTable.forColumns(
            help.colorScheme(),
            new Column(COMMAND_COLUMNS, 2, Column.Overflow.SPAN),
            new Column(rest, 2, Column.Overflow.WRAP));
    row.addRowValues(help.colorScheme().commandText(name), help.colorScheme().text(description));
    return row;
  }
}
