package dev.gamut.jobs.index;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.RangePart;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.call.IndexConflictScan;
import dev.gamut.client.core.index.IndexBuildProgress;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.jobs.lease.BackfillPageSource;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.jobs.lease.JobLease;
import dev.gamut.jobs.lease.LeasedJob;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.SynchronousIndex.State;
import dev.gamut.model.Table;
import dev.gamut.model.Value;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/// Builds a synchronous index while its table is in use. One node runs it at a time, under the
/// index's lock.
///
///     enable     wait until every partition maintains the index, so that later writes update it
///     backfill   scan the keys, and commit transactions that write their current rows
///     seal       mark each partition of the index as complete, for reads from followers
///     check      search the rows for conflicts ([IndexConflictScan]). At the first one, record
///                `CONFLICTS` and wait for its repair
///     publish    record `READY` in the catalog
///
/// The partitions derive the rows from the stored documents, so a backfill transaction has no
/// conditions, and repeating it or receiving it late is harmless. A checkpoint lets the next lock
/// holder resume. It remains valid after a rename or migration, which starts a new job.
public final class SynchronousIndexBuild {
  private static final Limit PAGE_COUNT = new Limit("jobs.backfill-page-keys", 400, 2, 8);
  private static final Limit TRANSACTION_COUNT = new Limit("jobs.backfill-keys", 100, 1, 4);
  private static final int PAGE_SIZE = 256 << 10;
  private static final long RECHECK_NANOS = 500_000_000;

  /// The timeout of a transaction. Its sequential waves need many round trips between distant
  /// sites, and a retry after a timeout starts over.
  private static final long TRANSACTION_NANOS = 25_000_000_000L;

  private final JobLease lease;
  private final Table table;
  private final Table rows;
  private final SynchronousIndex index;
  private IndexBuildProgress progress = IndexBuildProgress.START;
  private boolean hasReportedConflicts;

  private SynchronousIndexBuild(JobLease lease, Table table, Table rows) {
    this.lease = lease;
    this.table = table;
    this.rows = rows;
    this.index = requireNonNull(SynchronousIndex.of(rows.spec()));
  }

  /// Returns the job that builds an index.
  ///
  /// @param table the indexed table, from a catalog that contains the index
  /// @param rows the table that stores the index
  public static LeasedJob job(JobContext context, Table table, Table rows) {
    return new LeasedJob(
        context,
        GlobalIndex.lockOf(rows.name()),
        lease -> new SynchronousIndexBuild(lease, table, rows).resume());
  }

  private void resume() {
    lease.ask(
        client(rows),
        new Call.Get(rows.name(), IndexRows.PROGRESS, linearizable()),
        reply -> {
          try {
            progress = IndexBuildProgress.of(reply instanceof Reply.Read read ? read.item() : null);
          } catch (MalformedException _) {
            progress = IndexBuildProgress.START;
          }
          if (progress.isChecking()) {
            check(scanFromCheckpoint());
          } else if (table.isCut()) {
            commit(List.of(), this::backfill);
          } else {
            // The table has no items, and its partitions will maintain the index from the start. A
            // transaction would give it one partition before an import could split it.
            seal(0);
          }
        });
  }

  private void backfill() {
    Bytes token = progress.position().isEmpty() ? null : progress.position();
    PageRequest page = new PageRequest(PAGE_COUNT.getInt(), PAGE_SIZE, token);
    Call.Scan scan = new Call.Scan(table.name(), new ScanRange.All(), page, linearizable());
    submit(
        table,
        SelectiveRead.of(scan, Selection.ALL.counting()),
        reply -> {
          if (reply instanceof Reply.Page found) {
            writeRows(found);
            return;
          }
          if (hasFailed(reply, Failure.Reason.BAD_REQUEST)) {
            // The table no longer accepts the page token.
            progress = IndexBuildProgress.START;
          }
          retry(reply, this::backfill);
        });
  }

  private void writeRows(Reply.Page page) {
    List<Key> keys = page.rows().stream().map(Reply.Row::key).toList();
    long documents = progress.documents() + keys.size();
    Bytes next = page.resume();
    int permille =
        keys.isEmpty()
            ? progress.permille()
            : BackfillPageSource.permille(
                table, keys.getLast().encodedKey(table.spec().partitionBy()));
    Runnable then =
        next == null
            ? () -> awaitRedisCommit(() -> seal(documents))
            : () -> save(new IndexBuildProgress(false, documents, permille, next), this::backfill);
    List<List<Key>> parts =
        keys.stream().gather(Gatherers.windowFixed(TRANSACTION_COUNT.getInt())).toList();
    int[] unfinished = {parts.size() + 1};
    Runnable finished =
        () -> {
          if (--unfinished[0] == 0) {
            then.run();
          }
        };
    parts.forEach(part -> commit(part, finished));
    finished.run();
  }

