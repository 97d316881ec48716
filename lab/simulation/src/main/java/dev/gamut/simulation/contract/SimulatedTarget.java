package dev.gamut.simulation.contract;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.core.CallExceptionPolicy;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.SiteScope;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.contract.Contract;
import dev.gamut.contract.ContractTestPlan;
import dev.gamut.contract.check.ContractCoverageCase;
import dev.gamut.contract.check.ContractReport;
import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractTarget;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.io.Loop;
import dev.gamut.jobs.TableJobSupervisor;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.model.Flag;
import dev.gamut.model.User;
import dev.gamut.node.Node;
import dev.gamut.node.environment.ClusterBootstrapPolicy;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.simulation.cluster.SimulatedServerCluster;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.ClientApi;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A simulated cluster with production settings, and a client next to each node.
final class SimulatedTarget implements ContractTarget {
  private static final long MILLI = 1_000_000;
  private static final long WORKER_LEASE_MILLIS = 10_000;
  private static final int WORKER_ENTRY_BYTES = 64 << 10;
  private static final long SHORT_LOG_ENTRIES = 5;
  private static final long SHORT_LOG_BYTES = 4 << 10;

  final SiteConfinedWriteIds tokens = new SiteConfinedWriteIds();

  private final SimulatedWorld world;
  private final SimulatedSiteTopology topology;
  private final SimulatedServerCluster cluster;
  private final SimulatedProcess tasks;
  private final List<SimulatedDriver> drivers = new ArrayList<>();
  private final List<Driver> userDrivers = new ArrayList<>();
  private final List<SimulatedNodeLocation> places = new ArrayList<>();
  private final ClusterMaintenanceOperator maintenance;
  private final RandomSource random;
  private final SortedMap<String, String> sites = new TreeMap<>();
  private final FaultSchedule faults;
  private final long skewMillis;

  SimulatedTarget(
      SimulatedWorld world,
      SimulatedSiteTopology topology,
      FaultMode mode,
      ClusterMaintenanceOperator.Kind work) {
    this(world, topology, mode, work, false);
  }

  /// @param hasShortLogs whether a replica that misses a few entries needs a snapshot
  SimulatedTarget(
      SimulatedWorld world,
      SimulatedSiteTopology topology,
      FaultMode mode,
      ClusterMaintenanceOperator.Kind work,
      boolean hasShortLogs) {
    this.world = world;
    this.topology = topology;
    cluster =
        new SimulatedServerCluster(world, topology.nodes(), new NodeSetup(mode, hasShortLogs));
    SimulatedMachine generator = world.addClient("generator", 1);
    generator.start(_ -> {});
    tasks = Objects.requireNonNull(generator.process());
    random = world.entropy("target");
    maintenance = new ClusterMaintenanceOperator(work, this, cluster, random);
    skewMillis = random.chance(0.3) ? random.between(1, 400) : 0;
    boolean isPinned = work != ClusterMaintenanceOperator.Kind.SCALING && random.chance(0.4);
    for (int i = 0; i < topology.nodes(); i++) {
      addPlace(i, isPinned);
    }
    if (work == ClusterMaintenanceOperator.Kind.SCALING) {
      places
          .get(random.below(places.size()))
          .nodes()
          .add(world.addNode(new NodeId(places.size() + 1), 1));
    }
    faults = new FaultSchedule(world, places, mode, topology.delayNanos());
    connect();
    if (mode == FaultMode.NEMESIS) {
      cluster.decodeMessages();
    }
    world.takeChances(false);
    cluster.start();
  }

  /// Returns the scope of a node's site, or null if the node is not running.
  @Nullable SiteScope scopeOf(String name) {
    NodeId id = new NodeId(Integer.parseInt(name.substring(1)));
    Node node = cluster.node(id);
    return node == null ? null : SiteScope.of(node.catalog(), id);
  }

  private void addPlace(int index, boolean isPinned) {
    SimulatedMachine node = cluster.machines().get(index);
    node.setClock(random.between(0, skewMillis));
    sites.put(node.name(), topology.site(index));
    SimulatedNodeLocation place =
        new SimulatedNodeLocation(
            new ArrayList<>(List.of(node)),
            world.addClient("c-" + node.name(), 1),
            new ArrayList<>());
    place.clients().start(_ -> {});
    ClientOptions options =
        ClientOptions.of(config(index), ClientApi.JAVA).withDeadline(topology.deadline());
    for (SimulatedDriver.Kind kind : SimulatedDriver.Kind.values()) {
      SimulatedDriver driver =
          new SimulatedDriver(this, kind, place.clients(), node.name(), options);
      place.drivers().add(driver);
      if (kind == SimulatedDriver.Kind.USER) {
        userDrivers.add(driver);
      } else if (kind == SimulatedDriver.Kind.JAVA || isPinned) {
        drivers.add(driver);
      }
    }
    places.add(place);
  }

