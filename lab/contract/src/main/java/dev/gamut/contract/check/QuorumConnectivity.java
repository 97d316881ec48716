package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.AuxiliaryTable;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Decides whether the replicas that one call needs were connected despite some faults.
final class QuorumConnectivity {
  private static final int ANY_NODE = Integer.MAX_VALUE;

  /// Nodes do not know the actual skew, and allow one second for each of two clocks.
  private static final long CLOCK_MARGIN_NANOS = 2_000_000_000L;

  /// The descriptions of the table from before the faults until after the call.
  final List<ContractExchange> placements;

  private final TableSettingsTimeline timeline;
  private final ContractEnvironment environment;
  private final ContractExchange call;
  private final UninterruptedLinks links;

  QuorumConnectivity(
      TableSettingsTimeline timeline, ContractExchange call, List<ContractFault> faults) {
    this.timeline = timeline;
    this.call = call;
    environment = timeline.environment;
    links = new UninterruptedLinks(faults);
    placements = placements(timeline.commands);
  }

  private List<ContractExchange> placements(List<ContractExchange> calls) {
    List<ContractExchange> found = new ArrayList<>();
    for (ContractExchange command : calls) {
      if (command.requests(Request.Verb.DESCRIBE) && command.result().isOk()) {
        if (command.end()
                < links.faults().getFirst().fromNanos() - ContractEnvironment.RECOVERY_NANOS
            && environment.affecting(command).isEmpty()) {
          found.clear();
        }
        found.add(command);
        if (command.start() > call.end() && reachesCatalog(command.node())) {
          break;
        }
      }
    }
    return found;
  }

  /// Returns whether the call reaches the catalog and a majority of each partition of a table.
  boolean reaches(AuxiliaryTable table) {
    List<ContractExchange> described = placements(timeline.callsOn(table));
    return !described.isEmpty()
        && links.areKnown()
        && reachesCatalog(call.node())
        && described.stream()
            .flatMap(each -> each.result().items().stream())
            .map(replicas -> replicas.values().stream().map(ContractResult.Value::text).toList())
            .allMatch(nodes -> links.reaches(call.node(), nodes, nodes.size() / 2 + 1));
  }

  private boolean lacksAuxiliaryTable() {
    if (call.queriesGlobalIndex()) {
      // The node that maintains the index holds a lock.
      return !reaches(AuxiliaryTable.GLOBAL_INDEX)
          || (!timeline.levels(call).equals(List.of("eventual")) && !reaches(AuxiliaryTable.LOCKS));
    }
    return call.witness() != null && !reaches(AuxiliaryTable.WITNESSES);
  }

  boolean areConnected() {
    if (placements.isEmpty() || !links.areKnown() || lacksAuxiliaryTable()) {
      return false;
    }
    if (call.usesLock()) {
      return reaches(AuxiliaryTable.LOCKS);
    }
    // Guarantee 30 does without the catalog only on convergent and local tables.
    boolean needsCatalog =
        timeline.mayBe(call, each -> each.isOrdered() && !each.isLocal())
            || mayBeLocked()
            || needsCatalogDuringUpgrade();
    if ((needsCatalog && !reachesCatalog(call.node())) || mayLackReplacedTable()) {
      return false;
    }
    List<ContractResult.Item> replicaSets =
        placements.stream()
            .flatMap(each -> each.result().items().stream())
            .distinct()
            .filter(this::isUsed)
            .toList();
    return recentSettings().stream()
        .allMatch(
            table ->
                replicaSets.stream().allMatch(replicas -> hasQuorum(replicas.values(), table)));
  }

  private List<ContractTableSettings> recentSettings() {
    return timeline.settings(
        placements.getFirst().start() - ContractEnvironment.CONVERGENCE_NANOS, call.end());
  }