  /// Writes the rows of some documents. An aborted transaction is divided, so that one that is too
  /// large, or contains frequently written keys, eventually needs only one lock.
  private void commit(List<Key> keys, Runnable then) {
    List<Call.Part> parts = new ArrayList<>();
    keys.forEach(key -> parts.add(new Call.Part(table.name(), key, new Condition.Always(), null)));
    RangeRead.Span span = new RangeRead.Backfill(index.index().name());
    RangeRead step = new RangeRead(span, null, false, 0, List.of());
    parts.add(new RangePart(table.name(), step, false).part());
    submit(
        table,
        new Call.Transact(parts, WriteTerms.within(TRANSACTION_NANOS)),
        reply -> {
          boolean isDivisible =
              keys.size() > 1
                  && (reply instanceof Reply.Written(Outcome.Aborted _, _)
                      || hasFailed(reply, Failure.Reason.LIMIT)
                      || hasFailed(reply, Failure.Reason.BAD_REQUEST));
          if (reply instanceof Reply.Written(Outcome.Applied _, _)) {
            then.run();
          } else if (isDivisible) {
            int half = keys.size() / 2;
            commit(keys.subList(0, half), () -> commit(keys.subList(half, keys.size()), then));
          } else {
            retry(reply, () -> commit(keys, then));
          }
        });
  }

  /// Waits for a large Redis commit that may have been decided before the index existed. Its writes
  /// cannot be rejected, so they may add duplicates until the index is sealed. The commit in a
  /// table that is being restored continues only after the restore.
  private void awaitRedisCommit(Runnable then) {
    if (!index.isUnique() || table.partitions().size() > 1 || TableState.of(table).isStaged()) {
      then.run();
      return;
    }
    submit(
        table,
        new Call.Get(table.name(), RedisItems.PENDING, linearizable()),
        reply -> {
          if (reply instanceof Reply.Read read && read.item() == null) {
            then.run();
          } else {
            retry(reply, () -> awaitRedisCommit(then));
          }
        });
  }

  private void seal(long documents) {
    IndexBuildProgress next = new IndexBuildProgress(true, documents, 0, Bytes.EMPTY);
    lease.askAll(
        client(rows),
        IndexRows.seals(rows).stream().map(seal -> put(seal, Bytes.EMPTY)).toList(),
        () -> save(next, () -> check(scanFromCheckpoint())));
  }

  private IndexConflictScan scanFromCheckpoint() {
    return new IndexConflictScan(
        this::submit,
        table,
        rows,
        progress.checked(),
        () -> TRANSACTION_NANOS,
        failure -> retry(failure, () -> check(scanFromCheckpoint())));
  }

  private void check(IndexConflictScan scan) {
    Bytes position = scan.position();
    if (position == null) {
      // The supervisor closes the job once it sees the state.
      record(State.READY, () -> {});
      return;
    }
    int permille = BackfillPageSource.permille(rows, position);
    save(
        new IndexBuildProgress(true, progress.documents(), permille, position),
        () -> scan.advance(found -> found.ifPresentOrElse(_ -> awaitRepair(), () -> check(scan))));
  }

  private void awaitRepair() {
    if (hasReportedConflicts) {
      lease.context().later(RECHECK_NANOS, () -> check(scanFromCheckpoint()));
    } else {
      hasReportedConflicts = true;
      record(State.CONFLICTS, this::awaitRepair);
    }
  }

  private void record(State state, Runnable then) {
    CatalogChange change = new CatalogChange.SetIndexState(rows.id(), state);
    submit(
        new Call.Change(change, JobLease.TIMEOUT_NANOS),
        // The client reports an idempotent change as made even if it has lost the response.
        _ ->
            submit(
                new Call.GetCatalog(JobLease.TIMEOUT_NANOS),
                reply -> {
                  if (reply instanceof Reply.CatalogIs(Catalog catalog) && has(catalog, state)) {
                    then.run();
                  } else {
                    lease.pause(() -> record(state, then));
                  }
                }));
  }

  private boolean has(Catalog catalog, State state) {
    Table current = catalog.table(rows.id());
    return current == null
        || requireNonNull(SynchronousIndex.of(current.spec())).state().compareTo(state) >= 0;
  }

  private void save(IndexBuildProgress next, Runnable then) {
    if (next.equals(progress)) {
      then.run();
      return;
    }
    progress = next;
    lease.ask(client(rows), put(IndexRows.PROGRESS, next.encode()), _ -> then.run());
  }

  private Call put(Key row, Bytes value) {
    Condition fenced = new Condition.Fenced(lease.lock(), lease.token(), new Condition.Always());
    return new Call.Put(rows.name(), row, Value.bytes(value), fenced, JobLease.TIMEOUT_NANOS);
  }

  /// Repeats a step, unless a table was dropped, renamed or replaced, which needs another job.
  private void retry(Reply failure, Runnable step) {
    if (hasFailed(failure, Failure.Reason.NO_SUCH_TABLE)) {
      lease.end();
    } else {
      lease.pause(step);
    }
  }

  private static boolean hasFailed(Reply reply, Failure.Reason reason) {
    return reply instanceof Reply.Failed(Failure failure) && failure.reason() == reason;
  }

  private static ReadTerms linearizable() {
    return new ReadTerms(Level.linearizable(), false, JobLease.TIMEOUT_NANOS)
        .withIntent(RequestIntent.INTERNAL);
  }

  private BiConsumer<Call, Consumer<Reply>> client(Table of) {
    return (call, done) -> submit(of, (Call.OfTable) call, done);
  }

  private void submit(Table of, Call.OfTable call, Consumer<Reply> done) {
    submit(new TableBoundCall(of.id(), call), done);
  }

  /// Submits a call and delivers its reply, both only while the lease lasts.
  private void submit(Call call, Consumer<Reply> done) {
    if (!lease.isOver()) {
      lease
          .context()
          .client()
          .accept(
              call,
              reply -> {
                if (!lease.isOver()) {
                  done.accept(reply);
                }
              });
    }
  }
}
