package dev.gamut.jobs.index;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.jobs.lease.LeasedJob;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Table;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Maintains a global secondary index asynchronously. The index entries are the items of a separate
/// table. Every node runs a worker, but only the holder of the index's lock writes ([IndexJob]).
///
///     acquire      wait for the lock, and read the position that was last saved in the index table
///     build        if there is none, index all existing documents ([IndexBuild])
///     follow       read the change feed of the indexed table, and add and delete index entries
///     checkpoint   save the position once those entries are written
///
/// A new lock holder repeats the changes after the saved position, which leaves the same entries.
/// Every write carries the lock's fencing token, so a late write from a former holder cannot undo
/// its successor's work. Calls are bound to table ids, because a name can be reused after a drop.
///
/// See `docs/internals/decisions/0047-global-indexes.md`.
public final class IndexWorker {
  final JobContext context;

  /// What is indexed.
  final Table table;

  /// The table of the index.
  final Table rows;

  final IndexSpec index;
  private final LeasedJob job;

  public IndexWorker(JobContext context, Table table, Table rows, IndexSpec index) {
    this.context = context;
    this.table = table;
    this.rows = rows;
    this.index = index;
    this.job =
        new LeasedJob(
            context, GlobalIndex.lockOf(rows.name()), lease -> new IndexJob(this, lease).begin());
  }

  /// Takes calls for the indexed table alone: once it is gone another may have its name.
  BiConsumer<Call, Consumer<Reply>> table() {
    return boundTo(table);
  }

  /// The same for the table of the index.
  BiConsumer<Call, Consumer<Reply>> rows() {
    return boundTo(rows);
  }

  private BiConsumer<Call, Consumer<Reply>> boundTo(Table of) {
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
