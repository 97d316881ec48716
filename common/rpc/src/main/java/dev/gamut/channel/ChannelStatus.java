package dev.gamut.channel;

import dev.gamut.resilience.CircuitBreaker;

/// How a node looks to those who send it requests.
///
/// @param address `host:port`
/// @param breaker open while work that other nodes can do goes to them, half-open while a request
///   tries whether the node is well again
/// @param reason why it is not closed; empty when it is
/// @param pauseNanos for how long it is open, until another request may try; 0 when it is not open
public record ChannelStatus(
    String address, CircuitBreaker.State breaker, String reason, long pauseNanos) {}
