package dev.gamut.simulation.contract;

import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.simulation.event.LinkProfile;
import java.time.Duration;
import java.util.List;

/// The sites of the nodes and the delays between them. Nodes are numbered from 0.
///
/// @param special the distant or lagging node
/// @param delayNanos the longest one-way delay
record SimulatedSiteTopology(
    Shape shape, int nodes, int sites, int special, long delayNanos, Clients clients) {
  /// Where the clients are. Those near all nodes can act faster than nodes replicate.
  enum Clients {
    NEAR_ONE_NODE,
    NEAR_ALL_NODES,
    FAR_FROM_ALL_NODES
  }

  enum Shape {
    UNIFORM,
    DISTANT_NODE,
    UNEQUAL_SITES,
    /// One node receives the messages of other nodes late, but not those of clients.
    LAGGING_NODE
  }

  private static final long LOCAL_NANOS = 200_000;
  private static final List<Integer> DELAYS_MILLIS = List.of(2, 20, 50, 100, 200, 400);

  static SimulatedSiteTopology draw(RandomSource random) {
    int nodes = List.of(3, 3, 3, 4, 5, 5).get(random.below(6));
    return new SimulatedSiteTopology(
        Shape.values()[random.below(Shape.values().length)],
        nodes,
        nodes == 4 || (nodes == 5 && random.chance(0.5)) ? 2 : 3,
        random.below(nodes),
        DELAYS_MILLIS.get(random.below(DELAYS_MILLIS.size())) * 1_000_000L,
        random.chance(0.5)
            ? Clients.NEAR_ONE_NODE
            : Clients.values()[random.below(Clients.values().length)]);
  }

  /// Returns this topology with the shortest delay.
  SimulatedSiteTopology nearby() {
    return new SimulatedSiteTopology(
        shape, nodes, sites, special, DELAYS_MILLIS.getFirst() * 1_000_000L, clients);
  }

  String site(int node) {
    return "s" + (node % sites + 1);
  }

  /// Returns the link between two nodes, or between a node and the client next to another one.
  LinkProfile link(int from, int to, boolean isClient) {
    if (isClient && clients != Clients.NEAR_ONE_NODE) {
      return LinkProfile.remote(LOCAL_NANOS + (clients == Clients.NEAR_ALL_NODES ? 0 : delayNanos));
    }
    if (from == to) {
      return LinkProfile.local();
    }
    long nanos =
        switch (shape) {
          case UNIFORM -> delayNanos / 4;
          case DISTANT_NODE -> from == special || to == special ? delayNanos : 0;
          case UNEQUAL_SITES ->
              from % sites == to % sites ? 0 : delayNanos * (from % sites + to % sites) / 3;
          case LAGGING_NODE -> to == special && !isClient ? delayNanos : 0;
        };
    return LinkProfile.remote(LOCAL_NANOS + nanos);
  }

  long roundTripNanos() {
    return 2 * (LOCAL_NANOS + delayNanos);
  }

  /// Returns the time within which an available request succeeds: five seconds and 20 round trips.
  Duration deadline() {
    return Duration.ofSeconds(5).plusNanos(40 * delayNanos);
  }

  @Override
  public String toString() {
    return Text.format(
        "%d nodes in %d sites, %s (n%d), up to %d ms one way, clients %s",
        nodes, sites, Text.label(shape), special + 1, delayNanos / 1_000_000, Text.label(clients));
  }
}
