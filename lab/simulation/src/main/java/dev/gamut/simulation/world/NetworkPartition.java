package dev.gamut.simulation.world;

import java.util.ArrayList;
import java.util.List;

/// Directed links that carry nothing as long as it is in force. Cuts may overlap: a link works
/// again when the last one that covers it has been mended.
public final class NetworkPartition {
  private final SimulatedFault fault;
  private final List<Direction> directions = new ArrayList<>();

  public NetworkPartition(SimulatedFault fault) {
    this.fault = fault;
  }

  public record Direction(SimulatedMachine from, SimulatedMachine to) {}

  public NetworkPartition oneWay(SimulatedMachine from, SimulatedMachine to) {
    if (from != to) {
      directions.add(new Direction(from, to));
    }
    return this;
  }

  public NetworkPartition bothWays(SimulatedMachine left, SimulatedMachine right) {
    return oneWay(left, right).oneWay(right, left);
  }

  public List<Direction> directions() {
    return directions;
  }

  public SimulatedFault fault() {
    return fault;
  }
}
