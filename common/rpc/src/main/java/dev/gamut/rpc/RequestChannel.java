package dev.gamut.rpc;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.channel.ChannelStatus;
import dev.gamut.io.Connection;
import dev.gamut.model.TableId;
import dev.gamut.resilience.FairShareBulkhead;
import dev.gamut.wire.FrameSendTime;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Response;
import dev.gamut.wire.Result;
import dev.gamut.wire.RoundTripReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The channel that carries requests to one node, used by clients and by nodes that forward
/// requests. A request passes through these parts in order:
///
/// 1. The circuit breaker, which reports whether work that other nodes can do should go to them
///    instead ([#isHealthy]). A request that only this node can serve is sent regardless.
/// 2. The bulkhead, which limits the bytes in flight and shares them among the tables
///    ([FairShareBulkhead]). Each table has a queue for the excess ([ChannelWaitQueue]).
/// 3. The single connection, which is opened on demand and closed if the node stops responding.
///
/// Requests are batched into few frames at the end of the loop iteration. When the connection ends,
/// a request that was sent is reported as lost, and may have been executed. One that was still
/// queued is reported as unsent, and was certainly not delivered.
///
/// See `docs/internals/formats/frames.md` and `docs/internals/decisions/0041-circuit-breakers.md`.
public final class RequestChannel {
  /// A frame is sent when it reaches this size, so that neither side needs larger buffers.
  private static final Limit FRAME_SIZE_MAX = new Limit("rpc.frame-bytes", 256 << 10, 1, 300);

  private static final RarePath BULKHEAD_FULL = new RarePath("rpc.bulkhead-full");

  private final RequestChannels channels;
  private final ChannelConfig config;
  private final String address;
  private final ChannelNodeHealth health;
  private final ChannelRoute route;
  private final InFlightRequestTable slots = new InFlightRequestTable();
  private final ChannelWaitQueue waiting = new ChannelWaitQueue();
  private final MessageBatch batch = new MessageBatch();
  private FairShareBulkhead<TableId> inFlight;
  private @Nullable Link link;
  boolean isDirty;
  private boolean isUnknownHost;
  private boolean isRefusing;
  private boolean hasMetOtherCluster;

  /// A connection attempt and the resulting connection. Events from a superseded link are ignored.
  private final class Link implements Connection.Handler {
    @Nullable Connection connection;

    /// The estimate of the node's clock; null if the node does not report its clock.
    @Nullable NodeClock clock;

    final long dialedNanos = channels.now();
    String relayError = "";
    long probeUntilNanos = Long.MIN_VALUE;

    /// Why the connection accepts no more requests and is about to be closed; null while it is in
    /// use.
    @Nullable String drainCause;

    @Override
    public void opened(Connection connection) {
      // If an abandoned connection attempt succeeds while a later one is still dialing, use it,
      // because the later one would take just as long. Otherwise close it.
      if (link != this && (link == null || isOpen() || route.isMisdirected(connection))) {
        connection.close();
        return;
      }
      link = this;
      this.connection = connection;
      route.opened(connection, channels.now());
      if (connection.acceptedAtNanos() != Connection.UNKNOWN) {
        clock = new NodeClock(connection.acceptedAtNanos(), channels.now());
      }
      isUnknownHost = false;
      isRefusing = false;
      hasMetOtherCluster = false;
      health.connected(channels.now() - dialedNanos);
      channels.markDirty(RequestChannel.this);
    }

    @Override
    public void receive(Connection connection, Bytes frame) {
      if (link == this) {
        long now = channels.now();
        health.received(now);
        read(frame, clock, now);
      }
    }

    @Override
    public void nobodyThere() {
      isUnknownHost = true;
    }

    @Override
    public void otherCluster() {
      hasMetOtherCluster = true;
    }

    @Override
    public void draining() {
      drain("it is shutting down");
    }

    @Override
    public void tokenReplaced() {
      drain("reconnecting with a new token");
    }

    private void drain(String cause) {
      drainCause = cause;
      channels.markDirty(RequestChannel.this);
    }

