package dev.gamut.cli.sql;

import dev.gamut.backup.BackupException;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.Terminal;
import dev.gamut.cli.backup.KeyOptions;
import dev.gamut.cli.backup.SourceOption;
import dev.gamut.cli.backup.TimeOption;
import dev.gamut.sql.QueryException;
import dev.gamut.sql.ResultFile;
import dev.gamut.sql.SqlQueryResult;
import dev.gamut.sql.SqlQueryRunner;
import dev.gamut.sql.SqlScript;
import dev.gamut.sql.SqlTableSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "sql",
    description = {
      "Run read-only SQL queries, including joins, aggregates and window functions.",
      "",
      "A query reads its tables from one snapshot of the cluster, or from a backup, and DuckDB runs"
          + " it on this machine. The fields of documents are columns, including nested ones:"
          + " customer.city. The keys are in _key and _sort, and a value that is not a JSON object"
          + " is in value. Stored values are returned unchanged, and decimal arithmetic is exact.",
      "",
      "Without a query, the command reads queries until Ctrl-D; Tab completes names. DuckDB is"
          + " downloaded on first use."
    },
    footer = {
      "",
      "Examples:",
      "  gamut sql \"select country, count(*) from cities group by all order by 2 desc limit 10\"",
      "  gamut sql \"select name, sum(total) from orders join customers using (customer) group by"
          + " 1\"",
      "  gamut sql \"describe orders\"  # the columns and their types",
      "  gamut sql --backup-location /backups/gamut \"from stock where count = 0\"",
      "  gamut sql --backup-location s3://bucket/gamut --at '10 minutes ago' \"from orders\"",
      "  gamut sql \"from orders\" --to orders.parquet  # or .csv, .json",
      "  gamut sql \"from orders\" --to orders.csv --spreadsheet",
      "  gamut sql \"from orders join 'prices.csv' using (sku)\"  # files are tables, too",
      "",
      "Exit codes: 0 success; 1 table not found or not readable by this user; 2 invalid query; 4"
          + " the result is incomplete because some data could not be read, or rounded because a"
          + " sum or product needs more than 38 digits."
    })
public final class SqlCommand implements Callable<Integer> {
  /// More is read only if it is asked for.
  private static final long BYTES_MAX = 1_000_000_000;

  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "QUERY",
      description = "A query in DuckDB's SQL dialect. Default: read queries from standard input.")
  private @Nullable String query;

  @Option(
      names = "--backup-location",
      paramLabel = "LOCATION",
      description =
          "Query the latest backup or restore point in this location instead of the cluster.")
  private @Nullable String backup;

  @Option(
      names = "--backup-id",
      paramLabel = "ID",
      description = "With --backup-location: the backup's ID, or a prefix of it.")
  private @Nullable String id;

  @Mixin private TimeOption at = new TimeOption();
  @Mixin private SourceOption cluster = new SourceOption();
  @Mixin private KeyOptions key = new KeyOptions();

  @Option(
      names = "--to",
      paramLabel = "FILE",
      description = "Write the result to a file: .csv, .json or .parquet.")
  private @Nullable Path to;

  @Option(
      names = "--spreadsheet",
      description =
          "With --to FILE.csv: put an apostrophe before cells that a spreadsheet would evaluate or"
              + " convert, such as =1+1, 007 and 10-11-12, so that they remain text.")
  private boolean isForSpreadsheet;

  @Option(names = "--large", description = "Allow queries whose tables exceed 1 GB in total.")
  private boolean isLarge;

  private boolean isFileWritten;

  @Override
  public Integer call() throws IOException, InterruptedException {
    ResultFile file = to == null ? null : ResultFile.of(to, isForSpreadsheet);
    if (isForSpreadsheet && (file == null || file.encoding() != SqlQueryResult.Encoding.TEXT)) {
      throw CommandException.usage("--spreadsheet applies only to CSV files", "Add --to FILE.csv.");
    }
    if ((id != null || at.isGiven() || key.isGiven() || cluster.isGiven()) && backup == null) {
      String option =
          id != null
              ? "--backup-id"
              : at.isGiven() ? "--at" : key.isGiven() ? "--key-file" : "--source";
      throw CommandException.usage(
          option + " selects a backup, but --backup-location is missing",
          "Add --backup-location with the location of the backups, or remove "
              + option
              + " to query the cluster.");
    }
    try (SqlTableSource source =
            backup == null
                ? Sources.ofCluster(connection)
                : Sources.ofBackup(backup, key, id, at, cluster.cluster(), output::progress);
        SqlQueryRunner queries =
            new SqlQueryRunner(source, output::progress, isLarge ? Long.MAX_VALUE : BYTES_MAX)) {
      if (query != null) {
        run(queries, query, file);
      } else if (Terminal.Stream.INPUT.isTerminal()) {
        Prompt.run(source.tables(), sql -> runOrExplain(queries, sql, file), output);
      } else {
        // A script stops at its first error.
        SqlScript.run(System.in, sql -> run(queries, sql, file));
      }
      return (queries.isExact() ? ExitCode.DONE : ExitCode.UNAVAILABLE).code();
    }
  }

  private void run(SqlQueryRunner queries, String sql, @Nullable ResultFile file)
      throws IOException, InterruptedException {
    SqlQueryResult.Encoding printed =
        output.isJson() ? SqlQueryResult.Encoding.JSON : SqlQueryResult.Encoding.TEXT;
    queries.run(sql, file == null ? printed : file.encoding(), result -> write(result, file));
  }

  private void write(SqlQueryResult result, @Nullable ResultFile file) throws IOException {
    if (file != null) {
      if (isFileWritten) {
        output.progress("warning: this result replaces the previous one in " + file.path());
      }
      file.write(result);
      isFileWritten = true;
      output.sayDone(
          Text.format("wrote %,d rows to %s", result.rowCount(), file.path()),
          Map.of("rows", result.rowCount(), "file", file.path().toString()));
    } else if (output.isJson()) {
      result.forEachObject(row -> output.write(Bytes.utf8(row + "\n")));
    } else if (result.names().equals(List.of("explain_key", "explain_value"))) {
      result.forEachRow(plan -> output.say(String.valueOf(plan.getLast()), Map.of()));
    } else {
      List<List<String>> rows = new ArrayList<>(List.of(result.names()));
      result.forEachRow(
          row -> rows.add(row.stream().map(cell -> cell == null ? "" : cell).toList()));
      output.say(TextTable.of(rows, output.isShown()), Map.of());
    }
  }

  private void runOrExplain(SqlQueryRunner queries, String sql, @Nullable ResultFile file)
      throws IOException, InterruptedException {
    try {
      run(queries, sql, file);
    } catch (CommandException wrong) {
      explain(wrong);
    } catch (QueryException wrong) {
      explain(CommandException.of(wrong));
    } catch (BackupException wrong) {
      explain(CommandException.of(wrong));
    }
  }

  private void explain(CommandException wrong) {
    output.progress(wrong.text() + (wrong.remedy() == null ? "" : "\n" + wrong.remedy()));
  }
}