  /// After scaling, the voters are not known, but tolerate the loss of any one node.
  private boolean reachesCatalog(String node) {
    Set<String> nodes = environment.sites().keySet();
    boolean isScaled =
        environment.faults(ContractFault.Kind.MAINTENANCE).stream()
            .anyMatch(each -> !each.nodes().isEmpty());
    return links.reaches(node, nodes, isScaled ? nodes.size() - 1 : nodes.size() / 2 + 1);
  }

  /// Until the cluster version rises, only the catalog's majority can confirm a restarted node's
  /// catalog or grant client IDs, as in 0.5.0. A client needs an ID to write to an ordered table.
  private boolean needsCatalogDuringUpgrade() {
    boolean hasRestarted =
        environment.faults().stream()
            .anyMatch(each -> each.nodes().contains(call.node()) && each.fromNanos() < call.end());
    boolean needsId =
        call.request() instanceof Request.NewClient
            || (call.request() instanceof Request.Write
                && timeline.mayBe(call, ContractTableSettings::isOrdered));
    return environment.isUpgrading(call) && (hasRestarted || needsId);
  }

  /// A feed first delivers the changes of the tables that migrations have replaced since its
  /// position (21). Their replicas can be on any nodes.
  private boolean mayLackReplacedTable() {
    long position = call.basis() == null ? -ContractEnvironment.NEVER : call.basis().start();
    Set<String> nodes = environment.sites().keySet();
    return call.reads(Request.Path.FEED)
        && timeline.commands.stream()
            .filter(
                each ->
                    each.mayHaveRun(Request.Verb.MIGRATE)
                        && position < timeline.inForce(each)
                        && each.start() < placements.getFirst().end())
            .flatMap(migration -> timeline.settings(migration.start(), migration.start()).stream())
            .anyMatch(
                table ->
                    !links.reaches(
                        call.node(), nodes, nodes.size() - table.replicas() + needed(table)));
  }

  /// Trade-off 12: a replica that is isolated during a cutover waits for its result.
  private boolean mayBeLocked() {
    return timeline.commands.stream()
        .filter(
            command ->
                command.requests(
                    Request.Verb.MIGRATE,
                    Request.Verb.RENAME,
                    Request.Verb.DROP,
                    Request.Verb.RESTORE))
        .anyMatch(
            command ->
                links.faults().stream()
                    .anyMatch(
                        fault ->
                            command.start() < fault.fromNanos()
                                && (command.result().status() == ContractStatus.UNKNOWN
                                    || fault.fromNanos()
                                        < command.end() + ContractEnvironment.RECOVERY_NANOS)));
  }

  /// In a local table, receipts show which nodes store the keys of the call.
  private boolean isUsed(ContractResult.Item replicas) {
    if (call.keys().isEmpty()
        || (call.request() instanceof Request.Write write && write.form() == Request.Form.RANGE)
        || !timeline.initial.isLocal()
        || timeline.ranBefore(
            ContractEnvironment.NEVER,
            Request.Verb.MIGRATE,
            Request.Verb.DROP,
            Request.Verb.RESTORE,
            Request.Verb.MOVE)) {
      return true;
    }
    String node = replicas.values().getFirst().text();
    return call.keys().stream()
        .anyMatch(
            key ->
                timeline.table.calls().stream()
                    .noneMatch(
                        other ->
                            other.item(key).receipt()
                                    instanceof ContractResult.Receipt(_, String server, _)
                                && !server.equals(node)));
  }

  private boolean hasQuorum(List<ContractResult.Value> replicas, ContractTableSettings table) {
    List<String> usable =
        replicas.stream()
            .filter(replica -> replica.version().isEmpty())
            .map(ContractResult.Value::text)
            .filter(node -> !mayBeRebuilding(node))
            .filter(
                node ->
                    !table.isMultiLeader()
                        || environment.siteOf(node).equals(environment.siteOf(call.node())))
            .toList();
    return links.reaches(
        call.node(),
        usable,
        needed(table.isOrdered() ? table.with(Map.of("replicas", "" + replicas.size())) : table));
  }

