package dev.gamut.simulation.contract;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class ContractSimulationTest {
  @Test
  void theFirstLineOfAFailureHasTheGuaranteeAndTheMessage() {
    ContractSimulation simulation = new ContractSimulation(1);
    Runnable bug =
        () -> {
          throw new IllegalStateException("a bug");
        };
    simulation.world().at(0, bug);

    String line = String.valueOf(simulation.run().failure()).lines().findFirst().orElseThrow();

    assertTrue(line.matches("(?i)guarantee 30 \\(availability\\): .*a bug"), line);
  }
}
