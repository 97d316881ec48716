package dev.gamut.simulation.cluster;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.io.Caller;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Item;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.node.Node;
import dev.gamut.node.catalog.Rebalancing;
import dev.gamut.node.environment.NodeEnvironment;
import dev.gamut.node.strategy.ReplicaStarter;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.invariant.AppliedStateEquality;
import dev.gamut.simulation.invariant.ConvergenceInvariant;
import dev.gamut.simulation.invariant.CoordinatedWriteListener;
import dev.gamut.simulation.invariant.Preconditions;
import dev.gamut.simulation.invariant.RaftInvariants;
import dev.gamut.simulation.invariant.ReplicaEquality;
import dev.gamut.simulation.invariant.ReplicaStoreInspector;
import dev.gamut.simulation.nemesis.DamagePolicy;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.workload.WorkloadRecorders;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.StorageImage;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.Journal;
import dev.gamut.storage.journal.RecoveredJournal;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.NodeStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A cluster of whole nodes in a simulated world. Everything is tiny: segments of a few KiB, logs
/// of a few entries, snapshots of a few items, so that what is rare in a server happens all the
/// time.
public final class SimulatedCluster implements WorkloadRecorders.Machines {
  private static final long MILLI = 1_000_000;

  private final SimulatedWorld world;
  private final RaftInvariants invariants;
  private final UUID id;

  /// Those that the cluster began with.
  private final List<Member> members = new ArrayList<>();

  final RunParameters shape;
  private final List<SimulatedMachine> machines = new ArrayList<>();

  /// Which nodes' disks may lose what they had synced.
  final DamagePolicy damage;

  final ReplicaStoreInspector replicas;
  final Preconditions preconditions;
  private final ReplicaEquality equality;
  final ConvergenceInvariant convergence;
  final ForwardingCoverage forwarded;

  private final SimulatedNodeExitCheck exits = new SimulatedNodeExitCheck(this::latest);
  private final SimulatedNodeSettings settings;
  private final Map<NodeId, Node> running = new TreeMap<>();
  final SimulatedStartupOptions startup = new SimulatedStartupOptions();

  /// Whose disks a scenario replaces, whatever is drawn.
  private final Set<SimulatedMachine> replaced = new HashSet<>();

  private BiConsumer<NodeId, String> logListener = (_, _) -> {};

  /// @param writes hears of what is written to leaderless tables
  public SimulatedCluster(
      SimulatedWorld world, RunParameters shape, CoordinatedWriteListener writes) {
    this(world, shape, writes, RandomLimits.of(world.seed(), shape));
  }

  SimulatedCluster(
      SimulatedWorld world,
      RunParameters shape,
      CoordinatedWriteListener writes,
      RandomLimits limits) {
    this.world = world;
    this.shape = shape;
    this.settings =
        new SimulatedNodeSettings(shape, limits, !shape.isForUsersOnly(world), world.mix());

    this.forwarded = new ForwardingCoverage(world);
    world.network().clients(settings.isOpen() ? Caller.ANYBODY : Caller.ADMINISTRATOR);
    RandomSource entropy = world.entropy("cluster");
    this.id = new UUID(entropy.nextLong(), entropy.nextLong());
    for (int i = 1; i <= shape.nodes(); i++) {
      NodeId node = new NodeId(i);
      members.add(member(node, shape));
      machines.add(world.addNode(node, shape.loops()));
    }
    separateSites(shape);
    replicas = new ReplicaStoreInspector(machines);
    equality = new ReplicaEquality(replicas);
    preconditions = new Preconditions(world, replicas, Catalog.first(id, members), this::catalogOf);
    invariants = new RaftInvariants(world, writes, preconditions);
    invariants.onApplied(new AppliedStateEquality(replicas, this::partition)::applied);
    damage = DamagePolicy.some(machines, shape.damagedDisks(world.seed()), world.entropy("damage"));
    boolean lossy = members.stream().anyMatch(member -> mayLose(member.id()));
    convergence = new ConvergenceInvariant(replicas, lossy);
  }

  /// Nodes of different sites are far from each other.
  private void separateSites(RunParameters shape) {
    if (shape.sites() == 1) {
      return;
    }
    LinkProfile far = LinkProfile.remote(world.entropy("sites").between(MILLI, 80 * MILLI));
    for (Member one : members) {
      for (Member other : members) {
        if (!one.site().equals(other.site())) {
          world.network().profile(machine(one.id()), machine(other.id()), far);
        }
      }
    }
  }

  private SimulatedMachine machine(NodeId node) {
    return machines.get(node.value() - 1);
  }

  @Override
  public Member free() {
    NodeId next = new NodeId(machines.size() + 1);
    if (world.node(next) == null) {
      SimulatedMachine _ = world.addNode(next, shape.loops());
    }
    return member(next, shape);
  }

