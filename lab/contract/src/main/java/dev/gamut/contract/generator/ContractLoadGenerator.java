package dev.gamut.contract.generator;

import dev.gamut.base.RandomSource;
import dev.gamut.contract.ContractTestPlan;
import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractTarget;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractTableSettings;
import dev.gamut.contract.history.TableCallHistory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/// Runs a random load on scratch tables, and records what the clients observe.
public final class ContractLoadGenerator {
  private static final long SECOND = 1_000_000_000L;
  private static final int LOCK_USERS = 3;
  private static final int BATCH_KEYS = 100;

  /// The histories of a run. Times are relative to its start.
  public record Recording(List<TableCallHistory> tables, ContractEnvironment environment) {}

  private final ContractTestPlan plan;
  private final ContractTarget target;
  private final ContractRandomChoices draws;
  private final LoadSchedule schedule;
  private final Map<ScratchTable, ContractAdministrator> tables = new LinkedHashMap<>();
  private final List<ContractLockUser> lockUsers = new ArrayList<>();

  /// Prepares one run.
  public ContractLoadGenerator(ContractTestPlan plan, ContractTarget target) {
    this.plan = plan;
    this.target = target;
    draws = new ContractRandomChoices(RandomSource.seeded(plan.seed()));
    schedule = new LoadSchedule(target, plan.durationNanos(), target.nanoTime());
  }

  /// Creates the tables, runs the load, reads the tables after convergence, and drops them.
  public Recording run() {
    try {
      target.progress("creating tables");
      createTables();
      List<ContractFault> faults = schedule.run(this::load, target::progress);
      target.progress("reading the final state");
      target.runAll(finalReads());
      Recording recording =
          new Recording(
              tables.keySet().stream().map(ScratchTable::history).toList(),
              new ContractEnvironment(
                  target.sites(), faults, target.skewNanos(), target.roundTripNanos()));
      recording.tables().forEach(table -> plan.epilogue().accept(table, recording.environment()));
      target.beforeDrop();
      return recording;
    } finally {
      target.progress("dropping tables");
      target.runAll(tables.values().stream().<Runnable>map(each -> each::drop).toList());
    }
  }

  private void createTables() {
    List<ContractTableSettings> kinds = TableOptionsGenerator.kinds(target.sites(), plan.options());
    int first = draws.below(kinds.size());
    for (int i = 0; i < plan.tables(); i++) {
      ContractTableSettings settings =
          TableOptionsGenerator.complete(
              kinds.get((first + i) % kinds.size()), plan.options(), target.sites(), draws);
      if (target.hasAllVariants()
          && "sync".equals(settings.options().get("acknowledge"))
          && draws.chance(0.5)) {
        settings = settings.with(Map.of("whenTooFew", "go-on"));
      }
      Set<Request.Verb> verbs =
          ContractAdministrator.drawVerbs(settings, plan.commands(), target, draws);
      // Settings does not model which migrations retain this option.
      if (target.hasAllVariants()
          && "semi-sync".equals(settings.options().get("acknowledge"))
          && !verbs.contains(Request.Verb.MIGRATE)
          && settings.replicas() > 2
          && draws.chance(0.7)) {
        settings = settings.with(Map.of("syncReplicas", "" + settings.majority()));
      }
      if (target.hasAllVariants()) {
        Map<String, String> newest = drawNewestOptions(settings);
        settings = target.isUpgrading() ? settings : settings.with(newest);
      }
      ScratchTable table =
          new ScratchTable(plan.prefix() + i, settings, verbs, target, schedule.originNanos());
      tables.put(table, new ContractAdministrator(table, draws.split()));
    }
    List<ContractResult> results = new CopyOnWriteArrayList<>();
    target.runAll(
        tables.values().stream().<Runnable>map(each -> () -> results.add(each.create())).toList());
    for (ContractResult created : results) {
      if (!created.isOk()) {
        throw new IllegalStateException("cannot create tables: " + created.message());
      }
    }
  }

  /// Draws options that require release 0.6.0 on every node.
  private Map<String, String> drawNewestOptions(ContractTableSettings settings) {
    Map<String, String> options = new TreeMap<>();
    if (settings.hasLeaders() && draws.chance(0.4)) {
      options.putAll(TableOptionsGenerator.home(target.sites(), draws));
    }
    if (settings.hasLeaders() && draws.chance(0.4)) {
      options.put("reads", "lease");
    }
    if (settings.options().containsKey("changes") && draws.chance(0.25)) {
      options.put("changeValues", "new");
    }
    return options;
  }

