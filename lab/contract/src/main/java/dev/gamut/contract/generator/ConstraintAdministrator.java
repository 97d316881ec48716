package dev.gamut.contract.generator;

import dev.gamut.contract.driver.ContractDocument;
import dev.gamut.contract.driver.ContractIndex;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.contract.history.ContractExchange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds, repairs and drops the indexes of a constraint test, and moves, migrates and restores its
/// table.
final class ConstraintAdministrator {
  private static final long POLL_NANOS = 500_000_000;
  private static final int POLLS_MAX = 240;

  private final ConstraintTable table;
  private final ContractRandomChoices draws;
  private final List<Verb> verbs;

  /// The indexes that the table is to have, and those that it may have.
  private final List<ContractIndex> planned = new ArrayList<>();

  private final List<ContractIndex> created = new CopyOnWriteArrayList<>();
  private final List<String> uniqueFields;
  private @Nullable ContractExchange backup;

  /// Whether the outcome of a command is unknown, so that it could take effect after a later one.
  private boolean isUncertain;

  /// Whether a restore has listed unreachable nodes, which may still serve the replaced table.
  private boolean hasExemptNodes;

  ConstraintAdministrator(ConstraintTable table, ContractRandomChoices draws) {
    this.table = table;
    this.draws = draws;
    verbs = List.copyOf(table.commands.verbs);
    Stream.of(ContractIndex.values()).filter(_ -> draws.chance(0.85)).forEach(planned::add);
    uniqueFields =
        draws.chance(0.5)
            ? List.of(ContractDocument.VALUES)
            : List.of(ContractDocument.VALUES, ContractDocument.GROUP);
  }

  /// Draws a table that supports transactions. Split points lie within `group` and later groups.
  static Map<String, String> options(
      int nodes, boolean isOrdered, int group, ContractRandomChoices draws) {
    Map<String, String> options = new TreeMap<>();
    options.put("replicas", "" + Math.min(nodes, 3));
    options.put("strategy", "consensus");
    if (nodes >= 3 && draws.chance(0.25)) {
      options.putAll(Map.of("strategy", "single-leader", "acknowledge", "semi-sync"));
    }
    if (isOrdered) {
      options.put("partitionBy", "range");
      options.put(
          "splitAt",
          IntStream.range(group, group + 2 + draws.below(2))
              .mapToObj(each -> ContractDocument.partitionKey(each, 1 + draws.below(2)))
              .collect(Collectors.joining(",")));
    } else {
      options.putAll(Map.of("partitionBy", "hash", "partitions", "" + draws.between(1, 3)));
    }
    return options;
  }

  /// Builds some of the indexes before the load. The others are built online.
  void prepare() {
    table.avoidsDuplicates = planned.contains(ContractIndex.UNIQUE) && draws.chance(0.4);
    planned.stream().filter(_ -> draws.chance(0.6)).forEach(this::create);
    awaitBuilds();
    describeAll(draws);
  }

  /// Builds the remaining indexes, after the faults have ended.
  void finish() {
    describeAll(draws);
    if (!isUncertain) {
      planned.stream().filter(index -> !created.contains(index)).forEach(this::create);
      awaitBuilds();
    }
  }

  private void awaitBuilds() {
    for (int i = 0; i < POLLS_MAX && !table.ready.containsAll(created); i++) {
      table.target.sleep(POLL_NANOS);
      pollBuilds(1);
    }
  }

  private void create(ContractIndex index) {
    List<String> fields =
        index == ContractIndex.UNIQUE
            ? uniqueFields
            : List.of(ContractDocument.GROUP, ContractDocument.SLOT);
    DocumentResult result =
        table.callAny(new DocumentRequest.CreateIndex(table.name(), index, fields), draws);
    isUncertain |= result.status() == ContractStatus.UNKNOWN;
    if (result.isOk()) {
      created.add(index);
    }
    // A query waits for the build of a local index.
    if (result.isOk() && index == ContractIndex.LOCAL) {
      table.ready.add(index);
    }
  }

  private void pollBuilds(double repairChance) {
    for (ContractIndex index : created) {
      if (table.ready.contains(index)) {
        continue;
      }
      DocumentResult state =
          table.callAny(new DocumentRequest.DescribeIndex(table.name(), index), draws);
      if (state.message().equals(DocumentResult.READY)) {
        table.ready.add(index);
        table.avoidsDuplicates &= index != ContractIndex.UNIQUE;
      }
      if (draws.chance(repairChance)) {
        state.reads().forEach(this::repair);
      }
    }
  }

  private void repair(List<DocumentResult.Row> duplicates) {
    for (DocumentResult.Row row : duplicates.subList(1, duplicates.size())) {
      var delete =
          DocumentRequest.Write.of(row.key(), DocumentRequest.Action.DELETE, row.document());
      table.callAny(
          DocumentRequest.Operation.writing(
              table.name(), DocumentRequest.Form.WRITE, List.of(delete)),
          draws);
    }
  }