    @Override
    public void relayFailed(String reason) {
      relayError = route.relayFailed(reason);
    }

    @Override
    public void closed(Connection connection, String reason) {
      if (link == this) {
        boolean isTimeout = channels.now() - dialedNanos >= 3 * config.silentNanos();
        isRefusing = this.connection == null && !isTimeout;
        if (this.connection != null && isIdle()) {
          // Nodes close idle connections to save resources, so this is not a failure.
          RequestChannel.this.close(reason);
        } else {
          disconnect(reason + relayError);
        }
      }
    }
  }

  RequestChannel(RequestChannels channels, String address) {
    this.channels = channels;
    this.config = channels.config();
    this.address = address;
    health = new ChannelNodeHealth(channels, address);
    route = new ChannelRoute(address, channels.routes());
    inFlight = new FairShareBulkhead<>(config.inFlightSizeMax());
  }

  public String address() {
    return address;
  }

  /// Closes the connection if it leads to another node than the member that has this address. That
  /// can happen if it was opened to a seed address before the catalog was known.
  void closeIfMisdirected() {
    if (link != null && link.connection != null && route.isMisdirected(link.connection)) {
      close("the address belongs to another node");
    }
  }

  public boolean isOpen() {
    return link != null && link.connection != null;
  }

  /// Returns whether the host name of the address could not be resolved.
  public boolean isUnknownHost() {
    return isUnknownHost;
  }

  /// Returns whether the last attempt to connect failed before its timeout, which suggests that no
  /// node is running at the address, as opposed to a slow one.
  public boolean isRefusing() {
    return isRefusing;
  }

  /// Returns whether an attempt to connect has reached another cluster, and none has succeeded
  /// since.
  public boolean hasMetOtherCluster() {
    return hasMetOtherCluster;
  }

  /// Returns whether a request can be enqueued, which is false during the backoff after a failed
  /// connection attempt.
  public boolean isUsable(long nowNanos) {
    return link != null || nowNanos >= health.usableAtNanos();
  }

  public long usableAtNanos() {
    return link != null ? Long.MIN_VALUE : health.usableAtNanos();
  }

  /// Returns whether the node appears reachable: it has responded since its last connection
  /// failure, if any, and is not currently unresponsive.
  public boolean isReachable(long nowNanos) {
    return health.isInReach(nowNanos);
  }

  /// Returns the smoothed latency of reads that the node serves alone; 0 before its first response.
  public long latencyNanos() {
    return health.latencyNanos();
  }

  /// Returns whether the node should receive requests that other nodes can also serve. If its
  /// circuit breaker is half-open, the caller's request tests whether the node has recovered.
  public boolean isHealthy(long nowNanos) {
    if (health.isQuiet(nowNanos)) {
      // A flush checks whether the node has become unresponsive. Requests avoid a quiet node, so
      // there may be no request whose timeout would trigger that check.
      channels.markDirty(this);
      return false;
    }
    return isUsable(nowNanos) && health.tryCall(nowNanos);
  }

  /// Returns whether the node is avoided only because its responses were slow. It is still a better
  /// choice than a node that cannot serve the request.
  public boolean isSlow(long nowNanos) {
    return health.isSlow(nowNanos);
  }

  /// Returns whether a probe is due: no connection is open or being dialed, and the backoff has
  /// ended. An unresponsive connection is closed at the end of this loop iteration. Closing it at
  /// once could end the operation that the caller is routing.
  public boolean isProbeDue(long nowNanos) {
    if (link != null) {
      channels.markDirty(this);
    }
    return link == null && nowNanos >= health.usableAtNanos();
  }

  public ChannelStatus status() {
    return health.status(channels.now());
  }

  /// Returns the measured round-trip time to the node, or 0 if it is not known.
  public long roundTripNanos() {
    return health.roundTripNanos();
  }

  /// Returns whether no request is queued or in flight.
  public boolean isIdle() {
    return waiting.isEmpty() && slots.count() == 0;
  }

