package dev.gamut.channel;

import dev.gamut.resilience.CircuitBreaker;

/// The health of a node as seen by a sender of requests.
///
/// @param address the node's address in the form `host:port`
/// @param breaker open while requests that other nodes can serve are routed to them; half-open
///   while a trial request checks whether the node has recovered
/// @param reason why the breaker is not closed; empty if it is closed
/// @param pauseNanos the time until an open breaker admits a trial request; 0 if it is not open
public record ChannelStatus(
    String address, CircuitBreaker.State breaker, String reason, long pauseNanos) {}
