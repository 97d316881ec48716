package dev.gamut.simulation.workload.operator;

import dev.gamut.base.RandomSource;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.workload.BackgroundWorkers;
import dev.gamut.simulation.workload.BackgroundWorkers.Interceptor;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.function.UnaryOperator;

/// Converts the tables of one workload continually. [TableMigrator] runs the copy jobs, but its own
/// conversions are spread over too many tables to reach these often.
public final class MigrationLoop extends Operator {
  private static final long LEASE_MILLIS = 2_000;

  private final List<String> tables;
  private final UnaryOperator<TableSpec> targets;
  private final Runnable mergeSiblings;

  /// @param tables the first of which is converted most often
  /// @param targets draws the next definition of a table
  /// @param mergeSiblings runs when a conversion may be waiting for the application to merge
  public MigrationLoop(
      Seat seat,
      RandomSource entropy,
      List<String> tables,
      UnaryOperator<TableSpec> targets,
      Runnable mergeSiblings) {
    super(seat, entropy, SECOND / 4, 3 * SECOND);
    this.tables = tables;
    this.targets = targets;
    this.mergeSiblings = mergeSiblings;
  }

  /// Runs the jobs that copy tables and maintain global indexes, as each node of a server does.
  static void startJobs(LogicalProcess owner, String name) {
    owner.createLocks();
    String holder = owner.seat.process().machine().name() + "-" + name;
    new BackgroundWorkers(owner.seat, owner.entropy, holder, LEASE_MILLIS, Interceptor.NONE)
        .start();
  }

  @Override
  void act(Catalog catalog) {
    int index = entropy.chance(0.4) ? 0 : entropy.below(tables.size());
    Table table = catalog.table(tables.get(index));
    if (table == null || !load.isRunning()) {
      return;
    }
    if (catalog.copyOf(table) == null) {
      change(new CatalogChange.MigrateTable(targets.apply(table.spec())));
    } else if (table.spec().strategy().hasQuorums()) {
      mergeSiblings.run();
    }
  }
}
