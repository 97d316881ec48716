package dev.gamut.simulation.cluster;

import dev.gamut.simulation.world.SimulatedWorld;
import java.util.List;

/// One seed of a campaign. Its constructor must not start nodes or clients, because buggify points
/// are active only during [#run].
public interface Simulation {
  SimulatedWorld world();

  /// Runs the seed once. A failed check or an exception is returned as a failure.
  RunReport run();

  /// Returns the name prefixes of the buggify points that other kinds of runs seldom reach.
  default List<String> preferredPoints() {
    return List.of();
  }

  /// Records which features occur together, if this kind of run supports it.
  default void recordPairs() {}
}
