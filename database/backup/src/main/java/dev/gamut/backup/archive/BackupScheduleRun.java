package dev.gamut.backup.archive;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.BackupPlatform;
import dev.gamut.backup.read.BackupJob;
import dev.gamut.backup.read.ChangeCapture;
import dev.gamut.backup.repository.Archive;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.BackupRetentionPolicy;
import dev.gamut.backup.repository.ClusterLineage;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.repository.RestorePoint;
import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.LogLine;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.BackupState;
import dev.gamut.model.BackupStatus;
import dev.gamut.model.Priority;
import dev.gamut.wire.BackupChange;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a backup schedule for as long as a node holds its lock: takes restore points, starts
/// backups when they are due or a table needs a new base, and reports the status to the catalog.
///
/// A continuous schedule starts with a new base backup each time it is set, so that an operator can
/// make later restore points independent of damaged files.
///
/// Everything that a successor needs is in the repository. A node that keeps failing ends its run,
/// so that another node, whose credentials or network may work, can try.
public final class BackupScheduleRun {
  private static final Limit POINT_NANOS =
      new Limit(
          "backup.point-interval", TimeUnit.SECONDS.toNanos(10), 1_000_000_000L, 3_000_000_000L);

  /// A new table is tracked within about this time, and can then get its base backup.
  private static final long EARLY_POINT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int EARLY_POINTS_MAX = 4;
  private static final Limit FAILED_POINTS_MAX = new Limit("backup.failed-points", 3, 1, 2);
  private static final Limit REFRESH_NANOS =
      new Limit(
          "backup.refresh-interval", TimeUnit.SECONDS.toNanos(60), 1_000_000_000L, 10_000_000_000L);
  private static final long POLL_MILLIS = 100;

  private final BackupScheduleHost host;
  private final BackupPlatform platform;
  private final BackupSchedule schedule;
  private final ClusterClient client;
  private final BackupScheduleRepository repository;
  private final ClusterLineage lineage;
  private final Archiver archiver;
  private final BackupWorker worker;

  /// The points that were stored since the last refresh.
  private final List<String> unverified = new ArrayList<>();

  /// For each table that is not tracked, in how many consecutive points it was not.
  private Map<Integer, Integer> untrackedPoints = Map.of();

  private BackupStatus reported = BackupStatus.NONE;
  private String pointError;
  private String keyError = "";
  private long completeMillis;
  private long nextPointNanos;
  private long nextRefreshNanos;
  private int earlyPoints;
  private int failedPoints;
  private boolean hasPoint;
  private boolean needsBase;

  /// Whether the base backup with which the schedule starts is still to be taken.
  private boolean needsFirstBase;

  /// The time of the backup that the first base replaces.
  private final long earlierBackupMillis;

  private List<Integer> withoutBase = List.of();
  private long prunedAfterMillis = -1;
  private boolean hasPruned;
  private long lastBackupMillis;

  private BackupScheduleRun(
      BackupScheduleHost host,
      BackupSchedule schedule,
      ClusterClient client,
      BackupScheduleRepository repository,
      BackupState state)
      throws IOException, InterruptedException {
    this.host = host;
    this.platform = host.platform();
    this.nextPointNanos = platform.nanoTime();
    this.nextRefreshNanos = nextPointNanos;
    this.schedule = schedule;
    this.client = client;
    this.repository = repository;
    this.lineage = ClusterLineage.of(client.catalog());
    if (lineage.instance().isEmpty()) {
      throw BackupException.unavailable(
          "cannot store the instance id of the cluster in a flag",
          "Remove a flag if their limit is reached.");
    }
    refreshBackups();
    RestorePoint last =
        schedule.isContinuous()
            ? repository.archive(lineage).lastIntactBefore(Long.MAX_VALUE)
            : null;
    archiver =
        new Archiver(
            client,
            lineage.archive(),
            last,
            host::millis,
            platform::randomLong,
            ChangeCapture.PAGE_COUNT.getInt());
    for (BackupManifestStore.Saved base : repository.archive(lineage).bases()) {
      requireNonNull(base.manifest().link()).readUntil().values().forEach(archiver::advanceTo);
    }
    earlierBackupMillis = lastBackupMillis;
    // A status without a node does not depend on clocks, but does not survive a failover.
    needsFirstBase =
        schedule.isContinuous()
            && (state.status().node().isEmpty() || lastBackupMillis < state.sinceMillis());
    String lastError = state.status().error();
    pointError = schedule.isContinuous() ? lastError : "";
    worker = new BackupWorker(host, schedule, repository.memory(), isDue() ? lastError : "");
  }

