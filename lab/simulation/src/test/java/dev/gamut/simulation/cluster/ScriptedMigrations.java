package dev.gamut.simulation.cluster;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import java.util.List;

/// An operator who converts one table to each of some specifications in turn, without a pause. The
/// workload for conversions draws the table and the strategy, so a short run rarely has the
/// conversion that a bug needs. The workers of that workload still do the copying.
final class ScriptedMigrations {
  private static final long TIMEOUT_NANOS = 1_000_000_000;
  private static final long POLL_MILLIS = 100;

  private final ScriptedFault.Stage stage;
  private final List<TableSpec> specs;
  private final long endNanos;
  private final SimulatedApplicationClient client;
  private int next;

  ScriptedMigrations(ScriptedFault.Stage stage, List<TableSpec> specs, long durationNanos) {
    this.stage = stage;
    this.specs = specs;
    this.endNanos = stage.world().nowNanos() + durationNanos;
    List<String> addresses = stage.targets().nodes().stream().map(node -> node + ":1").toList();
    this.client =
        new SimulatedApplicationClient(
            stage.world(), "operator", ClientConfig.of(addresses), _ -> {});
  }

  void poll() {
    stage.after(
        POLL_MILLIS,
        () -> {
          if (stage.world().nowNanos() < endNanos) {
            client.submit(new Call.GetCatalog(TIMEOUT_NANOS), this::proceed);
          }
        });
  }

  private void proceed(Reply reply) {
    TableSpec wanted = specs.get(next % specs.size());
    Table table =
        reply instanceof Reply.CatalogIs(Catalog catalog) ? catalog.table(wanted.name()) : null;
    if (table == null) {
      poll();
      return;
    }
    boolean starts = TableCopy.copy(table.spec()) == null;
    CatalogChange change =
        starts
            ? new CatalogChange.MigrateTable(wanted)
            : new CatalogChange.AdvanceMigration(
                table.id(), CatalogChange.MigrationStep.TAKE_LATEST, 0);
    next += starts ? 1 : 0;
    client.submit(new Call.Change(change, TIMEOUT_NANOS), _ -> poll());
  }
}
