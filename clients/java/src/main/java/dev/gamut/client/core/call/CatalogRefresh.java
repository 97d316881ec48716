package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.CatalogWaiter;
import dev.gamut.client.core.operation.ClientErrorMessages;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Fetches a catalog that is at least as recent as the start of a call.
public final class CatalogRefresh {
  /// After a failure to reach the catalog leader, how long further requests to it use a short
  /// timeout. A series of calls in a partitioned site then waits for the full timeout only once.
  private static final long NO_LEADER_NANOS = 5_000_000_000L;

  private static final long SLOW_LEADER_NANOS = 5_000_000_000L;

  private final OperationDispatcher dispatcher;
  private long briefUntilNanos = Long.MIN_VALUE;

  /// How recent the cached catalog is, relative to the start of a call.
  public enum Knowledge {
    /// The cached catalog may predate the call.
    CACHED,
    /// A node has returned the catalog since the call started, but that node may be lagging.
    FROM_ANY_NODE,
    /// The catalog leader has returned the catalog since the call started, so a table that is not
    /// in it does not exist.
    FROM_LEADER
  }

  CatalogRefresh(OperationDispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  /// Fetches the catalog from its leader, or from any node if there is no leader. A client on the
  /// minority side of a network partition must rely on the nodes that it can reach.
  void find(ClientCore.CallContext context, Consumer<Knowledge> found) {
    CatalogView view = dispatcher.catalog().view();
    if (view == null) {
      await(context, () -> found.accept(Knowledge.CACHED), context.done());
      return;
    }
    long now = dispatcher.now();
    // Allow for a second attempt: the first node may be frozen and have lost its leadership.
    long attemptNanos = dispatcher.config().attemptTimeoutNanos();
    long fullNanos = attemptNanos / 2 * 3;
    boolean isBrief = now < briefUntilNanos;
    long nanos =
        Math.min(
            dispatcher.channels().withRoundTrips(isBrief ? attemptNanos / 4 : fullNanos, 3),
            (context.deadlineNanos() - now) / 2);
    List<PendingOperation> search = new ArrayList<>(1);
    Consumer<Boolean> ended =
        isNewest -> {
          if (isNewest) {
            briefUntilNanos = Long.MIN_VALUE;
            found.accept(Knowledge.FROM_LEADER);
          } else {
            if (!isBrief && nanos >= fullNanos) {
              briefUntilNanos = dispatcher.now() + NO_LEADER_NANOS;
            }
            boolean isSlow = search.stream().anyMatch(PendingOperation::hasUnansweredAttempt);
            await(context, () -> confirmMissingTable(context, isSlow, found), context.done());
          }
        };
    search.add(fetchFromLeader(dispatcher, now + nanos, ended));
  }

  /// Queries a slow catalog leader again with a longer timeout if the cached catalog lacks a table
  /// of the call, because only the leader can confirm that a table does not exist.
  private void confirmMissingTable(
      ClientCore.CallContext context, boolean isLeaderSlow, Consumer<Knowledge> found) {
    CatalogView view = requireNonNull(dispatcher.catalog().view());
    boolean lacksTable =
        (ClientCore.tableOf(context.call()) != null && context.findTable(view) == null)
            || ClientCore.otherTablesOf(context.call()).stream()
                .anyMatch(name -> view.table(name) == null);
    if (!isLeaderSlow || !lacksTable) {
      found.accept(Knowledge.FROM_ANY_NODE);
      return;
    }
    long limit = dispatcher.now() + dispatcher.channels().withRoundTrips(SLOW_LEADER_NANOS, 20);
    fetchFromLeader(
        dispatcher,
        Math.min(limit, context.deadlineNanos()),
        isNewest -> found.accept(isNewest ? Knowledge.FROM_LEADER : Knowledge.FROM_ANY_NODE));
  }

  /// Updates the client's catalog from the catalog leader, and reports whether that succeeded.
  static PendingOperation fetchFromLeader(
      OperationDispatcher dispatcher, long deadlineNanos, Consumer<Boolean> succeeded) {
    CatalogView view = dispatcher.catalog().view();
    return dispatcher.sendToCatalog(
        new Operation.NewestCatalog(view == null ? 0 : view.catalog().version()),
        deadlineNanos,
        reply ->
            succeeded.accept(
                reply instanceof Reply.Part(Result.CatalogResult(var encoded))
                    && dispatcher.catalog().take(encoded)));
  }

  /// Waits until any node returns its catalog for a request that is sent after this call.
  void await(ClientCore.CallContext context, Runnable refreshed, Consumer<Reply> failed) {
    Waiting waiting = new Waiting(refreshed, failed);
    dispatcher.queue().set(waiting, context.deadlineNanos());
    dispatcher.catalog().await(waiting, dispatcher.now());
  }

  private final class Waiting extends CatalogWaiter {
    private final Runnable refreshed;
    private final Consumer<Reply> failed;
    private boolean isWaiting = true;

    Waiting(Runnable refreshed, Consumer<Reply> failed) {
      this.refreshed = refreshed;
      this.failed = failed;
    }

    @Override
    public void catalogRefreshed(long nowNanos) {
      isWaiting = false;
      dispatcher.queue().remove(this);
      refreshed.run();
    }

    @Override
    public void catalogRefused(Reply.Failed why) {
      isWaiting = false;
      dispatcher.queue().remove(this);
      failed.accept(why);
    }

    @Override
    public boolean awaitsCatalog() {
      return isWaiting;
    }

    @Override
    public void fire(long nowNanos) {
      isWaiting = false;
      failed.accept(dispatcher.catalog().unavailable());
    }

    @Override
    public void abandon() {
      isWaiting = false;
      failed.accept(ClientErrorMessages.closed());
    }
  }
}
