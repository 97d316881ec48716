package dev.gamut.simulation.redis;

/// The phase of a [RedisRun], and what its clients have done.
final class RedisRunProgress {
  Phase phase = Phase.STARTING;
  long jobs;
  long succeeded;

  enum Phase {
    STARTING,
    /// No fault has occurred, so commands must succeed.
    CALM,
    /// A `sync` table has lost a replica, and accepts no writes. Plain reads must succeed.
    STALLED,
    /// Its executor has resigned. Scripts and blocking commands that only read must succeed too.
    DETACHED,
    FAULTS,
    /// Only the workers of the queues continue.
    DRAINING,
    CHECKING
  }

  boolean isReadOnly() {
    return phase == Phase.STALLED || phase == Phase.DETACHED;
  }
}