  private boolean mayBeRebuilding(String node) {
    return timeline.commands.stream()
        .anyMatch(
            command ->
                command.mayHaveRun(Request.Verb.REBUILD)
                    && command.option("node").equals(node)
                    && placements.getFirst().start() < command.end()
                    && command.start() < call.end());
  }

  private int needed(ContractTableSettings table) {
    boolean lacksPast = !table.isOrdered() && !timeline.reachesPast(call, links.faults());
    if (call.request() instanceof Request.Write write) {
      // Trade-off 3. A range delete starts with a read.
      boolean needsPast =
          write.form() == Request.Form.RANGE
              || (write.mutations().getFirst().action() == Request.Action.DELETE
                  && (table.policy().equals("counter") || timeline.hasOverflowed(call)));
      return lacksPast && needsPast ? ANY_NODE : needed(write, table);
    }
    if (!(call.request() instanceof Request.Read read)) {
      return table.writeQuorum();
    }
    if (read.path() == Request.Path.READ_ALL) {
      // It is a transaction (19), whose locks are replicated like writes.
      return Math.max(table.writeQuorum(), needed("linearizable", table));
    }
    boolean needsAllSites = call.readsEverySite() && (table.isSloppy() || table.isMultiLeader());
    // Trade-off 3, guarantees 11 and 20, and reads whose replicas clients cannot determine.
    if ((lacksPast && !read.level().equals("eventual"))
        || needsAllSites
        || read.path() == Request.Path.LOST_VALUES) {
      return ANY_NODE;
    }
    if (call.readsEverySite() && !table.policy().equals("counter")) {
      // Whatever W is, a majority can have acknowledged a conditional write (trade-off 10).
      return Math.max(needed("regular", table), table.replicas() - table.majority() + 1);
    }
    if (read.quorum() + table.writeQuorum() > table.replicas() && !table.isSloppy()) {
      // A quorum that overlaps W requests a `regular` read (4).
      return Math.max(read.quorum(), needed("regular", table));
    }
    boolean usesReadQuorum = read.level().isEmpty() && !read.keys().isEmpty();
    return TableSettingsTimeline.levels(read, table).stream()
        .mapToInt(level -> needed(level, table))
        .reduce(usesReadQuorum ? Math.max(read.quorum(), table.readQuorum()) : 1, Math::max);
  }

  private int needed(Request.Write write, ContractTableSettings table) {
    int copies = write.quorum() > 0 && !table.isOrdered() ? write.quorum() : table.writeQuorum();
    if (write.form() == Request.Form.RANGE) {
      if (table.strategy().equals("leaderless")
          && !table.isConditionalOnly()
          && table.readQuorum() + table.writeQuorum() <= table.replicas()) {
        return Math.max(copies, table.readQuorum());
      }
      // It first reads the range, including the conditional writes of a majority (trade-off 10).
      return Math.max(Math.max(copies, table.majority()), needed("regular", table));
    }
    if (AvailabilityRules.isConditional(write)) {
      return Math.max(copies, table.majority());
    }
    if (table.isOrdered() || !mustFindEarlierAttempts(write, table)) {
      return copies;
    }
    // A session can have observed an attempt of a put that only one replica has.
    int holders = write.mutations().getFirst().action() == Request.Action.PUT ? 1 : copies;
    return table.isSloppy() || table.isMultiLeader()
        ? ANY_NODE
        : Math.max(copies, table.replicas() - holders + 1);
  }

