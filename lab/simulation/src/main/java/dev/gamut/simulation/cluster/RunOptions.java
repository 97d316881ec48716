package dev.gamut.simulation.cluster;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.simulation.buggify.ActivePoints;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The options of `gamut simulate` that, with the seed and the code, determine a run.
///
/// @param strategies used in turn by consecutive seeds
/// @param faults injected at their maximum rate, in addition to those that the seed selects
/// @param kind of all runs, or null to let each seed select one
/// @param points name prefixes of the active buggify points, or empty to let each seed select them
public record RunOptions(
    List<Strategies> strategies,
    Set<FaultKind> faults,
    @Nullable RunKind kind,
    List<String> points) {
  /// The strategies of `--strategy all`.
  public static final List<Strategies> ALL_STRATEGIES = List.of(Strategies.values());

  public RunOptions {
    Invariant.require(!strategies.isEmpty(), "%d strategies", strategies.size());
    strategies = List.copyOf(strategies);
    faults = Set.copyOf(faults);
    points = List.copyOf(points);
  }

  public RunOptions(List<Strategies> strategies, Set<FaultKind> faults) {
    this(strategies, faults, null, List.of());
  }

  /// Returns the strategy of a seed, which does not depend on the first seed of the campaign.
  public Strategies strategyOf(long seed) {
    return strategies.get(Math.floorMod(seed, strategies.size()));
  }

  /// Prepares a seed for [#run]. Only cluster runs support a selected strategy or fault.
  public Simulation newRun(long seed) {
    boolean isUnrestricted = strategyOf(seed) == Strategies.ANY && faults.isEmpty();
    RunKind drawn = isUnrestricted ? RunKind.draw(seed) : RunKind.CLUSTER;
    return (kind == null ? drawn : kind).create(seed, strategyOf(seed), faults);
  }

  /// Runs a seed with its buggify points.
  public RunReport run(Simulation simulation) {
    SimulatedWorld world = simulation.world();
    world.enableInternalChecks();
    ActivePoints active = new ActivePoints(world.seed(), points, world::isInjectingFaults);
    active.prefer(simulation.preferredPoints());
    return active.during(simulation::run).withPoints(active.firedPoints());
  }

  /// Returns the arguments of `gamut` that replay a seed.
  public String replayArguments(long seed) {
    return "simulate --seed " + seed + " --strategy " + strategyOf(seed).label() + otherArguments();
  }

  /// Returns the arguments other than `--strategy`, each with a leading space.
  public String otherArguments() {
    return (faults.isEmpty() ? "" : " --fault " + faultList())
        + (kind == null ? "" : " --kind " + Text.label(kind))
        + (points.isEmpty() ? "" : " --points " + String.join(",", points));
  }

  private String faultList() {
    return faults.stream()
        .map(kind -> kind.name().toLowerCase(Locale.ROOT))
        .sorted()
        .collect(Collectors.joining(","));
  }
}
