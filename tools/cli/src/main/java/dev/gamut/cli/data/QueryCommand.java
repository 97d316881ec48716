package dev.gamut.cli.data;

import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.ScanPages.MissingPartitions;
import dev.gamut.cli.data.ScanPages.PartialReads;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.model.Catalog;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexValues;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.wire.Selection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "query",
    description = {
      "Find documents by a secondary index.",
      "",
      "Prints the key and value of each document, in index order: false, true, numbers, strings."
          + " Each VALUE must equal the corresponding field of the index, and --from and --to set"
          + " a range on the next field. 42 and -0.5 are numbers, true and false are booleans,"
          + " and anything else is a string; write '\"42\"' for the string 42. Without a value or"
          + " range, the command lists all documents in a local index.",
      "",
      "A query on a local index reads every partition of the table, because each partition"
          + " indexes its own items. A query on a global index reads only the index partition"
          + " that contains the first VALUE. --explain shows the cost. Queries wait for an"
          + " index build, unless the index is synchronous."
    },
    footer = {
      "",
      "Examples:",
      "  gamut query cities by-country IS --limit 20",
      "  gamut query cities by-country --from IS --to IT",
      "  gamut query orders by-customer 17 --from 2026-12-01 --output json",
      "  gamut query orders by-customer 17 --descending --where '{\"status\":\"open\"}'",
      "  gamut query cities by-country IS --explain",
      "",
      "Exit codes: 0 success; 1 the table or index was not found; 2 the index does not support"
          + " this query; 4 timed out, or partitions were skipped."
    })
public final class QueryCommand extends DataCommand.OfTable {
  private static final int PAGE = 1000;

  @Parameters(index = "1", paramLabel = "INDEX", description = "The index name.")
  private String index = "";

  @Parameters(
      index = "2..*",
      arity = "0..*",
      paramLabel = "VALUE",
      description = "Values of the leading index fields, in order.")
  private List<String> values = new ArrayList<>();

  @Option(
      names = "--from",
      paramLabel = "VALUE",
      description = "Lower bound on the next field, inclusive.")
  private @Nullable String from;

  @Option(
      names = "--to",
      paramLabel = "VALUE",
      description = "Upper bound on the next field, exclusive.")
  private @Nullable String to;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of documents. Default: 100, or all with --count.")
  private @Nullable Long limit;

  @Option(
      names = "--resume",
      paramLabel = "TOKEN",
      description =
          "Continue an earlier query from the token that it printed, with the same range, order and"
              + " filter.")
  private @Nullable String resume;

  @Option(names = "--count", description = "Print only the number of documents.")
  private boolean count;

  @Mixin private SelectionOptions selected = new SelectionOptions();

  @Option(
      names = "--explain",
      description = "Show the work done by each partition instead of the documents.")
  private boolean explain;

  @Option(names = "--skip-missing", description = MissingPartitions.SKIP)
  private boolean skipMissing;

  @Mixin private ReadCommandOptions read = new ReadCommandOptions();

  @Override
  public ExitCode run(TcpClient client) throws InterruptedException {
    long left = limit != null ? limit : count ? Long.MAX_VALUE : 100;
    if (left < 1) {
      throw CommandException.usage(
          "--limit is " + limit, "It must be at least 1. The default is 100.");
    }
    IndexRange range = range();
    ReadTerms terms = new ReadTerms(read.level(), false, 0, connection.timeoutNanos());
    PartialReads reads = new PartialReads(client, tableName, terms, skipMissing);
    QueryCost cost = new QueryCost();
    Selection selection = count ? selected.selection().counting() : selected.selection();
    long found = 0;
    Bytes next = resume == null ? null : ScanCommand.token(resume);
    do {
      PageRequest first = PageRequest.first((int) Math.min(PAGE, left));
      PageRequest page = next == null ? first : first.after(next);
      Reply reply =
          reads.ask(
              page,
              (part, within) ->
                  SelectiveRead.of(new Call.Query(tableName, range, part, within), selection));
      if (!(reply instanceof Reply.Queried queried)) {
        throw Replies.unexpected(reply);
      }
      cost.add(queried.reads());
      cost.knownMillis = queried.knownMillis();
      if (!explain && !count) {
        queried.rows().forEach(row -> ScanPages.say(output, row));
      }
      found += queried.rows().size();
      left -= queried.rows().size();
      next = queried.resume();
    } while (next != null && left > 0);
    if (count && !explain) {
      output.say(Long.toString(found), JsonFields.of("table", tableName, "items", found));
    }
    if (explain) {
      Catalog catalog = client.catalog(connection.timeoutNanos());
      cost.isSynchronous = SynchronousIndex.tableOf(catalog, tableName, index) != null;
      output.say(
          cost.toText(tableName, index, next == null ? "" + found : "the first " + found),
          cost.toMap(found));
    } else if (next != null) {
      output.progress(
          output.isJson()
              ? Json.write(JsonFields.of("more", true, "resume", next.toHex()))
              : "(there may be more results: increase --limit, or use --resume "
                  + next.toHex()
                  + ")");
    } else if (found == 0 && !count && !output.isJson()) {
      output.progress(nothing());
    }
    return MissingPartitions.ended(reads.leftOut());
  }

