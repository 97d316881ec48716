package dev.gamut.simulation.backup;

import dev.gamut.backup.BackupPlatform;
import dev.gamut.backup.archive.BackupScheduleHost;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.Priority;
import dev.gamut.simulation.backup.BackupWriteHistory.Period;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs the backup schedule in place of a node, and passes its reports to the checks.
final class SimulatedScheduleHost implements BackupScheduleHost {
  private static final Pattern FINISHED =
      Pattern.compile("backup-finished.*?(\\d{4}-\\S+Z-\\p{XDigit}+)");

  private final SimulatedCommand command;
  private final SimulatedRepository repository;
  private final RepositoryChecks checks;
  private final BooleanSupplier holdsLock;
  private long backupStartMillis;

  SimulatedScheduleHost(
      SimulatedCommand command,
      SimulatedRepository repository,
      RepositoryChecks checks,
      BooleanSupplier holdsLock) {
    this.command = command;
    this.repository = repository;
    this.checks = checks;
    this.holdsLock = holdsLock;
  }

  @Override
  public String name() {
    return command.platform().process().machine().name();
  }

  @Override
  public BackupPlatform platform() {
    return command.platform();
  }

  @Override
  public BackupManifestStore openRepository(
      BackupSchedule schedule, BackupStorage.Access access, boolean mustExist) {
    if (access == BackupStorage.Access.BACKUP) {
      backupStartMillis = millis();
    }
    return repository.open(command);
  }

  @Override
  public ClusterClient connect(Priority priority) {
    return command;
  }

  @Override
  public boolean isCurrent() {
    return holdsLock.getAsBoolean();
  }

  @Override
  public long millis() {
    return platform().millis();
  }

  @Override
  public void info(String line) {
    command.progress(line);
    Matcher finished = FINISHED.matcher(line);
    if (finished.find()) {
      checks.backupReported(finished.group(1), new Period(backupStartMillis, millis()));
    } else {
      checks.checkRetention();
    }
  }

  /// The schedule logs the exceptions of bugs like any other failure.
  @Override
  public void warn(String line) {
    command.progress(line);
    if (line.contains("java.lang.") || line.contains("java.util.")) {
      throw new AssertionError("the schedule fails only because of faults: " + line);
    }
  }
}
