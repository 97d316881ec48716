package dev.gamut.simulation.backup;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.restore.RestoreSwapUndo;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.CopyRules;
import dev.gamut.model.Flag;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.RestoredTableSwap;
import dev.gamut.model.internal.TableState;
import dev.gamut.simulation.backup.BackupWriteHistory.Binding;
import dev.gamut.simulation.backup.BackupWriteHistory.Period;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Creates, renames, migrates and restores tables, and records their names in the history.
final class BackupTableOperator {
  static final String KEPT = "-before-restore";
  static final Flag FLAG = Flag.on("saved");
  private static final String UNDONE = "-before-undo";

  /// How long guarantee 24 exempts an unreachable node after it reconnects.
  private static final long EXEMPTION_MILLIS = 10_000;

  private final SimulatedWorld world;
  private final RandomSource random;
  private final SimulatedCommandRunner commands;
  private final BackupWriteHistory history;
  private final Supplier<Catalog> latest;
  private int names;
  private int restores;
  private long healingMillis;

  BackupTableOperator(
      SimulatedWorld world,
      SimulatedCommandRunner commands,
      BackupWriteHistory history,
      Supplier<Catalog> latest) {
    this.world = world;
    this.random = world.entropy("operator");
    this.commands = commands;
    this.history = history;
    this.latest = latest;
  }

  /// An atomic change of some names.
  private final class NameChange {
    private final List<Binding> removed = new ArrayList<>();
    private final List<Binding> added = new ArrayList<>();

    BackupTableModel remove(String name) {
      removed.add(history.lastBinding(name));
      return removed.getLast().table;
    }

    void add(String name, BackupTableModel table) {
      added.add(history.newBinding(name, table));
    }

    void start() {
      removed.forEach(each -> each.certainUntil = Math.min(each.certainUntil, world.wallMillis()));
      added.forEach(each -> each.possibleFrom = Math.min(each.possibleFrom, world.wallMillis()));
    }

    void finish() {
      for (Binding each : removed) {
        each.possibleUntil = world.wallMillis();
        each.exempt = commands.unreachable();
        each.exemptUntil = Math.max(world.wallMillis(), healingMillis) + EXEMPTION_MILLIS;
      }
      added.forEach(each -> each.certainFrom = world.wallMillis());
    }
  }

  /// Announces when the current faults end.
  void expectHealingIn(long nanos) {
    healingMillis = world.wallMillis() + nanos / 1_000_000;
  }

  int restores() {
    return restores;
  }

  private String newName() {
    return "t" + ++names;
  }

  BackupSimulationData create() {
    BackupSimulationData data = new BackupSimulationData(newName(), random);
    NameChange change = new NameChange();
    change.add(data.name, new BackupTableModel(data, Map.of()));
    change.start();
    apply(new CatalogChange.CreateTable(data.drawSpec(random, latest.get().members())));
    change.finish();
    if (data.index != null) {
      apply(
          new CatalogChange.CreateIndex(
              data.name, IndexSpec.local(BackupSimulationData.INDEX, "group").with(data.index)));
    }
    return data;
  }

  void apply(CatalogChange change) {
    commands.run("apply " + change, command -> command.ask(call(change), Reply.Changed.class));
  }

  private static Call call(CatalogChange change) {
    return new Call.Change(change, 5 * SimulatedCommand.TIMEOUT_NANOS);
  }

  /// A repeat fails without waiting for isolated nodes, so the name then remains possible.
  private void removeName(NameChange names, CatalogChange change) {
    names.start();
    commands.run(
        "apply " + change,
        command -> {
          Reply reply = command.ask(call(change));
          if (reply instanceof Reply.Changed) {
            names.finish();
          } else if (!(reply instanceof Reply.Failed(Failure why)
              && why.reason() == Failure.Reason.NO_SUCH_TABLE)) {
            throw BackupException.of(reply);
          }
        });
  }

  void rename(BackupSimulationData data) {
    String name = newName();
    NameChange change = new NameChange();
    change.add(name, change.remove(data.name));
    removeName(change, new CatalogChange.RenameTable(data.name, name));
    data.name = name;
  }

  void migrate(BackupSimulationData data) {
    Catalog catalog = latest.get();
    Table before = requireNonNull(catalog.table(data.name));
    TableSpec wanted = data.drawSpec(random, catalog.members());
    if (wanted.strategy() == before.spec().strategy()) {
      return;
    }
    CatalogChange migration =
        new CatalogChange.MigrateTable(CopyRules.plannedFor(before, wanted, catalog));
    commands.run(
        "migrate to " + wanted,
        command -> {
          Table now = requireNonNull(latest.get().table(data.name));
          if (now.id().equals(before.id())) {
            if (!TableState.of(now).isMigrating()) {
              var _ = command.ask(call(migration), Reply.Changed.class);
            }
            throw new IOException("the migration is unfinished");
          }
        });
  }

