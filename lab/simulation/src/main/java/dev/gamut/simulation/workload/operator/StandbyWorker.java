package dev.gamut.simulation.workload.operator;

import dev.gamut.base.RandomSource;
import dev.gamut.simulation.workload.BackgroundWorkers;
import dev.gamut.simulation.workload.LogicalProcess;

/// Runs background workers on a further machine, as every server does. They take over a migration
/// when the worker that holds its lock is paused or isolated for longer than the lease.
public final class StandbyWorker extends LogicalProcess {
  private static final long LEASE_MILLIS = 1_000;

  public StandbyWorker(Seat seat, RandomSource entropy) {
    super(seat, entropy);
  }

  public void begin(CutoverSignal cutovers) {
    String owner = seat.process().machine().name();
    var workers =
        new BackgroundWorkers(seat, entropy, owner, LEASE_MILLIS, cutovers.interceptor(this));
    script(
        () -> {
          createLocks();
          workers.start();
        });
  }
}
