package dev.gamut.cli.data;

import dev.gamut.cli.CommandException;
import dev.gamut.model.Level;
import picocli.CommandLine.Option;

/// What a read is promised.
final class ReadCommandOptions {
  @Option(
      names = "--level",
      paramLabel = "LEVEL",
      description =
          "Consistency level: linearizable, atomic, regular, bounded=2s, causal, session or"
              + " eventual, optionally with a time limit and a fallback: 'linearizable<50ms |"
              + " eventual'. Default: the table's level, which is linearizable for consensus"
              + " tables and depends on the quorums for leaderless tables. Scans, counts, queries"
              + " and set listings of leaderless and multi-leader tables default to eventual, as"
              + " do asynchronous global index queries.")
  private String level = "table";

  Level level() {
    return parse(level);
  }

  static Level parse(String text) {
    try {
      return Level.parse(text);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(e.getMessage() + "", "");
    }
  }
}
