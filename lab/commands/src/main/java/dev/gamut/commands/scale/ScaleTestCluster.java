package dev.gamut.commands.scale;

import dev.gamut.cli.local.ScratchCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Row;
import dev.gamut.commands.faults.FaultTestCliRunner;
import dev.gamut.model.StrategyKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import tools.jackson.databind.JsonNode;

/// The cluster of a scale test, and the means to use and observe it.
///
/// @param directory receives backups and the log of commands
record ScaleTestCluster(
    Path directory,
    ScratchCluster cluster,
    Gamut gamut,
    FaultTestCliRunner cli,
    NodeUsage usage,
    ScaleTestReport report) {
  /// Runs a `gamut` command once, since a retry would hide a failure that only occurs at size.
  JsonNode run(String... arguments) throws IOException, InterruptedException {
    FaultTestCliRunner.Result result = cli.run(List.of(arguments));
    if (!result.isSuccess()) {
      throw result.failure();
    }
    return result.json();
  }

  void createTable(String name, StrategyKind strategy, String... options)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("table", "create", name, "--strategy", strategy.label()));
    if (strategy.hasQuorums()) {
      command.addAll(List.of("--conflict", "last-writer-wins"));
    }
    command.addAll(List.of(options));
    run(command.toArray(String[]::new));
  }

  ScaleTestWriter writer(String table) {
    return new ScaleTestWriter(gamut, table, report::progress);
  }

  /// Reads a whole table, and fails unless it contains the first `items` items unchanged.
  void verify(String table, int items, ReadOptions options) throws IOException {
    report.progress("verifying every item of " + table);
    ScaleTestDataset.Verifier verifier = new ScaleTestDataset.Verifier();
    for (Row row : gamut.table(table).scan().with(options)) {
      verifier.accept(row.keyText(), row.text());
    }
    BitSet acknowledged = new BitSet();
    acknowledged.set(0, items);
    verifier.requireAll(acknowledged);
  }
}