  /// Queues a request, which is sent at the end of this loop iteration or once connected.
  public void enqueue(ChannelRequest request) {
    Connection open = link == null ? null : link.connection;
    if (open != null && open.isRelayed() && isIdle() && route.isStaleDetour(open, channels.now())) {
      close("reconnecting directly");
    }
    request.becomeWaiting();
    waiting.add(request);
    if (link == null) {
      link = new Link();
      health.startWaiting(channels.now());
      route.dial(channels.dialer(), link);
    } else {
      channels.markDirty(this);
    }
  }

  /// Sends queued requests as far as capacity permits. Sending can reveal that the connection has
  /// closed, which empties the queue.
  void flush() {
    long now = channels.now();
    noticeSilence(now);
    Link current = link;
    if (current == null || current.connection == null) {
      return;
    }
    if (current.drainCause != null) {
      // Close only after the quick requests have completed, because a lost write can have an
      // unknown outcome. Other requests, such as scans, can be repeated and may take long.
      if (slots.all().stream().noneMatch(ChannelRequest::isQuick)) {
        close(current.drainCause);
      }
      return;
    }
    Connection connection = current.connection;
    waiting.send(request -> link == current && trySend(request, current, connection, now));
    if (link == current && !batch.isEmpty()) {
      connection.send(batch.take());
    }
  }

  /// Sends a request if there is capacity. An idle channel accepts a request of any size.
  private boolean trySend(
      ChannelRequest request, Link current, Connection connection, long nowNanos) {
    long size = request.size();
    boolean isAlone = inFlight.used() == 0 && connection.queuedBytes() == 0;
    if (isAlone) {
      inFlight.take(request.table(), size);
    } else if (connection.queuedBytes() + size > config.inFlightSizeMax()
        || (inFlight.used() > 0 && BULKHEAD_FULL.isTaken())
        || !inFlight.tryTake(request.table(), size)) {
      return false;
    }
    slots.add(request);
    request.becomeSent(nowNanos);
    health.startWaiting(nowNanos);
    if (batch.isEmpty() && current.clock != null) {
      FrameSendTime.write(batch, current.clock.at(nowNanos));
    }
    request.write(batch, request.id(), nowNanos);
    if (FRAME_SIZE_MAX.isReachedBy(batch.sizeBytes())) {
      connection.send(batch.take());
    }
    return true;
  }

  private void read(Bytes frame, @Nullable NodeClock clock, long nowNanos) {
    ByteReader in = FrameSendTime.messages(frame);
    try {
      long sentAtNanos = FrameSendTime.of(frame);
      if (clock != null && sentAtNanos != FrameSendTime.UNKNOWN) {
        clock.read(sentAtNanos, nowNanos);
      }
      while (in.remaining() > 0) {
        Response answer = Response.read(new ByteReader(MessageBatch.next(in)));
        noteRejectedToken(answer.result());
        // Take the reported round trip even from a response to an abandoned request. After the
        // latency has risen, every response can arrive too late until the timeouts have adapted.
        long reported = RoundTripReport.nanos(answer);
        if (reported >= 0) {
          channels.dialer().setClusterRoundTrip(reported);
        }
        ChannelRequest request = slots.remove(answer.requestId());
        if (request != null) {
          ended(request);
          health.answered(request, nowNanos);
          request.answered(answer);
        }
      }
    } catch (MalformedException e) {
      disconnect("it sent a malformed response: " + e.getMessage());
    }
  }

  /// Notifies the connection if the node did not recognize its access token. Such a denial has a
  /// retry delay, which distinguishes it from a missing privilege.
  private void noteRejectedToken(Result result) {
    if (result instanceof Result.Refused refused
        && refused.reason() == Result.Reason.FORBIDDEN
        && refused.retryAfterMillis() > 0
        && link != null
        && link.connection != null) {
      link.connection.tokenRejected();
    }
  }

  /// Abandons a request whose response is no longer needed.
  public void abandon(ChannelRequest request) {
    if (request.isSent() && slots.remove(request.id()) != null) {
      ended(request);
      health.abandoned(request, channels.now());
    }
    request.becomeEnded();
  }

