package dev.gamut.simulation.contract;

import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.contract.ContractTestPlan;
import dev.gamut.contract.check.ContractReport;
import dev.gamut.contract.check.Guarantee;
import dev.gamut.contract.check.Violation;
import dev.gamut.contract.driver.Request;
import dev.gamut.io.BatonSteps;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One seed of the contract test in the simulator. The seed determines the topology, the faults,
/// the table and the load.
public final class ContractRun {
  private static final long SECOND = 1_000_000_000L;
  private static final long STARTUP_NANOS = 10 * SECOND;
  private static final long MAINTENANCE_NANOS = 15 * SECOND;
  private static final long LIMIT_NANOS = 1_800 * SECOND;

  private final long seed;
  private final SimulatedSiteTopology topology;
  private final FaultMode mode;
  private final FaultMix mix;
  private final ClusterMaintenanceOperator.Kind maintenance;
  private final ContractTestPlan plan;
  private final boolean testsConstraints;

  /// Prepares a run whose table has the given options. Without `hasFaults`, it injects no faults.
  public ContractRun(long seed, Map<String, String> options, boolean hasFaults) {
    this(seed, options, hasFaults ? null : FaultMode.NONE);
  }

  /// Prepares a run with the given faults or, if they are null, with those that the seed selects.
  ContractRun(long seed, Map<String, String> options, @Nullable FaultMode faults) {
    this(seed, options, faults, false);
  }

  private ContractRun(
      long seed,
      Map<String, String> options,
      @Nullable FaultMode faults,
      boolean testsConstraints) {
    this.seed = seed;
    this.testsConstraints = testsConstraints;
    RandomSource random = new SeededRandom(seed).purpose("contract");
    SimulatedSiteTopology any = SimulatedSiteTopology.draw(random);
    // Contended transactions take many round trips, so distant sites complete few of them.
    topology = testsConstraints && random.chance(0.5) ? any.nearby() : any;
    FaultMode drawn = FaultMode.draw(random);
    mode = faults == null ? drawn : faults;
    mix = mode.mix(random);
    boolean isMaintained =
        mode != FaultMode.DAYS && mode != FaultMode.OUTDATED_DISK && random.chance(0.16);
    // A table cannot be created with a read mode before an upgrade has ended.
    ClusterMaintenanceOperator.Kind work =
        random.chance(0.5) || options.containsKey("reads")
            ? ClusterMaintenanceOperator.Kind.SCALING
            : ClusterMaintenanceOperator.Kind.UPGRADE;
    maintenance = isMaintained ? work : ClusterMaintenanceOperator.Kind.NONE;
    long duration = mode.loadNanos + (isMaintained ? MAINTENANCE_NANOS : 0);
    plan =
        new ContractTestPlan(
            random.nextLong(),
            "t",
            1,
            6,
            duration + mode.suspendedNanos(),
            duration / (testsConstraints ? 50 : 25),
            options,
            EnumSet.allOf(Request.Verb.class));
  }

  /// Prepares a run of the constraint test. Many of these have the faults that interrupt the steps
  /// of a commit.
  public static ContractRun ofConstraints(long seed, boolean hasFaults) {
    boolean hasNemesis = new SeededRandom(seed).purpose("extra nemesis").chance(0.35);
    FaultMode faults = hasNemesis ? FaultMode.NEMESIS : null;
    return new ContractRun(seed, Map.of(), hasFaults ? faults : FaultMode.NONE, true);
  }

  SimulatedWorld newWorld() {
    return new SimulatedWorld(seed, mix);
  }

  /// Runs the simulation. Any exception is reported as a loss of availability.
  public ContractReport run() {
    return runIn(newWorld());
  }

  ContractReport runIn(SimulatedWorld world) {
    return BatonSteps.onVirtualThread(
        () -> {
          try {
            return simulate(world);
          } catch (RuntimeException | Error e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            return aborted(
                String.valueOf(e.getMessage()),
                Arrays.stream(cause.getStackTrace()).map(frame -> "  at " + frame).toList());
          }
        });
  }

  private ContractReport simulate(SimulatedWorld world) {
    List<ContractReport> reports = new ArrayList<>();
    try {
      SimulatedTarget target =
          new SimulatedTarget(
              world, topology, mode, maintenance, testsConstraints && seed % 2 == 0);
      world.runFor(STARTUP_NANOS);
      ContractTestPlan whole =
          plan.followedBy(
              (history, environment) -> {
                new MedianLatencyCheck(history, environment).check();
                // Scaling can outlast the load, and prevent a migration.
                if (maintenance != ClusterMaintenanceOperator.Kind.SCALING) {
                  new PostRunScenarios(world, target).run(history, environment);
                }
              });
      target.start(
          () -> testsConstraints ? target.runConstraints(plan) : target.run(whole), reports::add);
      return world.runUntil(() -> !reports.isEmpty(), LIMIT_NANOS + mode.suspendedNanos())
          ? reports.getFirst()
          : aborted("a call never returned", target.pending());
    } finally {
      world.end();
    }
  }

  private static ContractReport aborted(String message, List<String> details) {
    return new ContractReport(
        0,
        List.of(new Violation(List.of(Guarantee.AVAILABILITY), "", message, details)),
        Map.of(),
        new TreeMap<>());
  }

  /// Returns a violation as text, with the seed and topology of this run.
  public String describe(Violation violation) {
    return Text.format(
        "seed %d violates %s: %s\n  table %s\n  %s\n%s\n",
        seed,
        violation.guarantees().stream().map(Guarantee::number).toList(),
        violation.message(),
        violation.table(),
        description(),
        String.join("\n", violation.history()));
  }

  String description() {
    return Text.format(
        "%s; maintenance: %s; faults: %s",
        topology,
        Text.label(maintenance),
        mix.rates().isEmpty() ? Text.label(mode) : mix.rates().keySet());
  }
}
