package dev.gamut.commands.faults;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Interruption;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.local.ScratchCluster;
import dev.gamut.client.Gamut;
import dev.gamut.commands.faults.workload.FaultTestFindings;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `gamut fault-test`.
@Command(
    name = "fault-test",
    description = {
      "Run a bank and a shop on real nodes under faults, and verify the results.",
      "",
      "Starts a temporary three-node cluster and uses it through the Java client, HTTP, gRPC and"
          + " the Redis protocol. Meanwhile nodes are killed, paused, partitioned, wiped, added and"
          + " removed, and tables are converted, backed up and restored. Acknowledged writes must"
          + " be present exactly once, rejected writes must be absent, histories must pass the"
          + " checkers, and restored backups must balance.",
      "",
      "The test runs in rounds of a few minutes, each of which performs every action. It stops"
          + " after the first round with a violation, and then keeps the data, logs and histories."
          + " See lab/commands/README.md in the source repository."
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab fault-test  # one round",
      "  gamut lab fault-test --minutes 120 --secure --data-size 640",
      "  gamut lab fault-test --seed 7 --actions kill,convert-bank",
      "  gamut lab fault-test --contract --minutes 60",
      "",
      "Exit codes: 0 passed; 1 a violation was found; 2 usage; 4 a port is taken, or the nodes did"
          + " not start."
    })
public final class FaultTestCommand implements Callable<Integer> {
  /// A logger keeps its level only while it is referenced.
  private static final Logger CLIENT_LOG = Logger.getLogger(Gamut.class.getName());

  private static final int DATA_MEBIBYTES_DEFAULT = 2;
  private static final int DATA_MEBIBYTES_MAX = 4_096;
  private static final int PORT_MAX = 65_535 - FaultTestCluster.PORTS;