  /// Returns when the node has lost the schedule, or has reported that it cannot run it.
  ///
  /// @param state as in the catalog
  public static void run(BackupScheduleHost host, BackupSchedule schedule, BackupState state)
      throws InterruptedException {
    try (ClusterClient client = host.connect(Priority.INTERACTIVE)) {
      try (BackupScheduleRepository repository =
          new BackupScheduleRepository(host, schedule, state.status().backupMillis() > 0)) {
        admit(host, schedule, client, repository);
        new BackupScheduleRun(host, schedule, client, repository, state).loop();
      } catch (IOException | RuntimeException | LinkageError | OutOfMemoryError e) {
        if (host.isCurrent()) {
          host.warn(LogLine.of("backup-failed", "reason", describe(e)));
          boolean _ =
              send(client, schedule, new BackupStatus(host.name(), false, 0, 0, 0, 0, describe(e)));
        }
      }
    }
  }

  /// A full repository cannot be written, so its expired backups are deleted before giving up.
  private static void admit(
      BackupScheduleHost host,
      BackupSchedule schedule,
      ClusterClient client,
      BackupScheduleRepository repository)
      throws IOException, InterruptedException {
    repository.refresh(); // First, because it verifies that the manifests fit in memory.
    BackupJob job =
        new BackupJob(
            client, host.platform(), repository.backups(), BackupJob.Options.DEFAULT, _ -> {});
    try {
      job.admit();
    } catch (IOException failure) {
      if (schedule.keepMillis() == 0) {
        throw failure;
      }
      long horizon = host.millis() - schedule.keepMillis();
      if (!repository.mayHaveBeenPruned(horizon)) {
        throw failure;
      }
      try (BackupWorker worker = new BackupWorker(host, schedule, repository.memory(), "")) {
        worker.pruneNow(
            BackupRetentionPolicy.Policy.since(horizon, ClusterLineage.of(client.catalog())));
      }
      job.admit();
    }
  }

  private void loop() throws IOException, InterruptedException {
    try (worker) {
      report();
      while (host.isCurrent()
          && (worker.isBusy()
              || (!FAILED_POINTS_MAX.isReachedBy(failedPoints) && !worker.isFailing()))) {
        if (worker.hasEnded()) {
          refreshBackups();
          // A table whose base has just been taken is restorable from the next point on.
          nextPointNanos = needsBase || needsFirstBase ? platform.nanoTime() : nextPointNanos;
          needsBase = false;
          needsFirstBase &= lastBackupMillis == earlierBackupMillis;
        }
        if (schedule.isContinuous() && platform.nanoTime() - nextPointNanos >= 0) {
          takePoint();
        }
        if (platform.nanoTime() - nextRefreshNanos >= 0) {
          refresh();
        }
        startWork();
        report();
        platform.sleep(POLL_MILLIS);
      }
    }
  }

  private void takePoint() throws InterruptedException {
    long started = platform.nanoTime();
    nextPointNanos = started + POINT_NANOS.get();
    String error;
    try {
      RestorePoint point = archiver.takePoint(repository.backups().storage(), host::requireCurrent);
      unverified.add(point.id());
      failedPoints = 0;
      countUntracked(point);
      error = fault(point);
      evaluate(point, started);
    } catch (IOException | BackupException e) {
      failedPoints++;
      error = "cannot archive a restore point: " + describe(e);
    }
    if (error.isEmpty() != pointError.isEmpty() && host.isCurrent()) {
      if (error.isEmpty()) {
        host.info(LogLine.of("archive-resumed", "location", schedule.location()));
      } else {
        host.warn(LogLine.of("archive-failed", "reason", error));
      }
    }
    pointError = error;
  }

  private String fault(RestorePoint point) {
    if (point.millis() - host.millis() > BackupStatus.GAP_MILLIS) {
      return "restore points have times in the future, because a clock was ahead: "
          + point.id()
          + ". Correct the clocks, and move the schedule to a new location.";
    }
    List<TableBackup> expected =
        point.manifest().tables().stream().filter(table -> !awaitsTracking(table)).toList();
    List<String> missing = point.manifest().with(expected).missing();
    return missing.isEmpty()
        ? ""
        : "the last restore point is incomplete: " + String.join("; ", missing);
  }

  private void countUntracked(RestorePoint point) {
    Map<Integer, Integer> counts = new TreeMap<>();
    for (TableBackup table : point.manifest().tables()) {
      if (!archiver.isTracked(table)) {
        int id = table.tracking().table();
        counts.put(id, untrackedPoints.getOrDefault(id, 0) + 1);
      }
    }
    untrackedPoints = counts;
  }

  /// Returns whether the replicas of a table may still be starting to track its changes.
  private boolean awaitsTracking(TableBackup table) {
    Integer points = untrackedPoints.get(table.tracking().table());
    return points != null && points <= EARLY_POINTS_MAX;
  }

