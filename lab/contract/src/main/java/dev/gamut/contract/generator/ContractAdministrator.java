package dev.gamut.contract.generator;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.ContractTarget;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import dev.gamut.contract.history.TableCallHistory;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Creates a table, runs commands on it during the load, and drops it.
final class ContractAdministrator {

  private static final int RESUME_ATTEMPTS_MAX = 100;

  private final ScratchTable table;
  private final ContractRandomChoices draws;
  private final RequestVariantGenerator variants;
  private final List<Verb> verbs;
  private final List<KeyCallGenerator> callers = new ArrayList<>();
  private boolean mayOwnTable;
  private boolean isGranted;
  private @Nullable ContractExchange backup;

  ContractAdministrator(ScratchTable table, ContractRandomChoices draws) {
    this.table = table;
    this.draws = draws;
    variants = new RequestVariantGenerator(table, draws);
    verbs = new ArrayList<>(table.verbs);
    verbs.remove(Verb.OVERFLOW_SESSION);
    if (verbs.contains(Verb.GRANT)) {
      callers.add(new KeyCallGenerator(table, table.target.userDrivers(), draws.split()));
    }
    callers.add(new KeyCallGenerator(table, table.target.drivers(), draws.split()));
  }

  /// Draws the commands of one table. A run with few kinds of commands repeats each more often.
  static Set<Verb> drawVerbs(
      ContractTableSettings settings,
      Set<Verb> permitted,
      ContractTarget target,
      ContractRandomChoices draws) {
    Set<Verb> verbs = EnumSet.range(Verb.ALTER, Verb.OVERFLOW_SESSION);
    verbs.remove(Verb.REVOKE);
    Map<Verb, Double> chances = Map.of(Verb.ALTER, 0.5, Verb.MIGRATE, 0.25, Verb.RESTORE, 0.2);
    verbs.removeIf(
        verb -> !draws.chance(chances.getOrDefault(verb, 0.15)) || !permitted.contains(verb));
    if (target.userDrivers().isEmpty()) {
      verbs.remove(Verb.GRANT);
    }
    if (settings.isAsync() && target.hasAllVariants() && draws.chance(0.25)) {
      // Asynchronous tables are too rare for a campaign to cover this otherwise.
      verbs.add(draws.pick(List.of(Verb.DROP, Verb.RESTORE)));
      verbs.retainAll(permitted);
    }
    verbs.addAll(target.requiredVerbs());
    return verbs;
  }

  ContractResult create() {
    table.witnesses.create(draws);
    ContractResult created = run(Verb.CREATE, table.current.options());
    mayOwnTable = created.isOk() || created.status() == ContractStatus.UNKNOWN;
    if (created.isOk()) {
      table.describe(draws);
      if (!table.current.policy().equals("counter") && draws.chance(0.6)) {
        createIndex("local");
      }
      if (table.current.isOrdered()
          && table.current.options().containsKey("changes")
          && !table.current.options().containsKey("changeValues")
          && (draws.chance(0.2) || variants.chance(0.2))) {
        createIndex(TableCallHistory.GLOBAL_INDEX);
        if (table.target.hasAllVariants()) {
          table.hasLocks = true;
          table.describe(draws);
        }
      }
    }
    return created;
  }

  private void createIndex(String scope) {
    if (run(Verb.CREATE_INDEX, Map.of("name", scope, "scope", scope)).isOk()) {
      table.indexes.add(scope);
    }
  }

  /// Callers continue to query a dropped index, which must be rejected.
  private void changeIndex() {
    if (!table.indexes.isEmpty() && variants.chance(0.5)) {
      run(Verb.DROP_INDEX, Map.of("name", draws.pick(table.indexes)));
    } else {
      createIndex("local");
    }
  }

  void drop() {
    table.witnesses.drop(draws);
    if (!mayOwnTable) {
      return;
    }
    for (String name : table.names) {
      table.callAny(new Request.Command(name, Verb.DROP, Map.of()), draws);
    }
  }

  /// Runs a command, and then immediately some calls that it must govern.
  void runCommand() {
    if (table.current.isOrdered() && !table.current.isLocal() && variants.chance(0.2)) {
      Map<String, String> leader = Map.of("node", draws.pick(table.target.drivers()).node());
      table.callAny(new Request.Command(table.names.getLast(), Verb.FAILOVER, leader), draws);
    }
    if (verbs.isEmpty()) {
      return;
    }
    Verb verb = backup == null ? draws.pick(verbs) : Verb.RESTORE;
    switch (verb) {
      case ALTER -> alter(variants.chance(0.35) ? variants.restriction() : alteration());
      case MIGRATE -> change(verb, migration());
      case RENAME -> rename();
      case DROP -> recreate();
      case MOVE, REBUILD -> changeReplica(verb);
      case CREATE_INDEX -> changeIndex();
      case RESTORE -> backUpOrRestore();
      case GRANT -> isGranted ^= run(isGranted ? Verb.REVOKE : Verb.GRANT, Map.of()).isOk();
      default -> throw new IllegalStateException("not a command of the load: " + verb);
    }
    table.target.runAll(callers.stream().<Runnable>map(each -> each::runChain).toList());
  }

