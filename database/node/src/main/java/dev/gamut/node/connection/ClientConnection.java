package dev.gamut.node.connection;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.TestMode;
import dev.gamut.io.Connection;
import dev.gamut.model.Receipt;
import dev.gamut.model.TableId;
import dev.gamut.node.connection.ClientConnections.ConnectionHost;
import dev.gamut.node.request.RequestAuthorizer;
import dev.gamut.node.request.RequestChain;
import dev.gamut.node.request.RequestCounters;
import dev.gamut.node.request.TableLatencies;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.FrameSendTime;
import dev.gamut.wire.LongTtlCompatibility;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.OmittedValueCompatibility;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Response;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequestDetails;
import dev.gamut.wire.SlowRequestDetails.Wait;
import org.jspecify.annotations.Nullable;

/// Serves one client connection: decodes frames of requests, and sends the responses of each loop
/// iteration in one frame.
public final class ClientConnection {
  /// The size at which a frame of responses is sent. It can be exceeded by one response.
  private static final Limit FRAME_SIZE_MAX = new Limit("connection.frame-bytes", 1 << 20, 1, 500);

  /// A request that was in transit for less than this is treated as having arrived without delay.
  private static final long LATE_NANOS_MIN = 1_000_000;

  /// The number of unsent response bytes beyond which a connection's reads wait until the client
  /// has received earlier responses. Without the wait, so many could accumulate that the connection
  /// would be closed. See [DeferredReads].
  private static final long UNREAD_BYTES_MAX = 4 << 20;

  private static final Result.Refused UNREAD =
      Result.Refused.forNow(
          Result.Reason.OVERLOADED,
          "too many responses are waiting for this client to read them: send fewer"
              + " concurrent requests");

  private static final RarePath READ_DEFERRED = new RarePath("connection.read-deferred");

  private final ConnectionHost host;
  private final Connection connection;
  private final NodeAuditLog audit;
  private final ResponsesInTransit inTransit;
  private final MessageBatch out = new MessageBatch();
  private final DeferredReads deferred;
  private boolean closed;

  /// Whether the client stamps its frames with a [FrameSendTime], in which case responses get one
  /// too.
  private boolean usesSendTime;

  /// Whether the unsent bytes exceeded [#UNREAD_BYTES_MAX] at the last check.
  private boolean isBacklogged;

  ClientConnection(
      ConnectionHost host,
      Connection connection,
      NodeAuditLog audit,
      ResponsesInTransit inTransit) {
    this.inTransit = inTransit;
    this.host = host;
    this.audit = audit;
    this.connection = connection;
    this.deferred =
        new DeferredReads(
            host,
            connection,
            UNREAD_BYTES_MAX / 2,
            (read, arrivedNanos) -> admit(read, arrivedNanos, 0),
            read -> reject(read, UNREAD));
  }

  /// Handles a frame of requests. A malformed frame closes the connection, because the client does
  /// not follow the protocol and no later data can be trusted.
  void receive(Bytes frame) {
    isBacklogged = connection.queuedBytes() > UNREAD_BYTES_MAX;
    host.load().wake();
    try {
      long lateNanos = lateNanos(FrameSendTime.of(frame));
      ByteReader in = FrameSendTime.messages(frame);
      while (in.remaining() > 0) {
        Request request = Request.read(new ByteReader(MessageBatch.next(in)));
        arrive(lateNanos < LATE_NANOS_MIN ? request : request.late(lateNanos), lateNanos);
      }
    } catch (MalformedException e) {
      host.event(
          LogLine.of("client-refused", "from", connection.remote(), "reason", e.getMessage()));
      connection.close();
    }
  }

  /// Returns how long a frame was in transit, including the time in this machine's buffers. After a
  /// pause, a node receives requests whose clients have already timed out.
  private long lateNanos(long sentAtNanos) {
    if (sentAtNanos == FrameSendTime.UNKNOWN) {
      return 0;
    }
    usesSendTime = true;
    long late = host.monotonicNanos() - sentAtNanos;
    return Defect.TRUST_TIME_LEFT.isPlanted() ? 0 : Math.clamp(late, 0, NodeCall.TIME_NANOS_MAX);
  }

  private void arrive(Request request, long transitNanos) {
    long now = host.monotonicNanos();
    boolean yields = request.operation() instanceof Operation.Read && deferred.isBlocked();
    if (!yields || !deferred.add(request, now)) {
      admit(request, now, transitNanos);
    }
  }

