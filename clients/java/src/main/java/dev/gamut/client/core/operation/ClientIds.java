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

/// Names writes; a write keeps the name of its first attempt whatever comes after.
///
/// Tables with outcomes to look up need an id that the catalog grants: it is asked for before the
/// first write and again well before the last one is over. On leaderless tables a name only says
/// which siblings are the same write, so that a random id does, and no write to them needs the
/// catalog's majority.
///
/// An id is also replaced when the unfinished writes named with it spread too far: partitions
/// remember every outcome above the lowest unfinished one, and one stuck write would hold them all.
public final class ClientIds extends TimedTask {
  /// Half of what a partition remembers of one client.
  private static final long SPREAD_MAX = 32_768;

  private static final Limit SPREAD_RENEWED =
      new Limit("client.id-renewal-spread", SPREAD_MAX / 2, 2, 16);

  private final OperationDispatcher dispatcher;
  private final long lifetimeNanos;
  private @Nullable ClientId own;
  private List<PendingOperation> waiting = new ArrayList<>();
  private @Nullable ClientId current;
  private boolean isAsking;
  private long askedAtNanos;

  /// When the current id was asked for.
  private long grantAskedAtNanos;

  private int failures;

  ClientIds(OperationDispatcher dispatcher) {
    this.dispatcher = dispatcher;
    lifetimeNanos = dispatcher.config().clientLifetimeMillis() * 1_000_000;
  }

  /// Larger than any that the catalog grants, and of 2^55 no two clients choose the same.
  private ClientId selfMade() {
    long random =
        WriteName.OWN_CLIENT_MIN | dispatcher.channels().random().below(WriteName.OWN_CLIENT_MIN);
    return new ClientId(random, HybridTime.ZERO, Long.MAX_VALUE);
  }

  /// Names a write, or keeps it waiting for an id that outlives it.
  boolean name(PendingOperation write, Route route, long nowNanos) {
    if (route.isLeaderless()) {
      nameAlone(write);
      return true;
    }
    return name(write, nowNanos);
  }

  private void nameAlone(PendingOperation write) {
    ClientId id = own;
    if (id == null || SPREAD_RENEWED.isReachedBy(id.spread())) {
      id = selfMade();
      own = id;
    }
    write.client = id;
    write.sequence = id.begin();
  }

  private boolean name(PendingOperation write, long nowNanos) {
    ClientId id = current;
    boolean isOutlived = id != null && id.expiresAtNanos() <= write.deadlineNanos;
    if (id == null || isOutlived || isWorn(id, nowNanos)) {
      ask(nowNanos);
    }
    if (id == null || isOutlived || id.spread() >= SPREAD_MAX) {
      waiting.add(write);
      return false;
    }
    write.client = id;
    write.sequence = id.begin();
    return true;
  }

  /// A partition takes an id for expired, and this client does not yet: the time of day has made a
  /// leap, as when a machine slept. Later writes get another.
  void expired(ClientId id) {
    if (id == current) {
      current = null;
    }
  }

  private boolean isWorn(ClientId id, long nowNanos) {
    return nowNanos >= grantAskedAtNanos + lifetimeNanos / 2
        || SPREAD_RENEWED.isReachedBy(id.spread());
  }

  /// The time to try again after a failure.
  @Override
  public void fire(long nowNanos) {
    isAsking = false;
    waiting.removeIf(PendingOperation::isDone);
    if (!waiting.isEmpty()) {
      ask(nowNanos);
    }
  }

  private void ask(long nowNanos) {
    if (isAsking) {
      return;
    }
    isAsking = true;
    askedAtNanos = nowNanos;
    Operation grant = new CatalogChange.GrantClient(dispatcher.config().clientLifetimeMillis());
    dispatcher.askCatalog(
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
    isAsking = false;
    grantAskedAtNanos = askedAtNanos;
    // Nodes whose clocks are ahead think it over earlier than the one that granted it.
    long usableNanos = lifetimeNanos - lifetimeNanos / 10;
    current = new ClientId(granted.client(), granted.expires(), askedAtNanos + usableNanos);
    List<PendingOperation> ready = waiting;
    waiting = new ArrayList<>();
    for (PendingOperation write : ready) {
      if (write.state == PendingOperation.State.CLIENT_ID) {
        dispatcher.steps().run(write, () -> dispatcher.route(write, now));
      }
    }
  }
}
