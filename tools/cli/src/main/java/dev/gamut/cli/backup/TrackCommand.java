package dev.gamut.cli.backup;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.wire.BackupChange;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "track",
    description = {
      "Turn change tracking on or off, for incremental backups without a schedule.",
      "",
      "While changes are tracked, each partition records the keys that have changed in the last 8"
          + " days, in up to 128 MiB. From the second backup on, only those items of a large table"
          + " are read. A schedule tracks changes regardless of this setting."
    },
    footer = {
      "",
      "Example:",
      "  gamut backup track on",
      "",
      "Exit codes: 0 done; 1 not permitted; 2 usage; 4 not applied."
    })
final class TrackCommand extends DataCommand {
  private enum Setting {
    on,
    off
  }

  @Parameters(paramLabel = "on|off", description = "Whether to track changes.")
  private Setting setting = Setting.on;

  @Override
  public ExitCode run(TcpClient client) throws InterruptedException {
    ScheduleCommand.change(
        client, connection, new BackupChange.TrackChanges(setting == Setting.on));
    boolean isScheduled =
        setting == Setting.off && ScheduleCommand.state(client, connection).schedule() != null;
    output.sayDone(
        "change tracking is " + setting,
        Map.of("tracking", setting == Setting.on),
        isScheduled
            ? List.of("changes are still tracked while a backup schedule is set")
            : List.of());
    return ExitCode.DONE;
  }
}
