package dev.gamut.simulation.cluster;

import dev.gamut.node.Node;
import dev.gamut.simulation.world.SimulatedProcess;
import java.util.stream.IntStream;

/// Stops a node that was removed from its cluster, in the steps and with the time limits of a
/// server. It rejects new requests, asks its clients to disconnect, and exits once they have done
/// so and no request is in flight.
final class RemovedNodeShutdown {
  private static final long POLL_NANOS = 5_000_000L;
  private static final long CLIENTS_NANOS_MAX = 2_000_000_000L;
  private static final long REQUESTS_NANOS_MAX = 5_000_000_000L;

  private final SimulatedProcess process;
  private final Node node;
  private final Runnable exit;
  private final long startNanos;

  private RemovedNodeShutdown(SimulatedProcess process, Node node, Runnable exit) {
    this.process = process;
    this.node = node;
    this.exit = exit;
    startNanos = process.clock().monotonicNanos();
  }

  /// Starts the shutdown. Call on the first loop.
  static void start(SimulatedProcess process, Node node, Runnable exit) {
    process.machine().supervise(false);
    node.announceShutdown();
    node.drain();
    process.drainClients();
    new RemovedNodeShutdown(process, node, exit).poll();
  }

  private void poll() {
    long now = process.clock().monotonicNanos();
    long waited = now - startNanos;
    boolean isBusy =
        (process.hasClients() && waited < CLIENTS_NANOS_MAX)
            || IntStream.range(0, process.loops().size()).anyMatch(node::hasRequestsInFlight);
    if (isBusy && waited < REQUESTS_NANOS_MAX) {
      var _ = process.loop(0).schedule(now + POLL_NANOS, this::poll);
    } else {
      exit.run();
    }
  }
}