  private void admit(Request request, long arrivedNanos, long transitNanos) {
    if (mustDefer(request)) {
      if (!deferred.add(request, arrivedNanos)) {
        reject(request, UNREAD);
      }
      return;
    }
    Result.Refused refused = host.chain().admit(connection.caller(), request);
    if (refused == null) {
      host.route(new ConnectionCall(request, arrivedNanos, deadlineNanos(request, arrivedNanos)));
    } else if (!hold(request, refused, arrivedNanos, transitNanos)) {
      reject(request, refused);
    }
  }

  private static long deadlineNanos(Request request, long arrivedNanos) {
    return arrivedNanos + Math.min(request.envelope().remainingNanos(), NodeCall.TIME_NANOS_MAX);
  }

  private void reject(Request request, Result.Refused refused) {
    RequestCounters requests = host.requests();
    requests.count(request.operation(), refused);
    requests
        .recent()
        .refused(host.chain().tableOf(request), request, refused, host.monotonicNanos());
    audit.completed(connection, host.chain().access(), request, refused);
    write(request.envelope().requestId(), refused, null);
  }

  /// Queues a request that admission control has rejected, so that it runs when the node is less
  /// busy. Returns false if it cannot be queued, and must be rejected.
  private boolean hold(
      Request request, Result.Refused refused, long arrivedNanos, long transitNanos) {
    if (refused.reason() != Result.Reason.OVERLOADED || !host.chain().canHoldRequest()) {
      return false;
    }
    long bytes = RequestChain.queuedBytes(request);
    Runnable resume = () -> proceed(request, arrivedNanos, transitNanos, bytes);
    boolean isHeld = host.load().hold(request.envelope(), refused, resume);
    if (isHeld) {
      host.chain().held(bytes);
    }
    return isHeld;
  }

  private void proceed(Request held, long arrivedNanos, long transitNanos, long bytes) {
    host.chain().resumed(bytes);
    if (closed) {
      return;
    }
    // Count the time in the queue like a delay in transit, because the client may have retried the
    // write elsewhere in the meantime.
    Request request =
        held.operation() instanceof Operation.Write
            ? held.late(host.monotonicNanos() - arrivedNanos, transitNanos)
            : held;
    Result.Refused refused = host.chain().admit(connection.caller(), request);
    if (refused == null) {
      host.route(new ConnectionCall(request, arrivedNanos, deadlineNanos(held, arrivedNanos)));
    } else {
      reject(request, refused);
    }
  }

  /// Returns whether a request is a read that must wait for the client to receive earlier
  /// responses.
  private boolean mustDefer(Request request) {
    if (isBacklogged && request.operation() instanceof Operation.Read) {
      isBacklogged = connection.queuedBytes() > UNREAD_BYTES_MAX;
      return isBacklogged;
    }
    return TestMode.ENABLED
        && request.operation() instanceof Operation.Read
        && READ_DEFERRED.isTaken();
  }

  void closed() {
    closed = true;
    deferred.clear();
  }

  private void write(long requestId, Result result, @Nullable Receipt receipt) {
    if (closed) {
      return;
    }
    deferred.ended(requestId);
    if (out.isEmpty()) {
      host.flushAtTurnEnd(this);
      if (usesSendTime) {
        FrameSendTime.write(out, host.monotonicNanos());
      }
    }
    new Response(requestId, result, receipt).write(out.begin());
    out.end();
    if (FRAME_SIZE_MAX.isExceededBy(out.sizeBytes())) {
      connection.send(out.take());
      isBacklogged = connection.queuedBytes() > UNREAD_BYTES_MAX;
    }
  }

  public void flush() {
    if (!out.isEmpty() && !closed) {
      connection.send(out.take());
    }
  }

  /// An admitted request of this connection. Its response may come from another loop.
  private final class ConnectionCall implements NodeCall {
    /// The request as it arrived, before its principal (the user it runs as) was resolved.
    private final Request received;

    private final Request request;
    private final long startNanos;
    private final long deadlineNanos;
    private final @Nullable TableId charged;
    private boolean isAnsweredElsewhere;
    private boolean answered;

    /// What the request is currently waiting for, for the report of slow requests; null until the
    /// first wait is reported.
    private @Nullable Wait wait;

    private long waitsSinceNanos;

    /// The cause of the request's longest wait so far, for the report of slow requests.
    private @Nullable Wait longestWait;

    private long longestWaitNanos;

