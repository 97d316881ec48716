package dev.gamut.backup.archive;

import dev.gamut.backup.read.BackupJob;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.BackupRetentionPolicy;
import dev.gamut.backup.repository.ChunkWriter;
import dev.gamut.backup.repository.PruneRun;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.base.LogLine;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.Priority;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Takes the backups of a schedule and deletes the expired ones, on a thread of its own so that
/// restore points continue. Its methods are called from one thread.
final class BackupWorker implements AutoCloseable {
  private final BackupScheduleHost host;
  private final BackupSchedule schedule;
  private final BackupMemoryEstimate memory;
  private final ExecutorService thread;
  private final ScheduledWorkRetry backups;
  private final ScheduledWorkRetry prunes;
  private @Nullable Future<?> running;

  /// Whether the last backup failed, rather than completed with or without omissions.
  private volatile boolean hasThrown;

  /// @param error to report until the first backup has ended
  BackupWorker(
      BackupScheduleHost host, BackupSchedule schedule, BackupMemoryEstimate memory, String error) {
    this.memory = memory;
    this.host = host;
    this.schedule = schedule;
    this.thread = host.platform().newThreads("backup-worker", 1);
    this.backups = new ScheduledWorkRetry(host.platform()::nanoTime, error);
    this.prunes = new ScheduledWorkRetry(host.platform()::nanoTime, "");
  }

  boolean isBusy() {
    return running != null;
  }

  /// Returns true once for each backup or prune that has ended.
  boolean hasEnded() {
    if (running == null || !running.isDone()) {
      return false;
    }
    running = null;
    return true;
  }

  /// Returns why the last backup or prune failed; empty if neither did.
  String error() {
    return backups.error().isEmpty() ? prunes.error() : backups.error();
  }

  /// Returns whether backups keep failing in a way that another node might not.
  boolean isFailing() {
    return hasThrown && backups.failures() >= 4;
  }

  /// Lets the next backup start without waiting for the pause after a failure, unless the last one
  /// had too many new chunks.
  void endPause() {
    backups.endPause();
  }

  /// Starts a backup, unless the worker is busy or waits after a failure.
  ///
  /// @param verifiesAll whether the checksums of all reused chunks are verified, also those of
  ///   tables that are read incrementally
  void backUp(BackupJob.Owner owner, boolean verifiesAll) {
    if (running == null && backups.mayStart()) {
      var options =
          new BackupJob.Options(
              List.of(), false, false, verifiesAll ? ChunkWriter.Verify.checksum : null);
      running = thread.submit(() -> runBackup(owner, options));
    }
  }

  /// Returns whether a prune was started.
  boolean prune(BackupRetentionPolicy.Policy policy) {
    if (running != null || !prunes.mayStart()) {
      return false;
    }
    running = thread.submit(() -> pruneNow(policy));
    return true;
  }

  /// Prunes on the calling thread, and logs a failure.
  void pruneNow(BackupRetentionPolicy.Policy policy) {
    prunes.ended(logged(runPrune(policy)));
  }

  boolean hasPruneFailed() {
    return prunes.failures() > 0;
  }

  private String logged(String error) {
    if (!error.isEmpty() && host.isCurrent()) {
      host.warn(LogLine.of("backup-failed", "reason", error));
    }
    return error;
  }

  private void runBackup(BackupJob.Owner owner, BackupJob.Options options) {
    hasThrown = true;
    var hasReread = new AtomicBoolean();
    String omissions;
    try (ClusterClient client = host.connect(Priority.BATCH);
        BackupManifestStore repository =
            host.openRepository(schedule, BackupStorage.Access.BACKUP, true)) {
      memory.requireForBackup(repository.storage());
      BackupJob.Done done =
          new BackupJob(client, host.platform(), repository, options, _ -> hasReread.set(true))
              .run(owner);
      hasThrown = false;
      host.info(
          LogLine.of(
              "backup-finished",
              "backup",
              done.id(),
              "readItems",
              done.readItems(),
              "storedBytes",
              done.storedBytes()));
      omissions =
          done.manifest().isComplete()
              ? ""
              : "backup "
                  + done.id()
                  + " is incomplete: "
                  + String.join("; ", done.manifest().missing());
    } catch (IOException
        | InterruptedException
        | RuntimeException
        | LinkageError
        | OutOfMemoryError e) {
      backupFailed(e, hasReread.get());
      return;
    }
    backups.ended(logged(omissions));
  }

  /// A backup with too many new chunks has read much of the cluster and leaves its chunks, so it is
  /// not repeated soon. If it read tables twice, it counted their chunks twice and may well fit.
  void backupFailed(Throwable cause, boolean hasReread) {
    String error = logged("the backup failed: " + BackupScheduleRun.describe(cause));
    if (cause instanceof BackupMemoryEstimate.TooManyChunksException && !hasReread) {
      backups.postpone(error, schedule.everyMillis());
    } else {
      backups.ended(error);
    }
  }

  private String runPrune(BackupRetentionPolicy.Policy policy) {
    try (BackupManifestStore repository =
        host.openRepository(schedule, BackupStorage.Access.PRUNE, true)) {
      memory.requireForPrune(repository.storage());
      PruneRun.Plan plan = new PruneRun(repository, policy, _ -> {}).run(host.platform());
      host.info(
          LogLine.of(
              "backups-pruned",
              "backups",
              plan.decision().removed().size(),
              "freedBytes",
              plan.freedBytes()));
      List<String> damaged = plan.decision().damaged();
      return damaged.isEmpty() ? "" : damaged.getFirst() + " is missing or damaged";
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      return "cannot delete expired backups: " + BackupScheduleRun.describe(e);
    }
  }

  /// Interrupts the work without waiting for it. A backup is not committed once the node has lost
  /// the schedule.
  @Override
  public void close() {
    thread.shutdownNow();
  }
}
