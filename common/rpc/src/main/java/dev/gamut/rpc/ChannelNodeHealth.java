package dev.gamut.rpc;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.channel.ChannelStatus;
import dev.gamut.resilience.CircuitBreaker;

/// Tracks the health of a node as seen from one channel: its connection failures, its
/// responsiveness, and its circuit breaker.
final class ChannelNodeHealth {
  private static final long NOT_WAITING = Long.MAX_VALUE;
  private static final int SMOOTHING = 8;
  private static final RarePath BREAKER_OPENS = new RarePath("rpc.breaker-opens");

  private final RequestChannels channels;
  private final ChannelConfig config;
  private final String address;
  private final CircuitBreaker breaker;
  private final RoundTripEstimate roundTrip = new RoundTripEstimate();
  private CircuitBreaker.State reportedState = CircuitBreaker.State.CLOSED;
  private String reason = "";

  /// The number of connection failures since the node last sent anything.
  private int failures;

  private long usableAtNanos = Long.MIN_VALUE;

  /// When the client started waiting for a connection or response, with nothing received since;
  /// [#NOT_WAITING] if nothing has been requested since the node last sent anything.
  private long silentSinceNanos = NOT_WAITING;

  private boolean isMarkedSilent;

  /// The smoothed latency of reads that the node serves alone; 0 before the first response.
  private long latencyNanos;

  ChannelNodeHealth(RequestChannels channels, String address) {
    this.channels = channels;
    this.config = channels.config();
    this.address = address;
    breaker = new CircuitBreaker(config.breaker(), channels.random());
  }

  ChannelStatus status(long nowNanos) {
    long pause =
        reportedState == CircuitBreaker.State.OPEN
            ? Math.max(0, breaker.openUntilNanos() - nowNanos)
            : 0;
    return new ChannelStatus(address, reportedState, reason, pause);
  }

  long usableAtNanos() {
    return usableAtNanos;
  }

  long latencyNanos() {
    return latencyNanos;
  }

  boolean isInReach(long nowNanos) {
    return failures == 0 && !isSilent(nowNanos);
  }

  boolean isSlow(long nowNanos) {
    return reportedState != CircuitBreaker.State.CLOSED
        && isInReach(nowNanos)
        && !isQuiet(nowNanos);
  }

  boolean isQuiet(long nowNanos) {
    return isSilentFor(config.quietNanos(), nowNanos);
  }

  /// Returns whether the node has been unresponsive for so long that its connection must be closed.
  boolean isLost(long nowNanos) {
    long nanos = 3 * config.silentNanos();
    // Connecting takes several round trips, and their duration is unknown until it has succeeded.
    // An estimate from before the failures can be too short, so some attempts ignore it.
    boolean isPatient = roundTrip.isKnown() ? failures % 4 == 3 : failures % 2 == 1;
    long extra = Math.max(isPatient ? 2 * nanos : 0, 2 * roundTrip.nanos());
    return isSilentFor(nanos, nowNanos)
        && isSilentFor(channels.withRoundTrips(nanos + extra, 2), nowNanos);
  }

  private boolean isSilent(long nowNanos) {
    return isSilentFor(config.silentNanos(), nowNanos)
        && isSilentFor(channels.silentNanos(), nowNanos);
  }

  /// Returns the round trip to the node, or 0 while it is down.
  long roundTripNanos() {
    return failures == 0 ? roundTrip.nanos() : 0;
  }

  /// Records that a connection has opened.
  void connected(long elapsedNanos) {
    if (!roundTrip.isKnown()) {
      roundTrip.addUpperBound(elapsedNanos);
    }
    stopWaiting();
  }

  private boolean isSilentFor(long nanos, long nowNanos) {
    return silentSinceNanos != NOT_WAITING && nowNanos - silentSinceNanos >= nanos;
  }

  boolean isSilentSince(long sinceNanos) {
    return silentSinceNanos <= sinceNanos;
  }

  /// Returns whether the circuit breaker admits a request that other nodes can also serve. If the
  /// breaker is half-open, that request tests whether the node has recovered.
  boolean tryCall(long nowNanos) {
    boolean may = breaker.tryCall(nowNanos);
    reportState(nowNanos);
    return may;
  }

  /// Records that a connection or response is awaited.
  void startWaiting(long nowNanos) {
    silentSinceNanos = Math.min(silentSinceNanos, nowNanos);
  }

  /// Records that nothing is awaited, because a connection has just opened or closed. This does not
  /// reset the failures: a node that accepts connections and then closes them needs backoff too.
  void stopWaiting() {
    silentSinceNanos = NOT_WAITING;
  }

  void received(long nowNanos) {
    silentSinceNanos = NOT_WAITING;
    if (failures > 0 || isMarkedSilent) {
      failures = 0;
      isMarkedSilent = false;
      breaker.close(nowNanos);
      reportState(nowNanos);
    }
  }

  /// Records a response. Only requests that should complete quickly, unlike scans and catalog
  /// changes, affect the circuit breaker and the smoothed latency.
  void answered(ChannelRequest request, long nowNanos) {
    roundTrip.addUpperBound(nowNanos - request.sentAtNanos());
    if (request.isQuick()) {
      roundTrip.add(nowNanos - request.sentAtNanos(), nowNanos);
      breaker.answered(request.sentAtNanos(), nowNanos);
      if (reportedState == CircuitBreaker.State.CLOSED && BREAKER_OPENS.isTaken()) {
        breaker.open(nowNanos);
      }
      long latency = nowNanos - request.sentAtNanos();
      if (latencyNanos == 0) {
        latencyNanos = latency;
      } else if (latency < latencyNanos || !request.awaitsReplicas()) {
        latencyNanos += (latency - latencyNanos) / SMOOTHING;
      }
      reportState(nowNanos);
    }
  }

  /// Records that a request was abandoned, which counts as a failure if it was slow.
  void abandoned(ChannelRequest request, long nowNanos) {
    if (request.isQuick() && nowNanos - request.sentAtNanos() >= config.breaker().slowNanos()) {
      breaker.failed(request.sentAtNanos(), nowNanos);
      reportState(nowNanos);
    }
  }

  /// Returns true once when the node becomes unresponsive, and then not until it has responded.
  boolean becomesSilent(long nowNanos) {
    if (isMarkedSilent || !isSilent(nowNanos)) {
      return false;
    }
    isMarkedSilent = true;
    open("it is unresponsive", nowNanos);
    return true;
  }

  /// Records that a connection was lost or could not be opened.
  void failed(String why, long nowNanos) {
    usableAtNanos = nowNanos + (failures == 0 ? 0 : channels.backoff().delayNanos(failures - 1));
    failures++;
    open(why, nowNanos);
  }

  private void open(String why, long nowNanos) {
    reason = why;
    breaker.open(nowNanos);
    reportState(nowNanos);
  }

  private void reportState(long nowNanos) {
    CircuitBreaker.State state = breaker.state(nowNanos);
    if (state == reportedState) {
      return;
    }
    reportedState = state;
    if (state == CircuitBreaker.State.CLOSED) {
      reason = "";
    } else if (reason.isEmpty()) {
      reason = "half of its responses were too slow";
    }
    channels.changed(status(nowNanos));
  }
}
