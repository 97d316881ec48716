package dev.gamut.simulation.contract;

import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Fault;
import dev.gamut.contract.driver.Target;
import dev.gamut.jobs.TableWorkers;
import dev.gamut.jobs.turn.Surroundings;
import dev.gamut.node.Node;
import dev.gamut.node.environment.Bootstrap;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.simulation.cluster.ServerCluster;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.ClientApi;
import dev.gamut.world.Loop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A simulated cluster with production settings, and a client next to each node.
final class SimulatedTarget implements Target {
  private static final long MILLI = 1_000_000;
  private static final long WORKER_LEASE_MILLIS = 10_000;
  private static final int WORKER_ENTRY_BYTES = 64 << 10;

  private final SimulatedWorld world;
  private final Topology topology;
  private final ServerCluster cluster;
  private final SimulatedProcess tasks;
  private final List<SimulatedDriver> drivers = new ArrayList<>();
  private final SortedMap<String, String> sites = new TreeMap<>();
  private final FaultSchedule faults;
  private final long skewMillis;

  SimulatedTarget(SimulatedWorld world, Topology topology, FaultMode mode) {
    this.world = world;
    this.topology = topology;
    cluster = new ServerCluster(world, topology.nodes(), new NodeSetup());
    SimulatedMachine generator = world.addClient("generator", 1);
    generator.start(_ -> {});
    tasks = Objects.requireNonNull(generator.process());
    RandomSource clocks = world.entropy("clocks");
    skewMillis = clocks.chance(0.3) ? clocks.between(1, 400) : 0;
    for (int i = 0; i < topology.nodes(); i++) {
      SimulatedMachine node = cluster.machines().get(i);
      node.setClock(clocks.between(0, skewMillis));
      sites.put(node.name(), topology.site(i));
      drivers.add(
          new SimulatedDriver(
              tasks,
              node.name(),
              ClientOptions.of(config(i), ClientApi.JAVA).withDeadline(topology.deadline())));
    }
    faults = new FaultSchedule(world, cluster.machines(), drivers, mode);
    connect();
    if (mode == FaultMode.NEMESIS) {
      cluster.decodeMessages();
    }
    world.takeChances(false);
    cluster.start();
  }

  private ClientConfig config(int node) {
    List<String> seeds = new ArrayList<>(cluster.addresses());
    Collections.rotate(seeds, -node);
    return ClientConfig.of(seeds).withSite(topology.site(node));
  }

  private void connect() {
    List<SimulatedMachine> nodes = cluster.machines();
    for (int from = 0; from < nodes.size(); from++) {
      for (int to = 0; to < nodes.size(); to++) {
        world.network().profile(nodes.get(from), nodes.get(to), topology.link(from, to, false));
        world
            .network()
            .between(drivers.get(from).machine, nodes.get(to), topology.link(from, to, true));
      }
    }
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
  public void sleep(long nanos) {
    Boolean _ = tasks.steps().await(resume -> world.after(nanos, () -> wake(resume)));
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
  public void startFaults() {
    faults.start();
  }

  @Override
  public List<Fault> endFaults() {
    return tasks
        .steps()
        .await(
            resume ->
                world.after(
                    0,
                    () -> {
                      List<Fault> injected = faults.end();
                      long endNanos =
                          injected.stream()
                              .mapToLong(Fault::toNanos)
                              .reduce(world.nowNanos(), Math::max);
                      world.at(endNanos, () -> wake(_ -> resume.accept(injected)));
                    }));
  }

  /// Runs the workers for migrations and global indexes on every node, as a server does.
  private final class NodeSetup implements ServerCluster.Setup {
    @Override
    public NodeSettings settings(NodeSettings usual) {
      if (Objects.requireNonNull(world.node(usual.self())).diskReplacements() == 0) {
        return usual;
      }
      return new NodeSettings(
          usual.self(),
          usual.cluster(),
          usual.members(),
          usual.firstMembers(),
          usual.raft(),
          usual.requestBudgetBytes(),
          usual.housekeepingNanos(),
          usual.entriesKept(),
          usual.snapshotChunkBytes(),
          usual.gatherBytes(),
          usual.recentBytes(),
          usual.flushBytes(),
          usual.dotLogBytes(),
          usual.replicasMax(),
          usual.limits(),
          usual.comparing(),
          usual.collecting(),
          usual.admission(),
          usual.isOpen(),
          Bootstrap.NEW_DISK,
          usual.supported());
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
              loop,
              process.clock(),
              process.entropy(),
              process.dialer(),
              process.steps(),
              config(cluster.machines().indexOf(process.machine())));
      new TableWorkers(
              new Surroundings(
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
