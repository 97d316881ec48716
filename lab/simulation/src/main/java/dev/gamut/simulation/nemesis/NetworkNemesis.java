package dev.gamut.simulation.nemesis;

import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedConnection;
import dev.gamut.simulation.world.SimulatedFault;
import dev.gamut.simulation.world.SimulatedLink;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedNetwork;
import dev.gamut.simulation.world.SimulatedStream;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Faults of links and connections.
record NetworkNemesis(
    SimulatedWorld world,
    SimulatedNetwork network,
    TargetSelector victims,
    SeededRandom draws,
    ActiveFaults lastings) {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  void resetConnection() {
    SimulatedConnection connection = network.drawConnection(draws);
    if (connection != null) {
      world.faultCounters().count(FaultKind.CONNECTION_RESET);
      connection.reset("reset on the way");
    }
  }

  void stallConnection() {
    SimulatedConnection connection = network.drawConnection(draws);
    if (connection != null) {
      SimulatedStream stream = draws.chance(0.5) ? connection.outgoing() : connection.incoming();
      stream.hold(world.fault(FaultKind.CONNECTION_STALLED));
      lastings.add(stream::release, 100 * MILLI, 20 * SECOND);
    }
  }

  void cutOneWay() {
    NetworkPartition cut = network.newCut(FaultKind.LINK_CUT_ONE_WAY);
    SimulatedMachine one = victims.anyNode();
    switch (draws.below(3)) {
      case 0 -> cut.oneWay(one, victims.anyNode());
      case 1 -> NetworkPartitionShapes.isolate(cut, one, victims.nodes(), true, false);
      default -> NetworkPartitionShapes.isolate(cut, one, victims.nodes(), false, true);
    }
    cut(cut);
  }

  /// Cuts a node off; now and then in one direction only, as a broken switch does.
  void isolate(FaultKind kind, @Nullable SimulatedMachine node) {
    if (node != null) {
      NetworkPartition cut = network.newCut(kind);
      int way = draws.below(4);
      NetworkPartitionShapes.isolate(cut, node, victims.nodes(), way != 0, way != 1);
      List<SimulatedMachine> others = new ArrayList<>(victims.nodes());
      others.remove(node);
      placeClients(cut, List.of(node), others);
      cut(cut);
    }
  }

  void partition(FaultKind kind) {
    NetworkPartition cut = network.newCut(kind);
    List<SimulatedMachine> nodes = victims.shuffled();
    switch (kind) {
      case PARTITION_HALVES -> halve(cut, nodes);
      case PARTITION_MAJORITY_RING -> NetworkPartitionShapes.majorityRing(cut, nodes);
      case PARTITION_BRIDGE -> NetworkPartitionShapes.bridge(cut, nodes);
      case PARTITION_CHAIN -> NetworkPartitionShapes.chain(cut, nodes);
      case PARTITION_PARTIAL -> NetworkPartitionShapes.partial(cut, nodes, draws);
      default -> throw new IllegalArgumentException(kind + " is no partition");
    }
    cut(cut);
  }

  private void halve(NetworkPartition cut, List<SimulatedMachine> nodes) {
    List<SimulatedMachine> left = nodes.subList(0, nodes.size() / 2);
    List<SimulatedMachine> right = nodes.subList(nodes.size() / 2, nodes.size());
    NetworkPartitionShapes.split(cut, left, right);
    placeClients(cut, left, right);
  }

  /// Half of the partitions leave clients alone; in the others each is on one side.
  private void placeClients(
      NetworkPartition cut, List<SimulatedMachine> left, List<SimulatedMachine> right) {
    if (draws.chance(0.5)) {
      for (SimulatedMachine client : victims.clients()) {
        NetworkPartitionShapes.split(cut, List.of(client), draws.chance(0.5) ? left : right);
      }
    }
  }

  /// Waits for a node that has decided something and told nobody. The next one who wants to decide
  /// reaches few that know.
  void cutDeciderOff() {
    network.setTrap(
        FaultKind.DECISION_LATE,
        decider -> {
          NetworkPartition cut = network.newCut(FaultKind.DECIDER_CUT_OFF);
          NetworkPartitionShapes.isolate(cut, decider, victims.nodes(), true, draws.chance(0.5));
          if (victims.nodes().size() > 3 && draws.chance(0.5)) {
            NetworkPartitionShapes.isolate(cut, victims.anyNode(), victims.nodes(), true, true);
          }
          lastings.cut(cut, 20 * MILLI, 3 * SECOND);
        });
    lastings.add(network::removeTrap, SECOND, 20 * SECOND);
  }

  /// Of the links between a client and most nodes nothing is left, or one direction.
  void cutClientOff() {
    List<SimulatedMachine> nodes = victims.shuffled();
    if (victims.clients().isEmpty() || nodes.size() < 2) {
      return;
    }
    NetworkPartition cut = network.newCut(FaultKind.CLIENT_CUT_OFF);
    SimulatedMachine client = victims.clients().get(draws.below(victims.clients().size()));
    int reached = 1 + draws.below(nodes.size() / 2);
    int way = draws.below(6);
    NetworkPartitionShapes.isolate(
        cut, client, nodes.subList(reached, nodes.size()), way != 0, way != 1);
    cut(cut);
  }

  private void cut(NetworkPartition cut) {
    world.note(cut.fault().kind() + " cuts " + cut.directions().size() + " links");
    lastings.cut(cut, SECOND / 2, 20 * SECOND);
  }

  /// One direction of one link, or everything that a node sends, takes many times as long.
  void slowLinks() {
    SimulatedMachine from = victims.anyNode();
    SimulatedMachine only = draws.chance(0.5) ? victims.anyNode() : null;
    double slowness = 10 * (1 + draws.below(100));
    SimulatedFault fault = world.fault(FaultKind.LINK_SLOW);
    List<SimulatedLink> links =
        victims.nodes().stream()
            .filter(to -> only == null || only == to)
            .map(to -> network.link(from, to))
            .toList();
    links.forEach(link -> link.slow(slowness, fault));
    lastings.add(() -> links.forEach(link -> link.slow(1, null)), SECOND, 20 * SECOND);
  }

  /// A link, or all links of a node, that come and go.
  void flap() {
    NetworkPartition cut = network.newCut(FaultKind.LINK_FLAPPING);
    if (draws.chance(0.5)) {
      cut.bothWays(victims.anyNode(), victims.anyNode());
    } else {
      NetworkPartitionShapes.isolate(cut, victims.anyNode(), victims.nodes(), true, true);
    }
    lastings.alternate(
        draws.between(100 * MILLI, 2 * SECOND),
        isCut -> {
          if (isCut) {
            network.cut(cut);
          } else {
            network.mend(cut);
          }
        },
        5 * SECOND,
        30 * SECOND);
  }
}