  @Override
  public void run(Member joined) {
    SimulatedMachine machine = world.node(joined.id());
    if (machine != null && !machines.contains(machine)) {
      machines.add(machine);
      machine.start(process -> exits.boot(process, this::boot));
    }
  }

  /// Runs those that the cluster has taken, when nobody does it any more.
  void runAll() {
    latest().members().forEach(this::run);
  }

  @Override
  public void remove(NodeId node) {
    machine(node).retire();
    running.remove(node);
  }

  private static Member member(NodeId node, RunParameters shape) {
    return new Member(node, node + ":1", "", shape.siteName(node));
  }

  /// What the configuration of a node names: those that the cluster began with, and itself.
  private List<Member> configured(NodeId node) {
    List<Member> configured = new ArrayList<>(members);
    if (node.value() > members.size()) {
      configured.add(member(node, shape));
    }
    return configured;
  }

  public void start() {
    for (SimulatedMachine machine : machines) {
      machine.start(process -> exits.boot(process, this::boot));
    }
  }

  /// The journal on a process's disk, as a node finds it when it starts.
  public static RecoveredJournal openJournal(SimulatedProcess process, JournalConfig config)
      throws IOException {
    return Journal.open(
        new Journal.Dependencies(
            process.disk(),
            process.newWorker(),
            process.newWorker(),
            process.clock(),
            process.entropy()),
        config,
        ReplicaStarter::termOf);
  }

  private void boot(SimulatedProcess process) throws Exception {
    NodeId self = Objects.requireNonNull(process.machine().id());
    running.remove(self);
    RecoveredJournal recovered = openJournal(process, settings.journal());
    List<Loop> loops = process.loops();
    List<Store> stores = loops.stream().map(process::openStore).toList();
    Node node =
        new Node(
            settings
                .of(self, id, configured(self), startup.bootstrap(self))
                .supporting(startup.version(self)),
            new NodeEnvironment(
                loops,
                process.clock(),
                process.network(),
                forwarded.watch(process.dialer()),
                process.entropy(),
                stores,
                recovered,
                what -> told(self, what),
                cause -> exits.fatal(process, cause),
                () -> -1,
                invariants.watch(process.machine(), mayDamage(process.machine()))));
    process.onShutdown(new GracefulShutdown(process, node));
    process.listenToPeers(node.peers());
    for (int i = 0; i < loops.size(); i++) {
      process.listen(
          self + ":1", loops.get(i), forwarded.asked(NodeChecks.clients(process, node.clients(i))));
    }
    Loop first = loops.getFirst();
    first.post(
        () -> {
          running.put(self, node);
          node.start();
        });
  }

  /// Gives a machine that does not run another disk.
  void replaceDisk(SimulatedMachine machine, StorageImage image) {
    replaced.add(machine);

    machine.restore(image);
  }

  private boolean mayDamage(SimulatedMachine machine) {
    return damage.mayDamage(machine) || replaced.contains(machine);
  }

  /// Sets the listener for the log lines of all nodes.
  void onLog(BiConsumer<NodeId, String> listener) {
    logListener = listener;
  }

  private void told(NodeId self, String what) {
    world.note(self + ": " + what);
    NodeChecks.logged(world, what);
    logListener.accept(self, what);
    world.network().steps().logged(machine(self), what);
    if (what.startsWith("serving")) {
      startup.hasServed(self);
    }
  }

  /// What a node knows of a partition; of the catalog's own, where its records lie.
  private @Nullable PartitionDescriptor partition(NodeId node, PartitionId partition) {
    if (partition.equals(PartitionId.CATALOG)) {
      List<NodeId> all = members.stream().map(Member::id).toList();
      return new PartitionDescriptor(partition, TableId.CATALOG, 1, 1, Bytes.EMPTY, null, all);
    }
    Catalog known = catalogOf(node);
    return known == null ? null : known.partitions().get(partition);
  }

  private @Nullable Catalog catalogOf(NodeId node) {
    Node known = running.get(node);
    return known == null ? null : known.catalog();
  }

  public List<SimulatedMachine> machines() {
    return machines;
  }

  /// Not one that joined later, which may not run yet.
  boolean mayLose(NodeId node) {
    return node.value() <= members.size() && damage.mayDamage(machine(node));
  }

  public List<String> addresses() {
    return members.stream().map(Member::address).toList();
  }

  /// The node of the process that runs on a machine, once it has started; null for none.
  public @Nullable Node node(NodeId self) {
    return running.get(self);
  }

  /// The machine whose node leads most; null while none is known to lead.
  public @Nullable SimulatedMachine leader() {
    SimulatedMachine best = null;
    int most = 0;
    for (SimulatedMachine machine : machines) {
      Node node = machine.isRunning() && machine.id() != null ? running.get(machine.id()) : null;
      int leads = node == null ? 0 : node.leadershipWeight();
      if (leads > most) {
        most = leads;
        best = machine;
      }
    }
    return best;
  }

