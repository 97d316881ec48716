package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.call.ClientCore.CallContext;
import dev.gamut.client.core.index.IndexBuildProgress;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.client.core.operation.ClientErrorMessages;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.Catalog;
import dev.gamut.model.IndexDuplicate;
import dev.gamut.model.IndexStatus;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.SynchronousIndex.State;
import dev.gamut.model.Table;
import dev.gamut.rpc.TimedTask;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Executes an [IndexCall]. The catalog has the state of the index, and a row of the index has the
/// progress of its build. Conflicts are read from the index each time, so that none is reported
/// after its repair.
///
/// A page token of the duplicates is `format u8 = 1 · index table varint · position`.
final class IndexReportRun extends TimedTask {
  private static final int TOKEN_FORMAT = 1;
  private static final long PAUSE_NANOS = 20_000_000;

  /// The steps in which a search finds the conflict at the checkpoint: a page and a candidate.
  private static final int CONFLICT_STEPS = 2;

  private final GlobalQuery.Calls calls;
  private final OperationDispatcher dispatcher;
  private final CallContext context;
  private final Table table;
  private final Table rows;
  private final SynchronousIndex index;
  private final List<IndexDuplicate> found = new ArrayList<>();

  private IndexReportRun(GlobalQuery.Calls calls, CallContext context, Table table, Table rows) {
    this.calls = calls;
    this.dispatcher = calls.dispatcher();
    this.context = context;
    this.table = table;
    this.rows = rows;
    this.index = requireNonNull(SynchronousIndex.of(rows.spec()));
  }

  static void start(GlobalQuery.Calls calls, CallContext context, IndexCall call, Table table) {
    Catalog catalog = requireNonNull(calls.dispatcher().catalog().view()).catalog();
    Table rows = SynchronousIndex.tableOf(catalog, table.name(), call.index());
    if (table.index(call.index()) == null) {
      context.reply(ClientErrorMessages.noSuchIndex(call.index(), table));
    } else if (rows == null) {
      context.reply(
          Reply.Failed.of(
              Failure.Reason.BAD_REQUEST,
              Text.format(
                  "the index '%s' of table %s is neither unique nor synchronous",
                  call.index(), table.name())));
    } else {
      IndexReportRun run = new IndexReportRun(calls, context, table, rows);
      switch (call) {
        case IndexCall.GetStatus status -> run.readStatus(status.waitNanos());
        case IndexCall.ListDuplicates list -> run.list(list.page());
      }
    }
  }

  private void readStatus(long waitNanos) {
    if (index.state() == State.BUILDING && elapsedNanos() < waitNanos) {
      pause(waitNanos);
      return;
    }
    readProgress(
        progress -> {
          if (index.state() == State.CONFLICTS) {
            findConflict(scanFrom(progress.checked()), CONFLICT_STEPS, progress, waitNanos);
          } else {
            answer(index.state(), progress, null);
          }
        });
  }

  /// Reports the conflict at which the build has stopped. If that has been repaired, the build is
  /// continuing.
  private void findConflict(
      IndexConflictScan scan, int steps, IndexBuildProgress progress, long waitNanos) {
    if (steps > 0 && scan.position() != null) {
      scan.advance(
          conflict ->
              conflict.ifPresentOrElse(
                  first -> answer(State.CONFLICTS, progress, first),
                  () -> findConflict(scan, steps - 1, progress, waitNanos)));
    } else if (elapsedNanos() < waitNanos) {
      pause(waitNanos);
    } else {
      answer(State.BUILDING, progress, null);
    }
  }

  private void answer(State state, IndexBuildProgress progress, @Nullable IndexDuplicate conflict) {
    int percent = state == State.READY ? 100 : progress.percent();
    context.reply(
        new Reply.IndexIs(
            new IndexStatus(
                index.index(), index.isUnique(), state, progress.documents(), percent, conflict)));
  }

  private void list(PageRequest page) {
    Bytes token = page.resume();
    if (index.state() == State.READY) {
      context.reply(new Reply.Duplicates(List.of(), null));
    } else if (token == null) {
      readProgress(progress -> collect(scanFrom(progress.checked()), page, 0));
    } else if (token.startsWith(token(Bytes.EMPTY))) {
      collect(scanFrom(token.slice(token(Bytes.EMPTY).length(), token.length())), page, 0);
    } else {
      context.reply(
          ClientErrorMessages.invalidResumeToken(
              new MalformedException("it belongs to another index, or the index was re-created")));
    }
  }

  private void collect(IndexConflictScan scan, PageRequest page, long size) {
    scan.advance(
        conflict -> {
          conflict.ifPresent(found::add);
          long used =
              size + conflict.stream().flatMap(it -> it.keys().stream()).mapToLong(Key::size).sum();
          Bytes next = scan.position();
          if (next == null
              || found.size() >= page.countMax()
              || used >= page.sizeMax()
              || elapsedNanos() > context.call().timeoutNanos() / 2) {
            context.reply(new Reply.Duplicates(found, next == null ? null : token(next)));
          } else {
            collect(scan, page, used);
          }
        });
  }

  private Bytes token(Bytes position) {
    return new ByteWriter().u8(TOKEN_FORMAT).varint(rows.id().value()).raw(position).take();
  }

  private IndexConflictScan scanFrom(Bytes position) {
    return new IndexConflictScan(
        calls.client(), table, rows, position, this::remainingNanos, this::fail);
  }

  private void readProgress(Consumer<IndexBuildProgress> done) {
    ReadTerms terms = new ReadTerms(Level.linearizable(), false, remainingNanos());
    Call get = new TableBoundCall(rows.id(), new Call.Get(rows.name(), IndexRows.PROGRESS, terms));
    calls
        .client()
        .accept(
            get,
            reply -> {
              try {
                if (reply instanceof Reply.Read read) {
                  done.accept(IndexBuildProgress.of(read.item()));
                } else {
                  fail(reply);
                }
              } catch (MalformedException e) {
                fail(Reply.Failed.of(Failure.Reason.UNAVAILABLE, String.valueOf(e.getMessage())));
              }
            });
  }

  private void fail(Reply reply) {
    if (reply instanceof Reply.Failed(Failure why)
        && why.reason() == Failure.Reason.NO_SUCH_TABLE) {
      calls.restart().accept(context);
    } else {
      context.reply(reply);
    }
  }

  private long remainingNanos() {
    return Math.max(1, context.deadlineNanos() - dispatcher.now());
  }

  private long elapsedNanos() {
    return context.call().timeoutNanos() - (context.deadlineNanos() - dispatcher.now());
  }

  private void pause(long waitNanos) {
    long nanos = Math.clamp(elapsedNanos() / 10, PAUSE_NANOS, 25 * PAUSE_NANOS);
    dispatcher.queue().set(this, dispatcher.now() + Math.min(nanos, waitNanos - elapsedNanos()));
  }

  @Override
  public void fire(long nowNanos) {
    dispatcher.steps().run(context.done(), () -> calls.restart().accept(context));
  }

  @Override
  public void abandon() {
    context.reply(ClientErrorMessages.closed());
  }
}
