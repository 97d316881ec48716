package dev.gamut.node.admission;

import dev.gamut.base.Invariant;

/// Configures when an overloaded node rejects requests.
///
/// @param sampleNanos how often a busy loop samples its load; 0 disables admission control. A
///   shorter interval reacts sooner, but each sample costs a timer and a loop iteration
/// @param delayNanosMax how long requests may wait for a loop. A lower value rejects more bursts of
///   interactive requests; a higher value lets the latency of all requests grow to it
/// @param underWayMin the number of requests in flight below which a loop is never overloaded: a
///   delay then has another cause, such as code that is not compiled yet
/// @param batchBusyMax the utilization, from 0 to 1, above which batch work is throttled
/// @param backgroundBusyMax the utilization above which background work is throttled
public record AdmissionConfig(
    long sampleNanos,
    long delayNanosMax,
    int underWayMin,
    double batchBusyMax,
    double backgroundBusyMax) {
  private static final long MILLI = 1_000_000;

  public AdmissionConfig {
    Invariant.require(sampleNanos >= 0, "samples every %d ns", sampleNanos);
    Invariant.require(delayNanosMax > 0, "a delay of %d ns", delayNanosMax);
    Invariant.require(underWayMin >= 0, "%d requests under way", underWayMin);
    Invariant.require(
        0 < backgroundBusyMax && backgroundBusyMax <= batchBusyMax && batchBusyMax <= 1,
        "background work up to %s and batch work up to %s",
        backgroundBusyMax,
        batchBusyMax);
  }

  public static AdmissionConfig defaults() {
    return new AdmissionConfig(25 * MILLI, 20 * MILLI, 50, 0.85, 0.75);
  }

  /// Disables admission control, so that only the memory budget bounds the requests in flight.
  public static AdmissionConfig off() {
    return new AdmissionConfig(0, 20 * MILLI, 50, 0.85, 0.75);
  }

  /// Returns a copy with another minimum number of requests in flight at which an event loop can
  /// count as overloaded. Used for loops that are much slower than those of a server.
  public AdmissionConfig withUnderWayMin(int requests) {
    return new AdmissionConfig(
        sampleNanos, delayNanosMax, requests, batchBusyMax, backgroundBusyMax);
  }

  boolean isOn() {
    return sampleNanos > 0;
  }
}
