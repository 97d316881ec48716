package dev.gamut.client.core.call;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.rpc.TimedTask;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Polls the nodes for catalog changes that no request would reveal, such as those to flags,
/// members and table settings.
///
/// It polls the nodes in rotation and does not wait for a response before the next poll. A node
/// that is frozen, or partitioned and out of date, thus delays an update by only one interval.
final class CatalogWatch extends TimedTask {
  private static final long INTERVAL_NANOS = 2_000_000_000;

  /// The polling interval while a listener is registered.
  private static final long SHORT_INTERVAL_NANOS = 300_000_000;

  /// The time without a response after which the cluster counts as unreachable.
  private static final long SILENCE_NANOS = 3_000_000_000L;

  /// Each open connection is used at least this often, to detect a dead one before a write is sent
  /// on it and ends with an unknown outcome.
  private static final long KEEPALIVE_NANOS = 6_000_000_000L;

  /// The longest that calls wait for a [#refresh].
  private static final long REFRESH_NANOS_MAX = 250_000_000;

  private final OperationDispatcher dispatcher;
  private long intervalNanos = INTERVAL_NANOS;
  private int turn;
  private Consumer<Boolean> reachability = unused -> {};
  private boolean isReachable;
  private long answeredNanos;
  private long nextRefreshNanos;
  private long keptAliveNanos;
  private final List<Runnable> awaitingRefresh = new ArrayList<>();

  /// The catalog that the other watch had at the last call of [#follow]; null if there is none.
  private @Nullable CatalogView followed;

  CatalogWatch(OperationDispatcher dispatcher) {
    this.dispatcher = dispatcher;
    nextRefreshNanos = dispatcher.now();
    keptAliveNanos = dispatcher.now();
  }

  /// Starts polling.
  void start() {
    dispatcher.queue().set(this, dispatcher.now() + intervalNanos);
  }

  /// Starts polling several times per second.
  void startForListener() {
    intervalNanos = SHORT_INTERVAL_NANOS;
    dispatcher.queue().set(this, dispatcher.now());
  }

  /// Records the catalog of another client's watch, to detect when this client's catalog is older.
  /// A gateway has a client for each user, which calls this before every call instead of polling,
  /// so that idle users cost nothing. It cannot adopt the other catalog, because the contents of a
  /// catalog depend on the user.
  void follow(CatalogWatch other) {
    followed = other.dispatcher.catalog().view();
  }

  /// Returns whether a call must wait for a [#refresh].
  boolean isOutdated() {
    return !awaitingRefresh.isEmpty() || (isBehind() && dispatcher.now() - nextRefreshNanos >= 0);
  }

  /// Requests the catalog from the first seed address, which is a gateway's own node, and runs
  /// `then` even if that fails. Calls must not wait for other nodes, which may be distant or
  /// unreachable.
  void refresh(Runnable then) {
    awaitingRefresh.add(then);
    if (awaitingRefresh.size() == 1) {
      RequestChannel own = dispatcher.channels().at(dispatcher.config().seeds().getFirst());
      ask(own, dispatcher.now() + REFRESH_NANOS_MAX, this::refreshed);
    }
  }

  private void refreshed() {
    nextRefreshNanos = dispatcher.now();
    if (isBehind() && !dispatcher.isClosed()) {
      nextRefreshNanos += INTERVAL_NANOS;
      poll(dispatcher.now());
    }
    List<Runnable> calls = List.copyOf(awaitingRefresh);
    awaitingRefresh.clear();
    calls.forEach(Runnable::run);
  }

  private boolean isBehind() {
    long version = version();
    return followed != null && version >= 0 && version < followed.catalog().version();
  }

  private long version() {
    CatalogView view = dispatcher.catalog().view();
    return view == null ? -1 : view.catalog().version();
  }

  /// @param listener is notified whenever the cluster becomes reachable or unreachable
  /// @param isAnswered whether a node has just responded
  void setReachabilityListener(Consumer<Boolean> listener, boolean isAnswered) {
    reachability = listener;
    isReachable = false;
    if (isAnswered) {
      answered();
    }
  }

  private void answered() {
    answeredNanos = dispatcher.now();
    if (!isReachable) {
      isReachable = true;
      reachability.accept(true);
    }
  }

  @Override
  public void fire(long nowNanos) {
    if (isReachable && nowNanos - answeredNanos >= SILENCE_NANOS) {
      isReachable = false;
      reachability.accept(false);
    }
    poll(nowNanos);
    keepAlive(nowNanos);
    dispatcher.queue().set(this, nowNanos + intervalNanos);
  }

  /// Sends a request on each idle connection, if the cluster has so many nodes that the rotating
  /// polls do not use every connection within `KEEPALIVE_NANOS`.
  private void keepAlive(long nowNanos) {
    CatalogView view = dispatcher.catalog().view();
    if (view == null
        || nowNanos - keptAliveNanos < KEEPALIVE_NANOS
        || view.members().size() * intervalNanos <= KEEPALIVE_NANOS) {
      return;
    }
    keptAliveNanos = nowNanos;
    for (RequestChannel node : view.members()) {
      if (node.isOpen() && node.isIdle()) {
        poll(node, nowNanos);
      }
    }
  }

  private void poll(long nowNanos) {
    CatalogView view = dispatcher.catalog().view();
    List<RequestChannel> nodes =
        view == null
            ? dispatcher.config().seeds().stream().map(dispatcher.channels()::at).toList()
            : view.members();
    for (int i = 0; i < nodes.size(); i++) {
      RequestChannel node = nodes.get(Math.floorMod(turn++, nodes.size()));
      if (node.isUsable(nowNanos)) {
        poll(node, nowNanos);
        break;
      }
    }
  }

  private void poll(RequestChannel node, long nowNanos) {
    long nanos = dispatcher.channels().withRoundTrips(dispatcher.config().attemptTimeoutNanos(), 2);
    ask(node, nowNanos + nanos, () -> {});
  }

  private void ask(RequestChannel node, long deadlineNanos, Runnable then) {
    dispatcher.sendToNode(
        node,
        new Operation.GetCatalog(version()),
        deadlineNanos,
        reply -> {
          if (reply instanceof Reply.Part(Result.CatalogResult(Bytes encoded))) {
            dispatcher.catalog().take(encoded);
            answered();
          }
          then.run();
        });
  }
}
