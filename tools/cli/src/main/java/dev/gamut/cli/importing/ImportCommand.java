package dev.gamut.cli.importing;

import dev.gamut.backup.item.ExportedItem;
import dev.gamut.base.Bytes;
import dev.gamut.base.NameSuggestions;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Interruption;
import dev.gamut.cli.NodeReleases;
import dev.gamut.cli.OutputException;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.cli.data.Replies;
import dev.gamut.cli.data.Tables;
import dev.gamut.cli.data.TypedValues;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.importing.AdaptiveImportWriter;
import dev.gamut.importing.DuplicateKeyDetector;
import dev.gamut.importing.ImportException;
import dev.gamut.importing.ImportMergedReader;
import dev.gamut.importing.ImportRun;
import dev.gamut.importing.ImportRun.Rejects;
import dev.gamut.importing.RedisCollectionGuard;
import dev.gamut.importing.RedisCollectionImporter;
import dev.gamut.importing.SplitPointSampler;
import dev.gamut.importing.records.ImportInputFile;
import dev.gamut.importing.records.ImportRecord;
import dev.gamut.importing.records.InputException;
import dev.gamut.importing.records.JsonDocuments;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.TimeToLive;
import dev.gamut.model.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
    name = "import",
    description = {
      "Import documents from a JSON or CSV file.",
      "",
      "The file can be JSON Lines, a JSON array of objects, or CSV or TSV with a header,"
          + " optionally compressed with gzip. It must be in UTF-8, UTF-16 or the encoding given"
          + " by --encoding. Use - for standard input. --key selects the key field. Output of"
          + " `gamut export` is imported with its original keys, sort keys and values.",
      "",
      "A record that cannot be written is reported with its line number and the reason, and saved"
          + " to a rejects file; the other records are imported. An import is idempotent, so it"
          + " is safe to run again, but large Redis collections need a new table or --if-absent."
          + " It waits for a slow cluster, and aborts if nothing is written"
          + " for six times --timeout.",
      "",
      "A CSV column is numeric if all its cells are numbers. Dates are imported as text, and"
          + " empty cells are omitted. Ambiguous numbers, such as 1.234, require --decimal or"
          + " --text.",
      "",
      "For a range table that has no partitions yet, the file is read twice: the first pass"
          + " samples the keys to choose split points. For standard input, the first 32 MiB are"
          + " sampled."
    },
    footer = {
      "",
      "Examples:",
      "  gamut import cities examples/cities.jsonl.gz --key id",
      "  gamut import people mongoexport.json --key _id",
      "  gamut import customers customers.csv --key Number --text Zip",
      "  gamut import prices prices.csv --encoding windows-1252 --decimal comma",
      "  gamut export cities | gamut import copy -",
      "  gamut backup cat /backups/gamut orders | gamut import orders - --if-absent",
      "",
      "Exit codes: 0 all records were imported; 1 some lines were rejected, or the table was not"
          + " found; 2 the file cannot be read; 3 the outcome is unknown for some records; 4 the"
          + " import did not start or is incomplete."
    })
public final class ImportCommand extends DataCommand.OfTable {
  private static final long PROGRESS_NANOS = 500_000_000L;

  /// Of what can be read only once, kept in memory to sample it.
  private static final long AHEAD_BYTES = 32 << 20;

  /// Of the beginning, looked at for the field that is the key.
  private static final long CHECKED_BYTES = 1 << 14;

