package dev.gamut.cli.backup;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `gamut backup`.
@Command(
    name = "backup",
    description = {
      "Create, schedule and manage backups.",
      "",
      "S3 settings come from the environment, or else from the profile in ~/.aws:"
          + " AWS_PROFILE, AWS_ENDPOINT_URL, AWS_REGION (default with an endpoint: us-east-1),"
          + " AWS_CA_BUNDLE, AWS_MAX_ATTEMPTS, and the profile's s3 addressing_style (default with"
          + " an endpoint: path). Credentials are access keys, a web identity, the profile"
          + " (without MFA prompts), or the container or instance role, in that order. Outages are"
          + " retried for 5 minutes. The store must be strongly consistent, and support"
          + " ListObjectsV2 with start-after, which excludes directory buckets.",
      "",
      "Reading needs s3:ListBucket and s3:GetObject. A backup also needs s3:PutObject, and"
          + " s3:DeleteObject on leases/. Pruning, --keep and key rotation need s3:DeleteObject on"
          + " the whole prefix."
    },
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
