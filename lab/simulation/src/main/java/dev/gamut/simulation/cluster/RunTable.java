package dev.gamut.simulation.cluster;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.workload.RunParameters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The table that the clients of a run use.
final class RunTable {
  private static final int DECIDED_ONE_IN = 8;
  private static final long DECIDED_SALT = 0xdec1dedL;
  private static final long CHANGES_SALT = 0xc4a95e5L;

  private RunTable() {}

  static TableSpec of(long seed, RunParameters shape) {
    List<Bytes> splits = new ArrayList<>();
    if (shape.partitionBy() == PartitionBy.RANGE) {
      for (int i = 1; i < shape.partitions(); i++) {
        splits.add(Bytes.utf8("k" + i));
      }
    }
    TableSpec table =
        new TableSpec(
            "items",
            shape.strategy(),
            shape.partitionBy(),
            shape.partitions(),
            shape.replicas(),
            splits,
            quorums(seed, shape));
    TableSpec acknowledging =
        shape.strategy() == StrategyKind.SINGLE_LEADER
            ? table.with(shape.acknowledgement(seed))
            : table;
    return withChanges(seed, acknowledging);
  }

  /// A third keep changes, half of these so briefly that readers come too late. A quarter of the
  /// feeds omit old values.
  private static TableSpec withChanges(long seed, TableSpec table) {
    RandomSource draws = RandomSource.seeded(seed ^ CHANGES_SALT);
    TableSpec kept =
        switch (draws.below(6)) {
          case 0 -> table.withChanges(Duration.ofDays(1));
          case 1 -> table.withChanges(Duration.ofSeconds(2));
          default -> table;
        };
    return kept.changesMillis() > 0 && draws.chance(0.25)
        ? TableOptions.CHANGE_VALUES.set(kept, "new")
        : kept;
  }

  /// Some leaderless tables take conditional writes only. Drawn apart, so that the others stay what
  /// they are.
  private static Quorums quorums(long seed, RunParameters shape) {
    boolean decided = RandomSource.seeded(seed ^ DECIDED_SALT).below(DECIDED_ONE_IN) == 0;
    return decided && shape.strategy() == StrategyKind.LEADERLESS && !shape.quorums().sloppy()
        ? shape.quorums().onlyConditional()
        : shape.quorums();
  }
}
