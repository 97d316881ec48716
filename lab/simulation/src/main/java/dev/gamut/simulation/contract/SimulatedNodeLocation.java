package dev.gamut.simulation.contract;

import dev.gamut.simulation.world.SimulatedMachine;
import java.util.List;

/// A node, the machine of its clients, and any node that joins next to it. They share their delays,
/// and their side of a network partition.
record SimulatedNodeLocation(
    List<SimulatedMachine> nodes, SimulatedMachine clients, List<SimulatedDriver> drivers) {
  SimulatedMachine node() {
    return nodes.getFirst();
  }
}