  @Option(
      names = "--minutes",
      paramLabel = "N",
      description = "Start new rounds for this long. Default: 0, which runs one round.")
  private int minutes;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "Seed for the order of actions and the requests. The timing of real processes is not"
              + " reproducible. Default: random.")
  private @Nullable Long seed;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "The first of "
              + FaultTestCluster.PORTS
              + " ports for the nodes. Default: any free range.")
  private @Nullable Integer port;

  @Option(
      names = "--directory",
      paramLabel = "DIR",
      description =
          "Where to create the working directory, which is deleted if the test passes. Default: the"
              + " system's temporary directory.")
  private @Nullable Path parent;

  @Option(
      names = "--actions",
      paramLabel = "NAME",
      split = ",",
      completionCandidates = ActionNames.class,
      description =
          "Perform only these actions, to narrow down a failure: ${COMPLETION-CANDIDATES}."
              + " Default: all.")
  private List<String> chosen = List.of();

  @Option(
      names = "--data-size",
      paramLabel = "MEBIBYTES",
      description =
          "The amount of bulk data that each round loads, of which every node stores a copy. A node"
              + " has "
              + FaultTestCluster.MEMORY_MEBIBYTES
              + " MiB of memory. Default: 2.")
  private int dataMebibytes = DATA_MEBIBYTES_DEFAULT;

  @Option(names = "--secure", description = "Run the cluster with TLS and access control.")
  private boolean secure;

  @Option(
      names = "--contract",
      description =
          "Instead of the bank and the shop, run the test of `gamut lab verify` between distant"
              + " sites, while nodes are killed, paused and partitioned. Continues after a"
              + " violation.")
  private boolean contract;

  @Mixin private OutputOptions output = new OutputOptions();

  static final class ActionNames implements Iterable<String> {
    static List<String> all() {
      return FaultTest.ACTIONS.stream().map(FaultTestAction::name).toList();
    }

    @Override
    public Iterator<String> iterator() {
      return all().iterator();
    }
  }

  @Override
  public Integer call() throws IOException {
    if (minutes < 0) {
      throw CommandException.usage("--minutes is negative", "Use 0 for a single round.");
    }
    if (dataMebibytes < 1 || dataMebibytes > DATA_MEBIBYTES_MAX) {
      throw CommandException.usage(
          Text.format(
              "--data-size must be between 1 and %d, but is %d", DATA_MEBIBYTES_MAX, dataMebibytes),
          "See `gamut lab fault-test --help`.");
    }
    if (contract && (!chosen.isEmpty() || dataMebibytes != DATA_MEBIBYTES_DEFAULT)) {
      throw CommandException.usage(
          "--contract cannot be combined with --actions or --data-size",
          "The contract test chooses its own faults and data.");
    }
    chosen.forEach(name -> CommandException.requireKnown("--actions", name, ActionNames.all()));
    List<FaultTestAction> actions =
        FaultTest.ACTIONS.stream()
            .filter(action -> chosen.isEmpty() || chosen.contains(action.name()))
            .toList();
    int firstPort = firstPort();
    long usedSeed = seed == null ? new SecureRandom().nextInt(Integer.MAX_VALUE) : seed;
    Path base = parent == null ? Path.of(System.getProperty("java.io.tmpdir")) : parent;
    Path directory =
        Files.createTempDirectory(Files.createDirectories(base), "gamut-fault-test-")
            .toAbsolutePath();
    // The client would warn about every node that the test stops.
    CLIENT_LOG.setLevel(Level.SEVERE);
    progress(Text.format("seed %d; starting three nodes in %s", usedSeed, directory));
    FaultTest test =
        new FaultTest(
            directory,
            new FaultTest.Options(actions, dataMebibytes, secure, contract),
            this::progress);
    long began = System.nanoTime();
    try (Interruption _ = Interruption.ofThisThread()) {
      test.run(Duration.ofMinutes(minutes), usedSeed, firstPort);
    } catch (InterruptedException _) {
      throw CommandException.unknown(
          "the fault test was interrupted", "Its files remain in " + directory + ".");
    }
    return report(test, usedSeed, Duration.ofNanos(System.nanoTime() - began), directory).code();
  }

  private int firstPort() throws IOException {
    if (port == null) {
      return ScratchCluster.freePorts(FaultTestCluster.PORTS);
    }
    if (port < 1 || port > PORT_MAX) {
      throw CommandException.usage(
          Text.format("--port must be between 1 and %d, but is %d", PORT_MAX, port),
          "See `gamut lab fault-test --help`.");
    }
    if (!ScratchCluster.areFree(port, FaultTestCluster.PORTS)) {
      throw CommandException.unavailable(
          Text.format(
              "a port between %d and %d is in use", port, port + FaultTestCluster.PORTS - 1),
          "Choose another range with --port, or omit the option.");
    }
    return port;
  }

  /// Uses the clock and time zone of the node logs, so that the two can be read side by side.
  private synchronized void progress(String message) {
    output.progress(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + message);
  }

  private ExitCode report(FaultTest test, long usedSeed, Duration elapsed, Path directory) {
    FaultTestFindings findings = test.findings();
    boolean isPassed = findings.violationCount() == 0;
    List<String> lines = new ArrayList<>();
    findings.counts().forEach((event, count) -> lines.add(Text.format("%,10d  %s", count, event)));
    findings.violations().forEach(violation -> lines.add(violation.toString()));
    lines.add(
        Text.format(
            "%s: %s in %s, %,d s, seed %d",
            isPassed ? "passed" : "FAILED",
            Text.count(findings.violationCount(), "violation"),
            Text.count(test.rounds(), "round"),
            elapsed.toSeconds(),
            usedSeed));
    Map<String, Object> fields =
        JsonFields.of("passed", isPassed, "seed", usedSeed, "rounds", test.rounds());
    fields.put("seconds", elapsed.toSeconds());
    fields.put("counts", findings.counts());
    fields.put("peaks", test.resources().peaks());
    fields.put("violationCount", findings.violationCount());
    fields.put(
        "violations",
        findings.violations().stream()
            .map(each -> JsonFields.of("kind", each.kind(), "message", each.message()))
            .toList());
    if (isPassed) {
      Folders.delete(directory);
    } else {
      lines.add("The data, logs and histories are in " + directory);
      fields.put("directory", directory.toString());
    }
    output.say(String.join("\n", lines), fields);
    return isPassed ? ExitCode.DONE : ExitCode.REFUSED;
  }
}
