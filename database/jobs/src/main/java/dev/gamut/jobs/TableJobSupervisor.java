package dev.gamut.jobs;

import dev.gamut.base.ClusterVersion;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.jobs.index.IndexWorker;
import dev.gamut.jobs.index.SynchronousIndexBuild;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.jobs.lease.LeasedJob;
import dev.gamut.jobs.migration.MigrationWorker;
import dev.gamut.model.Catalog;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.internal.TableState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Keeps the global indexes of a cluster, and copies the tables that are replaced by a target: one
/// worker each. Every node has one of these, and locks decide whose workers work. On the client's
/// loop.
public final class TableJobSupervisor {
  private static final long TIMEOUT_NANOS = 5_000_000_000L;
  private static final long INTERVAL_NANOS = 2_000_000_000L;

  private final JobContext context;
  private final Map<Job, Worker> workers = new HashMap<>();
  private boolean isClosed;

  /// The table that is written. One that gets another name needs another worker.
  ///
  /// @param source the table that is read, which a migration can replace
  private record Job(TableId table, String name, TableId source) {
    static Job of(Table table, Table source) {
      return new Job(table.id(), table.name(), source.id());
    }
  }

  /// Works until it is closed.
  ///
  /// @param close runs when the lock has been released
  private record Worker(Runnable start, Consumer<Runnable> close) {}

  public TableJobSupervisor(JobContext context) {
    this.context = context;
  }

  /// Looks now and then what there is to do.
  public void start() {
    refresh(() -> context.later(INTERVAL_NANOS, this::start));
  }

  /// Starts and stops workers for the latest catalog now, instead of after the next interval.
  public void refresh(Runnable then) {
    if (isClosed) {
      return;
    }
    context
        .client()
        .accept(
            new Call.GetCatalog(TIMEOUT_NANOS),
            reply -> {
              if (reply instanceof Reply.CatalogIs(Catalog catalog) && !isClosed) {
                adjust(catalog);
              }
              then.run();
            });
  }

  private void adjust(Catalog catalog) {
    Set<Job> gone = new HashSet<>(workers.keySet());
    for (Table table : catalog.tables().values()) {
      for (Table rows : catalog.indexTables(table)) {
        GlobalIndex index = GlobalIndex.of(rows.spec());
        if (index != null && !isIndexedByMigration(catalog, table)) {
          keep(
              Job.of(rows, table),
              gone,
              () -> worker(new IndexWorker(context, table, rows, index.index())));
        }
        SynchronousIndex synchronous = SynchronousIndex.of(rows.spec());
        if (synchronous != null && synchronous.state() != SynchronousIndex.State.READY) {
          keep(
              Job.of(rows, table),
              gone,
              () -> worker(SynchronousIndexBuild.job(context, table, rows)));
        }
      }
      Table copy = catalog.copyOf(table);
      if (copy != null) {
        keep(
            Job.of(copy, table),
            gone,
            () -> worker(new MigrationWorker(context, catalog, table, copy)));
      }
    }
    for (Job job : gone) {
      Worker ended = workers.remove(job);
      if (ended != null) {
        ended.close().accept(() -> {});
      }
    }
  }

  /// A migration runs the index workers of its target, unless its worker is of release 0.5.0.
  private static boolean isIndexedByMigration(Catalog catalog, Table table) {
    return TableState.of(table).isTarget()
        && !TableRestore.isStaged(table.spec())
        && catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  private static Worker worker(IndexWorker worker) {
    return new Worker(worker::start, worker::close);
  }

  private static Worker worker(MigrationWorker worker) {
    return new Worker(worker::start, worker::close);
  }

  private static Worker worker(LeasedJob job) {
    return new Worker(job::start, job::close);
  }

  private void keep(Job job, Set<Job> gone, Supplier<Worker> made) {
    if (!gone.remove(job)) {
      Worker worker = made.get();
      workers.put(job, worker);
      worker.start().run();
    }
  }

  /// @param released runs when the lock has been released at once
  public void close(Runnable released) {
    isClosed = true;
    Set<Job> left = new HashSet<>(workers.keySet());
    if (left.isEmpty()) {
      released.run();
    }
    workers.forEach(
        (job, worker) ->
            worker
                .close()
                .accept(
                    () -> {
                      // One that was still waiting for its lock releases it again when it has it.
                      if (left.remove(job) && left.isEmpty()) {
                        released.run();
                      }
                    }));
  }
}