  /// Which replica is still on its way, or to be moved; null for none.
  @Nullable String moving() {
    Catalog catalog = latest();
    for (PartitionDescriptor partition : catalog.partitions().values()) {
      Move move = partition.peers().move();
      if (move != null) {
        return Text.format("moves end: of %s %s", partition.id(), move.toText());
      }
    }
    List<CatalogChange.OfNodes> next = Rebalancing.next(catalog);
    return next.isEmpty() ? null : "moves end: nobody does " + next;
  }

  /// Which replica has another group than the catalog says; null for none.
  @Nullable String misbelief() {
    return inOrdered(invariants::misbelief);
  }

  void onGroupChange(Consumer<SimulatedMachine> listener) {
    invariants.onGroupChange(listener);
  }

  /// What differs between replicas at the same position; null when nothing does. Replicas of a
  /// leaderless table have no position in common.
  @Nullable String difference() {
    return inOrdered(equality::difference);
  }

  /// Which replicas of tables with one order of writes are behind others; null for none.
  @Nullable String lag() {
    return inOrdered(equality::lag);
  }

  /// Which partition keeps something of a transaction; null for none.
  @Nullable String unfinishedTransaction() {
    return inOrdered(equality::unfinished);
  }

  private @Nullable String inOrdered(Function<PartitionDescriptor, @Nullable String> look) {
    for (Table table : tables()) {
      if (table.spec().strategy().hasQuorums()) {
        continue;
      }
      for (PartitionDescriptor partition : table.partitions()) {
        String found = look.apply(partition);
        if (found != null) {
          return found;
        }
      }
    }
    return null;
  }

  /// What replicas of leaderless tables do not share yet; null when they have converged.
  @Nullable String divergence() {
    return inLeaderless(convergence::difference);
  }

  /// Which replica keeps what nobody needs any more of decisions; null for none.
  @Nullable String uncollected() {
    return inLeaderless(convergence::uncollected);
  }

  /// Below which round what was promised has been dropped; 0 for nothing.
  long collectedBelow() {
    return tables().stream().mapToLong(convergence::collectedBelow).max().orElse(0);
  }

  /// What is wrong with a table; null for nothing.
  @Nullable String inAnyTable(Function<Table, @Nullable String> look) {
    return tables().stream().map(look).filter(Objects::nonNull).findFirst().orElse(null);
  }

  @Nullable String inLeaderless(Function<Table, @Nullable String> look) {
    return inAnyTable(table -> table.spec().strategy().hasQuorums() ? look.apply(table) : null);
  }

  /// Which replicas of leaderless tables have not compared lately what they hold with each other;
  /// null when all have.
  ///
  /// @param withinMillis what is lately
  @Nullable String uncompared(long withinMillis) {
    Map<NodeId, List<NodeStatus.ReplicaStatus>> told = new TreeMap<>();
    for (Node node : running.values()) {
      node.metrics(figures -> told.put(figures.node(), figures.allReplicas()));
    }
    world.runFor(1_000 * MILLI);
    return inLeaderless(table -> ConvergenceInvariant.uncompared(table, told, withinMillis));
  }

  /// Returns the items of a leaderless table whose replicas have converged, by encoded key.
  Map<Bytes, Item> held(String table) {
    return convergence.held(Objects.requireNonNull(latest().table(table)));
  }

  /// The writes that single-leader tables say they have lost.
  Set<Item.Sibling> lost() {
    Set<Item.Sibling> lost = new HashSet<>();
    for (Table table : tables()) {
      if (table.spec().strategy() == StrategyKind.SINGLE_LEADER) {
        lost.addAll(convergence.noted(table));
      }
    }
    return lost;
  }

  @Override
  public boolean isReportedLost(Version write) {
    return invariants.losses().contains(write);
  }

  /// Those of them that no status had said may be lost.
  Set<Version> unexpectedLosses() {
    return invariants.unexpectedLosses();
  }

  /// Returns the values in the conflict logs of a table.
  Set<Item.Sibling> conflicts(String table) {
    return convergence.noted(Objects.requireNonNull(latest().table(table)));
  }

  /// As the latest catalog that a running node has describes it; null for none.
  @Nullable PartitionDescriptor partition(PartitionId wanted) {
    for (Table table : tables()) {
      for (PartitionDescriptor partition : table.partitions()) {
        if (partition.id().equals(wanted)) {
          return partition;
        }
      }
    }
    return null;
  }

  private Collection<Table> tables() {
    return latest().tables().values();
  }

  @Override
  public Catalog latest() {
    return running.values().stream()
        .map(Node::catalog)
        .max(Comparator.comparingLong(Catalog::version))
        .orElse(Catalog.first(id, members));
  }

  public long invariantChecks() {
    return invariants.checks();
  }
}