    ConnectionCall(Request received, long startNanos, long deadlineNanos) {
      this.received = received;
      this.request = host.chain().access().withPrincipal(connection.caller(), received);
      this.startNanos = startNanos;
      this.waitsSinceNanos = startNanos;
      this.deadlineNanos = deadlineNanos;
      this.charged = host.chain().charged();
    }

    @Override
    public Request request() {
      return request;
    }

    @Override
    public long deadlineNanos() {
      return deadlineNanos;
    }

    @Override
    public void answeredElsewhere() {
      isAnsweredElsewhere = true;
    }

    @Override
    public void answer(Result result, @Nullable Receipt receipt) {
      if (host.loop().isCurrent()) {
        finish(result, receipt);
        return;
      }
      long bytes =
          request.operation() instanceof Operation.Read ? ResponsesInTransit.weigh(result) : 0;
      if (inTransit.tryAcquire(bytes)) {
        host.loop()
            .post(
                () -> {
                  inTransit.release(bytes);
                  finish(result, receipt);
                });
      } else {
        host.loop().post(this::retryRead);
      }
    }

    /// Queues a read to be executed again. Its result was discarded because too many bytes of
    /// responses were waiting for this loop.
    private void retryRead() {
      release();
      if (!closed && !deferred.add(received, startNanos)) {
        ClientConnection.this.reject(received, UNREAD);
      }
    }

    private void release() {
      dev.gamut.base.Invariant.check(!answered, "a request was answered twice");
      answered = true;
      host.chain().release(request, charged);
    }

    @Override
    public void waitsFor(Wait next, long nowNanos) {
      endWait(nowNanos);
      wait = next;
    }

    private void endWait(long nowNanos) {
      long waited = nowNanos - waitsSinceNanos;
      if (waited >= longestWaitNanos) {
        longestWait = wait == null ? Wait.QUEUE : wait;
        longestWaitNanos = waited;
      }
      waitsSinceNanos = nowNanos;
    }

    private SlowRequestDetails details(@Nullable Receipt receipt, long nowNanos) {
      if (isAnsweredElsewhere) {
        longestWait = Wait.NODE;
        longestWaitNanos = nowNanos - startNanos;
      } else if (wait != null) {
        endWait(nowNanos);
      }
      return new SlowRequestDetails(
          request.envelope().level(),
          receipt == null ? null : receipt.level(),
          longestWait,
          longestWaitNanos / 1_000);
    }

    private void finish(Result result, @Nullable Receipt receipt) {
      release();
      long now = host.monotonicNanos();
      TableId table = host.chain().tableOf(request);
      host.requests().answered(table, request, result, now - startNanos);
      host.requests().uses().answered(table, request, result, now);
      if (now - startNanos >= TableLatencies.SLOW_NANOS_MIN) {
        host.requests().times().slow(table, request, details(receipt, now), startNanos, now);
      }
      if (!isAnsweredElsewhere) {
        host.requests().recent().answered(table, request, result, now - startNanos, now);
      }
      Result.Refused revoked = revokedSinceAdmission(result);
      audit.completed(
          connection, host.chain().access(), request, revoked == null ? result : revoked);
      if (revoked != null) {
        write(request.envelope().requestId(), revoked, null);
      } else if (!mustDefer(request)) {
        write(request.envelope().requestId(), visible(result), receipt);
      } else if (!closed && !deferred.add(received, startNanos)) {
        write(request.envelope().requestId(), UNREAD, null);
      }
    }

    /// Returns a rejection if the caller of a change feed read has lost its token or privilege
    /// while the read waited for the next write. Returns null if the result may be sent.
    private Result.@Nullable Refused revokedSinceAdmission(Result result) {
      if (!(result instanceof Result.ChangesResult)) {
        return null;
      }
      RequestAuthorizer access = host.chain().access();
      Result.Refused refused = access.check(connection.caller(), received);
      return refused != null && refused.reason() == Result.Reason.FORBIDDEN
          ? access.response(request, refused)
          : null;
    }

    /// Returns a result in the form that its caller may receive. In particular, a node status
    /// contains item keys, which a caller that may see the status may not be allowed to read.
    private Result visible(Result result) {
      if (!(result instanceof Result.StatusResult(NodeStatus status))) {
        return LongTtlCompatibility.readable(
            OmittedValueCompatibility.readable(result, request), request);
      }
      RequestAuthorizer access = host.chain().access();
      String principal = received.envelope().principal();
      return new Result.StatusResult(access.visibleTo(connection.caller(), principal, status));
    }
  }
}
