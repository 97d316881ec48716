package dev.gamut.simulation.workload;

import dev.gamut.base.RandomSource;
import dev.gamut.simulation.world.SimulatedWorld;

/// Limits the average request rate of a run while faults are injected.
///
/// Slowing each process would remove the contention between them. Instead, all processes work at
/// their full rate during a burst, and then pause together until the average is within the limit.
/// Liveness is checked after the faults, under uninterrupted load.
public final class WorkloadThrottle {
  private static final long MILLI = LogicalProcess.MILLI;

  /// Requests per second, multiplied by the number of replicas that process each of them.
  private static final int REPLICA_REQUESTS_PER_SECOND = 90;

  /// The longest pause, as a multiple of its burst. Requests that are never throttled, such as
  /// retries and those of background workers, must not starve the clients.
  private static final int PAUSE_FACTOR_MAX = 6;

  private final SimulatedWorld world;
  private final RandomSource entropy;
  private final long nanosPerRequest;
  private long burstStartNanos;

  WorkloadThrottle(SimulatedWorld world, RunParameters shape) {
    this.world = world;
    this.entropy = world.entropy("throttle");
    int factor = entropy.chance(0.1) ? 5 : shape.focus() == SimulationFocus.NONE ? 1 : 2;
    int rate = factor * REPLICA_REQUESTS_PER_SECOND;
    this.nanosPerRequest = LogicalProcess.SECOND * shape.replicas() * shape.sites() / rate;
  }

  /// Alternates bursts and pauses until the faults end.
  void startBurst() {
    if (world.isInjectingFaults()) {
      long nanos = entropy.between(20 * MILLI, 250 * MILLI);
      long before = requests();
      world.after(nanos, () -> pause(nanos, requests() - before));
    }
  }

  private void pause(long burstNanos, long requests) {
    long excessNanos = requests * nanosPerRequest - burstNanos;
    burstStartNanos = world.nowNanos() + Math.clamp(excessNanos, 0, PAUSE_FACTOR_MAX * burstNanos);
    world.at(burstStartNanos, this::startBurst);
  }

  private long requests() {
    return world.network().steps().requestFrames();
  }

  /// Returns how long a process must wait before its next call, which is 0 during a burst.
  public long delayNanos() {
    long nanos = burstStartNanos - world.nowNanos();
    return nanos > 0 ? nanos + entropy.between(0, 10 * MILLI) : 0;
  }
}
