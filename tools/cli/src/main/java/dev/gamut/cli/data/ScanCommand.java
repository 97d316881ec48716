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
import dev.gamut.model.Limits;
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
      "",
      "Exit codes: 0 success; 1 the table was not found or does not support this scan; 4 timed"
          + " out, or partitions were skipped."
    })
public final class ScanCommand extends DataCommand.OfTable {
  @Mixin private ReadCommandOptions read = new ReadCommandOptions();

  /// Programs written for earlier releases may say it.
  @SuppressWarnings("UnusedVariable")
  @Option(names = "--receipt", description = "Has no effect: `gamut get` shows receipts.")
  private boolean receipt;

  @Option(names = "--prefix", paramLabel = "TEXT", description = "Read only keys with this prefix.")
  private @Nullable String prefix;

  @Option(names = "--from", paramLabel = "KEY", description = "Start at this key, inclusive.")
  private @Nullable String from;

  @Option(names = "--to", paramLabel = "KEY", description = "Stop before this key.")
  private @Nullable String to;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = "Read all items with this partition key.")
  private @Nullable String key;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of items. Default: 100.")
  private long limit = 100;

  @Option(
      names = "--resume",
      paramLabel = "TOKEN",
      description = "Continue an earlier scan of the same range from the token that it printed.")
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
    ScanPages scan = new ScanPages(client, tableName, range(), terms, skipMissing);
    Bytes next = scan.read(first, limit, row -> ScanPages.say(output, row));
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

  private static Bytes token(String text) {
    try {
      return Bytes.wrap(HexFormat.of().parseHex(text));
    } catch (IllegalArgumentException _) {
      throw CommandException.usage(
          "--resume is not a valid token: " + text,
          "Use the token printed at the end of the previous scan.");
    }
  }

  private ExitCode explain(TcpClient client) throws InterruptedException {
    String text =
        client
            .ask(
                new Call.Explain(tableName, range(), connection.timeoutNanos()),
                Reply.Explained.class)
            .text();
    output.say(text, Map.of("explanation", text));
    return ExitCode.DONE;
  }

  private ScanRange range() {
    boolean between = from != null || to != null;
    int asked = (prefix == null ? 0 : 1) + (between ? 1 : 0) + (key == null ? 0 : 1);
    if (asked > 1) {
      throw CommandException.usage(
          "more than one range was specified",
          "Use only one of --prefix, --from with --to, or --key.");
    }
    requireKey("--prefix", prefix);
    requireKey("--from", from);
    requireKey("--to", to);
    requireKey("--key", key);
    if (from != null && to != null && Bytes.utf8(from).compareTo(Bytes.utf8(to)) >= 0) {
      throw CommandException.usage(
          "--from " + from + " is not before --to " + to, "--from must sort before --to.");
    }
    if (prefix != null) {
      return new ScanRange.Prefix(Bytes.utf8(prefix));
    }
    if (key != null) {
      return new ScanRange.Within(Bytes.utf8(key), Bytes.EMPTY);
    }
    if (between) {
      return new ScanRange.Between(
          from == null ? Bytes.EMPTY : Bytes.utf8(from), to == null ? null : Bytes.utf8(to));
    }
    return new ScanRange.All();
  }

  private static void requireKey(String option, @Nullable String text) {
    int size = text == null ? 0 : Bytes.utf8(text).length();
    if (size > Limits.KEY_SIZE_MAX) {
      throw CommandException.usage(
          Text.format(
              "%s has %d bytes, but a key can have at most %d", option, size, Limits.KEY_SIZE_MAX),
          "Specify a shorter key.");
    }
  }

  @Command(
      name = "count",
      description = {
        "Count the items of a table.",
        "",
        "The nodes scan up to eight partitions in parallel and return no values. The time grows"
            + " with the size of the table. Concurrent writes may or may not be counted."
      },
      footer = {
        "",
        "Examples:",
        "  gamut count cities",
        "  gamut count cities --prefix IS-",
        "",
        "Exit codes: 0 success; 1 the table was not found; 4 timed out, or partitions were"
            + " skipped."
      })
  public static final class CountCommand extends DataCommand.OfTable {
    private static final int SHOWN_EVERY = 100_000;

    private long count;

    @Option(
        names = "--prefix",
        paramLabel = "KEY",
        description = "Count only keys with this prefix.")
    private @Nullable String prefix;

    @Mixin private ReadCommandOptions read = new ReadCommandOptions();

    @Option(names = "--skip-missing", description = MissingPartitions.SKIP)
    private boolean skipMissing;

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      ScanRange range =
          prefix == null ? new ScanRange.All() : new ScanRange.Prefix(Bytes.utf8(prefix));
      ReadTerms terms = new ReadTerms(read.level(), false, connection.timeoutNanos());
      ScanPages scan = new ScanPages(client, tableName, range, terms, skipMissing);
      try {
        scan.readKeys(Tables.find(client, tableName, connection.timeoutNanos()), _ -> add());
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