  /// Takes one step during the load.
  void step() {
    if (isUncertain || hasExemptNodes) {
      return;
    }
    pollBuilds(0.6);
    List<ContractIndex> missing = planned.stream().filter(each -> !created.contains(each)).toList();
    if (backup != null) {
      restore(backup);
    } else if (!missing.isEmpty() && draws.chance(0.3)) {
      create(draws.pick(missing));
    } else if (!verbs.isEmpty() && draws.chance(0.3)) {
      run(draws.pick(verbs));
    }
  }

  private void run(Verb verb) {
    switch (verb) {
      case FAILOVER ->
          table.commands.callAny(
              new Request.Command(
                  draws.pick(tables()),
                  verb,
                  Map.of("node", draws.pick(table.target.drivers()).node())),
              draws);
      case MOVE -> move(draws.pick(tables()));
      case MIGRATE -> migrate();
      case DROP_INDEX -> dropIndex();
      case RESTORE -> backUp();
      default -> throw new IllegalStateException("not a command of the load: " + verb);
    }
  }

  private void migrate() {
    boolean isOrdered = table.isAlwaysOrdered || draws.chance(0.3);
    Map<String, String> options =
        options(table.target.sites().size(), isOrdered, table.group(), draws);
    if (table.target.hasAllVariants() && draws.chance(0.2)) {
      options.put(Request.CANCEL_AFTER, "" + draws.below(4_000));
    }
    command(table.name(), Verb.MIGRATE, options);
  }

  private void dropIndex() {
    if (created.isEmpty()) {
      return;
    }
    ContractIndex index = draws.pick(created);
    table.ready.remove(index);
    if (command(table.name(), Verb.DROP_INDEX, Map.of("name", index.label())).isOk()) {
      created.remove(index);
    } else if (index == ContractIndex.LOCAL) {
      table.ready.add(index);
    }
  }

  private void move(String name) {
    List<ContractResult.Item> partitions = describe(name, draws);
    if (partitions.isEmpty()) {
      return;
    }
    int index = draws.below(partitions.size());
    List<String> replicas =
        partitions.get(index).values().stream().map(ContractResult.Value::text).toList();
    List<String> others =
        table.target.sites().keySet().stream().filter(node -> !replicas.contains(node)).toList();
    if (!others.isEmpty()) {
      command(
          name,
          Verb.MOVE,
          Map.of("partition", "" + index, "from", draws.pick(replicas), "to", draws.pick(others)));
    }
  }

  /// No other command runs before the restore, so that does not change the indexes.
  private void backUp() {
    if (!table.ready.containsAll(created)) {
      return;
    }
    ContractExchange read =
        table.commands.call(
            draws.pick(table.target.drivers()),
            new Request.Read(table.name(), Request.Path.SNAPSHOT, List.of(), "backup", "", 0, null),
            0,
            null);
    backup = read.result().token().isEmpty() ? null : read;
  }

  /// Pauses the workers, because guarantee 24 does not make a restore atomic across keys. It also
  /// exempts unreachable nodes, so with those, the workers resume only in [#resume].
  private void restore(ContractExchange taken) {
    backup = null;
    while (!table.setPaused(true)) {
      table.target.sleep(POLL_NANOS / 10);
    }
    Request restore =
        new Request.Command(table.name(), Verb.RESTORE, Map.of("backup", taken.result().token()));
    ContractExchange call = table.commands.call(table.commands.driverOf(taken), restore, 0, taken);
    isUncertain = call.result().status() == ContractStatus.UNKNOWN;
    hasExemptNodes =
        call.result().isOk() && !call.result().token().equals(ContractResult.ALL_NODES);
    table.setPaused(isUncertain || hasExemptNodes);
  }

  /// Resumes the workers if they only wait for every node to apply a restore. Called after the
  /// cluster has recovered from all faults.
  void resume() {
    if (hasExemptNodes) {
      hasExemptNodes = false;
      table.setPaused(false);
    }
  }

  private ContractResult command(String name, Verb verb, Map<String, String> options) {
    ContractResult result = table.commands.callAny(new Request.Command(name, verb, options), draws);
    isUncertain |= result.status() == ContractStatus.UNKNOWN;
    return result;
  }

  /// Records where the replicas of the table and of its indexes are.
  void describeAll(ContractRandomChoices own) {
    tables().forEach(name -> describe(name, own));
  }

  private List<ContractResult.Item> describe(String name, ContractRandomChoices own) {
    return table.commands.callAny(new Request.Command(name, Verb.DESCRIBE, Map.of()), own).items();
  }

  /// Only some drivers can address the tables of indexes.
  private List<String> tables() {
    return Stream.concat(
            Stream.of(table.name()),
            created.stream()
                .filter(index -> index != ContractIndex.LOCAL && table.target.hasAllVariants())
                .map(index -> table.name() + "." + index.label()))
        .toList();
  }
}
