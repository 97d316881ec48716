package dev.gamut.simulation.workload.operator;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Catalog;
import dev.gamut.model.CopyRules;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import dev.gamut.simulation.workload.BackgroundWorkers;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.wire.CatalogChange;
import java.util.List;

/// An operator who repeatedly migrates tables to another strategy or partitioning, and sometimes
/// cancels a migration. The clients of those tables must not be affected.
public final class TableMigrator extends Operator {
  private static final int CANCEL_PERCENT = 20;
  private static final int PARTITIONS_MAX = 5;
  private static final long LEASE_MILLIS = 2_000;

  /// Where range tables may divide: among the keys of the load, and beside them.
  private static final List<String> POINTS = List.of("a", "k1", "k3", "k5", "k7", "x");

  private final BackgroundWorkers workers;

  private final MigratedTableWorkload travelling;

  public TableMigrator(Seat seat, MigratedTableWorkload travelling, RandomSource entropy) {
    super(seat, entropy, SECOND / 4, 3 * SECOND);
    this.travelling = travelling;
    String owner = seat.process().machine().name();
    this.workers =
        new BackgroundWorkers(
            seat, entropy, owner, LEASE_MILLIS, travelling.cutovers.interceptor(this));
  }

  public void start() {
    script(
        () -> {
          createLocks();
          workers.start();
        });
    begin();
  }

  @Override
  void act(Catalog catalog) {
    boolean travels = !load.isConverted() || entropy.chance(0.6);
    List<Table> tables =
        catalog.userTables().stream()
            .filter(
                table ->
                    MigratedTableWorkload.isOne(table.name()) ? travels : !travels && isFor(table))
            .toList();
    if (tables.isEmpty()) {
      return;
    }
    Table table = tables.get(entropy.below(tables.size()));
    if (!TableState.of(table).isMigrating()) {
      TableSpec target =
          travels
              ? travelling.drawn(table.name(), entropy)
              : CopyRules.plannedFor(table, drawn(table.spec()), catalog);
      change(new CatalogChange.MigrateTable(target));
      if (entropy.chance(0.7)) {
        proceed(table, CatalogChange.MigrationStep.TAKE_LATEST);
      }
    } else {
      boolean cancels = entropy.below(100) < CANCEL_PERCENT / (load.isFocused() ? 4 : 1);
      proceed(
          table,
          cancels ? CatalogChange.MigrationStep.CANCEL : CatalogChange.MigrationStep.TAKE_LATEST);
    }
  }

  private void proceed(Table table, CatalogChange.MigrationStep step) {
    change(new CatalogChange.AdvanceMigration(table.id(), step, 0));
  }

  /// Cancels the conversions that the liveness check did not wait for: those that started later,
  /// and those that wait for siblings to be merged or for a timestamp of a wrong clock. Their
  /// replicas need not agree yet.
  @Override
  void end() {
    sleep(3 * SECOND);
    for (boolean isAny = true; isAny; sleep(SECOND / 2)) {
      if (await(new Call.GetCatalog(BasicWorkload.TIMEOUT_NANOS))
          instanceof Reply.CatalogIs(Catalog catalog)) {
        List<Table> copied =
            catalog.userTables().stream().filter(table -> catalog.copyOf(table) != null).toList();
        copied.forEach(table -> proceed(table, CatalogChange.MigrationStep.CANCEL));
        isAny = !copied.isEmpty();
      }
    }
  }

  /// What may lose acknowledged writes stays as it is.
  private static boolean isFor(Table table) {
    TableSpec spec = table.spec();
    return spec.strategy().canBeResized() && !spec.acknowledgement().canLose() && table.isCut();
  }

  private TableSpec drawn(TableSpec spec) {
    boolean isConsensus = entropy.chance(0.5);
    boolean isRange = spec.partitionBy() == PartitionBy.RANGE;
    List<Bytes> points =
        POINTS.stream().filter(_ -> isRange && entropy.chance(0.4)).map(Bytes::utf8).toList();
    return new TableSpec(
        spec.name(),
        isConsensus ? StrategyKind.CONSENSUS : StrategyKind.SINGLE_LEADER,
        spec.partitionBy(),
        isRange ? points.size() + 1 : (int) entropy.between(1, PARTITIONS_MAX),
        spec.replicaCount(),
        points,
        spec.quorums(),
        spec.ttlMillis(),
        isConsensus ? Acknowledgement.NONE : Acknowledgement.SYNC.orContinue(),
        spec.settings());
  }
}
