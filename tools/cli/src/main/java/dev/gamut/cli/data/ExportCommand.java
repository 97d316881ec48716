package dev.gamut.cli.data;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.gamut.backup.item.ExportLineWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputException;
import dev.gamut.cli.OutputWriter;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.Terminal;
import dev.gamut.cli.data.ScanPages.MissingPartitions;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Table;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "export",
    description = {
      "Export all items of a table as JSON Lines.",
      "",
      "The format is that of `gamut scan --output json`. `gamut import` reads it back and"
          + " preserves keys, sort keys, documents, text and binary values exactly. The export"
          + " contains every write that was acknowledged before it started; concurrent writes may"
          + " or may not be included. If no reachable node has a partition, the export fails and"
          + " lists the missing partitions. A leaderless table with a write quorum of 1 requires"
          + " all replicas to respond, unless you specify --level eventual, which reads from one"
          + " replica.",
      "",
      "If FILE ends in .gz, it is compressed with gzip. The file appears only when the export is"
          + " complete, so an interrupted export leaves no partial file. Devices and pipes are"
          + " written directly. If FILE is omitted or is -, the items go to standard output."
    },
    footer = {
      "",
      "Examples:",
      "  gamut export cities cities.jsonl.gz",
      "  gamut export cities > cities.jsonl",
      "  gamut export cities | gamut import copy -",
      "  gamut export carts carts.jsonl --level eventual  # while a node is down",
      "",
      "Exit codes: 0 all items were exported; 1 the table was not found, or the file exists; 4"
          + " the export is incomplete because of a timeout or skipped partitions."
    })
