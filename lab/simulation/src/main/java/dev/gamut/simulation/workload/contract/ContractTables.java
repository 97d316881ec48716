package dev.gamut.simulation.workload.contract;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.io.Connection;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Flag;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.StrategyKind;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.simulation.contract.IteratingDriver;
import dev.gamut.simulation.contract.JavaDriver;
import dev.gamut.simulation.pairs.CoverageFeature;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.workload.Workload;
import dev.gamut.simulation.workload.operator.HastyOperator;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.ClientApi;
import dev.gamut.world.ClientWorld;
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
public final class ContractTables extends LogicalProcess {
  /// Pages can have a single item, and a call can need many of them from a distant site.
  private static final long FINAL_TIMEOUT_NANOS = 60 * SECOND;

  private final SimulatedWorld world;
  private final RunParameters shape;
  private final ReplicaLimits limits;
  private final Map<String, String> feedStarts = new HashMap<>();
  private final List<ContractLoad> tables = new ArrayList<>();

  public ContractTables(Seat seat, RunParameters shape, ReplicaLimits limits) {
    super(seat, seat.process().machine().world().entropy("contract"));
    this.world = seat.process().machine().world();
    this.shape = shape;
    this.limits = limits;
  }

  /// Starts a load of the given duration on each table.
  public void start(List<String> addresses, long nanos) {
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
        policy ->
            tables.add(new ContractLoad(this, shape, limits, drivers, options(policy), nanos)));
    script(
        () -> {
          if (!tables.isEmpty()) {
            setFlag();
          }
          tables.forEach(ContractLoad::start);
        });
  }

  private void setFlag() {
    while (!(change(new CatalogChange.SetFlag(Flag.on(Request.FLAG))) instanceof Reply.Changed)) {
      sleep(SECOND / 10);
    }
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
    if (shape.has(world, Workload.INDEX_AND_EXPIRY)
        && policy != ConflictPolicy.COUNTER
        && entropy.chance(0.5)) {
      options.put("ttl", "1s");
    }
    if (shape.hasFlags(world) && shape.strategy() == StrategyKind.CONSENSUS) {
      options.put("whenOverloaded", "level=eventual, flag=" + Request.FLAG);
    }
    return options;
  }

  private List<ContractDriver> drivers(List<String> addresses) {
    Connection.Dialer dialer = load.dialer(seat.process(), CoverageFeature.LIBRARY);
    Map<String, Driver> unpinned = new HashMap<>();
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
                  shape.siteName(node),
                  _ -> connect(node, addresses, dialer, BasicWorkload.TIMEOUT_NANOS)),
              shape.replicas(),
              feedStarts,
              new HashMap<>(),
              entropy));
    }
    return drivers;
  }

  /// Returns new clients for the calls that must succeed. A first node may have been removed.
  List<ContractDriver> finalDrivers() {
    Connection.Dialer dialer = load.dialer(seat.process(), CoverageFeature.LIBRARY);
    List<ContractDriver> drivers = new ArrayList<>();
    for (int i = 1; i <= shape.nodes(); i++) {
      Driver client = connect(new NodeId(i), load.memberAddresses(), dialer, FINAL_TIMEOUT_NANOS);
      drivers.add(
          new ContractDriver(
              client, client, shape.replicas(), feedStarts, new HashMap<>(), entropy));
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
    Driver driver = new JavaDriver("java@" + node, node.toString(), gamut, deadline);
    return shape.has(world, Workload.TYPED_SCANS)
        ? new IteratingDriver(driver, gamut, this::pauseBetweenRows)
        : driver;
  }

  private void pauseBetweenRows() {
    if (load.isRunning() && entropy.chance(0.05)) {
      sleepUpTo(entropy.chance(0.1) ? 4 * SECOND : 100 * MILLI);
    }
  }

  public boolean areCreated() {
    return tables.stream().allMatch(ContractLoad::isCreated);
  }

  /// Returns the checks that [dev.gamut.simulation.workload.backup.ContinuousArchiver] needs, by
  /// table name.
  public Map<String, Supplier<Consumer<Map<Key, Item>>>> restorePointChecks() {
    Map<String, Supplier<Consumer<Map<Key, Item>>>> checks = new TreeMap<>();
    tables.forEach(table -> checks.put(table.table(), table::startRestorePoint));
    return checks;
  }

  /// Returns the violations of the first table that has any, or null.
  public @Nullable String check() {
    return tables.stream()
        .map(ContractLoad::check)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }
}