  private List<Runnable> load() {
    List<Runnable> tasks = new ArrayList<>();
    tables.forEach(
        (table, administrator) -> {
          for (int i = 0; i < plan.workers(); i++) {
            tasks.add(
                repeat(
                    new KeyCallGenerator(table, target.drivers(), draws.split())::runChain,
                    plan.pauseNanos()));
          }
          if (table.verbs.contains(Request.Verb.GRANT)) {
            tasks.add(
                repeat(
                    new KeyCallGenerator(table, target.userDrivers(), draws.split())::runChain,
                    plan.pauseNanos()));
          }
          ContractRandomChoices own = draws.split();
          tasks.add(repeat(() -> table.describe(own), 3 * plan.pauseNanos()));
          tasks.add(
              repeat(
                  administrator::runCommand,
                  Math.min(
                      plan.durationNanos() / 6, Math.max(10 * SECOND, 2 * plan.pauseNanos()))));
        });
    if (draws.chance(plan.tables() / 4.0)) {
      ScratchTable first = tables.keySet().iterator().next();
      first.hasLocks = true;
      int permits = new RequestVariantGenerator(first, draws).chance(0.4) ? 2 : 1;
      for (int i = 0; i < LOCK_USERS * permits; i++) {
        lockUsers.add(new ContractLockUser(first, plan.prefix() + "lock", permits, draws.split()));
        tasks.add(repeat(lockUsers.getLast()::run, Math.max(2 * SECOND, plan.pauseNanos())));
      }
    }
    return tasks;
  }

  private Runnable repeat(Runnable step, long pauseNanos) {
    return schedule.repeat(step, pauseNanos, draws.split());
  }

  private List<Runnable> finalReads() {
    List<Runnable> tasks = new ArrayList<>();
    for (ScratchTable table : tables.keySet()) {
      ContractRandomChoices own = draws.split();
      tasks.add(
          () -> {
            // Only before the probes' writes does a count have a single permitted result.
            table.callAny(
                new Request.Read(
                    table.names.getLast(), Request.Path.COUNT, List.of(), "", "", 0, null),
                own);
            probe(table, own);
            table.names.forEach(name -> readAll(table, name, own));
            table.witnesses.readAll(own);
          });
    }
    lockUsers.stream().findFirst().ifPresent(user -> tasks.add(user::hold));
    return tasks;
  }

  /// Uses the table through every node, and gets every key, whose receipts show where it is stored.
  private void probe(ScratchTable table, ContractRandomChoices own) {
    table.describe(own);
    target.drivers().stream()
        .collect(Collectors.groupingBy(Driver::node, TreeMap::new, Collectors.toList()))
        .values()
        .forEach(drivers -> new KeyCallGenerator(table, drivers, own).probe());
    List<String> keys =
        table.history().withoutAuxiliary().calls().stream()
            .flatMap(call -> call.keys().stream())
            .distinct()
            .toList();
    for (int from = 0; from < keys.size(); from += BATCH_KEYS) {
      List<String> batch = keys.subList(from, Math.min(keys.size(), from + BATCH_KEYS));
      table.callAny(
          new Request.Read(
              table.names.getLast(), Request.Path.BATCH, batch, "", "eventual", 0, null),
          own);
    }
  }

  private void readAll(ScratchTable table, String name, ContractRandomChoices own) {
    Set<String> nodes = new HashSet<>();
    for (Driver driver : target.drivers()) {
      if (!nodes.contains(driver.node())
          && table
              .call(
                  driver,
                  new Request.Read(name, Request.Path.SCAN, List.of(), "", "eventual", 0, null),
                  0,
                  null)
              .result()
              .isOk()) {
        nodes.add(driver.node());
      }
    }
    for (Request.Path path : List.of(Request.Path.EXPORT, Request.Path.FEED)) {
      table.callAny(new Request.Read(name, path, List.of(), "", "", 0, null), own);
    }
    for (String index : table.indexes) {
      table.callAny(new Request.Read(name, Request.Path.QUERY, List.of(), index, "", 0, null), own);
    }
    new LostValueCallGenerator(table, name, own).run();
  }
}
