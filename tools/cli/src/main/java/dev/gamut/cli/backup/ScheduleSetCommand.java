package dev.gamut.cli.backup;

import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.BackupState;
import dev.gamut.model.BackupStatus;
import dev.gamut.model.Member;
import dev.gamut.model.TimeToLive;
import dev.gamut.wire.BackupChange;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "set",
    description = {
      "Create or replace the cluster's backup schedule.",
      "",
      "Omitted options return to their defaults, and a warning reports each setting that this"
          + " turns off.",
      "",
      "One node runs the schedule, and another takes over if it fails. The nodes use their own AWS"
          + " credentials, and read the key file from their own disks."
          + " The command waits until a node"
          + " has opened the location. If it cannot, the previous schedule stays in effect."
          + " With --continuous, the schedule starts with a new backup each time it is set."
    },
    footer = {
      "",
      "Examples:",
      "  gamut backup schedule set --to s3://bucket/gamut --every 24h --keep 30d --continuous",
      "  gamut backup schedule set --to /mnt/backups --shared --key-file /etc/gamut/backup.key",
      "",
      "Exit codes: 0 set; 1 the nodes cannot use the location or the key, or not permitted; 2"
          + " usage; 4 it is set, but has not started or, with --wait, is failing."
    })
final class ScheduleSetCommand extends DataCommand {
  /// Longer than a lease and the first contact with an object store together.
  private static final long START_NANOS_MAX = TimeUnit.SECONDS.toNanos(90);

  private static final long POLL_MILLIS = 200;
  private static final Pattern LOOPBACK = Pattern.compile("(localhost|127\\.[0-9.]+|\\[::1]):\\d+");

  @Option(
      names = "--to",
      paramLabel = "LOCATION",
      required = true,
      description = "s3://BUCKET/PREFIX, or a directory on the nodes.")
  private String location = "";

  @Option(
      names = "--every",
      paramLabel = "DURATION",
      description = "The interval between backups, such as 6h or 7d. Default: 24h.")
  private String every = "24h";

  @Option(
      names = "--keep",
      paramLabel = "DURATION",
      description =
          "How far back the cluster stays restorable, such as 30d. Older backups of this cluster in"
              + " the location are deleted, including manual ones. Default: nothing is deleted.")
  private @Nullable String keep;

