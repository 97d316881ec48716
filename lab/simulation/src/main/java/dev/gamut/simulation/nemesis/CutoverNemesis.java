package dev.gamut.simulation.nemesis;

import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.List;

/// Faults aimed at the few milliseconds in which a copy takes the place of its table, which faults
/// at random moments nearly always miss. They are mostly so mild that the switch still succeeds.
record CutoverNemesis(
    SimulatedWorld world, TargetSelector victims, SeededRandom draws, ActiveFaults lastings) {
  private static final FaultKind KIND = FaultKind.SWITCH_DISTURBED;
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  /// The table is about to be locked: what is under way there is held up, or its answer is.
  void disturbBegin() {
    NetworkPartition cut = world.network().newCut(KIND);
    if (draws.chance(0.3) && !victims.clients().isEmpty()) {
      SimulatedMachine client = victims.clients().get(draws.below(victims.clients().size()));
      victims.nodes().forEach(node -> cut.oneWay(node, client));
      lastings.cut(cut, SECOND / 2, 3 * SECOND);
    } else {
      List<SimulatedMachine> nodes = victims.shuffled();
      int unreached = draws.chance(0.5) ? nodes.size() : Math.min(2, nodes.size());
      nodes.subList(1, unreached).forEach(other -> cut.oneWay(nodes.getFirst(), other));
      lastings.cut(cut, 200 * MILLI, SECOND);
    }
  }

  /// The catalog is about to decide: a node that clients still reach does not hear of it, and may
  /// forget what it had only in memory.
  void disturbDecision() {
    SimulatedMachine node = victims.running();
    if (node == null) {
      return;
    }
    NetworkPartition cut = world.network().newCut(KIND);
    NetworkPartitionShapes.isolate(cut, node, victims.nodes(), true, true);
    lastings.cut(cut, SECOND / 2, 3 * SECOND);
    if (draws.chance(0.5)) {
      node.kill();
      lastings.add(node::restart, MILLI, 50 * MILLI);
    }
  }
}