  private void ended(ChannelRequest request) {
    request.becomeEnded();
    inFlight.release(request.table(), request.size());
    if (!waiting.isEmpty() || (link != null && link.drainCause != null)) {
      channels.markDirty(this);
    }
  }

  /// Returns whether the node has sent nothing since the request was sent. For a queued request,
  /// returns whether the connection is not yet open.
  public boolean isUnresponsiveFor(ChannelRequest request) {
    return request.isWaiting() ? !isOpen() : health.isSilentSince(request.sentAtNanos());
  }

  /// Checks the node after a request has timed out. If the node has sent nothing, all its requests
  /// are notified, so that they need not time out individually. If the silence continues, the
  /// connection is closed, because a link can fail without either end noticing.
  public void suspect(long nowNanos) {
    noticeSilence(nowNanos);
    if (!waiting.isEmpty()) {
      // The connection's send buffer may have drained in the meantime.
      channels.markDirty(this);
    }
  }

  private void noticeSilence(long nowNanos) {
    boolean isLost = health.isLost(nowNanos);
    boolean becomesSilent = (!isLost || needsProbe()) && health.becomesSilent(nowNanos);
    if (becomesSilent && link != null && needsProbe()) {
      // Keep the connection open until the sender's probe can be answered. If no other request was
      // routed to the node, its silence is noticed so late that it would be closed at once.
      link.probeUntilNanos = nowNanos + channels.withRoundTrips(config.silentNanos(), 1);
    }
    if (isLost && (link == null || nowNanos >= link.probeUntilNanos)) {
      route.timedOut();
      disconnect("it stopped responding");
    } else if (becomesSilent) {
      slots.all().forEach(ChannelRequest::unresponsive);
    }
  }

  private boolean needsProbe() {
    return slots.all().stream().anyMatch(ChannelRequest::needsProbe);
  }

  private void disconnect(String why) {
    if (link != null) {
      health.failed(why, channels.now());
      close(why);
    }
  }

  /// Closes the connection or abandons the dial, and reports each request as lost or unsent.
  public void close(String cause) {
    Link old = link;
    if (old == null) {
      return;
    }
    link = null;
    health.stopWaiting();
    if (old.connection != null) {
      old.connection.close();
    }
    String why = address + ": " + cause;
    List<ChannelRequest> sent = slots.drain();
    List<ChannelRequest> unsent = waiting.drain();
    batch.take();
    inFlight = new FairShareBulkhead<>(config.inFlightSizeMax());
    sent.forEach(ChannelRequest::becomeEnded);
    for (ChannelRequest request : sent) {
      request.lost(why);
    }
    for (ChannelRequest request : unsent) {
      if (request.isWaiting()) {
        request.becomeEnded();
        request.unsent(why);
      }
    }
  }

  /// Estimates a node's monotonic clock without using wall clocks. The estimate is never ahead, and
  /// lags only by the transit time of the node's fastest recent message.
  ///
  /// Each frame states its send time on this estimated clock, and the node measures a request's
  /// timeout from that time. It can thus reject a request that was delayed in a buffer for too
  /// long, even the first on a connection.
  private static final class NodeClock {
    /// The node's clock is assumed to drift from the client's by at most 1/n of the elapsed time,
    /// where n is this value. Real drift is far smaller. A message that suggests a lower clock
    /// offset replaces the estimated offset only if drift can explain the difference. Otherwise it
    /// counts as delayed in transit.
    private static final int DRIFT_PARTS = 4;

    /// The offset of the node's clock from the client's.
    private long aheadNanos;

    private long readAtNanos;

    NodeClock(long nodeNanos, long nowNanos) {
      aheadNanos = nodeNanos - nowNanos;
      readAtNanos = nowNanos;
    }

    /// Records a message that the node sent at `nodeNanos` on its own clock.
    void read(long nodeNanos, long nowNanos) {
      long ahead = nodeNanos - nowNanos;
      if (aheadNanos - ahead <= (nowNanos - readAtNanos) / DRIFT_PARTS) {
        aheadNanos = ahead;
        readAtNanos = nowNanos;
      }
    }

    long at(long nowNanos) {
      return nowNanos + aheadNanos;
    }
  }
}
