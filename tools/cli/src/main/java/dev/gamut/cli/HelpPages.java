package dev.gamut.cli;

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
  /// The commands in `gamut --help`, which must fit on a screen of 24 lines and 80 columns.
  private static final String OVERVIEW =
      """

        local                     Run a local cluster: up, down, start, stop, restart,
                                  kill, pause, resume, logs, cut, heal
        table, index              Manage tables and secondary indexes
        get, put, update, delete  Read and write items
        transaction, set          Write items atomically, and manage sets of strings
        scan, count, query, sql   Query by key range, by index or in SQL
        watch                     Stream a table's change feed
        import, export            Load and save files
        lock, elect, flag         Use locks, leader election and feature flags
        serve, node, failover     Run nodes, add and remove them, and move leaders
        status, hot, repair       Show health, hot spots and repair progress
        losses, conflicts         List and restore lost or overwritten writes
        backup, restore           Back up and restore tables or a cluster
        user, cert                Manage users and TLS certificates
        lab                       Test and measure: demo, test, simulate, check,
                                  bench, levels, latency, capacity and more
        completion, version       Print shell completion, or the version (--version)
      """;

  private HelpPages() {}

  static void install(CommandLine root) {
    addHelp(root);
    root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, _ -> OVERVIEW);
    root.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING);
    root.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_OPTION_LIST);
  }

  private static void addHelp(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    spec.addOption(
        OptionSpec.builder("-h", "--help").usageHelp(true).description("Show this help.").build());
    spec.usageMessage().abbreviateSynopsis(true).parameterListHeading("%n").optionListHeading("%n");
    command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_FOOTER, HelpPages::footer);
    command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_SYNOPSIS, HelpPages::synopsis);
    command.getSubcommands().values().forEach(HelpPages::addHelp);
  }

  /// Wraps prose, but not the indented examples: a wrapped example is two commands to a shell.
  private static String footer(Help help) {
    UsageMessageSpec usage = help.commandSpec().usageMessage();
    StringBuilder page = new StringBuilder();
    List<String> lines = new ArrayList<>(List.of(usage.footer()));
    List<String> renamed = CommandAliases.renamedOptions(help.commandSpec());
    if (!renamed.isEmpty()) {
      lines.add("Also accepted: " + String.join(", ", renamed) + ".");
    }
    for (String format : lines) {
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

  private static String synopsis(Help help) {
    CommandSpec spec = help.commandSpec();
    String synopsis = help.synopsis(help.synopsisHeadingLength());
    return spec.usageMessage().customSynopsis().length > 0
        ? synopsis
        : synopsis.replace(spec.qualifiedName(), CommandAliases.standardName(spec));
  }
}
