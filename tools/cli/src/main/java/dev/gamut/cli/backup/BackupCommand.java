package dev.gamut.cli.backup;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `gamut backup`.
@Command(
    name = "backup",
    description = "Create, schedule and manage backups.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      BackupCreateCommand.class,
      BackupListCommand.class,
      BackupCheckCommand.class,
      BackupPruneCommand.class,
      BackupCatCommand.class,
      ScheduleCommand.class,
      TrackCommand.class,
      KeyCommand.class
    },
    footer = {
      "",
      "Examples:",
      "  gamut backup create /backups/gamut",
      "  gamut backup schedule set --to s3://bucket/gamut --every 24h --keep 30d --continuous",
      "  gamut backup list /backups/gamut",
      "  gamut backup check /backups/gamut",
      "  gamut backup prune /backups/gamut --keep 30",
      "  gamut restore /backups/gamut stock --as stock-yesterday"
    })
public final class BackupCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing subcommand");
  }
}
