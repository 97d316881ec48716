package dev.gamut.contract.generator;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.driver.Status;
import dev.gamut.contract.history.Settings;
import dev.gamut.contract.history.TableHistory;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Creates a table, runs commands on it during the load, and drops it.
final class Administrator {
  private final ScratchTable table;
  private final Draws draws;
  private final List<Verb> verbs;
  private Settings current;
  private boolean mayOwnTable;

  Administrator(ScratchTable table, Set<Verb> permitted, Draws draws) {
    this.table = table;
    this.draws = draws;
    current = table.settings;
    verbs = new ArrayList<>(new TreeSet<>(permitted));
    verbs.removeAll(EnumSet.range(Verb.RESTORE, Verb.ABANDON_LOCK));
    verbs.removeIf(verb -> !draws.chance(verb == Verb.ALTER ? 0.5 : 0.15));
    if (current.isAsync()) {
      // The checker needs the table's list of losses at the end of the run.
      verbs.retainAll(List.of(Verb.ALTER));
    }
  }

  Result create() {
    Result created = run(Verb.CREATE, current.options());
    mayOwnTable = created.isOk() || created.status() == Status.UNKNOWN;
    if (created.isOk()) {
      run(Verb.DESCRIBE, Map.of());
      if (!current.policy().equals("counter") && draws.chance(0.6)) {
        createIndex("local");
      }
      if (current.isOrdered() && current.options().containsKey("changes") && draws.chance(0.2)) {
        createIndex(TableHistory.GLOBAL_INDEX);
      }
    }
    return created;
  }

  private void createIndex(String scope) {
    if (run(Verb.CREATE_INDEX, Map.of("name", scope, "scope", scope)).isOk()) {
      table.indexes.add(scope);
    }
  }

  void drop() {
    if (!mayOwnTable) {
      return;
    }
    for (String name : table.names) {
      table.callAny(new Request.Command(name, Verb.DROP, Map.of()), draws);
    }
  }

  void runCommand() {
    if (verbs.isEmpty()) {
      return;
    }
    Verb verb = draws.pick(verbs);
    switch (verb) {
      case ALTER -> change(verb, alteration());
      case MIGRATE -> change(verb, migration());
      case RENAME -> rename();
      case DROP -> recreate();
      case MOVE, REBUILD -> changeReplica(verb);
      case CREATE_INDEX -> createIndex("local");
      default -> {}
    }
  }

  private Map<String, String> alteration() {
    if (table.settings.ttlMillis() > 0) {
      return Map.of("ttl", current.ttlMillis() > 0 ? "never" : "3s");
    }
    if (!current.policy().equals("ordered") && draws.chance(0.8)) {
      return TableDraw.quorums(current.replicas(), draws);
    }
    return Map.of("defaultLevel", current.defaultLevel().equals("eventual") ? "table" : "eventual");
  }

  private Map<String, String> migration() {
    if (current.strategy().equals("consensus") && draws.chance(0.5)) {
      return Map.of("strategy", "single-leader");
    }
    return Map.of("partitions", "2".equals(current.options().get("partitions")) ? "1" : "2");
  }

  private void change(Verb verb, Map<String, String> options) {
    if (run(verb, options).isOk()) {
      current = current.with(options);
    }
  }

  private void rename() {
    String name = table.names.getFirst() + "-" + table.nextNumber();
    Status status = run(Verb.RENAME, Map.of("to", name)).status();
    if (status == Status.OK || status == Status.UNKNOWN) {
      table.names.add(name);
    }
  }

  private void recreate() {
    if (run(Verb.DROP, Map.of()).isOk()) {
      table.indexes.clear();
      run(Verb.CREATE, current.options());
    }
  }

  private void changeReplica(Verb verb) {
    List<Result.Item> partitions = run(Verb.DESCRIBE, Map.of()).items();
    if (partitions.isEmpty()) {
      return;
    }
    int index = draws.below(partitions.size());
    List<String> replicas =
        partitions.get(index).values().stream().map(Result.Value::text).toList();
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

  private Result run(Verb verb, Map<String, String> options) {
    Result result = table.callAny(new Request.Command(table.names.getLast(), verb, options), draws);
    if (result.status() == Status.UNKNOWN) {
      // It could take effect after any later command.
      verbs.clear();
    }
    return result;
  }
}
