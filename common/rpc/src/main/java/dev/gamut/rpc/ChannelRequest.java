package dev.gamut.rpc;

import dev.gamut.model.TableId;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Response;

/// An attempt to send a request to one node. Subclasses encode the request, and handle its response
/// or failure.
public abstract class ChannelRequest {
  private State state = State.ENDED;
  private long id;
  private long sentAtNanos;

  enum State {
    /// Queued in its channel, and certainly not delivered.
    WAITING,
    /// Written to the connection, and possibly delivered.
    SENT,
    /// Completed, lost or abandoned, or not yet enqueued.
    ENDED
  }

  /// Returns the bytes that the request counts against the channel's limit while in flight.
  protected abstract long size();

  /// Returns the table whose share of the channel the request uses.
  protected abstract TableId table();

  /// Returns whether a slow response indicates a problem with the node. That is not so for scans
  /// and catalog changes.
  protected abstract boolean isQuick();

  /// Returns whether the node may wait for other replicas, so that the response time is only an
  /// upper bound of its own latency.
  protected boolean awaitsReplicas() {
    return false;
  }

  /// Encodes the request with the given ID and its remaining timeout.
  protected abstract void write(MessageBatch out, long requestId, long nowNanos);

  protected abstract void answered(Response answer);

  /// Called if the request was sent and can no longer get a response.
  protected abstract void lost(String why);

  /// Called when the node becomes unresponsive. A response is still possible, but not likely soon.
  protected void unresponsive() {}

  /// Returns whether the sender will probe the node if it becomes unresponsive, in which case the
  /// connection stays open for the probe. A sender does so if only the response to this request may
  /// be able to reveal whether a write was applied.
  protected boolean needsProbe() {
    return false;
  }

  /// Called if the request was certainly not delivered.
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

  final void assignId(long newId) {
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
