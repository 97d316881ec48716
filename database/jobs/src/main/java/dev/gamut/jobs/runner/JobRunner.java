package dev.gamut.jobs.runner;

import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.io.Loop;
import dev.gamut.jobs.TableJobSupervisor;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.world.ClientWorld;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Runs global index maintenance and table migrations on a client's event loop. Every node runs
/// one; a lock ensures that only one of them works on a given index or migration at a time.
public final class JobRunner implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(JobRunner.class.getName());

  /// A worker that is unresponsive for this long is replaced.
  private static final long LEASE_MILLIS = 10_000;

  /// If the locks are not released within this time, other nodes wait for the leases to expire.
  private static final long CLOSE_MILLIS = 500;

  private final Loop loop;
  private final TableJobSupervisor workers;

  private JobRunner(Loop loop, TableJobSupervisor workers) {
    this.loop = loop;
    this.workers = workers;
  }

  /// Starts the jobs. Close the runner before the client.
  ///
  /// @param world the world through which `gamut` is connected
  /// @param principal the user on whose behalf the jobs read and write
  /// @param owner the name shown as the holder of the locks
  public static JobRunner start(Gamut gamut, ClientWorld world, String principal, String owner) {
    BiConsumer<Call, Consumer<Reply>> calls =
        (call, done) -> {
          var _ =
              gamut
                  .send(call, null, principal)
                  .thenAccept(done)
                  .exceptionally(
                      failure -> {
                        LOG.log(
                            System.Logger.Level.ERROR,
                            "index maintenance or table migration failed",
                            failure);
                        return null;
                      });
        };
    TableJobSupervisor workers =
        new TableJobSupervisor(
            new JobContext(
                calls,
                world.loop(),
                world.clock(),
                world.entropy(),
                owner,
                LEASE_MILLIS,
                JobContext.ENTRY_BYTES));
    world.loop().post(workers::start);
    return new JobRunner(world.loop(), workers);
  }

  /// Checks the catalog for new jobs without the usual delay of up to two seconds. Thread-safe.
  public void refresh() {
    loop.post(() -> workers.refresh(() -> {}));
  }

  /// Stops the jobs and releases their locks, so that another node can continue immediately.
  @Override
  public void close() {
    CountDownLatch released = new CountDownLatch(1);
    loop.post(() -> workers.close(released::countDown));
    boolean wasInterrupted = Thread.interrupted();
    try {
      boolean _ = released.await(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      wasInterrupted = true;
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