  /// Turns scans off only briefly, because the final checks need them.
  private void alter(Map<String, String> options) {
    change(Verb.ALTER, options);
    if (!new ContractTableSettings(options).degrades("scans=off")) {
      return;
    }
    Request scan =
        new Request.Read(table.names.getLast(), Request.Path.SCAN, List.of(), "", "", 0, null);
    table.callAny(scan, draws);
    for (int i = 0; i < RESUME_ATTEMPTS_MAX; i++) {
      ContractStatus status = change(Verb.ALTER, Map.of("whenOverloaded", "none"));
      if (status != ContractStatus.UNAVAILABLE && status != ContractStatus.UNKNOWN) {
        break;
      }
    }
    table.callAny(scan, draws);
  }

  /// No other command runs between the two, so the restore does not change the settings.
  private void backUpOrRestore() {
    String name = table.names.getLast();
    ContractExchange taken = backup;
    backup = null;
    if (taken == null) {
      ContractExchange read =
          table.call(
              draws.pick(table.target.drivers()),
              new Request.Read(name, Request.Path.SNAPSHOT, List.of(), "backup", "", 0, null),
              0,
              null);
      backup = read.result().token().isEmpty() ? null : read;
    } else {
      stopIfUnknown(
          table
              .call(
                  table.driverOf(taken),
                  new Request.Command(
                      name,
                      Verb.RESTORE,
                      variants.sometimesForced(Map.of("backup", taken.result().token()))),
                  0,
                  taken)
              .result());
    }
  }

  private Map<String, String> alteration() {
    if (table.current.hasLeaders() && variants.chance(0.3)) {
      return Map.of(
          "reads", "lease".equals(table.current.options().get("reads")) ? "quorum" : "lease");
    }
    if (table.current.hasLeaders() && variants.chance(0.5)) {
      Map<String, String> home = TableOptionsGenerator.home(table.target.sites(), draws);
      if (!home.isEmpty()) {
        return home;
      }
    }
    // Only a table that was created with this option is certain to have no global index.
    String values = table.current.options().get("changeValues");
    if (values != null && variants.chance(0.5)) {
      return Map.of("changeValues", values.equals("new") ? "old-and-new" : "new");
    }
    if (table.settings.ttlMillis() > 0) {
      return Map.of("ttl", table.current.ttlMillis() > 0 ? "never" : "3s");
    }
    if (!table.current.policy().equals("ordered") && draws.chance(0.8)) {
      return variants.sometimesForced(
          TableOptionsGenerator.quorums(table.current.replicas(), draws));
    }
    if (table.current.strategy().equals("consensus")
        && table.target.sites().size() >= 5
        && table.verbs.contains(Verb.MOVE)) {
      return Map.of("replicas", table.current.replicas() == 3 ? "5" : "3");
    }
    return Map.of(
        "defaultLevel", table.current.defaultLevel().equals("eventual") ? "table" : "eventual");
  }

  private Map<String, String> migration() {
    Map<String, String> options =
        draws.chance(0.75)
            ? TableOptionsGenerator.migration(
                table.settings.policy().equals("counter"), table.target.sites(), draws)
            : new TreeMap<>();

    if (draws.chance(table.current.isRangePartitioned() ? 0.6 : 0.15)) {
      options.putAll(
          TableOptionsGenerator.ranges(2, table.settings.policy().equals("counter"), draws));
    } else {
      options.put("partitionBy", "hash");
      options.put("partitions", "2".equals(table.current.options().get("partitions")) ? "1" : "2");
    }
    if (variants.chance(0.2)) {
      options.put(Request.CANCEL_AFTER, "" + draws.below(4_000));
    }
    return options;
  }

  private ContractStatus change(Verb verb, Map<String, String> options) {
    ContractResult result = run(verb, options);
    if (result.isOk()) {
      table.current = table.current.with(options);
    }
    return result.status();
  }

  private void rename() {
    String name = table.names.getFirst() + "-" + table.nextNumber();
    ContractStatus status = run(Verb.RENAME, variants.sometimesForced(Map.of("to", name))).status();
    if (status == ContractStatus.OK || status == ContractStatus.UNKNOWN) {
      table.names.add(name);
    }
  }

  private void recreate() {
    if (run(Verb.DROP, variants.sometimesForced(Map.of())).isOk()) {
      table.indexes.clear();
      run(Verb.CREATE, table.current.options());
    }
  }

  private void changeReplica(Verb verb) {
    List<ContractResult.Item> partitions = table.describe(draws);
    if (partitions.isEmpty()) {
      return;
    }
    int index = draws.below(partitions.size());
    List<String> replicas =
        partitions.get(index).values().stream().map(ContractResult.Value::text).toList();
    List<String> others =
        table.target.sites().keySet().stream().filter(node -> !replicas.contains(node)).toList();
    if (verb == Verb.REBUILD) {
      run(verb, Map.of("partition", "" + index, "node", draws.pick(replicas)));
    } else if (!others.isEmpty()) {
      run(
          verb,
          Map.of("partition", "" + index, "from", draws.pick(replicas), "to", draws.pick(others)));
    }
  }

  private ContractResult run(Verb verb, Map<String, String> options) {
    ContractResult result =
        table.callAny(new Request.Command(table.names.getLast(), verb, options), draws);
    stopIfUnknown(result);
    return result;
  }

  /// Such a command could take effect after any later one.
  private void stopIfUnknown(ContractResult result) {
    if (result.status() == ContractStatus.UNKNOWN) {
      verbs.clear();
    }
  }
}
