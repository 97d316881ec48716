package dev.gamut.server.jobs;

import dev.gamut.backup.BackupClusterConnection;
import dev.gamut.backup.BackupException;
import dev.gamut.backup.archive.BackupScheduleHost;
import dev.gamut.backup.archive.BackupScheduleRun;
import dev.gamut.client.DistributedLock;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.HeldLock;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.Priority;
import dev.gamut.rpc.RoundTripEstimate;
import dev.gamut.server.ServerNode;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Competes for the lock of the backup schedule whenever the catalog has one, and runs the schedule
/// while this node holds the lock.
public final class BackupScheduler implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);
  private static final Duration LEASE = Duration.ofSeconds(8);
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration CLAIM_INTERVAL = Duration.ofSeconds(1);

  /// After a failed run, the other nodes get the lock first.
  private static final Duration YIELD = Duration.ofSeconds(10);

  /// A thread that waits for the storage cannot always be interrupted.
  private static final Duration CLOSE_MAX = Duration.ofSeconds(2);

  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final ServerNode node;
  private final Thread thread;
  private final Thread monitor;
  private volatile boolean isClosed;

  private BackupScheduler(ServerNode node) {
    this.node = node;
    this.thread = Thread.ofPlatform().name("backup-schedule").daemon().unstarted(this::run);
    this.monitor =
        Thread.ofPlatform().name("backup-monitor").daemon().unstarted(new BackupMonitor(node));
  }

  public static BackupScheduler start(ServerNode node) {
    BackupScheduler scheduler = new BackupScheduler(node);
    scheduler.thread.start();
    scheduler.monitor.start();
    return scheduler;
  }

  private @Nullable BackupSchedule schedule() {
    return isClosed || node.isLost() ? null : node.catalog().backups().schedule();
  }

  private void run() {
    try {
      while (!isClosed) {
        if (schedule() != null) {
          try (Gamut gamut = GatewayClient.connectAsNode(node, Priority.INTERACTIVE)) {
            compete(
                gamut
                    .lock(BackupSchedule.LOCK)
                    .withLease(LEASE)
                    .withOwner("node " + node.config().nodeId()));
          }
        }
        Thread.sleep(POLL);
      }
    } catch (InterruptedException _) {
      // The node is stopping.
    }
  }

  private void compete(DistributedLock lock) throws InterruptedException {
    for (BackupSchedule schedule = schedule(); schedule != null; schedule = schedule()) {
      boolean hasFailed = false;
      try (HeldLock held = lock.view().isPresent() ? null : lock.tryAcquire().orElse(null)) {
        if (held != null) {
          Host host = new Host(schedule, held);
          BackupScheduleRun.run(host, schedule, node.catalog().backups());
          hasFailed = host.isCurrent();
        }
      } catch (GamutException e) {
        LOG.debug("cannot acquire the lock of the backup schedule", e);
      }
      long end = System.nanoTime() + (hasFailed ? YIELD : CLAIM_INTERVAL).toNanos();
      while (System.nanoTime() - end < 0 && schedule.equals(schedule())) {
        Thread.sleep(POLL);
      }
    }
  }

  private final class Host implements BackupScheduleHost {
    private final BackupSchedule schedule;
    private final HeldLock lock;

    Host(BackupSchedule schedule, HeldLock lock) {
      this.schedule = schedule;
      this.lock = lock;
    }

    @Override
    public String name() {
      return node.config().nodeId().toString();
    }

    @Override
    public ClusterClient connect(Priority priority) {
      return new BackupClusterConnection(
          GatewayClient.connectAsNode(node, priority),
          null,
          () ->
              node.gateways().withRoundTrips(TIMEOUT_NANOS, RoundTripEstimate.PER_DEFAULT_TIMEOUT),
          () -> connect(priority));
    }

    @Override
    public long millis() {
      try {
        return node.clusterMillis().get(TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw BackupException.unavailable("the node is stopping", "");
      } catch (ExecutionException | TimeoutException e) {
        throw BackupException.unavailable("cannot read the node's clock: " + e, "");
      }
    }

    @Override
    public boolean isCurrent() {
      return lock.isHeld() && schedule.equals(schedule());
    }

    @Override
    public void info(String line) {
      LOG.info(line);
    }

    @Override
    public void warn(String line) {
      LOG.warn(line);
    }
  }

  /// Releases the lock if the thread stops in time. Otherwise other nodes wait for the lease.
  @Override
  public void close() {
    isClosed = true;
    thread.interrupt();
    monitor.interrupt();
    try {
      boolean _ = thread.join(CLOSE_MAX) && monitor.join(CLOSE_MAX);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
