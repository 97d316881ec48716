package dev.gamut.cli.data;

import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.Terminal;
import dev.gamut.cli.data.ScanPages.MissingPartitions;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.wire.Selection;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "scan",
    description = {
      "Read the items of a table or of a key range.",
      "",
      "Prints the key and value of each item: in key order for a range-partitioned table,"
          + " otherwise in hash order. If there may be more items, a resume token is printed to"
          + " standard error. Control characters are escaped. With --output json, each line is a"
          + " JSON object with key, sort, version, and one of document, text, base64 or siblings."
          + " `gamut import` reads this format, and `gamut export` writes it for a whole table."
    },
    footer = {
      "",
      "Examples:",
      "  gamut scan cities --limit 10",
      "  gamut scan cities --prefix IS- --limit 5",
      "  gamut scan cities --from CH-00100 --to CH-00200 --output json",
      "  gamut scan cities --prefix CH- --explain",
      "  gamut scan orders --key ann --sort-from 2027 --descending --limit 20",
      "  gamut scan orders --where '{\"status\":\"open\"}' --select total",
      "",
      "Exit codes: 0 success; 1 table not found; 2 unsupported range or order; 4 timed"
          + " out, or partitions were skipped."
    })
public final class ScanCommand extends DataCommand.OfTable {
  @Mixin private ReadCommandOptions read = new ReadCommandOptions();

  /// Programs written for earlier releases may say it.
  @SuppressWarnings("UnusedVariable")
  @Option(names = "--receipt", description = "Has no effect: `gamut get` shows receipts.")
  private boolean receipt;

  @Mixin private KeyRangeOptions keys = new KeyRangeOptions();

  @Mixin private SelectionOptions selected = new SelectionOptions();

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of items. Default: 100.")
  private long limit = 100;

  @Option(
      names = "--resume",
      paramLabel = "TOKEN",
      description =
          "Continue an earlier scan from the token that it printed, with the same range, order"
              + " and filter.")
  private @Nullable String resume;

  @Option(names = "--skip-missing", description = MissingPartitions.SKIP)
  private boolean skipMissing;

  @Option(names = "--explain", description = "Show the scan plan without reading any items.")
  private boolean explain;

  @Override
  public ExitCode run(TcpClient client) throws InterruptedException {
    if (explain) {
      return explain(client);
    }
    if (limit < 1) {
      throw CommandException.usage(
          "--limit is " + limit, "It must be at least 1. The default is 100.");
    }
    Bytes first = resume == null ? null : token(resume);
    ReadTerms terms = new ReadTerms(read.level(), false, 0, connection.timeoutNanos());
    ScanPages scan = new ScanPages(client, tableName, keys.range(), terms, skipMissing);
    Bytes next = scan.read(selected.selection(), first, limit, row -> ScanPages.say(output, row));
    if (next != null) {
      sayMore(next);
    }
    return MissingPartitions.ended(scan.leftOut());
  }

  /// Not a line of the answer: whoever counts lines counts items.
  private void sayMore(Bytes next) {
    output.progress(
        output.isJson()
            ? Json.write(Map.of("resume", next.toHex()))
            : "(there may be more items: increase --limit, or use --resume " + next.toHex() + ")");
  }

  static Bytes token(String text) {
    try {
      return Bytes.wrap(HexFormat.of().parseHex(text));
    } catch (IllegalArgumentException _) {
      throw CommandException.usage(
          "--resume is not a valid token: " + text,
          "Use the token printed at the end of the previous scan or query.");
    }
  }

  private ExitCode explain(TcpClient client) throws InterruptedException {
    String text =
        client
            .ask(
                new Call.Explain(tableName, keys.range(), connection.timeoutNanos()),
                Reply.Explained.class)
            .text();
    output.say(text, Map.of("explanation", text));
    return ExitCode.DONE;
  }

  @Command(
      name = "count",
      description = {
        "Count the items of a table or of a key range.",
        "",
        "Without --where, the nodes scan up to eight partitions in parallel and return no values."
            + " The time grows with the size of the range. Concurrent writes may or may not be"
            + " counted."
      },
      footer = {
        "",
        "Examples:",
        "  gamut count cities",
        "  gamut count cities --prefix IS-",
        "  gamut count orders --key ann --where '{\"status\":\"open\"}'",
        "",
        "Exit codes: 0 success; 1 the table was not found; 4 timed out, or partitions were"
            + " skipped."
      })
  public static final class CountCommand extends DataCommand.OfTable {
    private static final int SHOWN_EVERY = 100_000;

    private long count;

    @Mixin private KeyRangeOptions keys = new KeyRangeOptions();

    @Option(names = "--where", paramLabel = "JSON", description = SelectionOptions.WHERE)
    private @Nullable String where;

    @Mixin private ReadCommandOptions read = new ReadCommandOptions();

    @Option(names = "--skip-missing", description = MissingPartitions.SKIP)
    private boolean skipMissing;

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      ScanRange range = keys.range();
      Selection selection = SelectionOptions.where(where).counting();
      ReadTerms terms = new ReadTerms(read.level(), false, connection.timeoutNanos());
      ScanPages scan = new ScanPages(client, tableName, range, terms, skipMissing);
      try {
        if (where == null) {
          scan.readKeys(Tables.find(client, tableName, connection.timeoutNanos()), _ -> add());
        } else {
          var _ = scan.read(selection, null, Long.MAX_VALUE, _ -> add());
        }
      } finally {
        output.endProgress();
      }
      output.say(Long.toString(count), JsonFields.of("table", tableName, "items", count));
      return MissingPartitions.ended(scan.leftOut());
    }

    private void add() {
      if (++count % SHOWN_EVERY == 0 && Terminal.Stream.ERROR.isTerminal()) {
        output.progressInPlace(Text.format("%,d items so far", count));
      }
    }
  }
}
