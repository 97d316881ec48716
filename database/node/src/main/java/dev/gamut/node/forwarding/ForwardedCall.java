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

/// A request whose caller asked that it be passed on if need be. A replica here may answer it; one
/// that only names another as the leader has not, as long as that one was not asked.
public final class ForwardedCall implements NodeCall {
  /// Nodes that it is passed on to by this one: a replica, and the leader that it names.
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
  private boolean isEnded;

  /// What a hop sends. If a replica denies a request that this node has permitted, one of them has
  /// missed a change of privileges, and the one with the newer catalog decides.
  enum Step {
    FIRST,
    /// A request for the catalog of the replica that has denied the first step.
    GET_CATALOG,
    /// The request with its principal, which the replica checks again.
    RECHECK,
    /// The request without its principal.
    AUTHORIZED
  }

  public ForwardedCall(NodeCall caller, RequestForwarder forwarder) {
    this.caller = caller;
    this.forwarder = forwarder;
  }

  /// Wakes the forwarder when the call may be late, or its node silent.
  final class Alarm extends TimedTask {
    @Override
    public void fire(long nowNanos) {
      forwarder.lookAt(ForwardedCall.this, nowNanos);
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

  /// Answers with the result of a replica, here or at a node that the call was passed on to.
  @Override
  public void answer(Result result, @Nullable Receipt receipt) {
    NodeId leader = result instanceof Result.Refused refused ? leader(refused) : null;
    if (leader != null) {
      // A node that only names another does not count the request.
      isAnsweredElsewhere = false;
    }
    if (result instanceof Result.Refused refused && leader != null && hops < HOPS_MAX) {
      refusal = refused;
      forwarder.pass(this, leader);
    } else {
      end(result, receipt);
    }
  }

  private static @Nullable NodeId leader(Result.Refused refused) {
    return refused.reason() == Result.Reason.NOT_LEADER ? refused.leader() : null;
  }

  @Override
  public void answeredElsewhere() {
    isAnsweredElsewhere = true;
  }

  /// What is answered if nobody can be reached: nobody has it then, and the last who had has
  /// refused it.
  Result.Refused refusal() {
    return refusal == null ? RequestForwarder.NOBODY_REACHED : refusal;
  }

  /// Whether somebody has named the only one who may carry it out.
  boolean isForLeader() {
    return refusal != null;
  }

  /// Returns whether a replica has denied a request whose principal serves only for authorization.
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

  /// It counts against the bound of what is passed on, until it is answered.
  void hold() {
    held = true;
  }

  /// It goes to this node now. Each hop is a request of its own: one that was given up may still
  /// lie in the queue of its channel.
  Hop sendTo(NodeId to, TableId table, Step step) {
    Hop next = new Hop(to, table, step);
    hop = next;
    return next;
  }

  /// Where it went last.
  Hop hop() {
    Invariant.check(hop != null, "not passed on to anybody yet");
    return Objects.requireNonNull(hop);
  }

  /// A request that was sent on to another node.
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
      Envelope asked =
          step == Step.AUTHORIZED ? request().envelope().inNameOf("") : request().envelope();
      long left =
          Defect.RESTART_DEADLINE_AT_HOP.isPlanted()
              ? asked.remainingNanos()
              : Math.max(0, deadlineNanos() - nowNanos);
      new Request(asked.forwarded(requestId, left), request().operation()).write(out.begin());
      out.end();
    }

    @Override
    protected void answered(Response answer) {
      if (isEnded) {
        return;
      }
      if (RESPONSE_LOST.isTaken()) {
        ForwardedCall.this.lost(Outcome.Cause.DISCONNECTED);
      } else if (step == Step.GET_CATALOG) {
        boolean isAuthorized = forwarder.overrules(answer.result(), request());
        forwarder.proceed(ForwardedCall.this, isAuthorized ? Step.AUTHORIZED : Step.RECHECK);
      } else if (step == Step.FIRST && mayHaveMissedGrant(answer.result())) {
        forwarder.proceed(ForwardedCall.this, Step.GET_CATALOG);
      } else {
        answeredElsewhere();
        forwarder.answered(ForwardedCall.this, answer);
      }
    }

    @Override
    protected void lost(String why) {
      if (!isEnded) {
        ForwardedCall.this.lost(Outcome.Cause.DISCONNECTED);
      }
    }

    @Override
    protected void unresponsive() {
      forwarder.keepAlive(to);
    }

    @Override
    protected void unsent(String why) {
      // One whose time was up may still lie in the queue.
      if (!isEnded) {
        forwarder.unsent(ForwardedCall.this);
      }
    }
  }

  /// It was sent, and its answer cannot come any more: a write may have taken effect, or may yet.
  void lost(Outcome.Cause cause) {
    boolean inDoubt = request().operation().changes() && hop().step != Step.GET_CATALOG;
    end(
        inDoubt ? new Result.Written(new Outcome.Unknown(cause)) : RequestForwarder.ANSWER_LOST,
        null);
  }

  void end(Result result, @Nullable Receipt receipt) {
    isEnded = true;
    forwarder.ended(this, result);
    if (isAnsweredElsewhere) {
      caller.answeredElsewhere();
    }
    caller.answer(result, receipt == null || hops == 0 ? receipt : receipt.via(forwarder.self()));
  }
}
