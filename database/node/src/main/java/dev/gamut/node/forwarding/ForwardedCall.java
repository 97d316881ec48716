package dev.gamut.node.forwarding;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Defect;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.TableId;
import dev.gamut.node.request.RequestChain;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.rpc.ChannelRequest;
import dev.gamut.rpc.TimedTask;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Response;
import dev.gamut.wire.Result;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A request whose caller allows forwarding. A local replica may serve it. If a replica redirects
/// it to the leader, the call is forwarded there instead of being rejected.
public final class ForwardedCall implements NodeCall {
  /// The maximum number of nodes to which a request is forwarded in turn: a replica, and then the
  /// leader to which that replica redirects it.
  private static final int HOPS_MAX = 2;

  private static final RarePath RESPONSE_LOST = new RarePath("forwarding.response-lost");

  private final NodeCall caller;
  private final RequestForwarder forwarder;
  final Alarm alarm = new Alarm();
  private @Nullable Hop hop;
  private Result.@Nullable Refused refusal;
  private int hops;
  private boolean held;
  private boolean isAnsweredElsewhere;
  private boolean isCompleted;

  /// The kind of request that is sent to another node for this call. Usually `FIRST`, the client's
  /// request, is the only one. If the replica denies access although this node has permitted it,
  /// one of them has missed a change of privileges. The other steps let the newer catalog decide.
  enum Step {
    FIRST,
    /// A request for the catalog of the replica that has denied access, to compare the versions.
    GET_CATALOG,
    /// The client's request again, with its user (principal), so that the replica rechecks access.
    RECHECK,
    /// The client's request is sent again without its user name, so that the replica skips its
    /// access check. Used after the replica has denied access, if this node permits the request and
    /// its catalog is at least as new as the replica's.
    AUTHORIZED
  }

  public ForwardedCall(NodeCall caller, RequestForwarder forwarder) {
    this.caller = caller;
    this.forwarder = forwarder;
  }

  /// Wakes the forwarder to check whether the call has timed out or its destination is
  /// unresponsive.
  final class Alarm extends TimedTask {
    @Override
    public void fire(long nowNanos) {
      forwarder.checkProgress(ForwardedCall.this, nowNanos);
    }
  }

  @Override
  public Request request() {
    return caller.request();
  }

  @Override
  public long deadlineNanos() {
    return caller.deadlineNanos();
  }

  /// Handles the result of a local or remote replica, and follows a redirect to the leader.
  @Override
  public void answer(Result result, @Nullable Receipt receipt) {
    NodeId leader = result instanceof Result.Refused refused ? leader(refused) : null;
    if (leader != null) {
      // A node that only redirects does not count the request in its metrics, so this node does.
      isAnsweredElsewhere = false;
    }
    if (result instanceof Result.Refused refused && leader != null && hops < HOPS_MAX) {
      refusal = refused;
      forwarder.submit(this, leader);
    } else {
      complete(result, receipt);
    }
  }

  private static @Nullable NodeId leader(Result.Refused refused) {
    return refused.reason() == Result.Reason.NOT_LEADER ? refused.leader() : null;
  }

  @Override
  public void answeredElsewhere() {
    isAnsweredElsewhere = true;
  }

  /// Returns the error for a call that could not be delivered: the last redirect, if a replica sent
  /// one. No node can still execute the request in that case.
  Result.Refused refusal() {
    return refusal == null ? RequestForwarder.NO_REPLICA_REACHED : refusal;
  }

  /// Returns whether a replica has redirected the call, so that only the leader may execute it.
  boolean isForLeader() {
    return refusal != null;
  }

  /// Returns whether a replica has denied access to a request that this node has permitted,
  /// possibly because the replica has missed a grant of privileges. The request may then be sent
  /// again without its user. Returns false if the request needs its user for more than the access
  /// check.
  private boolean mayHaveMissedGrant(Result result) {
    return result instanceof Result.Refused refused
        && refused.reason() == Result.Reason.FORBIDDEN
        && !request().envelope().principal().isEmpty()
        && !request().envelope().partition().equals(PartitionId.CATALOG)
        && !(request().operation() instanceof Operation.SnapshotOperation);
  }

