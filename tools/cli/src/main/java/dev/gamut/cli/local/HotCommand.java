package dev.gamut.cli.local;

import dev.gamut.admin.HotSpots;
import dev.gamut.admin.ObservedCluster;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.diagnosis.ClusterObserver;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `gamut hot`.
@Command(
    name = "hot",
    description = {
      "Show the busiest tables, partitions and keys, and suggest remedies.",
      "",
      "A table's throughput is limited by its busiest partition, whose writes all go"
          + " through one leader. If requests are slow while most nodes are idle, a partition or"
          + " key is hot. This command identifies it and suggests a remedy: more partitions,"
          + " different keys, or reads that any replica can serve.",
      "",
      "Request rates cover the last second. The share of each key and the share of reads"
          + " are estimated by sampling every 64th request over the last ten seconds. A key is"
          + " listed if it receives at least a tenth of its partition's load; 'sensor-7 / *'"
          + " stands for all items with that partition key. P50 and P99 are the latencies within"
          + " which half and 99%% of a table's requests completed.",
      "",
      "Keys are shown only for tables that you have the privilege to read."
    },
    footer = {
      "",
      "Examples:",
      "  gamut hot",
      "  gamut hot orders  # one table only",
      "  gamut hot --output json",
      "  gamut status --slow  # the slowest requests, and what they waited for",
      "",
      "Exit codes: 0 success; 1 table not found; 4 no node is serving."
    })
public final class HotCommand implements Callable<Integer> {
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Parameters(arity = "0..1", paramLabel = "TABLE", description = "Show only this table.")
  private @Nullable String table;

  @Override
  public Integer call() throws IOException, InterruptedException {
    LocalCluster cluster =
        connection.isLocal() ? LocalCluster.open(connection.data().directory()) : null;
    try (TcpClient client = cluster == null ? connection.open() : connection.openTo(cluster)) {
      ObservedCluster facts =
          cluster == null
              ? ClusterObserver.of(client, connection.servers())
              : ClusterObserver.of(client, cluster);
      if (facts.catalog() == null) {
        throw CommandException.unavailable(
            "no node returned the list of tables", "Run `gamut status` to find the cause.");
      }
      String dataOption = connection.asArguments();
      HotSpots hot = HotSpots.of(facts, table == null ? "" : table, dataOption);
      if (hot == null) {
        throw CommandException.refused(
            "table " + table + " does not exist", "Run `gamut table list` to list the tables.");
      }
      output.say(String.join("\n", hot.toLines()), hot.toMap());
      return ExitCode.DONE.code();
    }
  }
}
