package dev.gamut.rpc;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.channel.ChannelStatus;
import dev.gamut.resilience.CircuitBreaker;

/// How a node is, seen from the end of a channel: whether it can be connected to, whether anything
/// is heard from it, and what its circuit breaker says of its answers.
final class NodeHealth {
  private static final long HEARD = Long.MAX_VALUE;
  private static final int SMOOTHING = 8;
  private static final RarePath BREAKER_OPENS = new RarePath("rpc.breaker-opens");

  private final RequestChannels channels;
  private final ChannelConfig config;
  private final String address;
  private final CircuitBreaker breaker;
  private final RoundTripEstimate roundTrip = new RoundTripEstimate();
  private CircuitBreaker.State toldState = CircuitBreaker.State.CLOSED;
  private String reason = "";

  /// Connections that ended since it was last heard.
  private int failures;

  private long usableAtNanos = Long.MIN_VALUE;

  /// Since when something has been asked of it, a connection or an answer, and nothing was heard;
  /// [#HEARD] when nothing was asked since it was last heard.
  private long silentSinceNanos = HEARD;

  private boolean isCalledSilent;

  /// The smoothed latency of reads that the node serves alone; 0 before the first response.
  private long latencyNanos;

  NodeHealth(RequestChannels channels, String address) {
    this.channels = channels;
    this.config = channels.config();
    this.address = address;
    breaker = new CircuitBreaker(config.breaker(), channels.random());
  }

  ChannelStatus status(long nowNanos) {
    long pause =
        toldState == CircuitBreaker.State.OPEN
            ? Math.max(0, breaker.openUntilNanos() - nowNanos)
            : 0;
    return new ChannelStatus(address, toldState, reason, pause);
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
    return toldState != CircuitBreaker.State.CLOSED && isInReach(nowNanos) && !isQuiet(nowNanos);
  }

  boolean isQuiet(long nowNanos) {
    return isSilentFor(config.quietNanos(), nowNanos);
  }

  /// Whether a link to it must be taken for dead.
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
    askedNothing();
  }

  private boolean isSilentFor(long nanos, long nowNanos) {
    return silentSinceNanos != HEARD && nowNanos - silentSinceNanos >= nanos;
  }

  boolean isSilentSince(long sinceNanos) {
    return silentSinceNanos <= sinceNanos;
  }

  /// Whether a request may be sent that others can serve as well; the trial of a half-open breaker
  /// is then the caller's.
  boolean tryCall(long nowNanos) {
    boolean may = breaker.tryCall(nowNanos);
    tellState(nowNanos);
    return may;
  }

  /// Something is asked of it.
  void asked(long nowNanos) {
    silentSinceNanos = Math.min(silentSinceNanos, nowNanos);
  }

  /// A connection to it is open or over, and nothing is asked on it yet, or any more. That it
  /// opened says little: a node that accepts connections only to end them must rest too.
  void askedNothing() {
    silentSinceNanos = HEARD;
  }

  void heard(long nowNanos) {
    silentSinceNanos = HEARD;
    if (failures > 0 || isCalledSilent) {
      failures = 0;
      isCalledSilent = false;
      breaker.close(nowNanos);
      tellState(nowNanos);
    }
  }

  /// A single read or write was answered.
  void answered(ChannelRequest request, long nowNanos) {
    roundTrip.addUpperBound(nowNanos - request.sentAtNanos());
    if (request.isQuick()) {
      roundTrip.add(nowNanos - request.sentAtNanos(), nowNanos);
      breaker.answered(request.sentAtNanos(), nowNanos);
      if (toldState == CircuitBreaker.State.CLOSED && BREAKER_OPENS.isTaken()) {
        breaker.open(nowNanos);
      }
      long latency = nowNanos - request.sentAtNanos();
      if (latencyNanos == 0) {
        latencyNanos = latency;
      } else if (latency < latencyNanos || !request.awaitsReplicas()) {
        latencyNanos += (latency - latencyNanos) / SMOOTHING;
      }
      tellState(nowNanos);
    }
  }

  /// The answer of a request is no longer waited for.
  void forgotten(ChannelRequest request, long nowNanos) {
    if (request.isQuick() && nowNanos - request.sentAtNanos() >= config.breaker().slowNanos()) {
      breaker.failed(request.sentAtNanos(), nowNanos);
      tellState(nowNanos);
    }
  }

  /// Whether it has just become silent: true once, until it is heard again.
  boolean becomesSilent(long nowNanos) {
    if (isCalledSilent || !isSilent(nowNanos)) {
      return false;
    }
    isCalledSilent = true;
    open("it is unresponsive", nowNanos);
    return true;
  }

  /// A connection to it has ended, or could not be made.
  void failed(String why, long nowNanos) {
    usableAtNanos = nowNanos + (failures == 0 ? 0 : channels.backoff().delayNanos(failures - 1));
    failures++;
    open(why, nowNanos);
  }

  private void open(String why, long nowNanos) {
    reason = why;
    breaker.open(nowNanos);
    tellState(nowNanos);
  }

  private void tellState(long nowNanos) {
    CircuitBreaker.State state = breaker.state(nowNanos);
    if (state == toldState) {
      return;
    }
    toldState = state;
    if (state == CircuitBreaker.State.CLOSED) {
      reason = "";
    } else if (reason.isEmpty()) {
      reason = "half of its responses were too slow";
    }
    channels.changed(status(nowNanos));
  }
}
