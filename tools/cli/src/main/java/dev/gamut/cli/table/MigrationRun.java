package dev.gamut.cli.table;

import dev.gamut.admin.MigrationView;
import dev.gamut.admin.TableText;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Interruption;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.MigrationStep;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs an online migration of a table to another strategy or other partitions, and shows its
/// progress.
final class MigrationRun {
  private static final long LOOK_MILLIS = 200;

  private final TcpClient client;
  private final OutputOptions output;
  private final long timeoutNanos;
  private final String name;

  MigrationRun(TcpClient client, OutputOptions output, long timeoutNanos, String name) {
    this.client = client;
    this.output = output;
    this.timeoutNanos = timeoutNanos;
    this.name = name;
  }

  void tell(String what) {
    output.progress(name + ": " + what);
  }

  List<Reply.MemberStatus> members() throws InterruptedException {
    return client.members(timeoutNanos);
  }

  TableSurvey survey(ItemConversion conversion) throws InterruptedException {
    return TableSurvey.of(client, conversion, timeoutNanos, output);
  }

  void begin(TableSpec wanted) throws InterruptedException {
    client.change(new Call.Change(new CatalogChange.MigrateTable(wanted), timeoutNanos));
  }

  void proceed(Table table, MigrationStep step) throws InterruptedException {
    proceed(table, step, 0);
  }

  void proceed(Table table, MigrationStep step, long argument) throws InterruptedException {
    if (!step.isOfFirstCopies() && isOfEarlierRelease(table.id())) {
      if (step == MigrationStep.LIMIT_BUDGET) {
        tell("--max-pause has no effect: release 0.4.0 allows each attempt one second");
      }
      return;
    }
    client.change(
        new Call.Change(
            new CatalogChange.AdvanceMigration(table.id(), step, argument), timeoutNanos));
  }

  /// Whether a node of release 0.4.0 started the migration. It rejects the later steps.
  private boolean isOfEarlierRelease(TableId id) throws InterruptedException {
    Table table = client.catalog(timeoutNanos).table(id);
    if (table == null) {
      return false;
    }
    TableState state = TableState.of(table);
    return state.isMigrating() && state.cutover() == null;
  }

  /// Waits for the cutover, and prints the result.
  ///
  /// @param waitSeconds how long nothing may change before this gives up waiting
  /// @param fields for programs
  ExitCode finish(Table before, int waitSeconds, Map<String, Object> fields)
      throws InterruptedException {
    Catalog catalog = await(before.id(), waitSeconds);
    Table table = catalog == null ? null : catalog.table(name);
    if (catalog == null || table == null) {
      fields.put("underWay", true);
      output.sayDone(name + " is being migrated. " + goesOn(), fields);
      return ExitCode.UNKNOWN;
    }
    fields.putAll(TableText.fields(table.spec()));
    String text = TableText.text(table.spec());
    TableId others = TableState.of(table).leftOverTable();
    Table leftOver = others == null ? null : catalog.table(others);
    if (leftOver != null) {
      fields.put("leftOverIn", leftOver.name());
      text +=
          Text.format(
              "%nTo see the values that the table could not store: gamut scan %s", leftOver.name());
    }
    output.sayDone(text, fields);
    return ExitCode.DONE;
  }

  /// Returns the catalog after the cutover, or null if there is no progress for too long.
  private @Nullable Catalog await(TableId before, int waitSeconds) throws InterruptedException {
    try (Interruption _ = new Interruption(() -> output.progress(goesOn()))) {
      long changed = System.nanoTime();
      Set<String> said = new HashSet<>();
      Set<String> stages = new HashSet<>();
      while (true) {
        try {
          Catalog catalog = client.catalog(timeoutNanos);
          MigrationView view = view(catalog, before);
          if (view == null) {
            return catalog;
          }
          // Attempts that fail again and again are no progress.
          if (stages.add(view.stage())) {
            changed = System.nanoTime();
          }
          if (said.add(view.progress())) {
            output.progressInPlace(name + ": " + view.progress());
          }
        } catch (CommandException failure) {
          // The migration has started, so a failed poll does not mean "not carried out".
          if (failure.exit() != ExitCode.UNAVAILABLE) {
            throw failure;
          }
        }
        if (System.nanoTime() - changed >= TimeUnit.SECONDS.toNanos(waitSeconds)) {
          return null;
        }
        Thread.sleep(LOOK_MILLIS);
      }
    } finally {
      output.endProgress();
    }
  }

  /// Returns the progress of a migration, or null after its cutover.
  private @Nullable MigrationView view(Catalog catalog, TableId before)
      throws InterruptedException {
    Table table = catalog.table(name);
    if (table != null && before.equals(TableState.of(table).predecessor())) {
      return null;
    }
    if (table == null || !table.id().equals(before)) {
      throw CommandException.refused("table " + name + " was dropped during the migration", "");
    }
    MigrationView view = MigrationView.of(catalog, table, members());
    if (view == null) {
      throw CommandException.refused(
          "the migration of table "
              + name
              + " was canceled, or too few nodes remain to complete it",
          "The table is unchanged.");
    }
    return view;
  }

  private String goesOn() {
    return Text.format(
        "The migration continues in the background: `gamut status %s` shows its progress, and"
            + " `gamut table alter %s --cancel` cancels it.",
        name, name);
  }
}
