package dev.gamut.simulation.contract;

import dev.gamut.simulation.cluster.RunReport;
import dev.gamut.simulation.cluster.Simulation;
import dev.gamut.simulation.world.SimulatedWorld;

/// A [ContractRun] of the constraint test as a seed of a campaign.
public final class ConstraintSimulation implements Simulation {
  private final ContractRun run;
  private final SimulatedWorld world;

  public ConstraintSimulation(long seed) {
    run = ContractRun.ofConstraints(seed, true);
    world = run.newWorld();
  }

  @Override
  public SimulatedWorld world() {
    return world;
  }

  @Override
  public RunReport run() {
    return ContractSimulation.report(run, world);
  }
}
