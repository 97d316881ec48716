package dev.gamut.simulation.workload;

import dev.gamut.base.Invariant;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The checks that workloads make through their clients after the load has stopped. A run waits for
/// them, so none is skipped because a read was slow.
public final class FinalChecks {
  private static final long RETRY_FOR_NANOS = 40 * LogicalProcess.SECOND;

  private final List<String> pending = new ArrayList<>();

  /// Runs a workload, and then repeats its check until it passes or the time is up.
  ///
  /// @param check returns what is wrong, which may be temporary, or null
  public void start(LogicalProcess process, Runnable workload, Supplier<@Nullable String> check) {
    String name = process.getClass().getSimpleName();
    pending.add(name);
    process.script(
        () -> {
          workload.run();
          long endNanos = process.load.nowNanos() + RETRY_FOR_NANOS;
          for (String fault = check.get(); fault != null; fault = check.get()) {
            Invariant.check(process.load.nowNanos() < endNanos, "%s", fault);
            process.sleep(LogicalProcess.SECOND);
          }
          pending.remove(name);
        });
  }

  /// Runs the world until all checks have passed.
  ///
  /// @return which workloads did not finish in time, or null if all did
  public @Nullable String await(SimulatedWorld world) {
    long endNanos = world.nowNanos() + 3 * RETRY_FOR_NANOS;
    while (!pending.isEmpty() && world.nowNanos() < endNanos) {
      world.runFor(LogicalProcess.SECOND);
    }
    return pending.isEmpty() ? null : "liveness: workloads did not finish: " + pending;
  }
}
