package dev.gamut.simulation.workload;

import dev.gamut.base.RandomSource;
import dev.gamut.jobs.TableWorkers;
import dev.gamut.jobs.turn.Surroundings;

/// Runs background workers on a further machine, as every server does. They take over a migration
/// when the worker that holds its lock is paused or isolated for longer than the lease.
final class StandbyWorker extends LogicalProcess {
  private static final long LEASE_MILLIS = 1_000;

  StandbyWorker(Seat seat, RandomSource entropy) {
    super(seat, entropy);
  }

  void begin() {
    TableWorkers workers =
        new TableWorkers(
            new Surroundings(
                this::submit,
                seat.process().loops().getFirst(),
                seat.process().clock(),
                entropy,
                seat.process().machine().name(),
                LEASE_MILLIS,
                TableConverter.ENTRY_BYTES));
    script(
        () -> {
          createLocks();
          workers.start();
        });
  }
}
