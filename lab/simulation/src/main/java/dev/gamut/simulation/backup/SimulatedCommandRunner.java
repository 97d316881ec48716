package dev.gamut.simulation.backup;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs an operator's commands one at a time, and repeats each until it succeeds.
final class SimulatedCommandRunner {
  private static final long LIMIT_NANOS = 60_000_000_000L;

  private final SimulatedWorld world;
  private SimulatedCommand.@Nullable Work work;
  private @Nullable SimulatedCommand command;
  private @Nullable String failure;
  private List<NodeId> unreachable = List.of();

  SimulatedCommandRunner(SimulatedWorld world) {
    this.world = world;
  }

  /// Continues in a new process.
  void started(SimulatedCommand next) {
    command = next;
    next.onUnreachable(nodes -> unreachable = nodes);
    if (work == null) {
      return;
    }
    next.platform()
        .start(
            () -> {
              while (work != null) {
                failure = next.attempt(work);
                if (failure == null) {
                  work = null;
                } else {
                  next.platform().sleep(300);
                }
              }
            });
  }

  /// Returns the nodes that the latest command listed as unreachable when it changed a name.
  List<NodeId> unreachable() {
    return unreachable;
  }

  /// Lets the world run until a command has succeeded.
  void run(String description, SimulatedCommand.Work next) {
    world.note("operator: " + description);
    work = next;
    unreachable = List.of();
    started(requireNonNull(command));
    boolean hasSucceeded = world.runUntil(() -> work == null, world.nowNanos() + LIMIT_NANOS);
    Invariant.check(hasSucceeded, "liveness: cannot %s: %s", description, String.valueOf(failure));
  }
}
