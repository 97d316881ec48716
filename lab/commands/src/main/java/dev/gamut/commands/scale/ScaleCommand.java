package dev.gamut.commands.scale;

import dev.gamut.base.Text;
import dev.gamut.bench.host.StealTime;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Interruption;
import dev.gamut.cli.OutputOptions;
import dev.gamut.client.Gamut;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.model.StrategyKind;
import dev.gamut.server.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `gamut scale-test`.
@Command(
    name = "scale-test",
    description = {
      "Measure and verify a cluster whose data is far larger than its memory.",
      "",
      "Starts a temporary three-node cluster and loads a table of 400-byte items. Then counts,"
          + " backs up, restores, indexes and repartitions the table, and compares the CPU time"
          + " per item with that of a table a tenth the size. Finally measures incremental"
          + " backups and continuous archiving, deletes and expires items, and rebuilds a wiped"
          + " node under load, with pauses and leader changes.",
      "",
      "The run fails if data is wrong, a write takes over 2 s, a node exceeds its memory, a cost"
          + " per item grows by more than half, or disk space is not returned within two minutes."
          + " It requires Linux and an otherwise idle machine, and takes up to 90 minutes per"
          + " strategy on two cores."
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab scale-test",
      "  gamut lab scale-test --strategy consensus,leaderless --steps rebuild",
      "  gamut lab scale-test --steps steady",
      "  gamut lab scale-test --items 1000000 --memory 400 --output json",
      "",
      "Exit codes: 0 passed; 1 a step failed or exceeded a limit; 2 usage; 4 the nodes did not"
          + " start, or there is too little disk space."
    })
public final class ScaleCommand implements Callable<Integer> {
  /// A logger keeps its level only while it is referenced.
  private static final Logger CLIENT_LOG = Logger.getLogger(Gamut.class.getName());

  private static final int ITEMS_MIN = 10_000;
  private static final int ITEMS_MAX = 1_000_000_000;

  /// Three replicas of an item, with room for compaction.
  private static final long DISK_BYTES_PER_ITEM = 1_800;

  @Option(
      names = "--items",
      paramLabel = "N",
      description = "Number of items in each table. Default: 10000000.")
  private int items = 10_000_000;

  @Option(
      names = "--strategy",
      paramLabel = "NAME",
      split = ",",
      description =
          "Replication strategies, each of which gets a table: consensus, single-leader,"
              + " multi-leader, leaderless, local. Default: consensus.")
  private List<String> strategies = List.of("consensus");

  @Option(
      names = "--steps",
      paramLabel = "NAME",
      split = ",",
      description =
          "Run only these steps: load (always runs), get, steady, count, backup, restore, index,"
              + " convert, archive, reclaim, rebuild. Default: all.")
  private List<String> steps = List.of();

  @Option(
      names = "--memory",
      paramLabel = "MIB",
      description = "Memory per node in MiB. Default: 768.")
  private int memoryMebibytes = 768;

  @Option(
      names = "--directory",
      paramLabel = "DIR",
      description =
          "Where to create the working directory, which is deleted if the run passes. Default: the"
              + " system's temporary directory.")
  private @Nullable Path parent;

  @Mixin private OutputOptions output = new OutputOptions();

  @Override
  public Integer call() throws IOException {
    ScaleRun run = plan();
    Path base = parent == null ? Path.of(System.getProperty("java.io.tmpdir")) : parent;
    requireSpace(Files.createDirectories(base), run);
    Path directory = Files.createTempDirectory(base, "gamut-scale-").toAbsolutePath();
    // The client would warn about every node that the run pauses or stops.
    CLIENT_LOG.setLevel(Level.SEVERE);
    progress("starting three nodes in " + directory);
    ScaleTestReport report = new ScaleTestReport(this::progress);
    StealTime stealBefore = StealTime.read();
    try (Interruption _ = Interruption.ofThisThread()) {
      run.run(directory, report);
    } catch (InterruptedException _) {
      throw CommandException.unknown(
          "the scale test was interrupted", "Its files remain in " + directory + ".");
    }
    report.addSteal(StealTime.read().minus(stealBefore));
    List<String> lines = report.toLines();
    Map<String, Object> fields = report.toMap();
    if (report.isPassed()) {
      Folders.delete(directory);
    } else {
      lines.add("The data and logs are in " + directory);
      fields.put("directory", directory.toString());
    }
    output.say(String.join("\n", lines), fields);
    return (report.isPassed() ? ExitCode.DONE : ExitCode.REFUSED).code();
  }

  private ScaleRun plan() {
    if (items < ITEMS_MIN || items > ITEMS_MAX) {
      throw CommandException.usage(
          Text.format("--items must be between %d and %d, but is %d", ITEMS_MIN, ITEMS_MAX, items),
          "See `gamut lab scale-test --help`.");
    }
    if (memoryMebibytes < NodeConfig.MEMORY_MEBIBYTES_MIN) {
      throw CommandException.usage(
          Text.format(
              "--memory must be at least %d, but is %d",
              NodeConfig.MEMORY_MEBIBYTES_MIN, memoryMebibytes),
          "See `gamut lab scale-test --help`.");
    }
    if (!Files.isDirectory(Path.of("/proc/self/task"))) {
      throw CommandException.usage(
          "the scale test reads CPU time and memory from /proc", "Run it on Linux.");
    }
    Set<ScaleTestStep> chosen = EnumSet.allOf(ScaleTestStep.class);
    if (!steps.isEmpty()) {
      chosen.retainAll(parse("--steps", steps, ScaleTestStep.values(), Text::label));
    }
    List<StrategyKind> kinds =
        parse("--strategy", strategies, StrategyKind.values(), StrategyKind::label);
    return new ScaleRun(kinds, chosen, items, memoryMebibytes);
  }

  private static <T> List<T> parse(
      String option, List<String> names, T[] values, Function<T, String> label) {
    List<String> known = Arrays.stream(values).map(label).toList();
    names.forEach(name -> CommandException.requireKnown(option, name, known));
    return names.stream().distinct().map(name -> values[known.indexOf(name)]).toList();
  }

  private void requireSpace(Path base, ScaleRun run) throws IOException {
    boolean isCopied =
        run.steps().contains(ScaleTestStep.RESTORE) || run.steps().contains(ScaleTestStep.CONVERT);
    long needed = DISK_BYTES_PER_ITEM * items * (run.strategies().size() + (isCopied ? 1 : 0));
    long free = Files.getFileStore(base).getUsableSpace();
    if (free < needed) {
      throw CommandException.unavailable(
          Text.format(
              "the run needs %s, but %s has %s free", Text.size(needed), base, Text.size(free)),
          "Choose another --directory, or fewer --items.");
    }
  }

  /// Uses the clock and time zone of the node logs, so that the two can be read side by side.
  private synchronized void progress(String message) {
    output.progress(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + message);
  }
}
