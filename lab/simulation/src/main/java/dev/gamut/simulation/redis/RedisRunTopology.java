package dev.gamut.simulation.redis;

import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.TableSpec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The databases and nodes of a [RedisRun].
///
/// @param mode of the first table; null if the first write creates it as a consensus table
/// @param isUpgraded false if the cluster has the version of 0.5.0, in which staged commits take no
///   locks, and transactions do not carry the watches of other databases
record RedisRunTopology(@Nullable Acknowledgement mode, SecondTable second, boolean isUpgraded) {
  enum SecondTable {
    WITH_EXECUTOR,
    PARTITIONED,
    /// Has neither an executor nor transactions.
    LOCAL
  }

  static RedisRunTopology draw(RandomSource random) {
    int dice = random.below(10);
    return new RedisRunTopology(
        dice < 3 ? Acknowledgement.SYNC : dice < 5 ? Acknowledgement.ASYNC : null,
        SecondTable.values()[random.below(3)],
        dice < 8);
  }

  boolean hasExecutor(String table) {
    return table.equals(RedisRun.TABLE) || second == SecondTable.WITH_EXECUTOR;
  }

  boolean hasTransactions(String table) {
    return table.equals(RedisRun.TABLE) || second != SecondTable.LOCAL;
  }

  /// Returns the tables that exist before the first command.
  List<TableSpec> tables() {
    List<TableSpec> tables = new ArrayList<>();
    if (mode != null) {
      tables.add(
          TableSpec.singleLeader(RedisRun.TABLE).with(mode).withPartitions(1).withReplicas(3));
    }
    String name = RedisRun.TABLES.getLast();
    switch (second) {
      case WITH_EXECUTOR -> {}
      case PARTITIONED -> tables.add(TableSpec.consensus(name).withPartitions(2).withReplicas(3));
      case LOCAL -> tables.add(TableSpec.local(name).withPartitions(2));
    }
    return tables;
  }

  @Override
  public String toString() {
    return Text.format(
        "%s, second database %s%s",
        mode == null ? "consensus" : Text.label(mode.mode()),
        Text.label(second),
        isUpgraded ? "" : ", cluster version 0.5");
  }
}