  private void evaluate(RestorePoint point, long startedNanos) {
    Archive archive = repository.archive(lineage);
    List<TableBackup> tables = point.manifest().tables();
    boolean isEarly = tables.stream().anyMatch(this::awaitsTracking);
    if (isEarly) {
      nextPointNanos = startedNanos + EARLY_POINT_NANOS;
    }
    earlyPoints = isEarly ? earlyPoints + 1 : 0;
    if (earlyPoints == 0 || earlyPoints > EARLY_POINTS_MAX) {
      hasPoint = true;
      List<Integer> lacking =
          tables.stream()
              .filter(TableBackup::isComplete)
              .filter(table -> archiver.isTracked(table) && archive.basesOf(point, table).isEmpty())
              .map(table -> table.tracking().table())
              .toList();
      if (!withoutBase.containsAll(lacking)) {
        worker.endPause();
      }
      withoutBase = lacking;
      needsBase = !lacking.isEmpty();
    }
    if (archive.isComplete(point)) {
      completeMillis = point.millis();
    }
  }

  private void refresh() {
    nextRefreshNanos = platform.nanoTime() + REFRESH_NANOS.get();
    try {
      repository.refreshKeys();
      refreshBackups();
      if (!repository.hasPoints(lineage, unverified)) {
        host.warn(
            LogLine.of("archive-failed", "reason", "recent restore points have been deleted"));
        archiver.startOver();
      }
      unverified.clear();
      keyError = "";
    } catch (IOException | BackupException e) {
      nextRefreshNanos = platform.nanoTime() + POINT_NANOS.get();
      keyError = describe(e);
    }
  }

  private void refreshBackups() throws IOException {
    repository.refresh();
    lastBackupMillis = repository.lastBackupMillis(lineage);
  }

  private boolean isDue() {
    return needsFirstBase || Math.abs(host.millis() - lastBackupMillis) >= schedule.everyMillis();
  }

  private void startWork() {
    if ((needsBase || isDue()) && (hasPoint || !schedule.isContinuous())) {
      worker.backUp(new Owner(), needsFirstBase);
    }
    long horizon = host.millis() - schedule.keepMillis();
    boolean isPruneDue = lastBackupMillis != prunedAfterMillis && repository.hasExpired(horizon);
    // A prune that stopped early, also in an earlier run, leaves chunks without expired manifests.
    boolean mayBeUnfinished =
        (!hasPruned || worker.hasPruneFailed()) && repository.mayHaveBeenPruned(horizon);
    if (schedule.keepMillis() > 0
        && (isPruneDue || mayBeUnfinished)
        && worker.prune(BackupRetentionPolicy.Policy.since(horizon, lineage))) {
      hasPruned = true;
      prunedAfterMillis = isPruneDue ? lastBackupMillis : prunedAfterMillis;
    }
  }

  private final class Owner implements BackupJob.Owner {
    @Override
    public @Nullable String lastPoint() {
      RestorePoint last = archiver.last();
      return last == null ? null : last.id();
    }

    @Override
    public long millis() {
      return archiver.millis();
    }

    @Override
    public void requireCurrent() {
      host.requireCurrent();
    }

    @Override
    public void requireMemory(long newChunks) throws IOException {
      repository.memory().requireForNewChunks(newChunks);
    }
  }

  private void report() throws InterruptedException {
    String error =
        Stream.of(pointError, keyError, worker.error())
            .filter(each -> !each.isEmpty())
            .findFirst()
            .orElse("");
    // `schedule set --wait` waits for a new time, which is sent with the first point after it.
    long backupMillis = needsFirstBase ? 0 : lastBackupMillis;
    BackupStatus status =
        new BackupStatus(host.name(), true, backupMillis, completeMillis, 0, 0, error);
    if (!status.equals(reported) && host.isCurrent() && send(client, schedule, status)) {
      reported = status;
    }
  }

  private static boolean send(ClusterClient client, BackupSchedule schedule, BackupStatus status)
      throws InterruptedException {
    return client.ask(
            new Call.Change(new BackupChange.Report(schedule.id(), status), client.timeoutNanos()))
        instanceof Reply.Changed;
  }

  /// Returns the cause of a failure and its remedy, on one line.
  static String describe(Throwable failure) {
    Throwable explained = failure.getCause() instanceof BackupException cause ? cause : failure;
    return switch (explained) {
      case BackupException known ->
          known.remedy().isEmpty()
              ? known.text()
              : known.text().replaceFirst("\\.$", "") + ". " + known.remedy().replace('\n', ' ');
      case AccessDeniedException denied -> "permission denied: " + denied.getMessage();
      case FileSystemException other when other.getReason() == null -> other.toString();
      case IOException other -> String.valueOf(other.getMessage());
      case NoClassDefFoundError missing ->
          "the AWS SDK is not on the class path of this node: " + missing.getMessage();
      default -> explained.toString();
    };
  }
}