  void check(String name) {
    commands.run("check " + name, command -> new BackupTableChecks(history, command, name).run());
  }

  private void checkAndDrop(String name) {
    check(name);
    NameChange change = new NameChange();
    var _ = change.remove(name);
    removeName(change, new CatalogChange.DropTable(name));
  }

  /// Restores some tables of a random backup or restore point, and checks them.
  void restore(SimulatedRepository repository, RepositoryChecks checks) throws IOException {
    Selection backup = checks.draw(random);
    boolean replaces = random.chance(0.6);
    Map<String, String> savedNames = backup == null ? Map.of() : drawTables(backup, replaces);
    if (backup == null || savedNames.isEmpty()) {
      return;
    }
    NameChange change = new NameChange();
    for (var each : savedNames.entrySet()) {
      BackupTableModel table =
          restoredModel(checks, backup, each.getValue(), currentToken(each.getKey()));
      if (replaces) {
        change.add(each.getKey() + KEPT, change.remove(each.getKey()));
      }
      change.add(each.getKey(), table);
    }
    RestoreCommands restore = new RestoreCommands(repository.copy(), backup, savedNames, replaces);
    if (random.chance(0.3)) {
      restore.loseChunk(random);
    }
    commands.run(
        "restore " + savedNames + " from " + backup.id(),
        command -> restore.restore(command, change::start));
    change.finish();
    restores++;
    List<String> restored = List.copyOf(savedNames.keySet());
    restored.forEach(name -> history.lastBinding(name).table.restoredMillis = world.wallMillis());
    if (replaces) {
      keepOrUndo(restored);
    } else {
      restored.forEach(this::checkAndDrop);
    }
  }

  private BackupTableModel restoredModel(
      RepositoryChecks checks, Selection backup, String saved, long token) throws IOException {
    BackupTableModel table =
        new BackupTableModel(history.lastBinding(saved).table.data, checks.read(backup, saved));
    table.hidden.putAll(checks.readHidden(backup, saved));
    table.inheritedTokens.put(
        0L, Math.max(history.fencingToken(saved, checks.periodOf(backup)), token));
    return table;
  }

  /// Empties the cluster, and restores the last backup, which must have the tables and [#FLAG].
  void restoreCluster(
      SimulatedRepository repository, RepositoryChecks checks, List<BackupSimulationData> datasets)
      throws IOException {
    Selection backup = checks.lastBackup();
    Map<String, String> savedNames = new TreeMap<>();
    NameChange change = new NameChange();
    for (BackupSimulationData data : datasets) {
      // A lock holder of the lost cluster can have a token that is not in the backup.
      BackupTableModel table = restoredModel(checks, backup, data.name, world.wallMillis() / 2);
      checkAndDrop(data.name);
      change.add(data.name, table);
      savedNames.put(data.name, data.name);
    }
    apply(new CatalogChange.RemoveFlag(FLAG.name()));
    change.start();
    commands.run(
        "restore the cluster from " + backup.id(),
        new RestoreCommands(repository, backup, savedNames, false)::restoreCluster);
    change.finish();
    restores++;
    datasets.forEach(
        data -> history.lastBinding(data.name).table.restoredMillis = world.wallMillis());
  }

  private Map<String, String> drawTables(Selection backup, boolean replaces) {
    List<TableBackup> tables = backup.manifest().tables();
    Map<String, String> savedNames = new TreeMap<>();
    for (int left = 1 + random.below(2); left > 0; left--) {
      TableBackup table = tables.get(random.below(tables.size()));
      if (table.isComplete() && history.names().contains(table.name())) {
        savedNames.put(
            replaces ? history.lastBinding(table.name()).table.data.name : newName(), table.name());
      }
    }
    return savedNames;
  }

  private long currentToken(String name) {
    return history.fencingToken(name, new Period(world.wallMillis(), world.wallMillis()));
  }

  private void keepOrUndo(List<String> restored) {
    world.runFor(random.between(1_000_000, 1_000_000_000));
    restored.forEach(this::check);
    if (random.chance(0.5)) {
      restored.forEach(name -> checkAndDrop(name + KEPT));
      return;
    }
    List<Long> tokens = restored.stream().map(this::currentToken).toList();
    NameChange change = new NameChange();
    for (String name : restored) {
      change.add(name + UNDONE, change.remove(name));
      change.add(name, change.remove(name + KEPT));
    }
    long number = RestoredTableSwap.all(latest.get()).toList().getLast().number();
    change.start();
    commands.run(
        "undo " + restored,
        command ->
            new RestoreSwapUndo(command.restoreCalls(), command.catalog(), number).run(false));
    change.finish();
    for (int i = 0; i < restored.size(); i++) {
      history
          .lastBinding(restored.get(i))
          .table
          .inheritedTokens
          .put(world.wallMillis(), tokens.get(i));
      checkAndDrop(restored.get(i) + UNDONE);
      check(restored.get(i));
    }
  }
}