  /// Trade-off 13: a write without an age can be a retry (2). A delete must then not remove later
  /// values, and a put must stay replaced, but a token or context cannot list every ID. Only the
  /// replicas of the earlier attempt know.
  private boolean mustFindEarlierAttempts(Request.Write write, ContractTableSettings table) {
    if (!(write.attempt() instanceof Request.Attempt(String client, _, long age)) || age >= 0) {
      return false;
    }
    Request.Mutation first = write.mutations().getFirst();
    boolean isLastWriterWins = table.policy().equals("last-writer-wins");
    return switch (first.action()) {
      case DELETE ->
          isLastWriterWins
              || (first.guard() == Request.Guard.NONE && mayDeleteValue(first.key(), table));
      case PUT ->
          !isLastWriterWins
              && timeline.table.calls().stream()
                  .filter(other -> replacesPast(other, first.key(), table))
                  .filter(other -> mayHaveArrived(other) && mayLackPastOf(other))
                  .anyMatch(other -> !isGrantedAfter(client, other));
      default -> false;
    };
  }

  /// A delete that finds no value can be repeated. A handoff node may lack the values.
  private boolean mayDeleteValue(String key, ContractTableSettings table) {
    return table.isSloppy()
        || call.session() != 0
        || timeline.table.calls().stream()
            .anyMatch(other -> storesValue(other, key) && mayHaveArrived(other));
  }

  private static boolean storesValue(ContractExchange other, String key) {
    return other.request() instanceof Request.Write write
        && write.mutations().stream()
            .anyMatch(each -> each.key().equals(key) && each.action() != Request.Action.DELETE);
  }

  private static boolean replacesPast(
      ContractExchange other, String key, ContractTableSettings table) {
    return other.request() instanceof Request.Write write
        && Set.of(ContractStatus.OK, ContractStatus.UNKNOWN).contains(other.item(key).status())
        && write.mutations().stream()
            .filter(each -> each.key().equals(key))
            .filter(each -> other.session() != 0 || each.guard() == Request.Guard.CONTEXT)
            .anyMatch(
                each ->
                    each.action() == Request.Action.DELETE
                        || each.guard() != Request.Guard.NONE
                        || table.policy().equals("add-wins"));
  }

  /// Returns whether the node of the call can know of another write.
  private boolean mayHaveArrived(ContractExchange write) {
    UninterruptedLinks lasting =
        new UninterruptedLinks(
            links.faults().stream()
                .filter(each -> each.fromNanos() < write.start() && call.end() < each.toNanos())
                .toList());
    return write.start() != call.start()
        && write.start() < call.end()
        && !(TableSettingsTimeline.isServedByEntryNode(write)
            && lasting.separates(write.node(), call.node(), environment.sites().keySet()));
  }

  private boolean mayLackPastOf(ContractExchange write) {
    Stream<ContractExchange> past =
        Stream.concat(timeline.sessionBefore(write), Stream.ofNullable(write.basis()));
    return call.start() < environment.afterQuiet(write.end(), ContractEnvironment.CONVERGENCE_NANOS)
        && !TableSettingsTimeline.reaches(call, past, links.faults());
  }

  private boolean isGrantedAfter(String client, ContractExchange write) {
    return timeline.table.calls().stream()
        .anyMatch(
            grant ->
                grant.request() instanceof Request.NewClient
                    && grant.result().token().equals(client)
                    && write.end() + CLOCK_MARGIN_NANOS + environment.skewNanos() < grant.start());
  }

  private int needed(String level, ContractTableSettings table) {
    // Guarantee 4 also covers the writes from before W was raised.
    int copies =
        recentSettings().stream()
            .filter(each -> !table.isOrdered() && each.replicas() == table.replicas())
            .mapToInt(ContractTableSettings::writeQuorum)
            .reduce(table.writeQuorum(), Math::min);
    int overlapping = Math.max(table.readQuorum(), table.replicas() - copies + 1);
    return switch (level) {
      case "eventual" -> 1;
      case "session" -> table.policy().equals("ordered") ? table.majority() : 1;
      case "atomic" -> Math.max(overlapping, table.writeQuorum());
      case "linearizable" ->
          Math.max(
              overlapping, table.isOrdered() ? 1 : Math.max(table.majority(), table.writeQuorum()));
      default -> overlapping;
    };
  }
}