  /// A number is easily meant to be text.
  private String nothing() {
    List<String> given = new ArrayList<>(values);
    given.add(from == null ? "" : from);
    given.add(to == null ? "" : to);
    for (String each : given) {
      if (!(IndexValues.parse(each) instanceof String)) {
        return Text.format(
            "(nothing found; to search for %s as a string, write '\"%s\"')", each, each);
      }
    }
    return "(nothing found)";
  }

  private IndexRange range() {
    try {
      return IndexRange.between(
          index,
          values.stream().map(IndexValues::parse).toList(),
          from == null ? null : IndexValues.parse(from),
          to == null ? null : IndexValues.parse(to));
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(e.getMessage() + "", "See `gamut query --help`.");
    }
  }

  /// What each partition did for all pages.
  private static final class QueryCost {
    private final Map<Long, Reply.PartitionRead> reads = new LinkedHashMap<>();

    /// Of a global index, up to when it knows all changes.
    private long knownMillis;

    private boolean isSynchronous;

    void add(List<Reply.PartitionRead> page) {
      for (Reply.PartitionRead read : page) {
        reads.merge(
            read.partition().value(),
            read,
            (a, b) ->
                new Reply.PartitionRead(
                    a.partition(),
                    b.address().isEmpty() ? a.address() : b.address(),
                    a.examined() + b.examined(),
                    a.matched() + b.matched(),
                    a.nanos() + b.nanos()));
      }
    }

    String toText(String tableName, String index, String found) {
      StringBuilder out = new StringBuilder();
      out.append(
          Text.format(
              "%s found by index '%s' of table '%s'; %s:",
              found,
              index,
              tableName,
              isSynchronous
                  ? "synchronous index, read from one partition"
                  : knownMillis == 0
                      ? "local index, stored with each partition"
                      : Text.format(
                          "global index, %s, up to date as of %.1f s ago",
                          reads.isEmpty()
                              ? "not built yet, so the table was scanned"
                              : "read from one partition",
                          Math.max(0, System.currentTimeMillis() - knownMillis) / 1e3)));
      for (Reply.PartitionRead read : reads.values()) {
        out.append(
            Text.format(
                "\n  %-5s at %-21s %,d read, %,d matched, %.1f ms",
                read.partition(),
                read.address(),
                read.examined(),
                read.matched(),
                read.nanos() / 1e6));
      }
      return out.toString();
    }

    Map<String, Object> toMap(long found) {
      List<Map<String, Object>> partitions = new ArrayList<>();
      for (Reply.PartitionRead read : reads.values()) {
        partitions.add(
            JsonFields.of(
                "partition", read.partition().value(),
                "address", read.address(),
                "read", read.examined(),
                "matched", read.matched(),
                "millis", read.nanos() / 1e6));
      }
      Map<String, Object> all = new LinkedHashMap<>();
      all.put("found", found);
      all.put("partitions", partitions);
      if (knownMillis > 0) {
        all.put("knownUntilMillis", knownMillis);
      }
      return all;
    }
  }
}
