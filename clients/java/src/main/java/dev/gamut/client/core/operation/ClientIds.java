package dev.gamut.client.core.operation;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.HybridTime;
import dev.gamut.client.core.Reply;
import dev.gamut.model.WriteName;
import dev.gamut.rpc.TimedTask;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Assigns operation IDs to writes. A write retains its ID across retries.
///
/// Tables that store outcomes need a client ID that the catalog grants. It is requested before the
/// first write, and renewed well before it expires. In leaderless tables, an operation ID only
/// identifies the siblings that stem from one write. A random client ID suffices there, so those
/// writes do not depend on a catalog majority.
///
/// A client ID is also replaced if its unfinished sequence numbers spread too far. Partitions
/// retain every outcome above the lowest unfinished number, so one stuck write would pin them all.
public final class ClientIds extends TimedTask {
  /// The limit on how far a client ID's next sequence number may run ahead of its oldest unfinished
  /// write. At the limit, writes wait for a new ID. It is half the number of write outcomes that a
  /// partition retains for each client, so that no outcome is discarded while it is needed.
  private static final long SPREAD_MAX = 32_768;

  private static final Limit SPREAD_RENEWED =
      new Limit("client.id-renewal-spread", SPREAD_MAX / 2, 2, 16);

  private final OperationDispatcher dispatcher;
  private final long lifetimeNanos;
  private @Nullable ClientId own;
  private List<PendingOperation> waiting = new ArrayList<>();
  private @Nullable ClientId current;
  private boolean isRequesting;
  private long requestedAtNanos;

  /// When the current client ID was requested from the catalog.
  private long grantRequestedAtNanos;

  private int failures;

  ClientIds(OperationDispatcher dispatcher) {
    this.dispatcher = dispatcher;
    lifetimeNanos = dispatcher.config().clientLifetimeMillis() * 1_000_000;
  }

  /// Returns a random client ID above all that the catalog grants. Among 2^55 values, collisions
  /// are negligible.
  private ClientId randomId() {
    long random =
        WriteName.OWN_CLIENT_MIN | dispatcher.channels().random().below(WriteName.OWN_CLIENT_MIN);
    return new ClientId(random, HybridTime.ZERO, Long.MAX_VALUE);
  }

  /// Assigns an operation ID to a write. Returns false if the write must wait for a client ID that
  /// is valid until its deadline.
  boolean assignId(PendingOperation write, PartitionRoute route, long nowNanos) {
    if (route.isLeaderless()) {
      assignRandomId(write);
      return true;
    }
    return assignId(write, nowNanos);
  }

  private void assignRandomId(PendingOperation write) {
    ClientId id = own;
    if (id == null || SPREAD_RENEWED.isReachedBy(id.spread())) {
      id = randomId();
      own = id;
    }
    write.client = id;
    write.sequence = id.nextSequence();
  }

  private boolean assignId(PendingOperation write, long nowNanos) {
    ClientId id = current;
    boolean isOutlived = id != null && id.expiresAtNanos() <= write.deadlineNanos;
    if (id == null || isOutlived || needsRenewal(id, nowNanos)) {
      requestGrant(nowNanos);
    }
    if (id == null || isOutlived || id.spread() >= SPREAD_MAX) {
      waiting.add(write);
      return false;
    }
    write.client = id;
    write.sequence = id.nextSequence();
    return true;
  }

  /// Discards a client ID that a partition considers expired before this client does. This happens
  /// when the wall clock jumps, as after a machine was suspended.
  void expired(ClientId id) {
    if (id == current) {
      current = null;
    }
  }

  private boolean needsRenewal(ClientId id, long nowNanos) {
    return nowNanos >= grantRequestedAtNanos + lifetimeNanos / 2
        || SPREAD_RENEWED.isReachedBy(id.spread());
  }

  /// Retries a failed request for a client ID.
  @Override
  public void fire(long nowNanos) {
    isRequesting = false;
    waiting.removeIf(PendingOperation::isDone);
    if (!waiting.isEmpty()) {
      requestGrant(nowNanos);
    }
  }

  private void requestGrant(long nowNanos) {
    if (isRequesting) {
      return;
    }
    isRequesting = true;
    requestedAtNanos = nowNanos;
    Operation grant = new CatalogChange.GrantClient(dispatcher.config().clientLifetimeMillis());
    dispatcher.sendToCatalog(
        grant,
        nowNanos
            + dispatcher
                .channels()
                .withRoundTrips(4 * dispatcher.config().attemptTimeoutNanos(), 4),
        this::answered);
  }

  private void answered(Reply reply) {
    long now = dispatcher.now();
    if (!(reply instanceof Reply.Granted granted)) {
      dispatcher
          .queue()
          .set(this, now + 1 + dispatcher.channels().backoff().delayNanos(failures++));
      return;
    }
    failures = 0;
    isRequesting = false;
    grantRequestedAtNanos = requestedAtNanos;
    // The ID expires earlier on nodes whose clocks are ahead of the granting node's.
    long usableNanos = lifetimeNanos - lifetimeNanos / 10;
    current = new ClientId(granted.client(), granted.expires(), requestedAtNanos + usableNanos);
    List<PendingOperation> ready = waiting;
    waiting = new ArrayList<>();
    for (PendingOperation write : ready) {
      if (write.state == PendingOperation.State.CLIENT_ID) {
        dispatcher.steps().run(write, () -> dispatcher.route(write, now));
      }
    }
  }
}
