package dev.gamut.jobs.migration;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.jobs.lease.LeasedJob;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.TableState;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Online migration: copies a table that is in use into a target table, which then replaces it (see
/// [dev.gamut.model.TableCopy]). Every node runs a worker, but only the holder of the migration's
/// lock copies ([MigrationJob]).
///
///     backfill   copy all items with their versions, a few partitions at a time, and save the
///                progress
///     follow     apply the source's change feed until the target is close behind
///     prepare    check that a cutover can succeed, and transfer the outcomes of earlier writes
///                ([CutoverPreparation])
///     cut over   lock the source, copy the last changes, and give the target the table's name
///                ([CutoverRun])
///
/// A new lock holder resumes from the saved progress. Clients wait only during the cutover, and
/// only the catalog decides whether it succeeds. An attempt that fails or exceeds its time budget
/// unlocks the source, and is retried with backoff.
///
/// The time budget is catalog state and grows after failures, up to a limit. Unless the operator
/// sets it, the catalog leader derives it from [dev.gamut.model.internal.RequestPauseLimit] and its
/// round trip to the most distant node. The target catches up in rounds before the lock
/// ([MigrationBacklog]), so that the rest fits.
///
/// Loss reports and conflict logs remain in the replaced table, and readers follow the chain of
/// migrations. A drain lowers a replaced table's replica count if necessary, and makes a
/// multi-leader one leaderless. A source replica writes a journal marker when it is retired, so
/// that a node that restarts with an older catalog does not recreate it.
///
/// See `docs/internals/decisions/0052-online-migration.md`.
public final class MigrationWorker {
  private final JobContext context;
  final Table source;
  final Table target;

  /// For the values that the target has no place for; null where there are none.
  final @Nullable Table leftOver;

  private final LeasedJob job;

  public MigrationWorker(JobContext context, Catalog catalog, Table source, Table target) {
    TableId others = TableState.of(target).leftOverTable();
    this.leftOver = others == null ? null : catalog.table(others);
    this.context = context;
    this.source = source;
    this.target = target;
    this.job =
        new LeasedJob(
            context, "copy/" + target.id(), lease -> new MigrationJob(this, lease).begin());
  }

  /// Takes calls for one of the two tables alone: once it is gone another may have its name.
  BiConsumer<Call, Consumer<Reply>> boundTo(Table of) {
    return (call, done) ->
        context
            .client()
            .accept(
                call instanceof Call.OfTable one ? new TableBoundCall(of.id(), one) : call, done);
  }

  public void start() {
    job.start();
  }

  /// @param released runs when the lock has been released
  public void close(Runnable released) {
    job.close(released);
  }
}