  @Option(
      names = "--continuous",
      description = "Also archive a restore point every 10 seconds, for point-in-time recovery.")
  private boolean isContinuous;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description =
          "Encrypt with the key or passphrase in this file, which must exist on every node.")
  private @Nullable Path keyFile;

  @Option(
      names = "--shared",
      description =
          "Confirm that the directory is the same file system on every node, such as an NFS mount.")
  private boolean isShared;

  @Option(
      names = "--wait",
      description = "Wait until the first backup, or the first restore point, is complete.")
  private boolean waits;

  @Override
  public ExitCode run(TcpClient client) throws InterruptedException {
    BackupSchedule schedule = schedule();
    requireReachable(client.catalog(connection.timeoutNanos()).members());
    BackupState before = ScheduleCommand.state(client, connection);
    BackupSchedule previous = before.schedule();
    ScheduleCommand.change(client, connection, new BackupChange.SetSchedule(schedule));
    long started = System.nanoTime();
    BackupState state =
        await(
            client,
            schedule,
            status -> !status.node().isEmpty() || System.nanoTime() - started > START_NANOS_MAX);
    BackupStatus first = state.status();
    List<String> warnings = ScheduleChanges.describe(previous, schedule);
    if (first.node().isEmpty()) {
      warnings.forEach(output::progress);
      throw CommandException.unavailable(
          "the schedule is set, but no node has started it yet",
          "Check `gamut status` and `gamut backup schedule show`.");
    }
    if (!first.isOpen()) {
      ScheduleCommand.change(client, connection, new BackupChange.SetSchedule(previous));
      throw CommandException.refused(
          first.node() + " cannot run the schedule: " + first.error(),
          describeRollback(previous)
              + " Nodes use their own files, and the environment with which they were started.");
    }
    if (waits) {
      output.progress("waiting for the first backup");
      state =
          await(
              client,
              schedule,
              status ->
                  !status.error().isEmpty()
                      || (status.backupMillis() > 0
                          && (!isContinuous
                              || (status.pointMillis() > 0
                                  && status.backupMillis() != before.status().backupMillis()))));
    }
    ScheduleCommand.print(output, state, warnings);
    return waits && !state.status().error().isEmpty() ? ExitCode.UNAVAILABLE : ExitCode.DONE;
  }

  private static String describeRollback(@Nullable BackupSchedule previous) {
    if (previous == null) {
      return "No schedule is set.";
    }
    return previous.isContinuous()
        ? "The previous schedule stays in effect, and starts a new base backup, which reads every"
            + " chunk that it reuses."
        : "The previous schedule stays in effect.";
  }

  private BackupSchedule schedule() {
    if (keyFile == null && KeyOptions.isInEnvironment()) {
      throw CommandException.usage(
          "a backup key is set in the environment, but the nodes do not receive it",
          "Add --key-file with the path of the key on the nodes, or unset the"
              + " variable for no encryption.");
    }
    boolean isS3 = BackupManifestStore.isS3(location);
    if (location.isBlank()) {
      throw CommandException.usage("--to is empty", "Specify s3://BUCKET/PREFIX or a directory.");
    }
    if (keep != null && millis("--keep", keep) < millis("--every", every)) {
      throw CommandException.usage(
          "--keep " + keep + " is shorter than the interval between backups, " + every,
          "Specify at least that interval. The unit m means minutes; six months are 183d.");
    }
    try {
      return new BackupSchedule(
          new SecureRandom().nextLong(),
          isS3 ? location : path("--to", Path.of(location)),
          millis("--every", every),
          keep == null ? 0 : millis("--keep", keep),
          isContinuous,
          keyFile == null ? "" : path("--key-file", keyFile));
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(
          String.valueOf(e.getMessage()), "See `gamut backup schedule set --help`.");
    }
  }

  private String path(String option, Path path) {
    if (!path.isAbsolute() && !connection.isLocal()) {
      throw CommandException.usage(
          option + " is a path on the nodes, so it must be absolute", "Start it with a slash.");
    }
    return path.toAbsolutePath().normalize().toString();
  }

  private static long millis(String option, String duration) {
    if (!duration.matches("\\d{1,9} *[smhd]") || duration.matches("0+ *.")) {
      throw CommandException.usage(
          option
              + " is "
              + Text.visible(duration)
              + ", but must be a positive duration with a unit",
          "Specify a value such as 90m, 24h or 30d.");
    }
    return TimeToLive.parse(duration).toMillis();
  }

  /// A directory that differs between nodes would scatter the backups over the cluster's own disks.
  private void requireReachable(List<Member> members) {
    boolean isOneHost =
        members.size() == 1
            || members.stream().allMatch(member -> LOOPBACK.matcher(member.address()).matches());
    if (!BackupManifestStore.isS3(location) && !isShared && !isOneHost) {
      throw CommandException.usage(
          "any node may run the schedule, so "
              + location
              + " must be the same directory on all of them",
          "If it is a shared mount, add --shared. Otherwise use s3://BUCKET/PREFIX.");
    }
  }

  private BackupState await(
      TcpClient client, BackupSchedule schedule, Predicate<BackupStatus> isReached)
      throws InterruptedException {
    while (true) {
      BackupState state = ScheduleCommand.state(client, connection);
      if (!schedule.equals(state.schedule())) {
        throw CommandException.refused(
            "another command has replaced the schedule",
            "`gamut backup schedule show` prints the current one.");
      }
      if (isReached.test(state.status())) {
        return state;
      }
      Thread.sleep(POLL_MILLIS);
    }
  }
}
