package dev.gamut.simulation.contract;

import static java.util.stream.Collectors.joining;

import dev.gamut.base.Text;
import dev.gamut.contract.check.ContractReport;
import dev.gamut.contract.check.Violation;
import dev.gamut.simulation.cluster.RunReport;
import dev.gamut.simulation.cluster.Simulation;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.Map;

/// A [ContractRun] as a seed of a campaign.
public final class ContractSimulation implements Simulation {
  /// The share of the seeds whose fault mode is replaced with `NEMESIS`. Only that mode takes rare
  /// paths, because all others check the time limit of guarantee 30 even during their faults.
  private static final double EXTRA_NEMESIS_SHARE = 0.25;

  private final ContractRun run;
  private final SimulatedWorld world;

  public ContractSimulation(long seed) {
    boolean hasNemesis =
        new SeededRandom(seed).purpose("extra nemesis").chance(EXTRA_NEMESIS_SHARE);
    run = new ContractRun(seed, Map.of(), hasNemesis ? FaultMode.NEMESIS : null);
    world = run.newWorld();
  }

  @Override
  public SimulatedWorld world() {
    return world;
  }

  @Override
  public RunReport run() {
    return report(run, world);
  }

  static RunReport report(ContractRun run, SimulatedWorld world) {
    ContractReport report = run.runIn(world);
    String violations =
        report.violations().stream().map(ContractSimulation::describe).collect(joining("\n"));
    return RunReport.of(
        world,
        "contract run: " + run.description(),
        violations.isEmpty() ? null : violations,
        report.calls(),
        report.succeeded());
  }

  /// Summaries and failure records identify a failure by its first line.
  private static String describe(Violation violation) {
    return Text.format(
        "guarantee %s: %s\n%s%s",
        violation.guarantees().stream()
            .map(guarantee -> guarantee.number() + " (" + guarantee.label() + ")")
            .collect(joining(", ")),
        violation.message(),
        violation.table().isEmpty() ? "" : "  table " + violation.table() + "\n",
        String.join("\n", violation.history()));
  }
}
