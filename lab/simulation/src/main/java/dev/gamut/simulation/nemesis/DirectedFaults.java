package dev.gamut.simulation.nemesis;

import dev.gamut.base.NodeId;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;

/// Faults that a workload coordinates with its own requests. They end with all other faults, and
/// further requests then have no effect.
public final class DirectedFaults {
  private final SimulatedWorld world;
  private final Nemesis.Targets targets;
  private final ActiveFaults active;
  private final ProcessNemesis processes;

  DirectedFaults(
      SimulatedWorld world,
      Nemesis.Targets targets,
      ActiveFaults active,
      ProcessNemesis processes) {
    this.world = world;
    this.targets = targets;
    this.active = active;
    this.processes = processes;
  }

  /// Returns whether faults are still being injected.
  public boolean areAllowed() {
    return !active.areOver();
  }

  /// Partitions a node from the other nodes, but not from clients.
  ///
  /// @return a task that heals the partition before `nanosMax` have passed
  public Runnable isolate(NodeId node, long nanosMax) {
    SimulatedMachine machine = world.node(node);
    if (machine == null || !areAllowed()) {
      return () -> {};
    }
    world.note(node + " is isolated while it leads");
    NetworkPartition cut = world.network().newCut(FaultKind.PARTITION_LEADER);
    NetworkPartitionShapes.isolate(cut, machine, targets.nodes(), true, true);
    world.network().cut(cut);
    return active.add(() -> world.network().mend(cut), nanosMax, nanosMax);
  }

  /// Restarts a node with an empty disk, if the [DamagePolicy] allows it.
  public void replaceDisk(NodeId node) {
    SimulatedMachine machine = world.node(node);
    if (machine != null && targets.damage().mayDamage(machine)) {
      active.then(() -> processes.replaceDisk(machine), 1, 1);
    }
  }
}
