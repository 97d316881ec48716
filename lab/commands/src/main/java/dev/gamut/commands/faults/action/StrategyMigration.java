package dev.gamut.commands.faults.action;

import dev.gamut.commands.faults.FaultTestCliRunner;
import dev.gamut.commands.faults.Round;
import dev.gamut.commands.faults.workload.Workload;
import dev.gamut.model.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Converts a table with `gamut table alter`, while the workloads have requests in flight.
final class StrategyMigration {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private StrategyMigration() {}

  /// @param options of the command, separated by spaces
  static void run(Round round, String table, String options)
      throws IOException, InterruptedException {
    round.report("converting " + table + ": " + options);
    List<Workload.Continuation> spanning = new ArrayList<>();
    for (Workload workload : round.workloads()) {
      spanning.add(workload.beforeConversion(table));
    }
    alter(round, table, options);
    for (Workload.Continuation requests : spanning) {
      requests.finish();
    }
  }

  /// A command that loses contact with the cluster may have started the conversion. Later attempts
  /// are then rejected while it is in progress, and the new table id shows that it has finished.
  private static void alter(Round round, String table, String options)
      throws IOException, InterruptedException {
    // The preflight check depends on recent requests, and must not decide what is tested.
    String command = "table alter " + table + " --force " + options;
    Table before = round.tables().describe(table);
    long deadline = System.nanoTime() + round.cli().taskTimeout().toNanos();
    boolean mayHaveStarted = false;
    while (true) {
      FaultTestCliRunner.Result result = round.cli().run(List.of(command.split(" ", -1)));
      mayHaveStarted |= result.isTransient();
      if (!result.isSuccess() && !mayHaveStarted) {
        throw result.failure();
      }
      // The node that answers may learn of the cutover a moment after the command did.
      do {
        if (!round.tables().describe(table).id().equals(before.id())) {
          return;
        }
        if (System.nanoTime() - deadline >= 0) {
          throw result.failure();
        }
        Thread.sleep(RETRY_DELAY);
      } while (result.isSuccess());
    }
  }
}
