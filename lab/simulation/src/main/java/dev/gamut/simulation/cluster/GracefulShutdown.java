package dev.gamut.simulation.cluster;

import dev.gamut.node.Node;
import dev.gamut.simulation.world.SimulatedProcess;

/// Stops a node in the steps of a server: it transfers leadership, drains, and closes its replicas.
record GracefulShutdown(SimulatedProcess process, Node node) implements Runnable {
  private static final long STEP_NANOS_MAX = 50_000_000;

  @Override
  public void run() {
    node.announceShutdown();
    for (int i = 0; i < process.loops().size(); i++) {
      int index = i;
      process.loop(index).post(() -> node.resignLeadership(index));
    }
    later(
        () -> {
          node.drain();
          later(node::close);
        });
  }

  private void later(Runnable step) {
    long nanos = process.entropy().between(1, STEP_NANOS_MAX);
    var _ = process.loop(0).schedule(process.clock().monotonicNanos() + nanos, step);
  }
}
