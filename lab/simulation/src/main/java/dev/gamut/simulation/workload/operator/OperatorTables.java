package dev.gamut.simulation.workload.operator;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.jobs.migration.StagedTable;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.workload.BackgroundWorkers;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.simulation.workload.TableSpecGenerator;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RestoreStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tables on which [HastyOperator] may run any command. Those whose names start with `kept` are
/// never dropped, so every item written to one must remain in one of them, however they are
/// renamed, converted, moved or replaced by a restore.
final class OperatorTables extends LogicalProcess {
  static final String KEPT = "kept";
  static final String DOOMED = "doomed";

  private static final int ITEMS_MAX = 30;

  private final TableSpecGenerator specs;
  private final boolean mayBeLocal;
  private final List<Key> acknowledged = new ArrayList<>();
  private int keys;

  /// @param mayBeLocal whether a table may have a single replica that cannot move
  OperatorTables(Seat seat, TableSpecGenerator specs, boolean mayBeLocal) {
    super(seat, specs.entropy());
    this.specs = specs;
    this.mayBeLocal = mayBeLocal;
  }

  /// Returns whether a table is one of these, or its copy, predecessor, index or restored form.
  static boolean isOwn(Catalog catalog, Table table) {
    String owner = catalog.ownerOf(table);
    return owner.startsWith(KEPT) || owner.startsWith(DOOMED);
  }

  String drawName(String prefix) {
    return prefix + (entropy.chance(0.7) ? "-a" : "-b");
  }

  TableSpec drawSpec(String name) {
    TableSpec kind = entropy.chance(0.35) ? specs.withQuorums(name, false) : specs.ordered(name);
    if (mayBeLocal && entropy.chance(0.1)) {
      kind = TableSpec.local(name);
    }
    if (kind.strategy().hasQuorums() && entropy.chance(0.4)) {
      return kind.byRange().withPartitions(2);
    }
    return specs.partitioned(
        entropy.chance(0.7) ? kind.withChanges(Duration.ofSeconds(10)) : kind, 2);
  }

  void start() {
    load.finalChecks.start(
        this,
        () -> {
          create(drawSpec(KEPT + "-a"));
          create(drawSpec(DOOMED + "-a"));
          takeTurns(SECOND, this::write);
        },
        this::finalFault);
  }

  private void write() {
    Key key = Key.of("k" + entropy.below(8) + "-kept" + keys++);
    Value value = Value.document("{\"field\":" + keys + "}");
    Call put = new Call.Put(drawName(KEPT), key, value, new Condition.Always(), SECOND);
    if (acknowledged.size() < ITEMS_MAX
        && await(put) instanceof Reply.Written(Outcome.Applied _, _)) {
      acknowledged.add(key);
    }
  }

  /// Completes the restore of an empty table, and sometimes undoes it.
  void publish(Table staged) {
    StagedTable loader = new StagedTable(staged, BackgroundWorkers.ENTRY_BYTES, SECOND);
    if (staged.partitions().stream()
        .flatMap(partition -> loader.open(partition).stream())
        .allMatch(open -> await(open) instanceof Reply.Part)) {
      List<TableId> tables = List.of(staged.id());
      RestoreStep step =
          entropy.chance(0.6)
              ? new RestoreStep.Swap(tables)
              : new RestoreStep.Publish(tables, entropy.chance(0.5));
      if (change(new CatalogChange.OfRestore(step)) instanceof Reply.Changed(long swap)
          && entropy.chance(0.5)) {
        write();
        List<String> names = List.of(TableRestore.target(staged.spec()));
        change(new CatalogChange.OfRestore(new RestoreStep.Undo(swap, names)));
      }
    }
  }

  private @Nullable String finalFault() {
    if (!(await(new Call.GetCatalog(BasicWorkload.TIMEOUT_NANOS))
        instanceof Reply.CatalogIs(Catalog catalog))) {
      return "liveness: the catalog cannot be read after healing";
    }
    List<TableId> restores = TableRestore.unfinished(catalog).stream().map(Table::id).toList();
    if (!restores.isEmpty()) {
      change(new CatalogChange.OfRestore(new RestoreStep.End(restores)));
      return "liveness: restores cannot be ended: " + restores;
    }
    for (Table table : catalog.userTables()) {
      if (isOwn(catalog, table) && catalog.copyOf(table) != null) {
        change(
            new CatalogChange.AdvanceMigration(
                table.id(), CatalogChange.MigrationStep.TAKE_LATEST, 0));
        return "liveness: an accepted conversion does not complete: " + table;
      }
    }
    List<Key> lost = new ArrayList<>(acknowledged);
    for (Table table : catalog.userTables()) {
      if (table.name().startsWith(KEPT)) {
        lost.removeIf(key -> contains(table, key));
      }
    }
    return lost.isEmpty() ? null : "administrative commands lose no data: " + lost + " are missing";
  }

  private boolean contains(Table table, Key key) {
    return await(
                new Call.Get(
                    table.name(), key, ReadTerms.allAcknowledged(BasicWorkload.TIMEOUT_NANOS)))
            instanceof Reply.Read(Item item, _)
        && item != null;
  }
}
