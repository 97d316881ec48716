package dev.gamut.simulation.workload.operator;

import dev.gamut.base.RandomSource;
import dev.gamut.model.Catalog;
import dev.gamut.model.Limits;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.Map;

/// An operator who continually changes the replica counts of tables with ordered writes. Each table
/// keeps enough replicas to preserve acknowledged writes when disks lose data.
public final class TableResizer extends Operator {
  private final int least;

  public TableResizer(Seat seat, int least, RandomSource entropy) {
    super(seat, entropy, SECOND / 5, 3 * SECOND);
    this.least = least;
  }

  @Override
  void act(Catalog catalog) {
    int most = Math.min(catalog.replicaNodes().size(), Limits.REPLICA_COUNT_MAX);
    List<Table> tables =
        catalog.tables().values().stream()
            .filter(table -> table.spec().strategy().canBeResized())
            .filter(table -> table.spec().replicaCount() >= least)
            .toList();
    if (!tables.isEmpty() && most >= least) {
      Table table = tables.get(entropy.below(tables.size()));
      Map<String, Integer> wanted = Map.of("replicas", (int) entropy.between(least, most));
      change(new CatalogChange.AlterTable(table.name(), TableAlteration.parse(wanted)));
    }
  }
}