  /// Nothing gets in for so many timeouts: it is given up.
  private static final int PATIENCE_TIMES = 6;

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "A JSON or CSV file, or - for standard input.")
  private Path file = Path.of("");

  @Option(
      names = "--key",
      paramLabel = "FIELD",
      description = "The field to use as the key. Write nested fields as user.id. Default: id.")
  private String keyField = "id";

  @Option(
      names = "--sort",
      paramLabel = "FIELD",
      description = "The field to use as the sort key. Default: none.")
  private @Nullable String sortField;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description =
          "Time to live for records that have no expiration time, such as 30m, 7d or never."
              + " Default: the table's TTL; never for exported items with --if-absent.")
  private @Nullable String ttl;

  @Option(
      names = "--rejects",
      paramLabel = "FILE",
      description =
          "The file for rejected lines. Default: FILE.rejects, or a file in the temporary directory"
              + " if that location is not writable.")
  private @Nullable Path rejectFile;

  @Option(
      names = "--if-absent",
      description =
          "Write only keys that do not exist, and leave existing items unchanged. Use it to restore"
              + " deleted items from `gamut backup cat` or an export.")
  private boolean ifAbsent;

  @Mixin private FileOptions options = new FileOptions();

  @Override
  public ExitCode run(TcpClient client) throws IOException, InterruptedException {
    if (keyField.isEmpty()) {
      throw CommandException.usage("--key is empty", "Specify the field to use as the key.");
    }
    Path rejected = rejectFile != null ? rejectFile : defaultRejects(file);
    if (!isInWritableDirectory(rejected)) {
      throw CommandException.usage(
          "cannot save rejected lines to " + rejected + ": the location is not writable",
          "Specify a different file with --rejects.");
    }
    try (ImportInputFile source = open()) {
      requireApart(rejected);
      requireKeys(source);
      if (!source.note().isEmpty()) {
        output.progress(source.note());
      }
      Table known = Tables.find(client, tableName, connection.timeoutNanos());
      InitialSplit split = new InitialSplit(client, known, connection.timeoutNanos(), output);
      if (split.isDue()) {
        SplitPointSampler sample = sample(source);
        // Without a valid key, nothing is imported, and the next import splits the table.
        if (!sample.isEmpty()) {
          split.apply(sample.splitPoints(split.partitions()));
        }
      }
      return copy(client, known.spec(), source, rejected);
    }
  }

  private ImportInputFile open() throws IOException {
    return new ImportInputFile(file, options.settings(), keyField);
  }

  /// When no record at the beginning has the field, the name is wrong.
  private void requireKeys(ImportInputFile source) throws IOException {
    List<ImportRecord> first = new ArrayList<>();
    source.lookAhead(CHECKED_BYTES, first::add);
    for (ImportRecord entry : first) {
      if (ExportedItem.parse(entry.text()) != null
          || !JsonDocuments.keyOf(entry.text(), source.keyField(), null).isWithoutField()) {
        return;
      }
    }
    if (first.size() > 1) {
      List<String> fields = JsonDocuments.fields(first.getFirst().text());
      throw CommandException.refused(
          Text.format(
              "no record has a field %s%s",
              source.keyField(), NameSuggestions.hint(source.keyField(), fields)),
          "Specify the key field with --key. Available fields: " + String.join(", ", fields));
    }
  }

  /// Rejects begin with an empty file: that must not be what is read.
  private void requireApart(Path rejected) throws IOException {
    if (!ImportInputFile.isReadOnce(file)
        && Files.exists(rejected)
        && Files.isSameFile(file, rejected)) {
      throw CommandException.usage(
          "--rejects is the same as the input file: " + rejected,
          "Specify a different file for rejected lines.");
    }
  }

  private ExitCode copy(TcpClient client, TableSpec spec, ImportInputFile source, Path rejected)
      throws IOException, InterruptedException {
    long timeout = connection.timeoutNanos();
    ClusterClient calls = connection.calls(client);
    try (Rejects rejects =
            new Rejects(
                rejected, source.head(), source::line, e -> OutputException.of(rejected, e));
        ImportMergedReader sites =
            ifAbsent || ItemConversion.counts(spec) ? openMergedReads(client, spec) : null) {
      ImportRun.Plan plan =
          new ImportRun.Plan(
              source.keyField(), sortField, PATIENCE_TIMES * timeout, ttlMillis(), ifAbsent);
      RedisCollectionGuard writer =
          new RedisCollectionGuard(
              new AdaptiveImportWriter(calls, tableName, timeout, sites, ifAbsent),
              calls,
              tableName,
              timeout,
              ifAbsent);
      ImportRun run = new ImportRun(writer, plan, rejects, output::progress);
      try (Interruption _ = new Interruption(() -> sayInterrupted(run, writer, rejects));
          RedisCollectionImporter missing =
              new RedisCollectionImporter(calls, tableName, timeout)) {
        copy(source, run, ifAbsent ? missing : ImportRun.Deferral.NONE);
        missing.write(run, source.share());
      } catch (InputException stopped) {
        throw CommandException.of(stopped).adding(soFar(run, writer));
      } catch (ImportException stopped) {
        throw translate(stopped).adding(soFar(run, writer));
      } finally {
        output.endProgress();
      }
      say(run, rejects.count(), rejected);
      if (!ifAbsent && run.undated() > 0 && ttl == null && spec.ttlMillis() > 0) {
        output.progress(
            Text.format(
                    "%,d items had no expiration time and received the table's TTL, %s; import",
                    run.undated(), TimeToLive.text(spec.ttlMillis()))
                + " them again with --ttl never to keep them");
      }
      if (writer.lacksElements() && rejects.count() == 0) {
        throw CommandException.refused(
            "the file has keys of large Redis collections without their elements, so those keys are"
                + " damaged",
            "Delete them, and import a complete export into a new table.");
      }
      return rejects.count() > 0 ? ExitCode.REFUSED : ExitCode.DONE;
    }
  }

  /// Returns null if the table does not need such reads.
  private @Nullable ImportMergedReader openMergedReads(TcpClient client, TableSpec spec)
      throws IOException, InterruptedException {
    if (!ImportMergedReader.areNeededFor(spec)) {
      return null;
    }
    long timeoutNanos = connection.timeoutNanos();
    NodeReleases.requireSupported(client.members(timeoutNanos));
    Table table = client.catalog(timeoutNanos).table(spec.name());
    return table == null
        ? null
        : new ImportMergedReader(connection.calls(connection.openIn("")), table, timeoutNanos);
  }

  private static CommandException translate(ImportException failure) {
    return failure.reply() instanceof Reply.Written(Outcome.Rejected _, _)
        ? CommandException.unavailable("other clients keep writing the same keys", "")
        : Replies.unexpected(failure.reply());
  }

  private long ttlMillis() {
    return ttl == null
        ? 0
        : Value.bytes(Bytes.EMPTY).expiringAfter(TypedValues.ttl(ttl)).ttlMillis();
  }

  private static String soFar(ImportRun run, RedisCollectionGuard writer) {
    if (writer.hasCollections()) {
      return Text.format(
          "%,d records were written, so large Redis collections may be incomplete. Import the file"
              + " again into a new table.",
          run.written());
    }
    return Text.format(
        "%,d records were written. Import the file again to write the rest; this does not change"
            + " the records already written.",
        run.written());
  }

  /// When the process is told to end, as by Ctrl-C.
  private void sayInterrupted(ImportRun run, RedisCollectionGuard writer, Rejects rejects) {
    output.progress("interrupted: " + soFar(run, writer));
    try {
      rejects.close();
    } catch (IOException broken) {
      output.progress("could not save all rejected lines: " + broken.getMessage());
    }
  }

  /// Uses a private temporary directory for input in a read-only location, such as a mounted
  /// volume.
  static Path defaultRejects(Path input) {
    Path usual = Path.of(ImportInputFile.isReadOnce(input) ? "import.rejects" : input + ".rejects");
    if (isInWritableDirectory(usual)) {
      return usual;
    }
    try {
      Path directory = Files.createTempDirectory("gamut-import-");
      directory.toFile().deleteOnExit(); // Has no effect if it contains rejected lines.
      return directory.resolve("import.rejects");
    } catch (IOException _) {
      return usual; // The caller reports that it is not writable.
    }
  }

  private static boolean isInWritableDirectory(Path path) {
    Path directory = path.toAbsolutePath().getParent();
    return directory == null || Files.isWritable(directory);
  }

  /// Of a file all of it, which is read twice. What comes from elsewhere can be read only once: a
  /// part that fits in memory, and often that is all.
  private SplitPointSampler sample(ImportInputFile source) throws IOException {
    SplitPointSampler sample = new SplitPointSampler(1);
    if (!ImportInputFile.isReadOnce(file)) {
      try (ImportInputFile before = open()) {
        for (ImportRecord entry = before.next(); entry != null; entry = before.next()) {
          sampleKey(entry, source.keyField(), sample);
        }
      }
    } else if (!source.lookAhead(AHEAD_BYTES, e -> sampleKey(e, source.keyField(), sample))) {
      output.progress(
          Text.format(
              "the split points are based only on the first %d MiB of the input",
              AHEAD_BYTES >> 20));
    }
    return sample;
  }

  private void sampleKey(ImportRecord entry, String field, SplitPointSampler sample) {
    ExportedItem item = ExportedItem.parse(entry.text());
    String key = item == null ? JsonDocuments.keyOf(entry.text(), field, sortField).key() : null;
    Bytes bytes =
        item != null ? item.key().partitionKey() : key == null ? Bytes.EMPTY : Bytes.utf8(key);
    if (!bytes.isEmpty() && bytes.length() <= Limits.KEY_SIZE_MAX) {
      sample.add(bytes);
    }
  }

  private void copy(ImportInputFile source, ImportRun run, ImportRun.Deferral deferral)
      throws IOException, InterruptedException {
    long next = System.nanoTime() + PROGRESS_NANOS;
    for (ImportRecord entry = next(source, run); entry != null; entry = next(source, run)) {
      run.add(entry, source.share(), deferral);
      if (System.nanoTime() - next >= 0) {
        next += PROGRESS_NANOS;
        output.progressInPlace(run.progress());
      }
    }
    run.finish(source.share());
    output.progressInPlace(run.progress());
  }

  /// Where the file turns out to be unreadable, what came before is written all the same.
  private static @Nullable ImportRecord next(ImportInputFile source, ImportRun run)
      throws IOException, InterruptedException {
    try {
      return source.next();
    } catch (InputException unreadable) {
      run.finish(source.share());
      throw unreadable;
    }
  }

  private void say(ImportRun run, long rejectCount, Path rejected) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("table", tableName);
    fields.put("lines", run.lines());
    fields.put("written", run.written());
    fields.put("replaced", run.repeated().replaced());
    fields.put("skipped", run.skipped());
    fields.put("rejected", rejectCount);
    fields.put("unknown", 0);
    fields.put("seconds", run.seconds());
    fields.put("perSecond", (double) Math.round(run.written() / run.seconds()));
    String text =
        Text.format(
            "wrote %,d records in %.1f s, %,.0f/s",
            run.written(), run.seconds(), run.written() / run.seconds());
    if (ifAbsent) {
      text += Text.format("%nskipped %,d records that exist or have expired", run.skipped());
    }
    if (run.repeated().replaced() > 0) {
      text += "\n" + replaced(run.repeated());
    }
    if (rejectCount > 0) {
      fields.put("rejects", rejected.toString());
      text += Text.format("%n%,d lines rejected, saved to %s", rejectCount, rejected);
    }
    output.sayDone(text, fields);
  }

  private String replaced(DuplicateKeyDetector repeated) {
    return Text.format(
        "%,d of them overwrote earlier records in this file with the same %s: %s%s",
        repeated.replaced(),
        sortField == null ? "key" : "key and sort key",
        repeated.examples(Replies::shown),
        sortField == null
            ? "\nto keep all of them, use --sort with a field that distinguishes them"
            : "");
  }
}
