package dev.gamut.node.forwarding;

import dev.gamut.model.Level;
import dev.gamut.model.Receipt;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequestDetails.Wait;
import org.jspecify.annotations.Nullable;

/// A read that a follower serves if its data is recent enough. Otherwise, this node forwards it to
/// the leader as a linearizable read, and the follower learns from the response how current it is.
/// One forwarded read thus lets the follower serve many later ones.
public final class FollowerRead implements NodeCall {
  private final NodeCall caller;
  private final RequestForwarder forwarder;
  private final long startNanos;
  private final Learner learner;

  /// Receives the log positions that the leader confirms.
  public interface Learner {
    /// Reports that the leader has confirmed a log position for a read that began at `startNanos`.
    ///
    /// @param position the log up to here contains every write acknowledged before the read started
    void confirmed(long position, long startNanos);
  }

  public FollowerRead(
      NodeCall caller, RequestForwarder forwarder, long startNanos, Learner learner) {
    this.caller = caller;
    this.forwarder = forwarder;
    this.startNanos = startNanos;
    this.learner = learner;
  }

  @Override
  public Request request() {
    return caller.request();
  }

  @Override
  public long deadlineNanos() {
    return caller.deadlineNanos();
  }

  @Override
  public void waitsFor(Wait next, long nowNanos) {
    caller.waitsFor(next, nowNanos);
  }

  @Override
  public void answer(Result result, @Nullable Receipt receipt) {
    if (result instanceof Result.Refused refused
        && refused.reason() == Result.Reason.NOT_LEADER
        && refused.leader() != null) {
      forwarder.submit(new ForwardedCall(leaderRead(), forwarder), refused.leader());
    } else {
      caller.answer(result, receipt);
    }
  }

  /// Returns the linearizable read that is sent to the leader.
  private NodeCall leaderRead() {
    return InternalCall.at(
        Level.LINEARIZABLE,
        true,
        caller,
        (result, receipt) -> {
          if (receipt != null && receipt.level() == Level.Kind.LINEARIZABLE) {
            learner.confirmed(receipt.position(), startNanos);
          }
          if (!(result instanceof Result.Refused)) {
            caller.answeredElsewhere();
          }
          boolean isWanted = caller.request().envelope().receiptWanted();
          caller.answer(result, isWanted ? receipt : null);
        });
  }
}
