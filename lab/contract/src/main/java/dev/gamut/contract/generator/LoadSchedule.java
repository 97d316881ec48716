package dev.gamut.contract.generator;

import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractTarget;
import dev.gamut.contract.history.ContractEnvironment;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The times of a load. Histories count time from `originNanos`.
record LoadSchedule(ContractTarget target, long durationNanos, long originNanos) {
  /// Returns a task that repeats a step until the load ends. Half of the pauses end on a common
  /// tick, so that calls overlap even if they are fast.
  Runnable repeat(Runnable step, long pauseNanos, ContractRandomChoices pauses) {
    long endNanos = target.nanoTime() + durationNanos;
    return () -> {
      while (true) {
        long tick = 1 + 2 * pauseNanos;
        long nanos =
            pauses.chance(0.5)
                ? pauses.below(tick)
                : tick - (target.nanoTime() - originNanos) % tick;
        target.sleep(Math.max(1, Math.min(nanos, endNanos - target.nanoTime())));
        if (target.nanoTime() - endNanos >= 0 || target.isStopping()) {
          return;
        }
        step.run();
      }
    };
  }

  /// Runs tasks under faults, waits for convergence, and returns the faults.
  List<ContractFault> run(Supplier<List<Runnable>> tasks, Consumer<String> progress) {
    progress.accept("running the load");
    target.startFaults();
    target.runAll(tasks.get());
    List<ContractFault> faults =
        target.endFaults().stream()
            .map(
                fault ->
                    new ContractFault(
                        fault.kind(),
                        fault.fromNanos() - originNanos,
                        fault.toNanos() - originNanos,
                        fault.nodes(),
                        fault.cuts()))
            .toList();
    progress.accept("waiting for convergence");
    target.sleep(ContractEnvironment.CONVERGENCE_NANOS + 1_000_000_000L);
    return faults;
  }
}
