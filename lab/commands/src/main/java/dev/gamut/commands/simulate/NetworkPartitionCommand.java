package dev.gamut.commands.simulate;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.commands.simulate.SimulateCommand.Experiment;
import dev.gamut.simulation.cluster.NetworkPartitionRun;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `gamut simulate split`.
@Command(
    name = "split",
    description = {
      "Simulate a network partition with writes on both sides, and measure convergence.",
      "",
      "Runs the production code on five simulated nodes with a leaderless table (N=3, R=2,"
          + " W=2, sloppy quorums). While two nodes are partitioned from the other three, clients"
          + " at every node continue to read and write. Then the network heals. The command"
          + " reports the failed operations, the time until all replicas converge and no hints"
          + " remain, and the repair traffic compared with the size of the missing data."
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab simulate split  # 100,000 writes; takes about two minutes",
      "  gamut lab simulate split --writes 5000 --seconds 60",
      "",
      "Exit codes: 0 no operation failed and the replicas converged within 30 s; 1"
          + " otherwise; 2 usage."
    })
final class NetworkPartitionCommand extends Experiment {
  private static final long EQUAL_NANOS_MAX = 30_000_000_000L;
  private static final int WRITES_MAX = 1_000_000;
  private static final int SECONDS_MAX = 3_600;
  private static final int VALUE_BYTES_MAX = 1_000;

  @Option(
      names = "--writes",
      paramLabel = "N",
      defaultValue = "100000",
      description = "Total number of writes on both sides. Default: ${DEFAULT-VALUE}.")
  private int writes;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "600",
      description =
          "Duration of the network partition, in simulated time. Default: ${DEFAULT-VALUE}.")
  private int seconds;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      defaultValue = "200",
      description = "Size of each value. Default: ${DEFAULT-VALUE}.")
  private int valueBytes;

  @Override
  int execute() {
    require("--writes", writes, WRITES_MAX);
    require("--seconds", seconds, SECONDS_MAX);
    require("--value-bytes", valueBytes, VALUE_BYTES_MAX);
    NetworkPartitionRun.Report report =
        new NetworkPartitionRun(seed, writes, seconds, valueBytes).run();
    boolean equal = report.equalNanos() >= 0;
    output.say(text(report, equal), fields(report, equal));
    boolean held = report.failed() == 0 && equal && report.equalNanos() <= EQUAL_NANOS_MAX;
    return code(held);
  }

  private static void require(String option, int value, int max) {
    if (value < 1 || value > max) {
      throw CommandException.usage(option + " is " + value, "Specify 1 to " + max);
    }
  }

  private static String text(NetworkPartitionRun.Report report, boolean equal) {
    return Text.format(
        "during the network partition: %,d writes and %,d reads, %,d failed; the slowest"
            + " took %.0f ms%nafter healing: %s; nodes sent %,d bytes to repair %,d missing"
            + " bytes, a ratio of %.2f",
        report.writes(),
        report.reads(),
        report.failed(),
        report.slowestNanos() / 1e6,
        equal
            ? Text.format("converged after %.1f s", report.equalNanos() / 1e9)
            : "NOT converged within ten minutes",
        report.sentBytes(),
        report.divergentBytes(),
        report.trafficRatio());
  }

  private static Map<String, Object> fields(NetworkPartitionRun.Report report, boolean equal) {
    return JsonFields.of(
        "writes", report.writes(),
        "reads", report.reads(),
        "failed", report.failed(),
        "slowestMillis", report.slowestNanos() / 1e6,
        "equalAfterMillis", equal ? report.equalNanos() / 1e6 : null,
        "divergentBytes", report.divergentBytes(),
        "sentBytes", report.sentBytes(),
        "trafficRatio", report.trafficRatio());
  }
}
