package dev.gamut.simulation.workload;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.contract.driver.Driver;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.StrategyKind;
import dev.gamut.simulation.contract.JavaDriver;
import dev.gamut.simulation.pairs.Feature;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.ClientApi;
import dev.gamut.world.ClientWorld;
import dev.gamut.world.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Starts the [ContractLoad]s that the workloads of a run select, and their clients.
final class ContractTables extends LogicalProcess {

  private final SimulatedWorld world;
  private final RunParameters shape;
  private final List<ContractLoad> tables = new ArrayList<>();

  ContractTables(Seat seat, RunParameters shape) {
    super(seat, seat.process().machine().world().entropy("contract"));
    this.world = seat.process().machine().world();
    this.shape = shape;
  }

  /// Starts a load of the given duration on each table.
  void start(List<String> addresses, long nanos) {
    List<ConflictPolicy> policies = new ArrayList<>();
    if (shape.hasContractTable(world)) {
      policies.add(shape.quorums().conflict());
    }
    if (shape.hasLeaderlessCounters(world)) {
      policies.add(ConflictPolicy.COUNTER);
    }
    if (shape.hasSets(world)) {
      policies.add(ConflictPolicy.ADD_WINS);
    }
    List<ContractDriver> drivers = policies.isEmpty() ? List.of() : drivers(addresses);
    policies.forEach(
        policy -> tables.add(new ContractLoad(this, shape, drivers, options(policy), nanos)));
    tables.forEach(ContractLoad::start);
  }

  /// Returns the options on which the run's faults depend. The generator draws the others.
  private Map<String, String> options(ConflictPolicy policy) {
    Map<String, String> options = new TreeMap<>();
    options.put("strategy", shape.strategy().label());
    options.put("replicas", "" + shape.replicas());
    if (shape.strategy() == StrategyKind.SINGLE_LEADER) {
      options.put("acknowledge", shape.replicas() > 1 ? "semi-sync" : "sync");
    }
    if (shape.strategy().hasQuorums()) {
      options.put("conflict", Text.label(policy));
      options.put("readQuorum", "" + shape.quorums().read());
      options.put("writeQuorum", "" + shape.quorums().write());
    }
    if (shape.quorums().sloppy() && policy != ConflictPolicy.COUNTER) {
      options.put("sloppy", "true");
    }
    return options;
  }

  private List<ContractDriver> drivers(List<String> addresses) {
    Connection.Dialer dialer = load.dialer(seat.process(), Feature.LIBRARY);
    Map<String, Driver> unpinned = new HashMap<>();
    Map<String, String> feedStarts = new HashMap<>();
    List<ContractDriver> drivers = new ArrayList<>();
    for (String own : addresses) {
      NodeId node = new NodeId(drivers.size() + 1);
      Connection.Dialer restricted =
          (address, handler) ->
              dialer.dial(address.equals(own) ? own : HastyOperator.NOWHERE, handler);
      drivers.add(
          new ContractDriver(
              connect(node, List.of(own), restricted, SECOND),
              unpinned.computeIfAbsent(
                  shape.siteName(node), _ -> connect(node, addresses, dialer, Load.TIMEOUT_NANOS)),
              feedStarts,
              new HashMap<>(),
              entropy));
    }
    return drivers;
  }

  private Driver connect(
      NodeId node, List<String> seeds, Connection.Dialer dialer, long timeoutNanos) {
    SimulatedProcess process = seat.process();
    Duration deadline = Duration.ofNanos(timeoutNanos);
    ClientConfig config =
        ClientConfig.of(seeds).withAttemptTimeoutNanos(SECOND / 2).withSite(shape.siteName(node));
    Gamut gamut =
        Gamut.simulated(
            ClientOptions.of(config, ClientApi.JAVA).withDeadline(deadline),
            new ClientWorld(
                process.loops().getFirst(),
                process.clock(),
                process.entropy(),
                dialer,
                _ -> {},
                () -> {}),
            process.steps());
    return new JavaDriver("java@" + node, node.toString(), gamut, deadline);
  }

  boolean areCreated() {
    return tables.stream().allMatch(ContractLoad::isCreated);
  }

  /// Returns the checks that [ContinuousArchiver] needs, by table name.
  Map<String, Supplier<Consumer<Map<Key, Item>>>> restorePointChecks() {
    Map<String, Supplier<Consumer<Map<Key, Item>>>> checks = new TreeMap<>();
    tables.forEach(table -> checks.put(table.table(), table::startRestorePoint));
    return checks;
  }

  /// Returns the violations of the first table that has any, or null.
  @Nullable String check() {
    return tables.stream()
        .map(ContractLoad::check)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }
}
