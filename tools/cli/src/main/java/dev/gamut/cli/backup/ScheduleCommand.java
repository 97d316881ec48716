package dev.gamut.cli.backup;

import dev.gamut.admin.BackupScheduleView;
import dev.gamut.base.JsonFields;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.NodeReleases;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.BackupState;
import dev.gamut.model.Catalog;
import dev.gamut.wire.BackupChange;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `gamut backup schedule`.
@Command(
    name = "schedule",
    description = "Manage scheduled backups and continuous archiving.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ScheduleSetCommand.class,
      ScheduleCommand.Show.class,
      ScheduleCommand.Remove.class
    })
public final class ScheduleCommand implements Runnable {
  private static final long WARNING_NANOS = 2_000_000_000L;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "no schedule command is specified");
  }

  static BackupState state(TcpClient client, ConnectionOptions connection)
      throws InterruptedException {
    return client
        .ask(new BackupCall.GetSchedule(connection.timeoutNanos()), Reply.CatalogIs.class)
        .catalog()
        .backups();
  }

  static void change(TcpClient client, ConnectionOptions connection, BackupChange change)
      throws InterruptedException {
    NodeReleases.requireSupported(client.members(connection.timeoutNanos()));
    client.change(new Call.Change(change, connection.timeoutNanos()));
  }

  /// Returns the schedule for `gamut status`, or null if there is none or it cannot be read.
  public static @Nullable BackupScheduleView view(TcpClient client, long timeoutNanos)
      throws InterruptedException {
    return client.ask(new BackupCall.GetSchedule(client.withRoundTrips(timeoutNanos, 6)))
            instanceof Reply.CatalogIs(Catalog catalog)
        ? BackupScheduleView.of(catalog.backups(), Instant.now())
        : null;
  }

  /// Warns that continuous archiving, if it is on, does not cover a replaced or new table yet.
  ///
  /// @param table a description, such as `a restored table`
  public static void warnOfGap(TcpClient client, OutputOptions output, String table)
      throws InterruptedException {
    BackupScheduleView view = view(client, WARNING_NANOS);
    if (view != null && view.schedule().isContinuous()) {
      output.progress(
          "warning: "
              + table
              + " has no restore points until the schedule has backed it up. Before another"
              + " risky change, wait for a new restore point in `gamut backup schedule show`.");
    }
  }

  static void print(OutputOptions output, BackupState state, List<String> warnings) {
    BackupScheduleView view = BackupScheduleView.of(state, Instant.now());
    boolean isTracking = state.trackingMillis() > 0;
    output.sayDone(
        view == null
            ? "no backup schedule; change tracking is " + (isTracking ? "on" : "off")
            : String.join("\n", view.toLines(ZoneId.systemDefault())),
        JsonFields.of("schedule", view == null ? null : view.toMap(), "tracking", isTracking),
        warnings);
  }

  @Command(
      name = "show",
      description = {
        "Show the backup schedule and its status.",
        "",
        "The state is starting until there is something to restore, lagging if the last restore"
            + " point is more than 30 seconds old or a backup is overdue, failing if there is an"
            + " error, and otherwise ok."
      },
      footer = {
        "",
        "Example:",
        "  gamut backup schedule show --output json",
        "",
        "Exit codes: 0 shown; 1 not permitted; 4 no node responded in time."
      })
  static final class Show extends DataCommand {
    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      print(output, state(client, connection), List.of());
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "drop",
      description =
          "Stop scheduled backups and continuous archiving. Existing backups are not deleted.",
      footer = {
        "",
        "Example:",
        "  gamut backup schedule drop",
        "",
        "Exit codes: 0 removed, or no schedule was set; 1 not permitted; 4 not applied."
      })
  static final class Remove extends DataCommand {
    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      BackupSchedule previous = state(client, connection).schedule();
      change(client, connection, new BackupChange.SetSchedule(null));
      print(output, state(client, connection), ScheduleChanges.describe(previous, null));
      return ExitCode.DONE;
    }
  }
}
