package dev.gamut.simulation.cluster;

import dev.gamut.base.Text;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.simulation.invariant.PendingOperations;
import dev.gamut.simulation.workload.Load;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks that the background operations that are pending after the faults have healed complete in
/// bounded time, while clients continue and operators start nothing new.
record CompletionWait(
    SimulatedWorld world, SimulatedCluster cluster, Load load, ReplicaLimits limits) {
  private static final long SECOND = 1_000_000_000L;

  /// Failed cutover attempts are retried with a backoff of up to 30 seconds.
  private static final long BOUND_SECONDS = 90;

  /// A cutover waits until the target's clock has passed every timestamp of the source. It cannot
  /// meet the bound if a wrong clock has shown a time that is still further ahead than this.
  private static final long CLOCK_AHEAD_MILLIS_MAX = 20_000;

  /// A join or drain moves partitions one after another, so its bound grows with their number.
  private static final long SECONDS_PER_MOVE = 3;

  /// Returns the operations that did not complete, or null.
  @Nullable String run() {
    load.pauseOperators();
    List<String> pending = cluster.preconditions.pendingOperations();
    if (world.machines().stream()
        .anyMatch(each -> each.shownMillis() - world.wallMillis() > CLOCK_AHEAD_MILLIS_MAX)) {
      pending.removeIf(operation -> operation.startsWith(PendingOperations.CONVERSION));
    }
    boolean converts = pending.stream().anyMatch(op -> op.startsWith(PendingOperations.CONVERSION));
    boolean hasSmallPages = limits.pageCount() < ReplicaLimits.DEFAULT.pageCount();
    ShortLinks links = new ShortLinks(world);
    if (!converts) {
      return links.retrying(() -> await(pending));
    }
    // With pages of the usual size, a cutover must succeed at any distance.
    List<Runnable> restore = hasSmallPages ? links.shorten() : List.of();
    String failure = await(pending);
    restore.forEach(Runnable::run);
    return failure;
  }

  private @Nullable String await(List<String> pending) {
    long startNanos = world.nowNanos();
    Set<String> moves = new HashSet<>();
    int partitions = cluster.latest().partitions().size();
    long seconds = BOUND_SECONDS;
    while (!pending.isEmpty() && world.nowNanos() < startNanos + seconds * SECOND) {
      cluster.runAll();
      world.runFor(SECOND / 4);
      List<String> current = cluster.preconditions.pendingOperations();
      pending.retainAll(current);
      current.stream().filter(each -> each.startsWith(PendingOperations.MOVE)).forEach(moves::add);
      seconds = BOUND_SECONDS + SECONDS_PER_MOVE * Math.min(moves.size(), partitions);
    }
    return pending.isEmpty()
        ? null
        : Text.format(
            "liveness: %s did not complete within %d s of healing",
            String.join(", ", pending), seconds);
  }
}
