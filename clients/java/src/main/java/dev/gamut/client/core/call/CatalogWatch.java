package dev.gamut.client.core.call;

import dev.gamut.base.Bytes;
import dev.gamut.channel.RequestChannel;
import dev.gamut.channel.TimedTask;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.function.Consumer;

/// Keeps the client's catalog as new as the nodes', for what must be known without being asked for:
/// flags, and how a table keeps what is written to it.
///
/// It asks one node after the other, and does not wait for an answer before it asks the next: a
/// node that is frozen, or cut off from the others and unaware of what they have decided, delays
/// news by one turn.
final class CatalogWatch extends TimedTask {
  private static final long INTERVAL_NANOS = 2_000_000_000;

  /// Where somebody listens to what changes.
  private static final long SHORT_INTERVAL_NANOS = 300_000_000;

  /// After so long without an answer the cluster counts as out of reach.
  private static final long SILENCE_NANOS = 3_000_000_000L;

  /// Calls wait for a refresh if the catalog is known to be old and was last checked this long ago.
  private static final long OUTDATED_NANOS = 2 * INTERVAL_NANOS;

  private final OperationDispatcher dispatcher;
  private long intervalNanos = INTERVAL_NANOS;
  private int turn;
  private Consumer<Boolean> contact = unused -> {};
  private boolean isInContact;
  private long answeredNanos;
  private long nextPollNanos;

  /// The version that the watch which this one [#follow]s has seen.
  private long followedVersion = -1;

  CatalogWatch(OperationDispatcher dispatcher) {
    this.dispatcher = dispatcher;
    nextPollNanos = dispatcher.now();
  }

  /// Asks from now on, now and then.
  void start() {
    dispatcher.queue().set(this, dispatcher.now() + intervalNanos);
  }

  /// Asks from now on, several times a second.
  void startForListener() {
    intervalNanos = SHORT_INTERVAL_NANOS;
    dispatcher.queue().set(this, dispatcher.now());
  }

  /// Polls only if another watch has seen a newer catalog. The client of each of a gateway's users
  /// does this before every call, so that idle users cost nothing. It cannot adopt the other
  /// catalog, because what a catalog shows depends on the user.
  void follow(CatalogWatch other) {
    followedVersion = other.version();
    long now = dispatcher.now();
    if (!isBehind()) {
      answeredNanos = now;
    } else if (now - nextPollNanos >= 0) {
      nextPollNanos = now + SHORT_INTERVAL_NANOS;
      poll(now);
    }
  }

  /// Returns whether calls must wait for a refresh of the catalog.
  boolean isOutdated() {
    return isBehind() && dispatcher.now() - answeredNanos > OUTDATED_NANOS;
  }

  private boolean isBehind() {
    long version = version();
    return version >= 0 && version < followedVersion;
  }

  private long version() {
    CatalogView view = dispatcher.catalog().view();
    return view == null ? -1 : view.catalog().version();
  }

  /// @param listener hears from now on whether the cluster is in reach, whenever that changes
  /// @param isAnswered whether a node has answered just now
  void tell(Consumer<Boolean> listener, boolean isAnswered) {
    contact = listener;
    isInContact = false;
    if (isAnswered) {
      answered();
    }
  }

  private void answered() {
    answeredNanos = dispatcher.now();
    if (!isInContact) {
      isInContact = true;
      contact.accept(true);
    }
  }

  @Override
  public void fire(long nowNanos) {
    if (isInContact && nowNanos - answeredNanos >= SILENCE_NANOS) {
      isInContact = false;
      contact.accept(false);
    }
    poll(nowNanos);
    dispatcher.queue().set(this, nowNanos + intervalNanos);
  }

  private void poll(long nowNanos) {
    CatalogView view = dispatcher.catalog().view();
    List<RequestChannel> nodes =
        view == null
            ? dispatcher.config().seeds().stream().map(dispatcher.channels()::at).toList()
            : view.members();
    for (int i = 0; i < nodes.size(); i++) {
      RequestChannel node = nodes.get(turn++ % nodes.size());
      if (node.isUsable(nowNanos)) {
        ask(node, version(), nowNanos);
        break;
      }
    }
  }

  private void ask(RequestChannel node, long knownVersion, long nowNanos) {
    dispatcher.askNode(
        node,
        new Operation.GetCatalog(knownVersion),
        nowNanos + dispatcher.config().attemptTimeoutNanos(),
        reply -> {
          if (reply instanceof Reply.Part(Result.CatalogResult(Bytes encoded))) {
            dispatcher.catalog().take(encoded);
            answered();
          }
        });
  }
}
