package dev.gamut.server.jobs;

import dev.gamut.admin.BackupHealth;
import dev.gamut.backup.archive.RepositoryProbe;
import dev.gamut.backup.archive.RepositoryProbe.Failure;
import dev.gamut.backup.storage.S3Storage;
import dev.gamut.base.LogLine;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.BackupState;
import dev.gamut.server.ServerNode;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks regularly that this node could take over the backup schedule, and adds the figures of
/// [BackupHealth] to the node's status. Runs until its thread is interrupted.
final class BackupMonitor implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(BackupMonitor.class);
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /// Requests to an object store are billed.
  private static final Duration S3_INTERVAL = Duration.ofSeconds(60);

  /// A check of an unresponsive network file system may never return.
  private static final Duration CHECK_MAX = Duration.ofSeconds(60);

  private final ServerNode node;
  private final RepositoryProbe probe = new RepositoryProbe();
  private volatile Check last = new Check(null, null, false, 0);

  /// @param failure while the check runs, that of the previous check
  /// @param nanos when the check started or ended
  private record Check(
      @Nullable BackupSchedule schedule, @Nullable Failure failure, boolean isRunning, long nanos) {
    boolean isOlderThan(Duration age) {
      return System.nanoTime() - nanos > age.toNanos();
    }

    @Nullable Failure failureOf(@Nullable BackupSchedule current) {
      if (isRunning && isOlderThan(CHECK_MAX)) {
        return new Failure(false, "the location does not respond");
      }
      return current != null && current.equals(schedule) ? failure : null;
    }
  }

  BackupMonitor(ServerNode node) {
    this.node = node;
  }

  @Override
  public void run() {
    node.setHostFigures(this::figures);
    try {
      while (true) {
        BackupState state = node.catalog().backups();
        BackupSchedule schedule = state.schedule();
        boolean hasBackups = state.status().backupMillis() > 0;
        // The node that first runs a schedule creates the repository.
        boolean exists = hasBackups || state.status().isOpen();
        if (schedule != null && exists && !node.isLost() && isDue(schedule)) {
          check(schedule, hasBackups);
        }
        Thread.sleep(POLL);
      }
    } catch (InterruptedException _) {
      // The node is stopping.
    }
  }

  private boolean isDue(BackupSchedule schedule) {
    boolean isS3 = schedule.location().startsWith(S3Storage.SCHEME);
    return !schedule.equals(last.schedule())
        || last.isOlderThan(isS3 && last.failure() == null ? S3_INTERVAL : INTERVAL);
  }

  private void check(BackupSchedule schedule, boolean hasBackups) {
    Failure previous = last.failureOf(schedule);
    last = new Check(schedule, previous, true, System.nanoTime());
    Failure failure = probe.check(schedule, hasBackups);
    last = new Check(schedule, failure, false, System.nanoTime());
    if (failure != null && !failure.equals(previous) && !Thread.currentThread().isInterrupted()) {
      LOG.warn(
          LogLine.of(
              "backup-failed",
              "reason",
              "this node cannot open the repository: " + failure.reason()));
    }
  }

  private Map<String, Long> figures(long clockAheadMillis) {
    BackupState state = node.catalog().backups();
    return BackupHealth.figures(
        state, last.failureOf(state.schedule()), Instant.now().minusMillis(clockAheadMillis));
  }
}
