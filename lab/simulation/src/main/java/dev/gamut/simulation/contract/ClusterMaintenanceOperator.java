package dev.gamut.simulation.contract;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ReadSelection;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractTableSettings;
import dev.gamut.contract.history.TableCallHistory;
import dev.gamut.model.Member;
import dev.gamut.simulation.cluster.SimulatedServerCluster;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// Scales or upgrades the cluster during the load, as an operator does.
final class ClusterMaintenanceOperator {
  private static final long SECOND = 1_000_000_000L;

  /// How long a removed node has to shut down before its machine is switched off.
  private static final long SHUTDOWN_NANOS = 6 * SECOND;

  enum Kind {
    NONE,
    /// Adds a node next to another one, and then decommissions that one.
    SCALING,
    /// Restarts one node after another with support for the latest cluster version.
    UPGRADE
  }

  final Kind kind;
  private final SimulatedTarget target;
  private final SimulatedServerCluster cluster;
  private final RandomSource random;
  private final Set<NodeId> outdated = new TreeSet<>();
  private boolean isUpgrading;
  private ContractTableSettings table = new ContractTableSettings(Map.of());
  private boolean isOver;

  ClusterMaintenanceOperator(
      Kind kind, SimulatedTarget target, SimulatedServerCluster cluster, RandomSource random) {
    this.kind = kind;
    this.target = target;
    this.cluster = cluster;
    this.random = random;
    isUpgrading = kind == Kind.UPGRADE;
    if (isUpgrading) {
      cluster.machines().forEach(node -> outdated.add(Objects.requireNonNull(node.id())));
    }
  }

  boolean isUpgrading() {
    return isUpgrading;
  }

  ClusterVersion supportedBy(NodeId node) {
    return outdated.contains(node) ? ClusterVersion.V0_5 : ClusterVersion.LATEST;
  }

  /// Learns the table's options, which cannot change before the upgrade has ended.
  void beforeCall(Request request) {
    if (request instanceof Request.Command command && command.verb() == Request.Verb.CREATE) {
      table = new ContractTableSettings(command.options());
    }
  }

  /// Returns whether a request must wait for the upgrade, because 0.5.0 violates its guarantees.
  /// Guarantee 25 cannot preserve what the former release did not provide.
  boolean defers(Request request) {
    boolean needsUpgrade =
        switch (request) {
          case Request.Command command ->
              !List.of(Request.Verb.CREATE, Request.Verb.CREATE_INDEX, Request.Verb.DESCRIBE)
                  .contains(command.verb());
          // A cluster rejects descending and filtered reads until the upgrade has ended.
          case Request.Read read when !read.selection().equals(ReadSelection.ALL) -> true;
          case Request.Read read -> read.path() == Request.Path.SNAPSHOT;
          // A cluster rejects these writes until the upgrade has ended.
          case Request.Write write
              when write.mutations().stream().anyMatch(Request.Mutation::isExtended) ->
              true;
          // In the log format of 0.5.0, a failover can extend the TTL that a transaction sets.
          case Request.Write write when table.isOrdered() ->
              write.form() == Request.Form.TRANSACTION
                  && (table.ttlMillis() > 0
                      || write.mutations().stream()
                          .anyMatch(
                              each ->
                                  each.ttlMillis() > 0 || each.action() == Request.Action.CHANGE));
          case Request.Write write ->
              write.attempt() != null
                  || write.mutations().stream()
                      .anyMatch(
                          each ->
                              each.key().startsWith(TableCallHistory.COUNTER_PREFIX)
                                  ? each.action() == Request.Action.DELETE
                                  : write.session() != null);
          default -> false;
        };
    return needsUpgrade && isUpgrading;
  }

  void end(FaultSchedule faults) {
    isOver = true;
    if (isUpgrading) {
      recordUpgrade(faults);
    }
  }

  private void recordUpgrade(FaultSchedule faults) {
    faults.record(
        new ContractFault(
            ContractFault.Kind.MAINTENANCE, 0, target.nanoTime(), List.of(), List.of()));
  }

  /// Returns when every node has the new cluster version. Starts the faults before or after that.
  void upgrade(FaultSchedule faults) {
    boolean hasEarlyFaults = random.chance(0.7);
    if (hasEarlyFaults) {
      faults.start();
    }
    for (SimulatedMachine node : cluster.machines()) {
      target.sleep(random.between(SECOND, (hasEarlyFaults ? 6 : 3) * SECOND));
      outdated.remove(Objects.requireNonNull(node.id()));
      faults.restart(node);
    }
    while (!isOver && !cluster.machines().stream().allMatch(this::isUpgraded)) {
      target.sleep(SECOND / 10);
    }
    isUpgrading = false;
    if (!isOver) {
      recordUpgrade(faults);
    }
    if (!hasEarlyFaults) {
      faults.start();
    }
  }

  private boolean isUpgraded(SimulatedMachine machine) {
    var node = cluster.node(Objects.requireNonNull(machine.id()));
    return node != null && node.catalog().clusterVersion() == ClusterVersion.LATEST;
  }

  void replace(SimulatedMachine leaving, SimulatedMachine joining, FaultSchedule faults) {
    target.sleep(random.between(SECOND, 8 * SECOND));
    faults.record(
        new ContractFault(
            ContractFault.Kind.MAINTENANCE,
            target.nanoTime(),
            ContractEnvironment.NEVER,
            List.of(joining.name(), leaving.name()),
            List.of()));
    String site = Objects.requireNonNull(target.sites().get(leaving.name()));
    Member member =
        new Member(Objects.requireNonNull(joining.id()), joining.name() + ":1", "", site);
    // An addition with an unknown outcome is completed even after the load.
    while (!target
        .change(new CatalogChange.AddMember(member.id(), member.address(), "", site))
        .isOk()) {
      target.sleep(SECOND);
    }
    target.sites().put(joining.name(), site);
    joining.world().after(0, () -> cluster.run(member, joining));
    NodeId id = Objects.requireNonNull(leaving.id());
    if (repeat(new CatalogChange.SetMemberState(id, Member.State.DRAINING))
        && repeat(new CatalogChange.RemoveMember(id))) {
      leaving.world().after(SHUTDOWN_NANOS, leaving::retire);
    }
  }

  private boolean repeat(CatalogChange change) {
    while (!isOver) {
      target.sleep(random.between(SECOND, 3 * SECOND));
      if (target.change(change).isOk()) {
        return true;
      }
    }
    return false;
  }
}