  boolean isHeld() {
    return held;
  }

  /// Records that the call counts against the memory budget for forwarded requests, so that its
  /// share is freed when it completes.
  void hold() {
    held = true;
  }

  /// Creates the next request to another node (a hop) for this call. Each hop is a separate object,
  /// because an abandoned one may still be in its channel's queue.
  Hop sendTo(NodeId to, TableId table, Step step) {
    Hop next = new Hop(to, table, step);
    hop = next;
    return next;
  }

  /// Returns the latest request that was created to forward this call to another node.
  Hop hop() {
    Invariant.check(hop != null, "not passed on to anybody yet");
    return Objects.requireNonNull(hop);
  }

  /// One request that this node sends to another on behalf of a forwarded call.
  final class Hop extends ChannelRequest {
    final NodeId to;
    private final TableId table;
    private final Step step;

    private Hop(NodeId to, TableId table, Step step) {
      this.to = to;
      this.table = table;
      this.step = step;
    }

    @Override
    protected long size() {
      return RequestChain.weigh(request());
    }

    @Override
    protected TableId table() {
      return table;
    }

    @Override
    protected boolean isQuick() {
      return request().operation().isQuick();
    }

    @Override
    protected void write(MessageBatch out, long requestId, long nowNanos) {
      if (step == Step.GET_CATALOG) {
        new KeepAlive(forwarder.catalogVersion()).write(out, requestId, nowNanos);
        return;
      }
      hops += step == Step.FIRST ? 1 : 0;
      Envelope envelope =
          step == Step.AUTHORIZED ? request().envelope().withPrincipal("") : request().envelope();
      long left =
          Defect.RESTART_DEADLINE_AT_HOP.isPlanted()
              ? envelope.remainingNanos()
              : Math.max(0, deadlineNanos() - nowNanos);
      new Request(envelope.forwarded(requestId, left), request().operation()).write(out.begin());
      out.end();
    }

    @Override
    protected void answered(Response response) {
      if (isCompleted) {
        return;
      }
      if (RESPONSE_LOST.isTaken()) {
        ForwardedCall.this.lost(Outcome.Cause.DISCONNECTED);
      } else if (step == Step.GET_CATALOG) {
        boolean isAuthorized = forwarder.overrules(response.result(), request());
        forwarder.proceed(ForwardedCall.this, isAuthorized ? Step.AUTHORIZED : Step.RECHECK);
      } else if (step == Step.FIRST && mayHaveMissedGrant(response.result())) {
        forwarder.proceed(ForwardedCall.this, Step.GET_CATALOG);
      } else {
        answeredElsewhere();
        forwarder.handleResponse(ForwardedCall.this, response);
      }
    }

    @Override
    protected void lost(String reason) {
      if (!isCompleted) {
        ForwardedCall.this.lost(Outcome.Cause.DISCONNECTED);
      }
    }

    @Override
    protected void unresponsive() {
      forwarder.keepAlive(to);
    }

    @Override
    protected void unsent(String reason) {
      // A call that has timed out may still have been in the queue.
      if (!isCompleted) {
        forwarder.unsent(ForwardedCall.this);
      }
    }
  }

  /// Ends a call that was sent but can receive no response. A write then has an unknown outcome.
  void lost(Outcome.Cause cause) {
    boolean inDoubt = request().operation().changes() && hop().step != Step.GET_CATALOG;
    complete(
        inDoubt ? new Result.Written(new Outcome.Unknown(cause)) : RequestForwarder.RESPONSE_LOST,
        null);
  }

  void complete(Result result, @Nullable Receipt receipt) {
    isCompleted = true;
    forwarder.completed(this, result);
    if (isAnsweredElsewhere) {
      caller.answeredElsewhere();
    }
    caller.answer(result, receipt == null || hops == 0 ? receipt : receipt.via(forwarder.self()));
  }
}