  private ClientConfig config(int node) {
    List<String> seeds = new ArrayList<>(cluster.addresses());
    Collections.rotate(seeds, -node);
    String joining = new NodeId(topology.nodes() + 1) + ":1";
    if (maintenance.kind == ClusterMaintenanceOperator.Kind.SCALING && !seeds.contains(joining)) {
      // It can become the only node that a new client reaches.
      seeds.add(joining);
    }
    return ClientConfig.of(seeds).withSite(topology.site(node));
  }

  private void connect() {
    for (int from = 0; from < places.size(); from++) {
      for (int to = 0; to < places.size(); to++) {
        for (SimulatedMachine receiver : places.get(to).nodes()) {
          for (SimulatedMachine sender : places.get(from).nodes()) {
            world.network().profile(sender, receiver, topology.link(from, to, false));
          }
          world
              .network()
              .between(places.get(from).clients(), receiver, topology.link(from, to, true));
        }
      }
    }
  }

  /// Creates the user and the flag, and runs the contract test.
  ContractReport run(ContractTestPlan plan) {
    ContractResult created =
        change(
            new CatalogChange.SetUser(
                new User(Request.USER, SimulatedDriver.USER_DIGEST, Map.of()),
                CatalogChange.SetUser.Part.NEW));
    Invariant.check(created.isOk(), "cannot create the user: %s", created);
    ContractResult flagged = change(new CatalogChange.SetFlag(Flag.on(Request.FLAG)));
    Invariant.check(flagged.isOk(), "cannot set the flag: %s", flagged);
    ContractReport report = Contract.run(plan, this);
    new QuiescenceWait(this, cluster).afterDrop();
    return switch (topology.clients()) {
      case NEAR_ONE_NODE -> report;
      case NEAR_ALL_NODES -> report.covering(ContractCoverageCase.NEARBY_CLIENTS);
      case FAR_FROM_ALL_NODES -> report.covering(ContractCoverageCase.DISTANT_CLIENTS);
    };
  }

  /// Runs the constraint test.
  ContractReport runConstraints(ContractTestPlan plan) {
    ContractReport report = Contract.runConstraints(plan, this);
    new QuiescenceWait(this, cluster).afterDrop();
    return report;
  }

  /// Describes the calls that have not returned.
  List<String> pending() {
    return places.stream()
        .flatMap(place -> place.drivers().stream())
        .flatMap(
            driver -> driver.pending.stream().map(request -> "  " + driver.name() + " " + request))
        .toList();
  }

  /// Changes the catalog through any node.
  ContractResult change(CatalogChange change) {
    return places.get(random.below(places.size())).drivers().getFirst().change(change);
  }

  /// Announces a request, and returns whether it may be sent.
  boolean admits(String node, Request request) {
    faults.beforeCall(node, request);
    maintenance.beforeCall(request);
    return !maintenance.defers(request);
  }

  /// Announces a write of the constraint test.
  void beforeWrite(String node) {
    faults.beforeWrite(node);
  }

  /// Announces the step of a command that uses force.
  void beforeForce(String node) {
    faults.beforeForce(node);
  }

  /// Runs blocking work in another process, and suspends the calling task until it returns.
  <T> T runOn(SimulatedProcess process, Supplier<T> work) {
    return tasks
        .steps()
        .await(
            resume ->
                process
                    .loops()
                    .getFirst()
                    .post(
                        () ->
                            process
                                .steps()
                                .start(
                                    work,
                                    result ->
                                        tasks
                                            .loops()
                                            .getFirst()
                                            .post(() -> resume.accept(result)))));
  }

  @Override
  public List<Driver> userDrivers() {
    return userDrivers;
  }

  @Override
  public boolean hasAllVariants() {
    return true;
  }

  @Override
  public boolean isUpgrading() {
    return maintenance.isUpgrading();
  }

  /// Starts a task that can call the methods of this target.
  <T> void start(Supplier<T> task, Consumer<T> done) {
    tasks.loops().getFirst().post(() -> tasks.steps().start(task, done));
  }

  @Override
  public List<Driver> drivers() {
    return List.copyOf(drivers);
  }

  @Override
  public SortedMap<String, String> sites() {
    return sites;
  }

  @Override
  public long nanoTime() {
    return world.nowNanos();
  }

  /// Includes the error bounds of the simulated clocks, and rounding to milliseconds.
  @Override
  public long skewNanos() {
    return (skewMillis + 82) * MILLI;
  }

