package dev.gamut.simulation.cluster;

import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Waits for work whose duration depends on its size. Each step, such as a page, must meet the
/// bound of guarantee 30: five seconds plus 20 round trips.
record ProgressWait(SimulatedWorld world, List<SimulatedMachine> nodes) {
  private static final long SECOND = 1_000_000_000L;

  /// Detects steps that repeat forever.
  private static final long TOTAL_NANOS_MAX = 300 * SECOND;

  /// Waits until `problem` returns null, and returns its last result.
  ///
  /// @param steps returns the number of completed steps
  @Nullable String await(Supplier<@Nullable String> problem, LongSupplier steps) {
    long stepNanos = 5 * SECOND + 20 * roundTripNanos();
    long end = world.nowNanos() + TOTAL_NANOS_MAX;
    long deadline = world.nowNanos() + stepNanos;
    long completed = steps.getAsLong();
    String remaining = problem.get();
    while (remaining != null && world.nowNanos() < deadline) {
      world.runFor(Math.min(SECOND, deadline - world.nowNanos()));
      remaining = problem.get();
      long count = steps.getAsLong();
      if (count > completed) {
        completed = count;
        deadline = Math.min(end, world.nowNanos() + stepNanos);
      }
    }
    return remaining;
  }

  private long roundTripNanos() {
    long longest = 0;
    for (SimulatedMachine from : nodes) {
      for (SimulatedMachine to : nodes) {
        longest = Math.max(longest, world.network().link(from, to).profile().baseNanos());
      }
    }
    return 2 * longest;
  }
}
