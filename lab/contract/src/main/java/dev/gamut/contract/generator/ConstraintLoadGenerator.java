package dev.gamut.contract.generator;

import dev.gamut.base.RandomSource;
import dev.gamut.contract.ContractTestPlan;
import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractTarget;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.contract.history.ConstraintHistory;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractTableSettings;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Runs range transactions and writes on a scratch table with local, synchronous and unique
/// indexes, and records what the clients observe. All workers use the same few keys at a time.
public final class ConstraintLoadGenerator {
  private static final long SECOND = 1_000_000_000L;
  private static final List<Verb> VERBS =
      List.of(Verb.FAILOVER, Verb.MOVE, Verb.MIGRATE, Verb.DROP_INDEX, Verb.RESTORE);

  private final ContractTestPlan plan;
  private final ContractTarget target;
  private final ContractRandomChoices draws;
  private final LoadSchedule schedule;
  private final ConstraintTable table;
  private final ConstraintAdministrator administrator;

  /// Prepares one run, with one table.
  public ConstraintLoadGenerator(ContractTestPlan plan, ContractTarget target) {
    this.plan = plan;
    this.target = target;
    draws = new ContractRandomChoices(RandomSource.seeded(plan.seed()));
    schedule = new LoadSchedule(target, plan.durationNanos(), target.nanoTime());
    boolean isOrdered = draws.chance(0.35);
    Set<Verb> verbs = EnumSet.noneOf(Verb.class);
    VERBS.stream()
        .filter(verb -> draws.chance(0.35) && plan.commands().contains(verb))
        .filter(verb -> target.hasAllVariants() || verb == Verb.MOVE || verb == Verb.MIGRATE)
        .forEach(verbs::add);
    var settings =
        new ContractTableSettings(
            ConstraintAdministrator.options(target.sites().size(), isOrdered, 0, draws));
    table =
        new ConstraintTable(
            new ScratchTable(
                plan.prefix() + "constraints", settings, verbs, target, schedule.originNanos()),
            isOrdered);
    administrator = new ConstraintAdministrator(table, draws.split());
  }

  /// Creates the table, runs the load, completes the indexes, reads every group, and drops the
  /// table.
  ///
  /// @throws IllegalStateException if the table cannot be created
  public ConstraintHistory run() {
    ContractResult created = command(Verb.CREATE, table.commands.settings.options());
    if (!created.isOk()) {
      throw new IllegalStateException("cannot create tables: " + created.message());
    }
    try {
      administrator.prepare();
      List<ContractFault> faults = schedule.run(this::load, _ -> {});
      long finalStart = table.commands.now();
      administrator.resume();
      table.unlessPaused(this::finish);
      target.beforeDrop();
      return new ConstraintHistory(
          table.commands.history(),
          table.calls(),
          finalStart,
          new ContractEnvironment(
              target.sites(), faults, target.skewNanos(), target.roundTripNanos()));
    } finally {
      command(Verb.DROP, Map.of());
    }
  }

  private ContractResult command(Verb verb, Map<String, String> options) {
    return table.commands.callAny(new Request.Command(table.name(), verb, options), draws);
  }

  private List<Runnable> load() {
    List<Runnable> tasks = new ArrayList<>();
    for (int i = 0; i < plan.workers(); i++) {
      var worker = new DocumentCallGenerator(table, draws.split());
      tasks.add(
          schedule.repeat(
              () -> table.unlessPaused(worker::runChain), plan.pauseNanos(), draws.split()));
    }
    RaceGenerator races = new RaceGenerator(table, draws.split());
    tasks.add(
        schedule.repeat(() -> table.unlessPaused(races::run), plan.pauseNanos(), draws.split()));
    tasks.add(schedule.repeat(administrator::step, plan.durationNanos() / 30, draws.split()));
    ContractRandomChoices own = draws.split();
    tasks.add(schedule.repeat(() -> administrator.describeAll(own), 5 * SECOND, draws.split()));
    return tasks;
  }

  /// The additional operations show that no key or range has remained locked.
  private void finish() {
    administrator.finish();
    List<Runnable> tasks = new ArrayList<>();
    for (int i = table.group(); i >= 0; i--) {
      int group = i;
      var worker = new DocumentCallGenerator(table, draws.split());
      tasks.add(
          () -> {
            worker.readAll(group);
            worker.run(group);
            worker.run(group);
          });
    }
    target.runAll(tasks);
    administrator.describeAll(draws);
  }
}
