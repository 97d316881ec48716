package dev.gamut.rpc;

import dev.gamut.model.TableId;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Response;

/// An attempt to send a request to one node. Whoever sends it extends this with what is to be sent
/// and with what follows from the answer, or from there being none.
public abstract class ChannelRequest {
  private State state = State.ENDED;
  private long id;
  private long sentAtNanos;

  enum State {
    /// In the queue of its channel: certainly not delivered.
    WAITING,
    /// Handed to the connection: possibly delivered.
    SENT,
    /// Answered, lost or no longer wanted, or not yet given to a channel.
    ENDED
  }

  /// Bytes that it holds up while it is under way.
  protected abstract long size();

  /// The table whose share of the channel it takes.
  protected abstract TableId table();

  /// Whether it takes long only when the node is in trouble: a scan or a change of the catalog may
  /// take its time.
  protected abstract boolean isQuick();

  /// Returns whether the node may wait for other replicas, so that the response time is only an
  /// upper bound of its own latency.
  protected boolean awaitsReplicas() {
    return false;
  }

  /// Writes the request with this id, and with the time that is left of it now.
  protected abstract void write(MessageBatch out, long requestId, long nowNanos);

  protected abstract void answered(Response answer);

  /// It was sent, and its answer cannot come any more.
  protected abstract void lost(String why);

  /// Its node has become silent: the answer may still come, and will hardly come soon.
  protected void unresponsive() {}

  /// Returns whether its sender probes an unresponsive node, because a retry may be unable to
  /// determine the outcome.
  protected boolean needsProbe() {
    return false;
  }

  /// It was certainly not delivered.
  protected abstract void unsent(String why);

  public final boolean isWaiting() {
    return state == State.WAITING;
  }

  public final boolean isSent() {
    return state == State.SENT;
  }

  public final boolean isEnded() {
    return state == State.ENDED;
  }

  public final long sentAtNanos() {
    return sentAtNanos;
  }

  final long id() {
    return id;
  }

  final void named(long newId) {
    id = newId;
  }

  final void becomeWaiting() {
    state = State.WAITING;
  }

  final void becomeSent(long nowNanos) {
    state = State.SENT;
    sentAtNanos = nowNanos;
  }

  final void becomeEnded() {
    state = State.ENDED;
  }
}
