package dev.gamut.commands.faults.action;

import dev.gamut.commands.faults.FaultTestAction;
import dev.gamut.commands.faults.Round;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;

/// Converts one of some tables to other partitions, by hash or by range, and to one of some
/// strategies.
public record RepartitionAction(String name, List<String> tables, List<String> strategies)
    implements FaultTestAction {
  private static final int PARTITIONS_MAX = 4;

  /// These divide the keys of the workloads.
  private static final String SPLIT_POINTS = "account-4,item-3";

  @Override
  public boolean isFault() {
    return false;
  }

  @Override
  public void perform(Round round, RandomGenerator random)
      throws IOException, InterruptedException {
    String table = tables.get(random.nextInt(tables.size()));
    String strategy = strategies.get(random.nextInt(strategies.size()));
    TableSpec now = round.tables().describe(table).spec();
    String partitioning;
    if (now.partitionBy() == PartitionBy.HASH && random.nextInt(3) == 0) {
      partitioning = "range --split-at " + SPLIT_POINTS;
    } else {
      int count = (now.partitionCount() + random.nextInt(PARTITIONS_MAX - 1)) % PARTITIONS_MAX + 1;
      partitioning = "hash --partitions " + count;
    }
    StrategyMigration.run(
        round, table, "--strategy " + strategy + " --partition-by " + partitioning);
  }
}
