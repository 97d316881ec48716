package dev.gamut.simulation.workload.operator;

import dev.gamut.client.core.Call;
import dev.gamut.simulation.workload.BackgroundWorkers.Interceptor;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;

/// Makes writers send a burst of requests when a cutover starts. At their usual pace, a table would
/// seldom be locked with a write or a prepared transaction in flight.
final class CutoverSignal {
  private static final int BURST_TURNS = 7;
  private static final long MILLI = LogicalProcess.MILLI;

  private final List<Runnable> sleepers = new ArrayList<>();
  private int cutovers;

  /// Lets faults and writes coincide with the steps of the cutovers that a process performs.
  Interceptor interceptor(LogicalProcess owner) {
    return (call, answer, client) -> {
      Runnable submit = () -> client.accept(call, answer);
      if (call instanceof Call.Change(CatalogChange.AdvanceMigration proceed, _)) {
        if (proceed.step() == CatalogChange.MigrationStep.SWITCH) {
          // Replicas of a copy that took long remember further back.
          owner.later(owner.entropy.chance(0.2) ? 2_500 * MILLI : 0, () -> start(owner, submit));
          return;
        }
        owner.load.copyProceeds(proceed.step());
      }
      submit.run();
    };
  }

  /// Requests that a fault delays from now on are in flight when the table is locked.
  private void start(LogicalProcess owner, Runnable submit) {
    owner.load.copyProceeds(CatalogChange.MigrationStep.SWITCH);
    owner.later(
        owner.entropy.between(1, 200 * MILLI),
        () -> {
          wakeWriters();
          submit.run();
        });
  }

  private void wakeWriters() {
    cutovers++;
    List.copyOf(sleepers).forEach(Runnable::run);
  }

  /// Works like [LogicalProcess#takeTurns], but without pauses at the start of a cutover.
  void takeTurns(LogicalProcess writer, long pauseNanosMax, Runnable turn) {
    while (writer.load.isRunning()) {
      int before = cutovers;
      sleep(writer, writer.entropy.between(1, pauseNanosMax));
      if (cutovers == before) {
        sleep(writer, writer.load.throttle.delayNanos());
      }
      int turns = cutovers == before ? 1 : BURST_TURNS;
      for (int i = 0; i < turns && writer.load.isRunning(); i++) {
        turn.run();
      }
    }
  }

  /// Returns after the given time, or when a cutover starts.
  private void sleep(LogicalProcess writer, long nanos) {
    if (nanos <= 0) {
      return;
    }
    String _ =
        writer.await(
            done -> {
              Runnable wake =
                  new Runnable() {
                    @Override
                    public void run() {
                      if (sleepers.remove(this)) {
                        writer.seat.process().loops().getFirst().post(() -> done.accept(""));
                      }
                    }
                  };
              sleepers.add(wake);
              writer.later(nanos, wake);
            });
  }
}
