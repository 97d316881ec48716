package dev.gamut.cli.data;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.Terminal;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.range.RangeDelete;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/// The options and execution of `gamut delete --range`.
final class RangeDeleteOptions {
  /// The number of pages between progress messages that are not written to a terminal.
  private static final int PAGES_PER_LINE = 20;

  private static final List<String> FOR_RANGES =
      List.of(
          "--all",
          "--prefix",
          "--from",
          "--to",
          "--key",
          "--sort-from",
          "--sort-to",
          "--where",
          "--resume");
  private static final List<String> FOR_ITEMS =
      List.of(
          "--sort",
          "--if-absent",
          "--if-present",
          "--if-version",
          "--if-value",
          "--if-fields",
          "--context",
          "--fenced-by",
          "--returning",
          "--receipt");

  @Option(
      names = "--range",
      description = "Delete the items that --prefix, --from and --to, --key or --all specify.")
  private boolean isRange;

  @Option(names = "--all", description = "With --range: cover the whole table.")
  private boolean isAll;

  @Mixin private KeyRangeOptions keys = new KeyRangeOptions();

  @Option(names = "--where", paramLabel = "JSON", description = SelectionOptions.WHERE)
  private @Nullable String where;

  @Option(
      names = "--resume",
      paramLabel = "TOKEN",
      description = "Continue a failed delete of the same range from the token that it printed.")
  private @Nullable String resume;

  /// Rejects a command line that mixes the arguments for one item and for a range.
  void check(ParseResult given, boolean hasKey) {
    if (isRange == hasKey) {
      throw CommandException.usage(
          hasKey ? "KEY cannot be combined with --range" : "KEY is missing",
          "Specify a KEY to delete one item, or --range to delete several.");
    }
    for (String option : isRange ? FOR_ITEMS : FOR_RANGES) {
      if (given.hasMatchedOption(option)) {
        throw CommandException.usage(
            option + (isRange ? " cannot be combined with --range" : " requires --range"),
            "`gamut delete --help` shows examples.");
      }
    }
  }

  ExitCode delete(TcpClient client, String table, WriteTerms terms, OutputOptions output)
      throws InterruptedException {
    RangeDelete delete =
        new RangeDelete(
            table, range(), SelectionOptions.where(where).filter(), RangeDelete.PAGE_COUNT);
    long deleted = 0;
    long pages = 0;
    String token = resume;
    try {
      do {
        RangeDelete.Progress page = delete.page(client::submit, token, terms).get();
        deleted += page.deleted();
        token = page.token();
        Reply error = page.error();
        if (error != null) {
          CommandException cause = Replies.unexpected(error);
          throw deleted == 0 && !page.isUncertain() ? cause : incomplete(cause, deleted, token);
        }
        if (token != null
            && (Terminal.Stream.ERROR.isTerminal() || ++pages % PAGES_PER_LINE == 0)) {
          output.progressInPlace(Text.format("%,d items deleted so far", deleted));
        }
      } while (token != null);
    } catch (ExecutionException e) {
      throw new IllegalStateException("the range delete failed", e);
    } finally {
      output.endProgress();
    }
    output.sayDone(
        deleted + (deleted == 1 ? " item" : " items") + " deleted",
        JsonFields.of("outcome", "applied", "deleted", deleted));
    return ExitCode.DONE;
  }

  private ScanRange range() {
    ScanRange range = keys.range();
    if (isAll != RangeDelete.isWholeTable(range)) {
      throw CommandException.usage(
          isAll ? "--all cannot be combined with a key range" : "the range is the whole table",
          "Specify either a key range, or --all for the whole table.");
    }
    if (keys.hasEmptyStart()) {
      throw CommandException.usage(
          "--from or --sort-from is empty", "Specify a key, or omit the option.");
    }
    return range;
  }

  private static CommandException incomplete(
      CommandException cause, long deleted, @Nullable String token) {
    return CommandException.unknown(
        Text.format("stopped after deleting at least %d items: %s", deleted, cause.text()),
        "To continue, run the command again with --resume " + token);
  }
}