  @Override
  public OptionalLong roundTripNanos() {
    return OptionalLong.of(topology.roundTripNanos());
  }

  @Override
  public void sleep(long nanos) {
    sleep(tasks, nanos);
  }

  static void sleep(SimulatedProcess process, long nanos) {
    Boolean _ =
        process
            .steps()
            .await(
                resume ->
                    process
                        .machine()
                        .world()
                        .after(
                            nanos,
                            () -> process.loops().getFirst().post(() -> resume.accept(true))));
  }

  private void wake(Consumer<Boolean> resume) {
    tasks.loops().getFirst().post(() -> resume.accept(true));
  }

  @Override
  public void runAll(List<Runnable> all) {
    List<Boolean> _ =
        tasks
            .steps()
            .awaitAll(
                all,
                (task, done) ->
                    start(
                        () -> {
                          task.run();
                          return true;
                        },
                        _ -> wake(done)));
  }

  @Override
  public void beforeDrop() {
    new QuiescenceWait(this, cluster).beforeDrop();
  }

  @Override
  public void startFaults() {
    start(
        () -> {
          if (maintenance.kind == ClusterMaintenanceOperator.Kind.UPGRADE) {
            maintenance.upgrade(faults);
          } else {
            faults.start();
          }
          places.stream()
              .filter(place -> place.nodes().size() > 1)
              .forEach(place -> maintenance.replace(place.node(), place.nodes().getLast(), faults));
          return true;
        },
        _ -> {});
  }

  @Override
  public List<ContractFault> endFaults() {
    return tasks
        .steps()
        .await(
            resume ->
                world.after(
                    0,
                    () -> {
                      maintenance.end(faults);
                      List<ContractFault> injected = faults.end();
                      long endNanos =
                          injected.stream()
                              .filter(fault -> fault.kind() != ContractFault.Kind.MAINTENANCE)
                              .mapToLong(ContractFault::toNanos)
                              .reduce(world.nowNanos(), Math::max);
                      world.at(endNanos, () -> wake(_ -> resume.accept(injected)));
                    }));
  }

  /// Runs the workers for migrations and global indexes on every node, as a server does.
  private final class NodeSetup implements SimulatedServerCluster.Setup {
    private final FaultMode mode;
    private final boolean hasShortLogs;

    NodeSetup(FaultMode mode, boolean hasShortLogs) {
      this.hasShortLogs = hasShortLogs;
      this.mode = mode;
    }

    @Override
    public boolean losesDisks() {
      return mode == FaultMode.DISK_LOSS
          || mode == FaultMode.OUTDATED_DISK
          || mode == FaultMode.DISKS_IN_TURN;
    }

    @Override
    public NodeSettings settings(NodeSettings usual) {
      boolean hasFirstDisk =
          Objects.requireNonNull(world.node(usual.self())).diskReplacements() == 0;
      return new NodeSettings(
          usual.self(),
          usual.cluster(),
          usual.members(),
          usual.firstMembers().subList(0, topology.nodes()),
          usual.raft(),
          usual.requestBudgetBytes(),
          usual.housekeepingNanos(),
          hasShortLogs ? SHORT_LOG_ENTRIES : usual.entriesKept(),
          usual.snapshotChunkBytes(),
          usual.gatherBytes(),
          usual.recentBytes(),
          hasShortLogs ? SHORT_LOG_BYTES : usual.flushBytes(),
          usual.dotLogBytes(),
          usual.replicasMax(),
          usual.limits(),
          usual.comparing(),
          usual.collecting(),
          usual.admission(),
          usual.isOpen(),
          hasFirstDisk ? usual.bootstrap() : ClusterBootstrapPolicy.NEW_DISK,
          maintenance.supportedBy(usual.self()));
    }

    @Override
    public String siteOf(NodeId node) {
      return topology.site(node.value() - 1);
    }

    @Override
    public void started(SimulatedProcess process, Node node) {
      Loop loop = process.loops().getFirst();
      ClientCore client =
          new ClientCore(
              new ClientCore.Dependencies(
                  loop,
                  process.clock(),
                  process.entropy(),
                  new RoundTripDialer(process.dialer()),
                  process.steps(),
                  _ -> {}),
              config(
                  IntStream.range(0, places.size())
                      .filter(index -> places.get(index).nodes().contains(process.machine()))
                      .findFirst()
                      .orElseThrow()),
              ClientApi.NODE,
              CallExceptionPolicy.ESCAPE);
      new TableJobSupervisor(
              new JobContext(
                  client::submit,
                  loop,
                  process.clock(),
                  process.entropy(),
                  process.machine().name(),
                  WORKER_LEASE_MILLIS,
                  WORKER_ENTRY_BYTES))
          .start();
    }
  }
}
