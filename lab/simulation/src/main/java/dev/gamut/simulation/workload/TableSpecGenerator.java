package dev.gamut.simulation.workload;

import dev.gamut.base.RandomSource;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import java.util.ArrayList;
import java.util.List;

/// Draws definitions of tables that lose no acknowledged write under the faults of a run.
public record TableSpecGenerator(RunParameters shape, RandomSource entropy) {
  private static final List<String> SPLIT_POINTS =
      List.of("k1", "k2", "k3", "k4", "k5", "k6", "k7");

  /// Returns a consensus table, or a single-leader table with synchronous replication.
  public TableSpec ordered(String name) {
    TableSpec kind =
        entropy.chance(0.5)
            ? TableSpec.consensus(name)
            : TableSpec.singleLeader(name).with(Acknowledgement.SYNC.orContinue());
    return kind.withReplicas(shape.replicas());
  }

  /// Returns a table with majority quorums that keeps siblings.
  ///
  /// @param allowsMultiLeader whether it may be multi-leader, if the run has several sites
  public TableSpec withQuorums(String name, boolean allowsMultiLeader) {
    boolean isMultiLeader = allowsMultiLeader && shape.sites() > 1 && entropy.chance(0.7);
    TableSpec kind = isMultiLeader ? TableSpec.multiLeader(name) : TableSpec.leaderless(name);
    return kind.withReplicas(shape.replicas());
  }

  /// Returns an ordered table, which may be local if the run's table is.
  public TableSpec orderedOrLocal(String name) {
    boolean isLocal = shape.strategy() == StrategyKind.LOCAL && entropy.chance(0.5);
    return isLocal ? TableSpec.local(name) : ordered(name);
  }

  /// Partitions a table by hash, or by range among keys that start with `k0` to `k7`.
  public TableSpec partitioned(TableSpec kind, int partitionsMax) {
    int count = (int) entropy.between(1, partitionsMax);
    if (entropy.chance(0.5)) {
      return kind.withPartitions(count);
    }
    List<String> points = new ArrayList<>(SPLIT_POINTS);
    while (points.size() >= count) {
      points.remove(entropy.below(points.size()));
    }
    return kind.byRange(points.toArray(String[]::new)).forNodes(shape.nodes());
  }
}
