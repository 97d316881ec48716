package dev.gamut.cli.data;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The arguments with which `gamut losses` and `gamut conflicts` select lost writes.
final class LedgerOptions {
  @Parameters(index = "0", paramLabel = "TABLE", description = "The table name.")
  String table = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "KEY",
      description = "Show only this item (see --sort). Default: all items.")
  @Nullable String key;

  @Option(names = "--sort", paramLabel = "KEY", description = "The sort key. Default: none.")
  @Nullable String sort;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of values to show, most recent first. Default: 100.")
  int limit = 100;

  void check() {
    if (limit < 1) {
      throw CommandException.usage(
          "--limit is " + limit, "It must be at least 1. The default is 100.");
    }
  }

  /// Interprets the operands `list TABLE` and `show TABLE` as `TABLE`, unless a table has the name
  /// of the verb.
  void removeVerb(TcpClient client, long timeoutNanos) throws InterruptedException {
    if (key != null
        && List.of("list", "show").contains(table)
        && client.catalog(timeoutNanos).table(table) == null) {
      table = key;
      key = null;
    }
  }

  /// @param of a partition key; null for all of the table
  @Nullable Key keyOf(@Nullable String of) {
    return of == null
        ? null
        : new Key(Bytes.utf8(of), sort == null ? Bytes.EMPTY : Bytes.utf8(sort));
  }

  /// What is said below a list of lost values: which may be missing in it.
  static final class LedgerNotes {
    private LedgerNotes() {}

    /// @param limit how many were asked for
    static void say(OutputOptions output, Reply.Conflicts told, int limit) {
      if (told.conflicts().size() == limit) {
        output.progress(
            Text.format("(showing the latest %,d; increase --limit to see any others)", limit));
      }
      for (Reply.Shortage shortage : told.shortages()) {
        output.progress(
            Text.format(
                "(%s ran out of space and dropped %,d older entries of a partition, up to %s;"
                    + " other replicas may still have them)",
                shortage.node(), shortage.dropped(), time(shortage.millis())));
      }
      for (Reply.Silence silence : told.silent()) {
        output.progress(
            Text.format(
                "(%s did not respond, so values may be missing: %s)",
                silence.node(), silence.trouble()));
      }
    }

    static String time(long millis) {
      return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
    }
  }

  /// Returns success only if no entry within the limit can be missing from a list.
  static ExitCode exitCode(Reply.Conflicts listed, int limit) {
    boolean lacksOldest = !listed.shortages().isEmpty() && listed.conflicts().size() < limit;
    return listed.silent().isEmpty() && !lacksOldest ? ExitCode.DONE : ExitCode.UNAVAILABLE;
  }
}
