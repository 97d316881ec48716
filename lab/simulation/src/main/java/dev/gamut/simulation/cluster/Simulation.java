package dev.gamut.simulation.cluster;

import dev.gamut.simulation.world.SimulatedWorld;

/// One seed of a campaign. Its constructor must not start nodes or clients, because buggify points
/// are active only during [#run].
public interface Simulation {
  SimulatedWorld world();

  /// Runs the seed once. A failed check or an exception is returned as a failure.
  RunReport run();

  /// Records which features occur together, if this kind of run supports it.
  default void recordPairs() {}
}
