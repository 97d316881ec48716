package dev.gamut.client.core.operation;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.channel.ChannelRequest;
import dev.gamut.channel.RequestChannel;
import dev.gamut.client.core.SessionView;
import dev.gamut.model.Priority;
import dev.gamut.model.TableId;
import dev.gamut.wire.Attempts;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Request;
import dev.gamut.wire.Response;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An attempt to send an operation to one node.
final class OperationAttempt extends ChannelRequest {
  final PendingOperation pending;
  final RequestChannel peer;

  /// The partition as it was known then; null for what a node answers by itself.
  final @Nullable Route route;

  /// The attempt before this one; together they are all that may still be answered.
  final @Nullable OperationAttempt earlier;

  /// Whether the node is asked to pass it on to one that can carry it out.
  final boolean passOn;

  OperationAttempt(
      PendingOperation pending, RequestChannel peer, @Nullable Route route, boolean passOn) {
    this.pending = pending;
    this.peer = peer;
    this.route = route;
    this.passOn = passOn;
    this.earlier = pending.latest;
  }

  @Override
  protected long size() {
    return pending.cost;
  }

  @Override
  protected TableId table() {
    return pending.table();
  }

  @Override
  protected boolean isQuick() {
    return pending.operation.isQuick();
  }

  @Override
  protected boolean isOfFirstReleases() {
    return pending.operation.isOfFirstReleases();
  }

  @Override
  protected void write(MessageBatch out, long requestId, long nowNanos) {
    step(
        unused -> {
          out.add(new Request(envelope(requestId, nowNanos), pending.operation)::write);
          pending.sent(nowNanos);
          SessionView session = pending.terms.session();
          if (session != null) {
            session.sent(peer.address());
          }
        });
  }

  /// Tells whoever follows the call why another attempt is needed.
  void inVain(Enum<?> reason, long pauseMillis) {
    SessionView session = pending.terms.session();
    if (session != null) {
      session.retried(peer.address(), reason, pauseMillis);
    }
  }

  private Envelope envelope(long requestId, long nowNanos) {
    SessionView session = pending.terms.session();
    PartitionId partition = route == null ? PartitionId.CATALOG : route.partition();
    return new Envelope(
        requestId,
        pending.dispatcher.config().principal(),
        pending.operation.isUrgent() ? Priority.CONTROL : pending.dispatcher.config().priority(),
        Math.max(0, pending.deadlineNanos - nowNanos),
        pending.operationId(this),
        pending.use().code(),
        pending.terms.level(),
        session == null ? Bytes.EMPTY : session.needOf(partition),
        partition,
        route == null ? 0 : route.epoch(),
        pending.terms.receiptWanted() || (session != null && session.wantsReceipts()),
        pending.terms.quorum(),
        new Attempts(pending.ageNanos(nowNanos), pending.transitNanos(nowNanos), isOfSite()),
        passOn);
  }

  /// Whether this attempt and all before it went to the client's site alone. A node that passes it
  /// on may choose another one, and who has named a write may have sent it elsewhere before.
  private boolean isOfSite() {
    if (earlier == null || route == null || pending.client == null) {
      return false;
    }
    for (OperationAttempt each = this; each != null; each = each.earlier) {
      if (each.passOn || !route.isInSite(each.peer)) {
        return false;
      }
    }
    return true;
  }

  @Override
  protected void answered(Response answer) {
    step(handler -> handler.answered(this, answer));
  }

  @Override
  protected void lost(String why) {
    step(handler -> handler.lost(this, why));
  }

  @Override
  protected void unresponsive() {
    step(handler -> handler.unresponsive(this));
  }

  @Override
  protected void unsent(String why) {
    step(handler -> handler.unsent(this, why));
  }

  private void step(Consumer<RetryHandler> step) {
    OperationDispatcher dispatcher = pending.dispatcher;
    dispatcher.steps().run(pending, () -> step.accept(dispatcher.retries()));
  }
}