public final class ExportCommand extends DataCommand.OfTable {
  private static final int SHOWN_EVERY = 1000;
  private static final long PROGRESS_NANOS = 500_000_000L;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description = "The output file. Default: standard output.")
  private @Nullable Path file;

  @Option(names = "--force", description = "Overwrite FILE if it exists.")
  private boolean force;

  @Option(
      names = "--level",
      paramLabel = "LEVEL",
      description =
          "Read at a weaker consistency level, which may miss acknowledged writes. With eventual,"
              + " one replica of each partition is enough.")
  private @Nullable String level;

  @Option(names = "--skip-missing", description = MissingPartitions.SKIP)
  private boolean skipMissing;

  @Spec private CommandSpec spec = CommandSpec.create();

  private List<String> missing = List.of();
  private long count;
  private long shownNanos = System.nanoTime();

  @Override
  public ExitCode run(TcpClient client) throws IOException, InterruptedException {
    ReadTerms terms =
        level == null
            ? ReadTerms.allAcknowledged(connection.timeoutNanos())
            : new ReadTerms(ReadCommandOptions.parse(level), false, connection.timeoutNanos());
    ScanPages scan = new ScanPages(client, tableName, new ScanRange.All(), terms, skipMissing);
    Table table = Tables.find(client, tableName, connection.timeoutNanos());
    if (file == null || file.toString().equals("-")) {
      write(client, table, scan, spec.commandLine().getOut());
    } else {
      try (ExportFile export = ExportFile.create(file, force)) {
        write(client, table, scan, export.out());
        export.finish();
      }
    }
    output.endProgress();
    output.progress(Text.format("exported %,d items from %s", count, tableName));
    if (!missing.isEmpty()) {
      throw CommandException.unavailable(
          "the export is incomplete: " + String.join("; ", missing),
          "Everything that could be read was exported.");
    }
    return MissingPartitions.ended(scan.leftOut());
  }

  private void write(TcpClient client, Table table, ScanPages scan, PrintWriter out)
      throws IOException, InterruptedException {
    boolean expires = table.spec().ttlMillis() > 0;
    Consumer<Reply.Row> each =
        row -> {
          out.println(ExportLineWriter.ofExport(row, expires));
          count++;
          if (count % SHOWN_EVERY == 0) {
            showProgress();
          }
        };
    Table converted =
        needsMerge(table)
            ? readMerged(client, table, scan, each)
            : scan.readAll(table, this::restartsIn, each);
    if (converted != null) {
      write(client, converted, scan, out);
    }
    out.flush();
  }

  /// No quorum scan of these tables sees every acknowledged write.
  private boolean needsMerge(Table table) {
    return level == null
        && (table.spec().strategy().isOfSites() || table.spec().quorums().sloppy());
  }

  /// Unless the old table has served an item, its cutover may precede the export, and so may writes
  /// that only some replicas of the new table have.
  private boolean restartsIn(Table converted) {
    return count == 0 && needsMerge(converted);
  }

  /// Reads all sites and handoff nodes, as a backup does.
  ///
  /// @return the table in which the export restarts, or null if it is complete
  private @Nullable Table readMerged(
      TcpClient client, Table table, ScanPages scan, Consumer<Reply.Row> each)
      throws IOException, InterruptedException {
    AtomicReference<Bytes> last = new AtomicReference<>(Bytes.EMPTY);
    try (ClusterSnapshot reader = new ClusterSnapshot(connection.calls(client))) {
      reader.open(List.of(table));
      PartitionBy order = requireNonNullElse(reader.table(tableName), table).spec().partitionBy();
      try {
        for (ClusterSnapshot.Part part : reader.parts(table)) {
          part.read(each.andThen(row -> last.set(row.key().encodedKey(order))));
          noteMissing(reader);
        }
        noteMissing(reader);
        return null;
      } catch (ClusterSnapshot.ViewLostException _) {
        // The table was converted, so all writes have reached the new one. Its order may differ.
        return scan.readAll(
            table,
            this::restartsIn,
            row -> {
              if (row.key().encodedKey(order).compareTo(requireNonNull(last.get())) > 0) {
                each.accept(row);
              }
            });
      }
    }
  }

  private void noteMissing(ClusterSnapshot reader) {
    missing = reader.missing();
    if (!missing.isEmpty() && !skipMissing) {
      throw CommandException.unavailable(
          String.join("; ", missing),
          "Start the nodes that are down, or add --skip-missing to export the data on the other"
              + " nodes.");
    }
  }

  /// Only to people: a program waits for the end.
  private void showProgress() {
    long now = System.nanoTime();
    if (file != null && Terminal.Stream.ERROR.isTerminal() && now - shownNanos > PROGRESS_NANOS) {
      shownNanos = now;
      output.progressInPlace(Text.format("%,d items", count));
    }
  }

  /// A file that gets its name once all is in it. Until then it is `NAME.part`, which is removed
  /// when the export ends early, and stays only if the process was killed. A device or a pipe is
  /// written to as it stands, and never replaced.
  static final class ExportFile implements AutoCloseable {
    private static final int BUFFER_SIZE = 1 << 16;

    private final Path file;
    private final @Nullable Path part;
    private final FileChannel channel;
    private final PrintWriter out;

    /// @param part null to write to the file itself
    private ExportFile(Path file, @Nullable Path part) throws IOException {
      this.file = file;
      this.part = part;
      if (part == null) {
        channel = FileChannel.open(file, StandardOpenOption.WRITE);
      } else {
        channel =
            FileChannel.open(
                part,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE);
        part.toFile().deleteOnExit();
      }
      OutputStream bytes = Channels.newOutputStream(channel);
      boolean packed = file.toString().toLowerCase(Locale.ROOT).endsWith(".gz");
      out =
          OutputWriter.of(
              file,
              packed
                  ? new GZIPOutputStream(bytes, BUFFER_SIZE)
                  : new BufferedOutputStream(bytes, BUFFER_SIZE));
    }

    /// @param replaces whether a file of that name may be there
    static ExportFile create(Path file, boolean replaces) throws IOException {
      if (Files.isDirectory(file)) {
        throw CommandException.usage(file + " is a directory", "Specify a file name.");
      }
      Path folder = file.toAbsolutePath().getParent();
      if (folder != null && !Files.isDirectory(folder)) {
        throw CommandException.usage("directory not found: " + folder, "Create it first.");
      }
      boolean isFile = Files.isRegularFile(file);
      if (isFile && !replaces) {
        throw CommandException.refused(
            "file " + file + " already exists",
            "Specify a different file, or add --force to overwrite it.");
      }
      if (file.toString().toLowerCase(Locale.ROOT).matches(".*\\.(zst|xz|bz2|zip)")) {
        throw CommandException.usage(
            "only .gz compression is supported, but " + file + " has a different extension",
            "To use another compression tool, pipe the output of `gamut export TABLE` into it.");
      }
      if (Files.exists(file) && !isFile) {
        return new ExportFile(file, null);
      }
      // A link stays, and leads to what is written.
      Path target = isFile ? file.toRealPath() : file;
      return new ExportFile(target, target.resolveSibling(target.getFileName() + ".part"));
    }

    PrintWriter out() {
      return out;
    }

    /// Gives it its name. Durable, because people delete what they have exported.
    void finish() throws IOException {
      out.close();
      if (part == null) {
        return;
      }
      try (FileChannel written = FileChannel.open(part, StandardOpenOption.WRITE)) {
        written.force(true);
      } catch (IOException broken) {
        throw OutputException.of(file, broken);
      }
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void close() throws IOException {
      channel.close();
      if (part != null) {
        Files.deleteIfExists(part);
      }
    }
  }
}
