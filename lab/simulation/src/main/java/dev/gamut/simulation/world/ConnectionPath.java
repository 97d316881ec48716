package dev.gamut.simulation.world;

import dev.gamut.simulation.event.SeededRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The links that one direction of a connection crosses: one, or two with a relay between them.
final class ConnectionPath {
  private final List<SimulatedLink> links;
  private final @Nullable SimulatedMachine relay;

  ConnectionPath(SimulatedMachine from, @Nullable SimulatedMachine relay, SimulatedMachine to) {
    SimulatedNetwork network = from.world().network();
    this.relay = relay;
    this.links =
        relay == null
            ? List.of(network.link(from, to))
            : List.of(network.link(from, relay), network.link(relay, to));
  }

  long delay(long bytes, SeededRandom draws) {
    long nanos = 0;
    for (SimulatedLink link : links) {
      nanos += link.delay(bytes, draws);
    }
    return nanos;
  }

  /// Returns whether nothing gets through, and records that on the link that is cut.
  boolean checkBlocked() {
    for (SimulatedLink link : links) {
      if (link.isCut()) {
        link.blocked();
        return true;
      }
    }
    return relay != null && (!relay.isRunning() || relay.isPaused());
  }
}
